import type { JsonObject, JsonValue } from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";

const scalars: ReadonlyMap<string, JsonValue> = new Map<string, JsonValue>([
  ["bool", false],
  ["bytes", ""],
  ["float64", 0],
  ["int32", 0],
  ["int64", 0],
  ["string", ""],
  ["IntOrString", 0],
  ["Quantity", "0"],
]);

const structs = new Map<string, JsonObject>();

/** Returns the JSON form of a Go type's zero value; `null` for a time. */
export function zeroOf(type: string): JsonValue {
  const scalar = scalars.get(type) ?? structs.get(type);
  if (scalar !== undefined) return scalar;
  const struct = findType(type);
  if (struct === undefined) return null;
  const shown = [...struct.fields].filter(([, { form, printsNull }]) => form === "always" || printsNull);
  const zero = Object.fromEntries(
    shown.map(([name, field]) => [name, field.form === "always" ? zeroOf(field.type) : null]),
  );
  structs.set(type, zero);
  return zero;
}
