/** Finds the kinds of an input that Flux or Argo CD applies from Git, and what a commit of that input would have them apply. */
import type { Note, Removal } from "@slipway/deploy";
import { hasKeepMark, type Syncer, syncerOf } from "@slipway/deploy/engine";
import {
  type Compiled,
  createValue,
  formatReference,
  isJsonObject,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
} from "@slipway/objects";
import { isKindAbsent, refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import { definitionOfRight, rbacObjects } from "../../author/rbac.ts";
import { withSyncOptions } from "../../definition/argo-cd.ts";
import { type KindDefinition, kindDefinitionKind, kindsNamespace } from "../../definition/kind-definition.ts";
import { countInstances } from "../../definition/names.ts";
import { publicationOf } from "../../definition/publication.ts";
import { serviceAccountKind } from "../../definition/rights-finalizer.ts";
import { ifForbidden } from "../../instances/cluster/faults.ts";
import { instanceKindOf, isKindDefinition } from "../../operations/definitions.ts";
import { withoutPodRight } from "../../operations/pod-right.ts";
import { nameOfDefinition } from "../../release/stored/links.ts";

export interface KindSync {
  /** The input, with the synced kinds as `synth` writes them. */
  readonly compiled: readonly Compiled[];
  /** The tool that applies each object of the synced kinds. */
  readonly syncers: ReadonlyMap<ObjectKey, Syncer>;
  /** The roles and bindings of the synced kinds that the commit drops. */
  readonly removals: readonly Removal[];
  /** Notes about the kinds that the same sync applies, and that the input lacks. */
  readonly absent: readonly Note[];
}

/** Finds the kinds of an input that a GitOps tool applies, or resolves to `undefined` if there are none. It writes nothing. */
export async function findSync(
  compiled: readonly Compiled[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<KindSync | undefined> {
  const objects = compiled.flatMap((each) => objectOf(each) ?? []);
  const names = objects.filter(isKindDefinition).map(nameOfDefinition);
  const live = await client.list(kindDefinitionKind, { signal }).then(
    ({ items }) => items as readonly KindDefinition[], // by their CRD
    (error: unknown) => (isKindAbsent(error) ? [] : Promise.reject(error)),
  );
  const byKind = await findSyncers(names, live, client, signal);
  if (byKind.size === 0) return undefined;
  const syncers = new Map<ObjectKey, Syncer>();
  const committed = compiled.map((each) => {
    const object = objectOf(each);
    const syncer = object && byKind.get(kindOf(object) ?? "");
    if (object === undefined || syncer === undefined) return each;
    syncers.set(keyOf(object), syncer);
    const isOfModule = each.transformer === "defineKind";
    return isOfModule ? { ...each, value: createValue(withSyncOptions(withoutPodRight(object))) } : each;
  });
  const present = live.filter((each) => byKind.has(nameOfDefinition(each)));
  const removals = await Promise.all(present.map((each) => findDroppedRights(each, syncers, client, signal)));
  const lacking = live.filter((each) => !names.includes(nameOfDefinition(each)));
  const absent = await Promise.all(lacking.map((each) => noteAbsence(each, present, client, signal)));
  return { compiled: committed, syncers, removals: removals.flat(), absent: absent.flat() };
}

function objectOf({ value }: Compiled): KubernetesObject | undefined {
  const object = value.exists() ? value.toJSON() : undefined;
  const isComplete = isJsonObject(object) && isJsonObject(object.metadata) && typeof object.apiVersion === "string";
  return isComplete ? (object as KubernetesObject) : undefined; // the engine reports one that is malformed
}

/** The name of the definition that an object is published with. */
function kindOf(object: KubernetesObject): string | undefined {
  const { kind, metadata } = object;
  if (isKindDefinition(object)) return metadata.name;
  const isRight =
    kind === "ServiceAccount" ? metadata.namespace === kindsNamespace : /^(?:Cluster)?Role(?:Binding)?$/.test(kind);
  return isRight ? definitionOfRight(object) : undefined;
}

/** The tool that applies each definition. A new kind goes the way of the others, unless a failed sync has left its account. */
async function findSyncers(
  names: readonly string[],
  live: readonly KindDefinition[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Syncer>> {
  const readAccount = (name: string): Promise<KubernetesObject | undefined> =>
    client
      .get({ ...serviceAccountKind, namespace: kindsNamespace, name }, { signal })
      .catch(ifForbidden(() => undefined));
  const signs = await Promise.all(
    names.map((name) => live.find((each) => nameOfDefinition(each) === name) ?? readAccount(name)),
  );
  const [usual] = signs.flatMap((sign) => (sign && syncerOf(sign)) ?? []);
  return new Map(
    names.flatMap((name, index) => {
      const syncer = signs[index] === undefined ? usual : syncerOf(signs[index]);
      return syncer === undefined ? [] : [[name, syncer]];
    }),
  );
}

/**
 * The roles and bindings of a kind that the commit drops. `synth` writes a kind's rights into one file with its
 * account, so an input with the account has them all.
 */
async function findDroppedRights(
  present: KindDefinition,
  wanted: ReadonlyMap<ObjectKey, Syncer>,
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly Removal[]> {
  const dropped = rbacObjects(present, {}, false).filter((each) => !wanted.has(keyOf(each)));
  if (dropped.some(({ kind }) => kind === "ServiceAccount")) return [];
  const found = await Promise.all(
    dropped.map((each) => client.get(refOf(each), { signal }).catch(ifForbidden(() => undefined))),
  );
  return found.flatMap((live): Removal[] => {
    const syncer = live && syncerOf(live);
    if (live === undefined || syncer === undefined || live.metadata.deletionTimestamp || hasKeepMark(live)) return [];
    return [{ action: "delete", ref: refOf(live), live, reason: `it leaves Git, and goes if ${syncer.name} prunes` }];
  });
}

/**
 * A note about a kind that the same sync applies, and that the input lacks. One sync may apply several folders, and one
 * commit may remove a kind with its instances, so this blocks nothing. It warns if the kind may have instances, or was
 * built with one of the input and so is known to have left this folder.
 */
async function noteAbsence(
  absent: KindDefinition,
  present: readonly KindDefinition[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly Note[]> {
  const tool = syncerOf(absent)?.name;
  const siblings = present.filter((each) => syncerOf(each)?.name === tool);
  if (tool === undefined || siblings.length === 0 || absent.metadata.deletionTimestamp !== undefined) return [];
  const hasLeft = siblings.some((each) => nameOfDefinition(absent) in (publicationOf(each)?.with ?? {}));
  const count = await countInstancesOf(absent, client, signal);
  const fact = hasLeft ? "it was built with these kinds" : `${tool} applies it too`;
  const use = count === undefined ? "You may not list its instances" : `It has ${countInstances(count)}`;
  const text = `${fact}, but the input lacks it. ${use}. If it leaves Git, a sync that prunes deletes it with its last instance`;
  const isWarning = hasLeft || count !== 0;
  return [{ object: formatReference(refOf(absent)), text, ...(isWarning && { isWarning, topic: "Data" }) }];
}

/** Counts a kind's instances, or resolves to `undefined` without the right to list them. */
async function countInstancesOf(
  definition: KindDefinition,
  client: KubeClient,
  signal: AbortSignal,
): Promise<number | undefined> {
  return client
    .listMetadata(await instanceKindOf(definition, client, signal), { signal })
    .then(
      ({ items }) => items.length,
      (error: unknown) => (isKindAbsent(error) ? 0 : Promise.reject(error)),
    )
    .catch(ifForbidden(() => undefined));
}
