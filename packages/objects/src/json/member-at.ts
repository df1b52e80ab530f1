import { getMember, isJsonObject, type JsonValue } from "./json.ts";

/** Returns the value at a path of member names, or `undefined` if it does not exist. */
export function memberAt(value: JsonValue | undefined, ...path: readonly string[]): JsonValue | undefined {
  return path.reduce<JsonValue | undefined>(
    (parent, name) => (isJsonObject(parent) ? getMember(parent, name) : undefined),
    value,
  );
}
