import {
  Budget,
  badRequest,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
} from "@slipway/objects";
import { formatGoValue } from "@slipway/objects/go";
import { findType, type TypeField } from "@slipway/objects/kubernetes";
import {
  areObjects,
  arrange,
  directive,
  directiveOf,
  failed,
  followsOrder,
  identifyBy,
  placesOf,
  readItems,
  unknownDirective,
  wrongType,
} from "./strategic-lists.ts";

const retainKeys = "$retainKeys";
const setElementOrder = "$setElementOrder";

/** The type of a kind without a Go type. Its metadata is merged as in any kind. Elsewhere, lists are replaced. */
export const untypedKind = "untyped kind";
const untypedField: TypeField = {
  type: "untyped value",
  form: "list",
  numbers: [],
  embedded: [],
  printsNull: false,
  isRequired: false,
  listMapKeys: [],
};

/**
 * Applies a strategic merge patch: objects are merged, members that are null in the patch are removed, and lists are
 * merged or replaced as the fields of `message` say. Neither argument is changed.
 *
 * Directives: `$patch: replace` and `$patch: delete` in an object or an item of a merged list, `$retainKeys`,
 * `$setElementOrder/FIELD`, and `$deleteFromPrimitiveList/FIELD`.
 *
 * @param message the name of the kind's type: `apps.v1.Deployment`
 * @throws {ApiStatusError} in the words and with the codes of kube-apiserver: 400 for directives of the wrong form, 422
 *   for lists of lists, 500 for the rest
 */
export function strategicMergePatch(
  original: JsonObject,
  patch: JsonObject,
  message: string,
  budget: Budget = new Budget(),
): JsonObject {
  const { [directive]: what, ...members } = patch;
  if (what === "replace") return members;
  if (what === "delete") return {};
  if (what !== undefined) throw unknownDirective(patch);
  // A patch can repeat a merge key, and so have the same item merged any number of times.
  for (const member of Object.values(original)) budget.spend(1 + (isJsonArray(member) ? member.length : 0));
  const { edits, retains } = readEdits(members);
  const result: MutableJsonObject = Object.fromEntries(Object.entries(original).filter(([name]) => retains(name)));
  for (const [name, edit] of edits) {
    const value = new FieldPatch(message, name, budget).apply(getMember(result, name), edit);
    if (value === undefined) delete result[name];
    else setMember(result, name, value);
  }
  return result;
}

/**
 * Returns the patch as Go quotes it when the result is rejected. While merging, Go removes directives, explicitly
 * ordered lists, and nulls for fields that did not exist.
 */
export function remainderOf(patch: JsonObject, original: JsonObject): JsonObject {
  const rest: MutableJsonObject = {};
  for (const [name, value = null] of Object.entries(patch)) {
    const isMerged = name.startsWith(setElementOrder) || getMember(patch, `${setElementOrder}/${name}`) !== undefined;
    if (isMerged || name === retainKeys || name === directive) continue;
    const before = getMember(original, name);
    if (isJsonObject(value) && isJsonObject(before)) setMember(rest, name, remainderOf(value, before));
    else setMember(rest, name, before === undefined && value !== null ? withoutNulls(value) : value);
  }
  return rest;
}

/** All that a patch says about one field. */
interface Edit {
  value?: JsonValue;
  order?: JsonValue;
  removals?: JsonValue;
}

/** The directives of the form `PREFIX/FIELD`. */
const fieldDirectives = [
  { prefix: setElementOrder, part: "order", subject: "setElementOrder list" },
  { prefix: "$deleteFromPrimitiveList", part: "removals", subject: "primitive list" },
] as const;

