import { extendPath } from "@slipway/objects";
import { compareElements, formatElement } from "./path-element.ts";

/**
 * A set of paths into an object, in the form that `managedFields` has on the wire (FieldsV1): a tree whose member names
 * are path elements (see path-element.ts). `{}` marks a path that is in the set. If longer paths are in the set as
 * well, a member `"."` marks it.
 *
 * Sets are never changed, and functions return their argument when nothing changes. The order of members has no meaning
 * until a set is written: {@link orderFields}.
 */
export interface FieldSet {
  readonly [element: string]: FieldSet | undefined;
}

/** For `sort`. */
export type CompareElements = (a: string, b: string) => number;

export interface MutableFieldSet {
  [element: string]: FieldSet | undefined;
}

/** The set without paths. */
export const NO_FIELDS: FieldSet = Object.freeze({});
/** Marks a path that is in the set and that no other path continues. */
export const FIELD: FieldSet = Object.freeze({});

export function isEmptyFieldSet(set: FieldSet): boolean {
  for (const _element in set) return false;
  return true;
}

/** Whether the path that leads to `node` is in the set. Not for the root. */
export function isMember(node: FieldSet): boolean {
  return node["."] !== undefined || isEmptyFieldSet(node);
}

/** `node` with its own path in the set. */
function withOwnPath(node: FieldSet): FieldSet {
  return isMember(node) ? node : { ".": FIELD, ...node };
}

/** The node that stands for `members`: `undefined` when there are none. */
function closeNode(members: FieldSet): FieldSet | undefined {
  let onlyOwnPath = false;
  for (const element in members) {
    if (element !== ".") return members;
    onlyOwnPath = true;
  }
  return onlyOwnPath ? FIELD : undefined;
}

const ownPath: FieldSet = Object.freeze({ ".": FIELD });

/** The members of `node`, where a mark without longer paths has its own path as a member. */
function openNode(node: FieldSet): FieldSet {
  return isEmptyFieldSet(node) ? ownPath : node;
}

/** `set`, where `change` decides on each node that `other` has too. */
function changeCommon(
  set: FieldSet,
  other: FieldSet,
  change: (node: FieldSet, match: FieldSet) => FieldSet | undefined,
): FieldSet {
  const result: MutableFieldSet = {};
  let isChanged = false;
  for (const element in set) {
    const node = set[element];
    const match = other[element];
    const next = node === undefined || match === undefined ? node : change(node, match);
    if (next !== undefined) result[element] = next;
    if (next !== node) isChanged = true;
  }
  return isChanged ? result : set;
}

/** Paths of `set` that are not in `removed`. A path stays even if a shorter one is removed. */
export function subtractFields(set: FieldSet, removed: FieldSet): FieldSet {
  return changeCommon(set, removed, (node, match) => {
    if (isEmptyFieldSet(node)) return isMember(match) ? undefined : node;
    return closeNode(subtractFields(node, openNode(match)));
  });
}

/** Paths of `set` that neither are in `removed` nor continue a path that is. */
export function subtractTrees(set: FieldSet, removed: FieldSet): FieldSet {
  return changeCommon(set, removed, (node, match) => {
    if (isMember(match)) return undefined;
    return isEmptyFieldSet(node) ? node : closeNode(subtractTrees(node, match));
  });
}

/** Paths that are in both sets. */
export function intersectFields(a: FieldSet, b: FieldSet): FieldSet {
  const result: MutableFieldSet = {};
  for (const element in a) {
    const node = a[element];
    const match = b[element];
    if (node === undefined || match === undefined) continue;
    if (isEmptyFieldSet(node) || isEmptyFieldSet(match)) {
      if (isMember(node) && isMember(match)) result[element] = FIELD;
      continue;
    }
    const common = closeNode(intersectFields(node, match));
    if (common !== undefined) result[element] = common;
  }
  return result;
}

