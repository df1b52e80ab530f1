/** Moves a child, without deleting it, from an instance to one that it nests. */

import type { Target } from "@slipway/deploy";
import { builtInScope, type KubernetesObject, objectsAt, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { metadataPatch } from "@slipway/objects/facts";
import { kindDefinitionKind } from "../../definition/kind-definition.ts";
import { controllerFieldManager } from "../../definition/names.ts";
import { isWantedBy } from "../../record/children.ts";
import { isManagedBy } from "../../record/owners.ts";
import type { WrittenChildren } from "../apply/write-children.ts";
import { resourceNameOf } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { ancestorsOf } from "../cluster/ancestors.ts";
import type { PassContext } from "../context.ts";

/**
 * The result of taking objects over from an instance above. `listed`: an instance above still lists one of them, which
 * a status that lags may explain. `foreign`: one of them belongs to no instance above.
 */
type Handover = "taken" | "listed" | "foreign";

/** Takes over the objects that an instance above no longer renders. The next apply replaces their labels and owner. */
export async function takeOverFromAncestors(
  objects: readonly KubernetesObject[],
  { parent, kind }: PassContext,
): Promise<Handover> {
  const ancestors = await ancestorsOf(parent.object, kind);
  const formers = objects.map((object) => ancestors.find((each) => isManagedBy(each, object)));
  if (formers.includes(undefined)) return "foreign";
  for (const [index, object] of objects.entries()) {
    const former = formers[index];
    if (!former?.isConfirmed || isWantedBy(former.object, object)) return "listed";
    const value = objectsAt(object, "metadata", "managedFields").map((entry) =>
      entry.manager === former.fieldManager ? { ...entry, manager: parent.fieldManager } : entry,
    );
    const operations = metadataPatch(object, { managedFields: value });
    const { childClient, signal } = kind.options;
    await childClient.patch(refOf(object), operations, { fieldManager: controllerFieldManager, signal });
  }
  return "taken";
}

/** Whether an instance below `parent` may still take over a child that `parent` has dropped, or has just done so. */
export async function mayMoveToNested(
  child: KubernetesObject,
  { plan, readiness, context }: WrittenChildren,
): Promise<boolean> {
  const [{ targets }, { parent, kind }] = [plan, context];
  const resource = resourceNameOf(refOf(child), kind.state.kinds);
  const mayCreate = async (some: readonly Target[]): Promise<boolean> => (await createdBelow(some, kind)).has(resource);
  if (!(await mayCreate(targets))) return false;
  if (await mayCreate(targets.filter(({ key }) => !readiness.isReady(key)))) return true;
  // The cache may show the ready instance before it shows the child's new owner.
  const live = await kind.readChild(refOf(child));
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