/** Groups the members of a patch by the field that they are about. `$retainKeys` must name every field that is set. */
function readEdits({ [retainKeys]: retained, ...members }: JsonObject): {
  readonly edits: ReadonlyMap<string, Edit>;
  readonly retains: (name: string) => boolean;
} {
  const malformed = (subject: string): Error => badRequest(`invalid patch format of ${subject}`);
  if (retained !== undefined && !isJsonArray(retained)) throw malformed("retainKeys");
  const kept = retained && new Set(retained);
  const retains = (name: string): boolean => kept?.has(name) ?? true;
  const edits = new Map<string, Edit>();
  for (const [member, value = null] of Object.entries(members)) {
    const form = fieldDirectives.find(({ prefix }) => member.startsWith(prefix));
    if (form === undefined && value !== null && !retains(member)) throw malformed("retainKeys");
    if (form !== undefined && member[form.prefix.length] !== "/") throw malformed(form.subject);
    const name = form === undefined ? member : member.slice(form.prefix.length + 1);
    edits.set(name, { ...edits.get(name), [form?.part ?? "value"]: value });
  }
  return { edits, retains };
}

/** Edits one field of a type. The field is looked up only when its definition matters, so others may be unknown. */
class FieldPatch {
  readonly #owner: string;
  readonly #name: string;
  readonly #budget: Budget;

  constructor(owner: string, name: string, budget: Budget) {
    this.#owner = owner;
    this.#name = name;
    this.#budget = budget;
  }

  /** `undefined` stands for an absent field. */
  apply(present: JsonValue | undefined, { value, order, removals }: Edit): JsonValue | undefined {
    let result = present;
    if (order !== undefined) result = this.#setInOrder(asList(order), present, value);
    else if (value !== undefined) result = this.#set(present, value);
    return removals === undefined ? result : this.#remove(result, removals);
  }

