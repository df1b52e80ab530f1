import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  type MutableJsonObject,
  parseJson,
  setMember,
} from "@slipway/objects";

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

function isItem(item: JsonValue, step: string): boolean {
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
  readonly holder: string;
}

/** The items that `manager` has applied, that `body` does not have, and that others hold. */
export function sharedItems(live: KubernetesObject, manager: string, body: KubernetesObject): readonly SharedItem[] {
  const own = appliedBy(live, manager)?.fieldsV1 ?? {};
  const others = managedFieldsOf(live).filter((entry) => entry.manager !== manager);
  return droppedItems(own, body, []).flatMap((steps) => {
    const holder = others.find(({ fieldsV1 = {} }) => {
      const found = steps.reduce<JsonValue | undefined>((tree, step) => treeAt(tree, step), fieldsV1);
      return found !== undefined;
    });
    return holder === undefined ? [] : [{ path: formatSteps(steps), holder: holder.manager }];
  });
}

function treeAt(tree: JsonValue | undefined, step: string): JsonValue | undefined {
  return isJsonObject(tree) ? getMember(tree, step) : undefined;
}

function droppedItems(tree: FieldTree, value: JsonValue | undefined, path: readonly string[]): string[][] {
  return Object.entries(tree).flatMap(([step, below]) => {
    const steps = [...path, step];
    if (!isJsonObject(below)) return [];
    if (step.startsWith("f:")) return droppedItems(below, treeAt(value, step.slice(2)), steps);
    if (!step.startsWith("k:")) return [];
    const item = isJsonArray(value) ? value.find((each) => isItem(each, step)) : undefined;
    return item === undefined ? [steps] : droppedItems(below, item, steps);
  });
}

function formatSteps(steps: readonly string[]): string {
  const texts = steps.map((step) => {
    if (step.startsWith("f:")) return `.${step.slice(2)}`;
    const keys = Object.entries(parseJson(step.slice(2)) ?? {}).map(
      ([name, value]) => `${name}=${JSON.stringify(value)}`,
    );
    return `[${keys.join(",")}]`;
  });
  return texts.join("").slice(1);
}
