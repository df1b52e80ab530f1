import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  JsonSyntaxError,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  lastAppliedAnnotation,
  type MutableJsonObject,
  parseJson,
  setMember,
} from "@slipway/objects";

/**
 * Applies the differences between `shown` and `changed` to `stored`.
 *
 * Clients patch the shown values, which include defaults and hide reserved keys. Untouched values keep their stored
 * form, so defaults are not persisted and hidden members are not lost. In lists, the common prefix and suffix keep
 * their stored form. Items in between are matched by position if their count is unchanged, and otherwise by equality.
 *
 * `undefined` means absent. Unchanged parts are shared.
 */
export function carryOver(
  stored: JsonValue | undefined,
  shown: JsonValue | undefined,
  changed: JsonValue | undefined,
): JsonValue | undefined {
  if (jsonEquals(shown, changed)) return stored;
  if (isJsonObject(shown) && isJsonObject(changed)) {
    return carryMembers(isJsonObject(stored) ? stored : {}, shown, changed);
  }
  if (isJsonArray(stored) && isJsonArray(shown) && isJsonArray(changed) && stored.length === shown.length) {
    return carryItems(stored, shown, changed);
  }
  return changed;
}

function carryMembers(stored: JsonObject, shown: JsonObject, changed: JsonObject): JsonObject {
  const result: MutableJsonObject = { ...stored };
  for (const name of new Set([...Object.keys(shown), ...Object.keys(changed)])) {
    const present = getMember(stored, name);
    const next = carryOver(present, getMember(shown, name), getMember(changed, name));
    if (next === present) continue;
    if (next === undefined) delete result[name];
    else setMember(result, name, next);
  }
  return result;
}

function carryItems(stored: JsonArray, shown: JsonArray, changed: JsonArray): JsonArray {
  const shorter = Math.min(shown.length, changed.length);
  let head = 0;
  while (head < shorter && jsonEquals(shown[head], changed[head])) head += 1;
  let tail = 0;
  while (tail < shorter - head && jsonEquals(shown.at(-1 - tail), changed.at(-1 - tail))) tail += 1;
  const middle = (list: JsonArray): JsonArray => list.slice(head, list.length - tail);
  return [
    ...stored.slice(0, head),
    ...carryMiddle(middle(stored), middle(shown), middle(changed)),
    ...stored.slice(stored.length - tail),
  ];
}

function carryMiddle(stored: JsonArray, shown: JsonArray, changed: JsonArray): JsonArray {
  const used = new Set<number>();
  return changed.map((item, index) => {
    if (shown.length === changed.length) return carryOver(stored[index], shown[index], item) ?? item;
    const from = shown.findIndex((candidate, at) => !used.has(at) && jsonEquals(candidate, item));
    if (from === -1) return item;
    used.add(from);
    return stored[from] ?? item;
  });
}

/**
 * Copies explicitly set members from `changed` to `stored`, even if they equal the default, so that a later change of
 * the default does not override the user's choice.
 *
 * @param set the members, shaped like a merge patch with list items keyed by index; a scalar selects the whole value
 */
export function keepSet(
  stored: JsonValue | undefined,
  changed: JsonValue | undefined,
  set: JsonValue | undefined,
): JsonValue | undefined {
  if (set === undefined || changed === undefined || jsonEquals(stored, changed)) return stored;
  if (isJsonArray(changed) && (isJsonObject(set) || isJsonArray(set))) {
    const items = isJsonArray(stored) && stored.length === changed.length ? stored : changed;
    const setIn = (index: number): JsonValue | undefined =>
      isJsonArray(set) ? set[index] : getMember(set, String(index));
    return items.map((item, index) => keepSet(item, changed[index], setIn(index)) ?? item);
  }
  const result: MutableJsonObject = isJsonObject(stored) ? { ...stored } : {};
  if (!isJsonObject(changed)) return changed;
  // Members of `stored` that `changed` does not have are hidden from the client.
  if (!isJsonObject(set)) return { ...result, ...changed };
  for (const name of Object.keys(set)) {
    const kept = keepSet(getMember(result, name), getMember(changed, name), getMember(set, name));
    if (kept !== undefined) setMember(result, name, kept);
  }
  const isEmptied = Object.keys(set).length === 0 && Object.keys(changed).length === 0;
  return isEmptied || Object.keys(result).length > 0 ? result : stored;
}

/**
 * Returns the spec members that a patch sets, for {@link keepSet}. `kubectl apply` omits values that already match, so
 * its last-applied annotation is consulted too.
 *
 * @param sets the members set in the whole object
 */
export function setMembersOfSpec({ metadata }: KubernetesObject, sets: JsonObject): JsonValue[] {
  const { spec, metadata: ofMetadata = {} } = sets;
  const ofAnnotations = isJsonObject(ofMetadata) ? getMember(ofMetadata, "annotations") : undefined;
  const file =
    isJsonObject(ofAnnotations) && getMember(ofAnnotations, lastAppliedAnnotation) !== undefined
      ? parseFile(metadata.annotations?.[lastAppliedAnnotation] ?? "")
      : undefined;
  return [spec, file && getMember(file, "spec")].filter((set) => set !== undefined);
}

/** A client may write anything into the annotation. */
function parseFile(text: string): JsonObject | undefined {
  try {
    const file = parseJson(text);
    return isJsonObject(file) ? file : undefined;
  } catch (error) {
    if (error instanceof JsonSyntaxError) return undefined;
    throw error;
  }
}

/**
 * Repeats {@link carryOver} until the shown result matches the client's request.
 *
 * One pass is not always enough: a map's default applies only while the map is absent, so adding a key would hide the
 * default's other keys. The next pass stores those too. A default that the client removed cannot be suppressed and
 * reappears.
 *
 * @param show converts stored values to shown values
 * @param sets the members that the client set; see {@link keepSet}
 */
export function carryOverShown(
  stored: JsonValue | undefined,
  changed: JsonValue | undefined,
  show: (values: JsonValue | undefined) => JsonValue | undefined,
  sets: readonly JsonValue[] = [],
): JsonValue | undefined {
  let result = sets.reduce((values, set) => keepSet(values, changed, set), carryOver(stored, show(stored), changed));
  for (let pass = 0; pass < maxPasses; pass += 1) {
    const shown = show(result);
    const next = carryOver(result, shown, changed);
    if (jsonEquals(next, result)) return next;
    result = next;
  }
  return result;
}

/** Each pass settles at least one level of nesting, and three are more than any shipped schema needs. */
const maxPasses = 8;