  #set(present: JsonValue | undefined, value: JsonValue): JsonValue | undefined {
    if (isJsonArray(present) && isJsonArray(value)) return this.#setItems(present, value);
    if (!isJsonObject(present) || !isJsonObject(value))
      return value === null ? undefined : withoutDirectives(withoutNulls(value));
    return this.#field.patchStrategy === "replace" ? value : this.#descend(present, value);
  }

  #remove(present: JsonValue | undefined, removals: JsonValue): JsonValue | undefined {
    if (removals === null) return undefined;
    if (isJsonObject(present) && isJsonObject(removals)) return this.#set(present, removals);
    if (!isJsonArray(present) || !isJsonArray(removals)) return present;
    const { patchMergeKey } = this.#listField;
    if (present.length + removals.length === 0) return present;
    // Objects are not removed this way: kube-apiserver merges them.
    if (areObjects(present, removals)) return this.#mergeByKey(present, removals, patchMergeKey);
    const removed = new Set(removals);
    return present.filter((item) => !removed.has(item));
  }

  #setItems(present: JsonArray, items: JsonArray): JsonArray {
    const { patchStrategy = "", patchMergeKey } = this.#listField;
    // Volumes have `merge,retainKeys`.
    if (!patchStrategy.split(",").includes("merge") || present.length + items.length === 0) return items;
    if (areObjects(present, items)) return this.#mergeByKey(present, items, patchMergeKey);
    return arrange([...new Set([...present, ...items])], items, present, identifyBy(undefined));
  }

  #mergeByKey(present: JsonArray, items: JsonArray, mergeKey: string | undefined): JsonArray {
    if (mergeKey === undefined) {
      const { type } = this.#field;
      throw failed(`cannot merge lists without merge key for ${type.includes(".") ? "struct" : type}`);
    }
    const odd = items.find((item) => ![undefined, "delete", "replace"].some((what) => what === directiveOf(item)));
    if (isJsonObject(odd))
      throw directiveOf(odd) === "merge"
        ? failed("merging lists cannot yet be specified in the patch")
        : unknownDirective(odd);
    const identify = identifyBy(mergeKey);
    const { data, deleted } = readItems(items, identify);
    if (items.some((item) => directiveOf(item) === "replace")) return arrange(data, [], data, identify);

    const survivors = present.filter((item) => !deleted.has(identify(item)));
    const merged = [...survivors];
    const places = placesOf(survivors, identify);
    for (const item of data) {
      const place = places.get(identify(item)) ?? merged.length;
      const known = merged[place];
      merged[place] = isJsonObject(known) && isJsonObject(item) ? this.#descend(known, item) : item;
      places.set(identify(item), place);
    }
    return arrange(merged, data, survivors, identify);
  }

  #setInOrder(order: JsonArray, present: JsonValue | undefined, value: JsonValue | undefined): JsonArray | undefined {
    const [before, items] = [present === undefined ? [] : asList(present), value === undefined ? [] : asList(value)];
    const { patchMergeKey } = this.#listField;
    if (!followsOrder(items, order, patchMergeKey)) {
      throw failed(
        `The order in patch list:\n${formatGoValue(items)}\n doesn't match ${setElementOrder} list:\n${formatGoValue(order)}\n`,
      );
    }
    if (present === undefined && value === undefined) return undefined;
    let merged = before;
    if (value !== undefined)
      merged = present === undefined ? (withoutDirectives(items) as JsonArray) : this.#setItems(before, items);
    if (!areObjects(before, items)) return arrange(merged, order, before, identifyBy(undefined));

    // In kube-apiserver's answers, one new item for each deleted one counts as having been at the end of the list.
    const identify = identifyBy(patchMergeKey ?? "");
    const { data, deleted } = readItems(before.length === 0 ? [] : items, identify);
    if (deleted.size === 0) return arrange(merged, order, before, identify);
    const survivors = before.filter((item) => !deleted.has(identify(item)));
    const known = placesOf(survivors, identify);
    const added = data.filter((item) => !known.has(identify(item)));
    return arrange(merged, order, [...survivors, ...added].slice(0, before.length), identify);
  }

  #descend(present: JsonObject, patch: JsonObject): JsonObject {
    const { form, type } = this.#field;
    return strategicMergePatch(present, patch, form === "map" ? "map" : type, this.#budget);
  }

  get #field(): TypeField {
    if (this.#owner === untypedKind || this.#owner === untypedField.type) {
      const isMetadata = this.#owner === untypedKind && this.#name === "metadata";
      return isMetadata ? { ...untypedField, type: "meta.v1.ObjectMeta" } : untypedField;
    }
    const struct = findType(this.#owner);
    const field = struct?.fields.get(this.#name);
    if (field !== undefined) return field;
    throw failed(
      struct === undefined
        ? `merging an object in json but data type is not struct, instead is: ${this.#owner}`
        : `unable to find api field in struct ${this.#owner.split(".").at(-1)} for the json field ${JSON.stringify(this.#name)}`,
    );
  }

  /** kube-apiserver takes any optional field for a list. */
  get #listField(): TypeField {
    const field = this.#field;
    if (field.form === "list" || field.form === "pointer" || field.type === "bytes") return field;
    throw failed("expected slice or array type, but got: struct");
  }
}

function asList(value: JsonValue): JsonArray {
  if (isJsonArray(value)) return value;
  throw wrongType("[]interface {}", value);
}

function withoutNulls(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(withoutNulls);
  if (!isJsonObject(value)) return value;
  const kept: MutableJsonObject = {};
  for (const [name, member = null] of Object.entries(value)) {
    if (member !== null) setMember(kept, name, withoutNulls(member));
  }
  return kept;
}

/** Strips directives. Returns `undefined` if the value itself has a `$patch`. */
function withoutDirectives(value: JsonValue): JsonValue | undefined {
  if (isJsonArray(value)) return value.map(withoutDirectives).filter((item) => item !== undefined);
  if (!isJsonObject(value)) return value;
  if (getMember(value, directive) !== undefined) return undefined;
  const kept: MutableJsonObject = {};
  for (const [name, member = null] of Object.entries(value)) {
    const item = withoutDirectives(member);
    if (item !== undefined) setMember(kept, name, item);
  }
  return kept;
}