/** Paths that are in either set. */
export function unionFields(a: FieldSet, b: FieldSet): FieldSet {
  let result: MutableFieldSet | undefined;
  for (const element in b) {
    const node = a[element];
    const next = unionNodes(node, b[element]);
    if (next === node) continue;
    result ??= { ...a };
    result[element] = next;
  }
  return result ?? a;
}

/** The same for the nodes of one path. */
export function unionNodes(a: FieldSet | undefined, b: FieldSet | undefined): FieldSet | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  if (isEmptyFieldSet(b)) return withOwnPath(a);
  return isEmptyFieldSet(a) ? withOwnPath(b) : unionFields(a, b);
}

/** Whether both sets have the same paths. */
export function equalFields(a: FieldSet, b: FieldSet): boolean {
  if (a === b) return true;
  let more = 0;
  for (const element in a) {
    const node = a[element];
    const other = b[element];
    if (node === undefined || other === undefined || !equalFields(node, other)) return false;
    more += 1;
  }
  for (const _element in b) more -= 1;
  return more === 0;
}

/** Whether `set` has every path of `part`. */
export function includesFields(set: FieldSet, part: FieldSet): boolean {
  if (set === part) return true;
  for (const element in part) {
    const node = set[element];
    const wanted = part[element];
    if (wanted === undefined) continue;
    if (node === undefined || (isMember(wanted) && !isMember(node))) return false;
    if (element !== "." && !includesFields(node, wanted)) return false;
  }
  return true;
}

export function hasField(set: FieldSet, path: readonly string[]): boolean {
  let node: FieldSet = set;
  for (const element of path) {
    const next = node[element];
    if (next === undefined) return false;
    node = next;
  }
  return path.length > 0 && isMember(node);
}

/** The set with one path, given by its elements. */
export function singleField(path: readonly string[]): FieldSet {
  return path.reduceRight<FieldSet>((node, element) => ({ [element]: node }), FIELD);
}

/** The same set with its members in the order that `compare` gives, by default the one in which Kubernetes tells them. */
export function orderFields(set: FieldSet, compare: CompareElements = compareElements): FieldSet {
  const elements = Object.keys(set);
  const isOrdered = elements.every((element, index) => index === 0 || compare(elements[index - 1] ?? "", element) < 0);
  if (!isOrdered) elements.sort(compare);
  const result: MutableFieldSet = {};
  let isChanged = !isOrdered;
  for (const element of elements) {
    const node = set[element] ?? FIELD;
    const next = isEmptyFieldSet(node) ? node : orderFields(node, compare);
    result[element] = next;
    if (next !== node) isChanged = true;
  }
  return isChanged ? result : set;
}

/** Paths of fields in words. */
export interface ToldFields {
  readonly paths: readonly string[];
  /** How many there are beside them. */
  readonly more: number;
}

/**
 * Every path as messages print it: `.spec.ports[name="http"].port`. The fields of a node come before longer paths.
 *
 * @param room characters that the paths may take together. @default any number
 */
export function formatFields(set: FieldSet, room: number = Number.POSITIVE_INFINITY): ToldFields {
  const told = { paths: [], room, more: 0 };
  addPaths(orderFields(set), "", told);
  return told;
}

function addPaths(set: FieldSet, prefix: string, told: { paths: string[]; room: number; more: number }): void {
  const nodes = Object.entries(set).filter(([element]) => element !== ".");
  const pathOf = (element: string): string => (told.room > 0 ? extendPath(prefix, formatElement(element)) : "");
  for (const [element, node] of nodes) {
    if (node === undefined || !isMember(node)) continue;
    const path = pathOf(element);
    if (path === "") told.more += 1;
    else told.paths.push(path);
    told.room -= path.length;
  }
  for (const [element, node] of nodes) if (node !== undefined) addPaths(node, pathOf(element), told);
}

/** Unites by halves, because adding one set at a time would copy the growing result each time. */
export function unionOfAll(sets: readonly FieldSet[]): FieldSet {
  if (sets.length <= 1) return sets[0] ?? NO_FIELDS;
  const half = sets.length >> 1;
  return unionFields(unionOfAll(sets.slice(0, half)), unionOfAll(sets.slice(half)));
}
