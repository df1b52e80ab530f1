import { conditionOf, type JsonValue } from "@slipway/objects";

export function isTrue(object: JsonValue | undefined, type: string): boolean {
  return conditionOf(object, type)?.status === "True";
}
