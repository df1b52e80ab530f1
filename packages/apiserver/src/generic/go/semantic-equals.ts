import {
  compareQuantities,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonValue,
  jsonEquals,
  parseQuantity,
} from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";

type Value = JsonValue | undefined;

/**
 * Compares two decoded values as Kubernetes does for immutable fields: `1Gi` equals `1073741824` where a quantity is expected.
 *
 * @param type such as `core.v1.PodSpec`; for a list, the type of its items
 */
export function semanticEquals(a: Value, b: Value, type: string): boolean {
  if (type === "Quantity" && typeof a === "string" && typeof b === "string")
    return a === b || compareQuantities(parseQuantity(a), parseQuantity(b)) === 0;
  if (isJsonArray(a) && isJsonArray(b))
    return a.length === b.length && a.every((item, index) => semanticEquals(item, b[index], type));
  if (!isJsonObject(a) || !isJsonObject(b)) return jsonEquals(a, b);
  // An object of a type without fields is a map of that type.
  const fields = findType(type)?.fields;
  return Object.keys({ ...a, ...b }).every((name) =>
    semanticEquals(getMember(a, name), getMember(b, name), fields?.get(name)?.type ?? type),
  );
}
