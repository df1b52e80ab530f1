import { isJsonArray, isJsonObject, type JsonValue } from "../json/json.ts";
import { byCodeUnit } from "../util/order.ts";
import { goFloat } from "./go-float.ts";

/** Formats a JSON value like Go's `%v`: `map[a:1 b:[x y]]`. */
export function formatGoValue(value: JsonValue): string {
  if (value === null) return "<nil>";
  if (isJsonArray(value)) return `[${value.map(formatGoValue).join(" ")}]`;
  if (isJsonObject(value)) {
    const members = Object.keys(value)
      .sort(byCodeUnit)
      .map((name) => `${name}:${formatGoValue(value[name] ?? null)}`);
    return `map[${members.join(" ")}]`;
  }
  return typeof value === "number" && !Number.isInteger(value) ? goFloat(value) : String(value);
}

/** Returns the Go type of a JSON value in an unstructured object. */
export function goType(value: JsonValue): string {
  if (value === null) return "%!s(<nil>)";
  if (isJsonArray(value)) return "[]interface {}";
  switch (typeof value) {
    case "boolean":
      return "bool";
    case "string":
      return "string";
    case "bigint":
      return "int64";
    case "number":
      return Number.isInteger(value) ? "int64" : "float64";
    default:
      return "map[string]interface {}";
  }
}

/** Returns the name that Go's JSON decoder uses for a value's type in errors. */
export function goKind(value: JsonValue): string {
  if (value === null) return "null";
  if (isJsonArray(value)) return "array";
  switch (typeof value) {
    case "boolean":
      return "bool";
    case "bigint":
      return "number";
    default:
      return typeof value;
  }
}
