import { isJsonArray, isJsonObject, type JsonArray, type JsonObject, type JsonValue } from "@slipway/objects";
import { FIELD, type FieldSet, isEmptyFieldSet, type MutableFieldSet, NO_FIELDS } from "./field-set.ts";
import { type Field, type FieldType, granularList, granularMap, type ListType, type MapType } from "./field-type.ts";
import { identifyItems, itemsByElement } from "./list-items.ts";

/**
 * The fields that somebody owns who applies `value`: scalars, what is atomic, items of lists, and keys that no schema
 * declares. An object with a schema is owned by its fields, unless it is empty.
 *
 * @param last a set that is likely similar: what is the same is shared
 */
export function appliedFields(value: JsonValue, type: FieldType, last: FieldSet = NO_FIELDS): FieldSet {
  return appliedNode(value, type, { isOwned: false, last }) ?? NO_FIELDS;
}

function isOwnedItself(value: JsonValue, { isDeclared }: Field): boolean {
  return !isDeclared || value === null || (isJsonObject(value) && Object.keys(value).length === 0);
}

interface NodeOptions {
  /** Whether the path of the value itself is in the set. */
  readonly isOwned: boolean;
  readonly last: FieldSet | undefined;
}

function appliedNode(value: JsonValue, type: FieldType, { isOwned, last }: NodeOptions): FieldSet | undefined {
  const map = granularMap(type, value);
  const list = granularList(type, value);
  if (map === undefined && list === undefined) return FIELD;
  const node = new NodeBuilder(last);
  if (isOwned) node.add(".", FIELD);
  if (map !== undefined && isJsonObject(value)) addFields(node, value, map);
  if (list !== undefined && isJsonArray(value)) addItems(node, value, list);
  if (node.size === 0) return undefined;
  return isOwned && node.size === 1 ? FIELD : node.build();
}

function addFields(node: NodeBuilder, value: JsonObject, map: MapType): void {
  for (const name of Object.keys(value)) {
    const member = value[name];
    const field = member === undefined ? undefined : map.field(name);
    if (member === undefined || field === undefined) continue;
    const { element, type } = field;
    const inner = appliedNode(member, type, { isOwned: isOwnedItself(member, field), last: node.lastOf(element) });
    if (inner !== undefined) node.add(element, inner);
  }
}

/** Items that cannot be told apart are owned together. */
function addItems(node: NodeBuilder, value: JsonArray, list: ListType): void {
  const { elements, isUnique } = identifyItems(value, list);
  const add = (element: string, item: JsonValue): void => {
    node.add(element, appliedNode(item, list.items, { isOwned: true, last: node.lastOf(element) }) ?? FIELD);
  };
  if (isUnique) {
    for (const [index, item] of value.entries()) add(String(elements[index]), item);
    return;
  }
  for (const [element, [item = null, ...duplicates]] of itemsByElement(value, list)) {
    if (duplicates.length > 0) node.add(element, FIELD);
    else add(element, item);
  }
}

/** Builds a node of a set, or finds that it is the one of last time. */
class NodeBuilder {
  readonly #last: FieldSet | undefined;
  /** What has been added so far, all of it as in the last node. */
  readonly #same: string[] = [];
  #node: MutableFieldSet | undefined;
  size = 0;

  constructor(last: FieldSet | undefined) {
    this.#last = last;
  }

  lastOf(element: string): FieldSet | undefined {
    return this.#last?.[element];
  }

  /** Each element at most once. */
  add(element: string, node: FieldSet): void {
    this.size += 1;
    const last = this.lastOf(element);
    const isSame = last !== undefined && (last === node || (isEmptyFieldSet(last) && isEmptyFieldSet(node)));
    if (this.#node === undefined && isSame) {
      this.#same.push(element);
      return;
    }
    this.#node ??= this.#copySame();
    this.#node[element] = node;
  }

  build(): FieldSet {
    if (this.#node !== undefined) return this.#node;
    let removed = -this.size;
    for (const _element in this.#last) removed += 1;
    return removed === 0 && this.#last !== undefined ? this.#last : this.#copySame();
  }

  #copySame(): MutableFieldSet {
    const node: MutableFieldSet = {};
    for (const element of this.#same) node[element] = this.lastOf(element);
    return node;
  }
}
