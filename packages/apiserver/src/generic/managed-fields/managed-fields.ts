import {
  byCodeUnit,
  formatTime,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  type MutableJsonObject,
  parseTimestamp,
} from "@slipway/objects";
import { type FieldSet, unionOfAll } from "./field-set.ts";
import type { FieldSetPool } from "./field-set-pool.ts";

/** One entry of `metadata.managedFields`. */
export interface Manager {
  readonly name: string;
  readonly operation: "Apply" | "Update";
  readonly apiVersion: string;
  /** `""` for the object itself. */
  readonly subresource: string;
  /** When the manager last changed the object: RFC 3339, UTC, whole seconds. */
  readonly time?: string | undefined;
  readonly fields: FieldSet;
}

/** By {@link managerId}. */
export type Managers = ReadonlyMap<string, Manager>;

export const NO_MANAGERS: Managers = new Map();

/**
 * What identifies a manager. Who applies has one entry for all versions of a kind; who writes otherwise has one for each.
 * Sorted by these texts, as conflicts are listed.
 */
export function managerId({ name, operation, apiVersion, subresource }: Omit<Manager, "fields" | "time">): string {
  return JSON.stringify({
    manager: name === "" ? undefined : name,
    operation,
    apiVersion: operation === "Apply" ? undefined : apiVersion,
    subresource: subresource === "" ? undefined : subresource,
  });
}

/** `undefined` if any entry is malformed, since Kubernetes then ignores all of them. */
export function parseManagedFields(entries: JsonValue | undefined, pool: FieldSetPool): Managers | undefined {
  if (entries === undefined || entries === null) return NO_MANAGERS;
  if (!isJsonArray(entries)) return undefined;
  const managers = new Map<string, Manager>();
  for (const entry of entries) {
    const manager = isJsonObject(entry) ? parseEntry(entry, pool) : undefined;
    if (manager === undefined) return undefined;
    managers.set(managerId(manager), manager);
  }
  return managers;
}

function parseEntry(entry: JsonObject, pool: FieldSetPool): Manager | undefined {
  const operation = getMember(entry, "operation");
  const apiVersion = textOf(entry, "apiVersion");
  const fields = pool.read(getMember(entry, "fieldsV1") ?? {});
  if (operation !== "Apply" && operation !== "Update") return undefined;
  if (apiVersion === "" || textOf(entry, "fieldsType") !== "FieldsV1" || fields === undefined) return undefined;
  return {
    name: textOf(entry, "manager"),
    operation,
    apiVersion,
    subresource: textOf(entry, "subresource"),
    time: parseTime(textOf(entry, "time")),
    fields,
  };
}

/** In UTC and whole seconds, as Kubernetes reads and writes it. */
function parseTime(text: string): string | undefined {
  if (/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(text)) return text;
  const time = parseTimestamp(text);
  return time === undefined ? undefined : formatTime(new Date(time));
}

function textOf(entry: JsonObject, name: string): string {
  const value = getMember(entry, name);
  return typeof value === "string" ? value : "";
}

/** The entries as an object has them, in Kubernetes' order; `undefined` when there are none. */
export function formatManagedFields(managers: Managers, pool: FieldSetPool): readonly JsonObject[] | undefined {
  if (managers.size === 0) return undefined;
  return [...managers.values()].sort(compareManagers).map((manager) => formatEntry(manager, pool));
}

function compareManagers(a: Manager, b: Manager): number {
  return (
    byCodeUnit(a.operation, b.operation) ||
    byCodeUnit(a.time ?? "", b.time ?? "") ||
    byCodeUnit(a.name, b.name) ||
    byCodeUnit(a.apiVersion, b.apiVersion) ||
    byCodeUnit(a.subresource, b.subresource)
  );
}

function formatEntry(manager: Manager, pool: FieldSetPool): JsonObject {
  const { name, operation, apiVersion, time, fields, subresource } = manager;
  const entry: MutableJsonObject = {};
  if (name !== "") entry.manager = name;
  entry.operation = operation;
  entry.apiVersion = apiVersion;
  if (time !== undefined) entry.time = time;
  entry.fieldsType = "FieldsV1";
  entry.fieldsV1 = pool.share(fields);
  if (subresource !== "") entry.subresource = subresource;
  return entry;
}

/** Whether a client asks to forget all managers: by a list with one empty entry. */
export function isReset(entries: JsonValue | undefined): boolean {
  if (!isJsonArray(entries) || entries.length !== 1) return false;
  const [entry] = entries;
  return isJsonObject(entry) && Object.values(entry).every((value) => value === undefined);
}

const maxUpdateManagers = 10;

type Entry = readonly [id: string, manager: Manager];

/** Folds the oldest of more than ten managers that update into one entry for each version, `ancient-changes`. */
export function limitUpdateManagers(managers: Managers): Managers {
  const updating = [...managers].filter(([, { operation }]) => operation === "Update");
  if (updating.length <= maxUpdateManagers) return managers;
  const limited = new Map(managers);
  for (const [apiVersion, group] of oldestByVersion(updating, updating.length - maxUpdateManagers)) {
    if (group.length < 2) continue;
    const ancient = { name: "ancient-changes", operation: "Update", apiVersion, subresource: "" } as const;
    const id = managerId(ancient);
    const present = managers.get(id);
    // An ancient entry outside the group joins it in place of the oldest member, which saves as many entries.
    const isOutside = present !== undefined && !group.some(([each]) => each === id);
    const folded: readonly Entry[] = isOutside ? group.with(0, [id, present]) : group;
    for (const [each] of folded) limited.delete(each);
    const fields = unionOfAll(folded.map(([, manager]) => manager.fields));
    limited.set(id, { ...ancient, time: group.at(-1)?.[1].time, fields });
  }
  return limited;
}

/** The fewest oldest entries that save `excess` entries when each version's are made into one. */
function oldestByVersion(entries: readonly Entry[], excess: number): ReadonlyMap<string, readonly Entry[]> {
  const byAge = entries.toSorted(
    ([id, a], [other, b]) => byCodeUnit(a.time ?? "", b.time ?? "") || byCodeUnit(id, other),
  );
  const groups = new Map<string, Entry[]>();
  for (const [taken, entry] of byAge.entries()) {
    if (taken - groups.size === excess) break;
    const group = groups.get(entry[1].apiVersion) ?? [];
    group.push(entry);
    groups.set(entry[1].apiVersion, group);
  }
  return groups;
}

/** `next` with the times that `live` has, if nothing but times changed: then there is nothing to write. */
export function keepTimes(next: KubernetesObject, live: KubernetesObject): KubernetesObject {
  const entries = next.metadata.managedFields ?? [];
  const old = live.metadata.managedFields ?? [];
  if (entries.length !== old.length || jsonEquals(entries, old)) return next;
  if (!entries.every((entry, index) => jsonEquals(withoutTime(entry), withoutTime(old[index] ?? null)))) return next;
  const restored = { ...next, metadata: { ...next.metadata, managedFields: old } };
  const unversioned = { ...live, metadata: { ...live.metadata, resourceVersion: next.metadata.resourceVersion } };
  return jsonEquals(restored, unversioned) ? restored : next;
}

function withoutTime(entry: JsonValue): JsonValue {
  if (!isJsonObject(entry)) return entry;
  const { time: _, ...rest } = entry;
  return rest;
}
