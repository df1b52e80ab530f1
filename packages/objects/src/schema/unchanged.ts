import { getMember, isJsonArray, isJsonObject, type JsonArray, type JsonObject, type JsonValue } from "../json/json.ts";

/**
 * Detects unchanged parts of a value. Results are memoized; otherwise each level would be compared again for every
 * ancestor.
 */
export class Unchanged {
  readonly #known = new WeakMap<JsonArray | JsonObject, { readonly old: JsonValue; readonly isEqual: boolean }>();

  /** Deep equality, like `jsonEquals`. */
  equals(value: JsonValue, old: JsonValue): boolean {
    if (value === old) return true;
    if (typeof value !== "object" || value === null || typeof old !== "object" || old === null) return false;
    const known = this.#known.get(value);
    if (known?.old === old) return known.isEqual;
    const isEqual = this.#equalInside(value, old);
    this.#known.set(value, { old, isEqual });
    return isEqual;
  }

  #equalInside(value: JsonArray | JsonObject, old: JsonArray | JsonObject): boolean {
    if (isJsonArray(value) && isJsonArray(old)) {
      return value.length === old.length && value.every((item, index) => this.equals(item, old[index] ?? null));
    }
    if (!isJsonObject(value) || !isJsonObject(old)) return false;
    const names = Object.keys(value).filter((name) => value[name] !== undefined);
    const oldNames = Object.keys(old).filter((name) => old[name] !== undefined);
    if (names.length !== oldNames.length) return false;
    return names.every((name) => {
      const before = getMember(old, name);
      return before !== undefined && this.equals(value[name] ?? null, before);
    });
  }
}
