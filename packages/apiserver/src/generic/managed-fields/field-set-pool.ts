import {
  BoundedCache,
  byCodeUnit,
  formatJson,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  parseJson,
} from "@slipway/objects";
import { type CompareElements, type FieldSet, orderFields } from "./field-set.ts";
import { parseFieldSet } from "./parse-field-set.ts";

/** Limit for the JSON of the sets in each cache, in characters. A typical Deployment needs 1,000. */
const cacheSize = 1_000_000;

/**
 * Lets objects share field sets that are alike, and keeps the text of each: thousands of objects that one program
 * creates differ in their values, seldom in their fields.
 */
export class FieldSetPool {
  readonly #compare: CompareElements;
  readonly #texts = new WeakMap<JsonValue & object, string>();
  readonly #ordered = new BoundedCache<FieldSet>(cacheSize);
  /** By their JSON before their members were in order: most sets come in an order that was seen before. */
  readonly #unordered = new BoundedCache<FieldSet>(cacheSize);

  /**
   * @param compare the order of members in objects: that of the sets themselves for built-in kinds, by code unit for custom
   * ones, where Kubernetes takes them for maps
   */
  constructor(compare: CompareElements = byCodeUnit) {
    this.#compare = compare;
  }

  /** The shared instance of `set`, with its members in order. */
  share(set: FieldSet): FieldSet {
    if (this.#texts.has(set)) return set;
    const unordered = JSON.stringify(set);
    const known = this.#unordered.get(unordered);
    if (known !== undefined) return known;
    const ordered = orderFields(set, this.#compare);
    const text = formatJson(ordered);
    const shared = this.#ordered.get(text) ?? this.#add(text, ordered);
    this.#unordered.set(unordered, shared);
    return shared;
  }

  /** The FieldsV1 tree of an entry as a set; `undefined` when it is malformed. */
  read(tree: JsonValue): FieldSet | undefined {
    return isJsonObject(tree) && this.#texts.has(tree) ? (tree as FieldSet) : parseFieldSet(tree);
  }

  /** Undoes {@link format}; `undefined` when the text is malformed. */
  parse(text: string): FieldSet | undefined {
    const known = this.#ordered.get(text);
    if (known !== undefined) return known;
    const set = parseFieldSet(parseJson(text));
    return set === undefined ? undefined : this.#add(text, set);
  }

  /** The JSON of `set`. */
  format(set: JsonObject): string {
    return this.#texts.get(set) ?? formatJson(orderFields(set as FieldSet, this.#compare));
  }

  #add(text: string, set: FieldSet): FieldSet {
    this.#ordered.set(text, set);
    this.#texts.set(set, text);
    return set;
  }
}
