import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
} from "../json/json.ts";
import { parseJson } from "../json/json-reader.ts";
import { memberAt } from "../json/member-at.ts";
import type { KubernetesObject } from "../meta/object.ts";

/** An entry of `metadata.managedFields`: which fields a manager has set. */
export interface ManagedFieldsEntry extends JsonObject {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  readonly apiVersion: string;
  readonly time?: string | undefined;
  readonly fieldsType?: string | undefined;
  readonly fieldsV1?: JsonObject | undefined;
  readonly subresource?: string | undefined;
}

export function managedFieldsOf({ metadata }: KubernetesObject): readonly ManagedFieldsEntry[] {
  return (metadata.managedFields ?? []).filter(isEntry);
}

function isEntry(value: JsonValue): value is ManagedFieldsEntry {
  return (
    isJsonObject(value) &&
    typeof value.manager === "string" &&
    typeof value.apiVersion === "string" &&
    (value.operation === "Apply" || value.operation === "Update")
  );
}

/** The entry of what `manager` has applied. */
export function appliedBy(object: KubernetesObject, manager: string): ManagedFieldsEntry | undefined {
  return managedFieldsOf(object).find(
    (entry) => entry.manager === manager && entry.operation === "Apply" && isWhole(entry),
  );
}

/** Whether an entry is about the object itself and not about one of its subresources. */
function isWhole({ subresource = "" }: ManagedFieldsEntry): boolean {
  return subresource === "";
}

/**
 * A set of fields as FieldsV1 writes it: members are `f:<name>`, items of a keyed list `k:<keys>`, of a set `v:<value>`;
 * `.` stands for the place itself.
 */
export type FieldTree = JsonObject;

/** The steps from the root of a {@link FieldTree} to one field. */
export type TreePath = readonly string[];

/** The fields that are in any of the entries. */
export function fieldsOf(entries: readonly ManagedFieldsEntry[]): FieldTree {
  return entries.reduce<FieldTree>((all, { fieldsV1 = {} }) => uniteFields(all, fieldsV1), {});
}

export function treeAt(tree: FieldTree | undefined, path: TreePath): FieldTree | undefined {
  const found = memberAt(tree, ...path);
  return isJsonObject(found) ? found : undefined;
}

/** The tree that has only this field. */
export function leavesOf(tree: FieldTree): TreePath[] {
  return Object.entries(tree).flatMap(([step, below]) => {
    const leaves = isJsonObject(below) ? leavesOf(below) : [];
    return leaves.length === 0 ? [step === "." ? [] : [step]] : leaves.map((path) => [step, ...path]);
  });
}

export function treeOf(path: TreePath): FieldTree {
  return path.reduceRight<FieldTree>((below, step) => ({ [step]: below }), {});
}

/** Removes a field with all that is below it, and the parents that would otherwise become leaves. */
export function withoutField(tree: FieldTree, [step = "", ...rest]: TreePath): FieldTree {
  const below = treeAt(tree, [step]);
  if (below === undefined || treeAt(below, rest) === undefined) return tree;
  const { [step]: _, ...others } = tree;
  const left = rest.length === 0 ? {} : withoutField(below, rest);
  return Object.keys(left).length === 0 ? others : { ...others, [step]: left };
}

/** The step to an item of a list, with the keys that `list` uses for its items. `undefined` if the list is atomic. */
export function stepOfItem(item: JsonValue, list: FieldTree | undefined): string | undefined {
  const steps = Object.keys(list ?? {}).filter((step) => step !== ".");
  const [example = ""] = steps;
  if (example.startsWith("v:")) return `v:${JSON.stringify(item)}`;
  if (!example.startsWith("k:") || !isJsonObject(item)) return undefined;
  const keys = Object.keys(parseJson(example.slice(2)) ?? {}).map((name) => [
    name,
    getMember(item, name) ?? keyDefaults[name],
  ]);
  return steps.find((step) => isItem(item, step)) ?? `k:${JSON.stringify(Object.fromEntries(keys))}`;
}

/** The value of a field in an object. */
export function valueAtPath(value: JsonValue | undefined, path: TreePath): JsonValue | undefined {
  return path.reduce((parent, step) => {
    if (step.startsWith("f:")) return memberAt(parent, step.slice(2));
    return isJsonArray(parent) ? parent.find((item) => isItem(item, step)) : undefined;
  }, value);
}

/** The fields that are in either. */
export function uniteFields(a: FieldTree, b: FieldTree): FieldTree {
  const union: MutableJsonObject = { ...a };
  for (const [step, below] of Object.entries(b)) {
    const own = getMember(union, step);
    if (below !== undefined)
      setMember(union, step, isJsonObject(own) && isJsonObject(below) ? uniteFields(own, below) : below);
  }
  return union;
}

