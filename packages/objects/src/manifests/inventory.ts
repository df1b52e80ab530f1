import type { JsonObject } from "../json/json.ts";
import { formatApiVersion } from "../meta/gvk.ts";
import {
  formatObjectKey,
  groupOf,
  type Identity,
  identityOf,
  type ObjectKey,
  type ObjectKeyParts,
} from "../meta/identity.ts";

/** An object that a set owns, with the version to reach it by. */
export interface InventoryEntry extends ObjectKeyParts {
  readonly version: string;
}

/** What a set owns. One object has one entry, whatever its version. */
export type Inventory = ReadonlyMap<ObjectKey, InventoryEntry>;

/** If an object has two entries, the later one wins but keeps the position of the first. */
export function createInventory(entries: Iterable<InventoryEntry>): Inventory {
  const inventory = new Map<ObjectKey, InventoryEntry>();
  for (const entry of entries) inventory.set(formatObjectKey(entry), entry);
  return inventory;
}

/** Builds an inventory from the objects that have a kind and a name, preserving their order. */
export function inventoryOf(objects: Iterable<JsonObject>): Inventory {
  const entries: InventoryEntry[] = [];
  for (const object of objects) {
    const identity = identityOf(object);
    if (identity !== undefined) entries.push(toEntry(identity));
  }
  return createInventory(entries);
}

function toEntry({ apiVersion, kind, namespace, name }: Identity): InventoryEntry {
  const group = groupOf(apiVersion);
  const version = apiVersion.slice(apiVersion.indexOf("/") + 1);
  return { group, version, kind, namespace, name };
}

/** Returns the entry's apiVersion, such as `apps/v1`. */
export function apiVersionOf({ group, version }: InventoryEntry): string {
  return formatApiVersion(group, version);
}

/** What is owned and no longer desired, in the order of `owned`. */
export function subtractInventory(owned: Inventory, desired: Inventory): Inventory {
  return filterInventory(owned, (key) => !desired.has(key));
}

/** Returns the entries of `a` that are also in `b`. */
export function intersectInventories(a: Inventory, b: Inventory): Inventory {
  return filterInventory(a, (key) => b.has(key));
}

/** Returns the union: the objects in `a`, then the rest of `b`. For objects in both, the entry from `b` wins. */
export function uniteInventories(a: Inventory, b: Inventory): Inventory {
  return new Map([...a, ...b]);
}

/** Whether the same objects are in both; neither order nor version counts. */
export function inventoriesEqual(a: Inventory, b: Inventory): boolean {
  return a.size === b.size && [...a.keys()].every((key) => b.has(key));
}

function filterInventory(inventory: Inventory, keep: (key: ObjectKey) => boolean): Inventory {
  return new Map([...inventory].filter(([key]) => keep(key)));
}
