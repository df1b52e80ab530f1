/** Finds the workloads that the controller restarts when somebody other than their instance changes a Secret or a ConfigMap. */
import { mapBounded, refOfChild } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject, type ObjectKey, objectAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, keptPodsOf } from "@slipway/objects/facts";
import { decodedDataOf, SecretValues } from "@slipway/objects/secrets";
import { type KindDefinition, kindDefinitionKind } from "../definition/kind-definition.ts";
import { generatedSecretRefOf, notedSecretNameOf } from "../instances/secrets/generated-secret.ts";
import { type ConfigSource, configSourcesOf } from "../instances/workloads/config-sources.ts";
import { unlessUnreadable } from "../operations/read-linked.ts";
import { recordedChildren } from "../record/children.ts";
import { instanceAsParent } from "../record/parent.ts";
import { isInstancePaused } from "../release/stored/instance.ts";
import { type ChildChange, maskNames } from "./instances/describe-plan.ts";
import { type ConfigFollower, findLookupFollowers, isSecretOrConfigMap, type PlanAccess } from "./preview-lookups.ts";

/** The workloads that restart, by the changed Secret or ConfigMap. Kinds whose instances the caller may not list are left out. */
export async function findConfigFollowers(
  changes: readonly ChildChange[],
  access: PlanAccess,
): Promise<ReadonlyMap<ObjectKey, readonly ConfigFollower[]>> {
  const { reader, signal } = access;
  const written = new Map(changes.filter(changesContent).map((each) => [formatObjectKey(each.ref), each]));
  if (written.size === 0) return new Map();
  const [first, ...others] = new Set([...written.values()].map(({ ref }) => ref.namespace));
  const listed = await reader.list(kindDefinitionKind, { signal }).catch(unlessUnreadable);
  const definitions = (listed?.items ?? []) as readonly KindDefinition[]; // by their CRD
  const candidates = await mapBounded(definitions.filter(mayFollow), 4, async ({ metadata, spec }) => {
    const { group, version, kind, scope } = spec;
    const namespace = others.length === 0 && scope !== "Cluster" ? first : undefined;
    const instances = await reader.list({ group, version, kind }, { namespace, signal }).catch(unlessUnreadable);
    return (instances?.items ?? []).flatMap((instance) =>
      followersIn(instance)
        .filter(({ source }) => written.has(source))
        .map((follower) => {
          const parent = instanceAsParent(instance, metadata.name ?? "");
          return { ...follower, generated: notedSecretNameOf(parent) ? generatedSecretRefOf(parent) : undefined };
        }),
    );
  });
  const restarted = await mapBounded(candidates.flat(), 8, async (follower) => {
    const workload = await reader.get(follower.workload, { signal }).catch(unlessUnreadable);
    if (workload === undefined) return [follower]; // only its record is known
    const source = configSourcesOf(workload).find(({ key }) => key === follower.source);
    const change = written.get(follower.source);
    return source && change && isFelt(change, source) && !keptPodsOf(workload)?.areAll ? [follower] : [];
  });
  const marked = await mapBounded(restarted.flat(), 8, async ({ generated, ...follower }) => {
    const secrets = new SecretValues();
    secrets.addGenerated(decodedDataOf(generated && (await reader.get(generated, { signal }).catch(unlessUnreadable))));
    return { ...follower, maskedNames: maskNames([{ ref: follower.workload }], secrets) };
  });
  const lookingUp = await findLookupFollowers([...written.keys()], definitions, access);
  return groupBy([...marked, ...lookingUp], ({ source }) => source);
}

function changesContent(change: ChildChange): boolean {
  const { action, ref } = change;
  if (!isSecretOrConfigMap(ref)) return false;
  return action === "change" ? entriesOf(change).length > 0 : action !== "keep";
}

function mayFollow({ spec: { creates, reads = [], fixedReads = [] } }: KindDefinition): boolean {
  const readable = [...creates, ...reads, ...fixedReads.map(({ resource }) => resource)];
  return (
    creates.some((each) => each.endsWith(".apps")) && readable.some((each) => /^(?:secrets|configmaps)$/.test(each))
  );
}

/** An instance's workloads that follow a Secret or ConfigMap of others. Its own preview covers the sources that are its children. */
function followersIn(instance: KubernetesObject): readonly ConfigFollower[] {
  const children = isInstancePaused(instance) ? [] : recordedChildren(instance);
  const own = new Set(children.map((child) => formatObjectKey(refOfChild(child))));
  return children.flatMap((child) =>
    Object.keys(objectAt(child, "followedConfig")).flatMap((followed) => {
      const [workload, [kind = "", name = ""]] = [refOfChild(child), followed.split("/")];
      const source = formatObjectKey({ group: "", kind, namespace: workload.namespace, name });
      return own.has(source) ? [] : { instance: refOf(instance), workload, source };
    }),
  );
}

/** Whether a change of a source restarts the pods that read it. It does not if they could not start without what has gone. */
function isFelt(change: ChildChange, { isOptional, required, reads }: ConfigSource): boolean {
  if (change.action === "delete") return isOptional;
  if (change.differences.length === 0) return true;
  const entries = entriesOf(change);
  return (
    entries.some(({ name }) => reads(name)) && !entries.some(({ name, isGone }) => isGone && required.includes(name))
  );
}

function entriesOf({ differences }: ChildChange): readonly { readonly name: string; readonly isGone: boolean }[] {
  return differences.flatMap((each) => {
    const [isContent, plain, quoted] = /^(?:data|binaryData)(?:\.(.*)|\["(.*)"\])?$/.exec(each.path) ?? [];
    const names = [plain ?? quoted ?? Object.keys(objectAt("after" in each ? each.after : each.before))].flat();
    return isContent ? names.map((name) => ({ name, isGone: each.change === "removed" })) : [];
  });
}
