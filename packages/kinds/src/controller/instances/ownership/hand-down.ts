/** Moves a child, without deleting it, from an instance to one that it nests. */

import { controllerOf } from "@slipway/controller";
import type { Target } from "@slipway/deploy";
import {
  builtInScope,
  groupOf,
  type KubernetesObject,
  objectsAt,
  parseApiVersion,
  textAt,
  textsAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { kindDefinitionKind } from "../../../definition/kind-definition.ts";
import { controllerManager } from "../../../definition/names.ts";
import { isWantedBy } from "../../../record/children.ts";
import { metadataPatch } from "../../../record/metadata-patch.ts";
import { isManagedBy, type Parent } from "../../../record/owners.ts";
import { parentOf } from "../../../record/parent.ts";
import type { ChildPass } from "../context.ts";
import { definitionOf } from "../prune/held-data.ts";
import { resourceNameOf, resourceOf } from "../resources.ts";
import type { RunningKind } from "../running-kind.ts";
import { findHolder } from "./find-holder.ts";

const maxDepth = 8;

/**
 * Takes over the objects that an instance above `parent` no longer renders. Its next apply replaces their labels and owner.
 *
 * @returns `held` if one of them is still listed above, which a status that lags may explain, and `foreign` if one is nobody's there
 */
export async function takeFromAbove(
  objects: readonly KubernetesObject[],
  parent: Parent,
  kind: RunningKind,
): Promise<"taken" | "held" | "foreign"> {
  const ancestors = await ancestorsOf(parent.object, kind);
  const holders = objects.map((object) => ancestors.find((each) => isManagedBy(each, object)));
  if (holders.includes(undefined)) return "foreign";
  for (const [index, object] of objects.entries()) {
    const holder = holders[index];
    if (!holder?.isConfirmed || isWantedBy(holder.object, object)) return "held";
    const value = objectsAt(object, "metadata", "managedFields").map((entry) =>
      entry.manager === holder.fieldManager ? { ...entry, manager: parent.fieldManager } : entry,
    );
    const operations = metadataPatch(object, { managedFields: value });
    const { childClient, signal } = kind.options;
    await childClient.patch(refOf(object), operations, { fieldManager: controllerManager, signal });
  }
  return "taken";
}

/** Whether an instance below `parent` may still take over a child that `parent` has dropped, or has just done so. */
export async function mayMoveDown(
  child: KubernetesObject,
  { targets, readiness, parent, kind }: ChildPass,
): Promise<boolean> {
  const { childClient, signal } = kind.options;
  const resource = resourceNameOf(refOf(child), kind.state.kinds);
  const mayCreate = async (some: readonly Target[]): Promise<boolean> => (await createdBelow(some, kind)).has(resource);
  if (!(await mayCreate(targets))) return false;
  if (await mayCreate(targets.filter(({ key }) => !readiness.isReady(key)))) return true;
  // The cache may show the ready instance before it shows the child's new owner.
  const live = await childClient.get(refOf(child), { signal });
  return live !== undefined && !isManagedBy(parent, live);
}

/** The resources that the instances among `children` may create, at any depth. */
async function createdBelow(
  children: readonly Target[],
  { options, state }: RunningKind,
): Promise<ReadonlySet<string>> {
  const { client, signal } = options;
  const custom = children.map(({ ref }) => ref).filter((ref) => builtInScope(ref) === undefined);
  const names = new Set(custom.map((ref) => resourceNameOf(ref, state.kinds)));
  const created = new Set<string>();
  for (const name of names) {
    if (!name.includes(".")) continue;
    const definition = await client.get({ ...kindDefinitionKind, namespace: "", name }, { signal });
    for (const resource of textsAt(definition, "spec", "creates")) {
      created.add(resource);
      names.add(resource);
    }
  }
  return created;
}

interface Ancestor extends Parent {
  /** Anybody can write an owner reference or a label, so it counts only if each status on the way lists the instance below. */
  readonly isConfirmed: boolean;
}

/** The instances above one, the nearest first. */
export async function ancestorsOf(instance: KubernetesObject, { options }: RunningKind): Promise<readonly Ancestor[]> {
  const ancestors: Ancestor[] = [];
  for (let [below, isConfirmed] = [instance, true]; ancestors.length < maxDepth; ) {
    const above = (await findOwner(below, options)) ?? (await findHolder(below, options.client, options.signal));
    if (above === undefined) break;
    isConfirmed &&= isWantedBy(above.object, below);
    ancestors.push({ ...above, isConfirmed });
    below = above.object;
  }
  return ancestors;
}

async function findOwner(below: KubernetesObject, options: RunningKind["options"]): Promise<Parent | undefined> {
  const { client, signal } = options;
  const owner = controllerOf(below);
  if (owner === undefined) return undefined;
  const { apiVersion, kind, name } = owner;
  const kinds = await client.kinds({ signal });
  const definition = await definitionOf({ apiVersion, kind, metadata: { name } }, kinds, options);
  if (definition === undefined) return undefined;
  // The reference may name a version that is no longer served.
  const { group, version } = resourceOf({ group: groupOf(apiVersion), kind }, kinds) ?? parseApiVersion(apiVersion);
  const namespace = textAt(definition, "spec", "scope") === "Cluster" ? "" : (below.metadata.namespace ?? "");
  const above = await client.get({ group, version, kind, name, namespace }, { signal });
  return above?.metadata.uid === owner.uid ? parentOf(above, definition.metadata.name ?? "") : undefined;
}
