import { isJsonArray, isJsonObject, type JsonValue } from "@slipway/objects";
import { type FieldType, granularList, granularMap } from "./field-type.ts";
import { identifyItem } from "./list-items.ts";

/**
 * A text that two objects of one type share only if whoever creates them comes to own the same fields: it has the fields,
 * and of the values only Go's zero values, which nobody owns where an empty object has them too.
 */
export function objectStructure(value: JsonValue, type: FieldType): string {
  if (typeof value !== "object") return isZero(value) ? JSON.stringify(value) : "";
  const map = granularMap(type, value);
  if (map !== undefined && isJsonObject(value)) {
    let text = "{";
    for (const name of Object.keys(value)) {
      const member = value[name];
      const field = member === undefined ? undefined : map.field(name);
      if (member === undefined || field === undefined) continue;
      // The length tells where a name ends, whatever is in it.
      text += field.element.length + field.element + objectStructure(member, field.type);
    }
    return `${text}}`;
  }
  const list = granularList(type, value);
  if (list !== undefined && isJsonArray(value)) {
    let text = "[";
    for (const item of value) {
      const element = identifyItem(item, list);
      const known = typeof element === "string" ? element : "";
      text += known.length + known + objectStructure(item, list.items);
    }
    return `${text}]`;
  }
  return isZero(value) ? JSON.stringify(value) : "";
}

function isZero(value: JsonValue): boolean {
  if (value === null || value === "" || value === false) return true;
  return typeof value === "object"
    ? Object.values(value).every((member) => member === undefined || isZero(member))
    : value === 0;
}
