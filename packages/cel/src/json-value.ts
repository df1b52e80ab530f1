import { isJsonArray, isJsonObject, type JsonArray, type JsonObject, type JsonValue } from "@slipway/objects";
import { List, Mapping, type Value } from "./value.ts";

/** Converts schemaless JSON to a CEL value. Whole numbers become ints. */
export function jsonValue(json: JsonValue): Value {
  if (typeof json === "number" || typeof json === "bigint") return numberValue(json);
  if (isJsonArray(json)) return new JsonList(json);
  return isJsonObject(json) ? new JsonMap(json) : json;
}

function numberValue(json: number | bigint): bigint | number {
  if (typeof json === "number" && !Number.isInteger(json)) return json;
  const integer = BigInt(json);
  return BigInt.asIntN(64, integer) === integer ? integer : Number(json);
}

class JsonList extends List {
  readonly #items: JsonArray;
  readonly #values: (Value | undefined)[] = [];

  constructor(items: JsonArray) {
    super();
    this.#items = items;
  }

  get size(): number {
    return this.#items.length;
  }

  at(index: number): Value {
    const value = this.#values[index] ?? jsonValue(this.#items[index] ?? null);
    this.#values[index] = value;
    return value;
  }
}

class JsonMap extends Mapping {
  readonly #object: JsonObject;
  readonly #members = new Map<string, Value>();
  #keys: readonly string[] | undefined;

  constructor(object: JsonObject) {
    super();
    this.#object = object;
  }

  get size(): number {
    return this.keys().length;
  }

  keys(): readonly string[] {
    this.#keys ??= Object.keys(this.#object);
    return this.#keys;
  }

  /** Caches converted values, so repeated lookups are cheap. */
  find(key: Value): Value | undefined {
    if (typeof key !== "string" || !Object.hasOwn(this.#object, key)) return undefined;
    const value = this.#members.get(key) ?? jsonValue(this.#object[key] ?? null);
    this.#members.set(key, value);
    return value;
  }
}