/** The fields of `a` that are not in `b`. */
export function subtractFields(a: FieldTree, b: FieldTree): FieldTree {
  const rest: MutableJsonObject = {};
  for (const [step, below] of Object.entries(a)) {
    const other = getMember(b, step);
    if (other === undefined) setMember(rest, step, below ?? {});
    else if (isJsonObject(below) && isJsonObject(other) && Object.keys(below).length > 0) {
      const inside = subtractFields(below, other);
      if (Object.keys(inside).length > 0) setMember(rest, step, inside);
    }
  }
  return rest;
}

/** Removes `fields` from `value`. Containers that become empty are kept, as on the server. */
export function removeFields(value: JsonValue, fields: FieldTree): JsonValue {
  if (isJsonArray(value)) return removeItems(value, fields);
  if (!isJsonObject(value)) return value;
  const kept: MutableJsonObject = { ...value };
  for (const [step, below] of Object.entries(fields)) {
    if (!step.startsWith("f:") || !isJsonObject(below)) continue;
    const name = step.slice(2);
    const member = getMember(kept, name);
    if (member === undefined) continue;
    if (removesAll(member, below)) delete kept[name];
    else setMember(kept, name, removeFields(member, below));
  }
  return kept;
}

/** Whether `below` is a leaf, or covers the container itself and all its contents. */
function removesAll(value: JsonValue, below: FieldTree): boolean {
  if (Object.keys(below).length === 0) return true;
  if (getMember(below, ".") === undefined) return false;
  const left = removeFields(value, below);
  return isJsonArray(left) ? left.length === 0 : isJsonObject(left) && Object.keys(left).length === 0;
}

function removeItems(list: readonly JsonValue[], fields: FieldTree): JsonValue {
  const steps = Object.entries(fields).filter(([step]) => step.startsWith("k:") || step.startsWith("v:"));
  return list.flatMap((item) => {
    const step = steps.find(([text]) => isItem(item, text));
    if (step === undefined || !isJsonObject(step[1])) return [item];
    return removesItem(item, step[1]) ? [] : [removeFields(item, step[1])];
  });
}

export function isItem(item: JsonValue, step: string): boolean {
  const wanted = parseJson(step.slice(2));
  if (step.startsWith("v:")) return item === wanted;
  if (!isJsonObject(wanted) || !isJsonObject(item)) return false;
  return Object.entries(wanted).every(([name, value]) => (getMember(item, name) ?? keyDefaults[name]) === value);
}

/** Keys that the server fills in where an item lacks them. */
const keyDefaults: Readonly<Record<string, string>> = { protocol: "TCP" };

function removesItem(item: JsonValue, below: FieldTree): boolean {
  if (getMember(below, ".") === undefined) return Object.keys(below).length === 0;
  const left = removeFields(item, below);
  return !isJsonObject(left) || Object.keys(left).length === 0;
}

/** A list item that `manager` no longer wants, but that stays because another manager also owns it. */
export interface SharedItem {
  /** `spec.ports[port=80,protocol="TCP"]` */
  readonly path: string;
  readonly steps: TreePath;
  readonly holder: string;
  /** The holder applies the item, instead of having edited it once. */
  readonly isDeclared: boolean;
}

/** The items that `manager` has applied, that `body` does not have, and that others hold. */
export function sharedItems(live: KubernetesObject, manager: string, body: KubernetesObject): readonly SharedItem[] {
  const own = appliedBy(live, manager)?.fieldsV1 ?? {};
  const others = managedFieldsOf(live).filter((entry) => entry.manager !== manager);
  return droppedItems(own, body, []).flatMap((steps) => {
    const holders = others.filter(({ fieldsV1 }) => treeAt(fieldsV1, steps) !== undefined);
    const holder = holders.find(({ operation }) => operation === "Apply") ?? holders[0];
    if (holder === undefined) return [];
    return [{ path: formatSteps(steps), steps, holder: holder.manager, isDeclared: holder.operation === "Apply" }];
  });
}

function droppedItems(tree: FieldTree, value: JsonValue | undefined, path: readonly string[]): string[][] {
  return Object.entries(tree).flatMap(([step, below]) => {
    const steps = [...path, step];
    if (!isJsonObject(below)) return [];
    if (step.startsWith("f:")) return droppedItems(below, memberAt(value, step.slice(2)), steps);
    if (!step.startsWith("k:")) return [];
    const item = isJsonArray(value) ? value.find((each) => isItem(each, step)) : undefined;
    return item === undefined ? [steps] : droppedItems(below, item, steps);
  });
}

/** `spec.ports[port=80,protocol="TCP"]` */
export function formatSteps(steps: readonly string[]): string {
  const texts = steps.map((step) => {
    if (step.startsWith("f:")) return `.${step.slice(2)}`;
    if (step.startsWith("v:")) return `[${step.slice(2)}]`;
    const keys = Object.entries(parseJson(step.slice(2)) ?? {}).map(
      ([name, value]) => `${name}=${JSON.stringify(value)}`,
    );
    return `[${keys.join(",")}]`;
  });
  return texts.join("").slice(1);
}
