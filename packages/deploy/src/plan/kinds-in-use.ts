/** Keeps a run from pruning a kind that is nested or has instances. Its deletion could not be taken back before they are gone. */
import {
  type ApiResource,
  conditionOf,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  type RequestOptions,
  textsAt,
} from "@slipway/objects";
import { hasStatusCode, remedy } from "@slipway/objects/facts";
import { listFirst } from "@slipway/objects/internal";
import type { Removal } from "../model/change.ts";
import { isDeletedKindInUse } from "../model/deleted-kind.ts";
import type { Target } from "../model/target.ts";

interface Access extends RequestOptions {
  readonly client: KubeClient;
  readonly kinds: readonly ApiResource[];
}

/** Blocks the deletion of each such KindDefinition, and keeps its account and its roles. */
export async function protectKindsInUse(
  removals: readonly Removal[],
  targets: readonly Target[],
  access: Access,
): Promise<readonly Removal[]> {
  let result = removals;
  for (const { action, ref } of removals) {
    if (action !== "delete" || ref.group !== "kinds.slipway" || ref.kind !== "KindDefinition") continue;
    const fact = await describeInstances(ref.name, access);
    const outer = targets.find(
      ({ body }) => body.kind === ref.kind && textsAt(body, "spec", "creates").includes(ref.name),
    );
    if (fact === undefined && outer === undefined) continue;
    const facts = [fact, outer && `${outer.ref.name} nests it`].filter(Boolean).join(", and ");
    const advice = `To keep the kind, pass ${remedy("NoPrune")} or put it back into the input. It can be removed only once nothing uses it.`;
    result = result.map((each): Removal => {
      if (each.ref === ref) return { action: "blocked", ref, reason: `${facts}. ${advice}` };
      const isNeeded = each.action === "delete" && isRightOf(ref.name, each.ref);
      return isNeeded ? { action: "keep", ref: each.ref, reason: `still used by KindDefinition/${ref.name}` } : each;
    });
  }
  return result;
}

/** Whether a deleted object is the definition or a right of a kind with instances. A run changes it, since it may stay for months. */
export async function staysForInstances(
  { metadata: { name = "", finalizers = [] } }: KubernetesObject,
  { client, signal }: Omit<Access, "kinds">,
): Promise<boolean> {
  if (!finalizers.includes("slipway/instances") && !finalizers.includes("slipway/rights")) return false;
  const kind = { group: "kinds.slipway", version: "v1alpha1", kind: "KindDefinition" };
  const ref = { ...kind, namespace: "", name: /^slipway:kind:([^:]+)/.exec(name)?.[1] ?? name };
  const definition = await client
    .get(ref, { signal })
    .catch((error: unknown) => (hasStatusCode(error, 403) ? undefined : Promise.reject(error)));
  return definition !== undefined && isDeletedKindInUse(definition);
}

async function describeInstances(definition: string, { client, kinds, signal }: Access): Promise<string | undefined> {
  const served = kinds.find(({ resource, group }) => `${resource}.${group}` === definition);
  try {
    if (served === undefined) {
      const crd = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" };
      const live = await client.get({ ...crd, namespace: "", name: definition }, { signal });
      const isEstablished = conditionOf(live, "Established")?.status === "True";
      return isEstablished ? "it may have instances, but the server does not list its resource now" : undefined;
    }
    const { items } = await client.listMetadata(served, { signal });
    const names = items.map(({ metadata: { namespace, name } }) => [namespace, name].filter(Boolean).join("/"));
    return names.length === 0 ? undefined : `it has instances: ${listFirst(names, 5)}`;
  } catch (error) {
    if (hasStatusCode(error, 403)) return "it may have instances, which you are not allowed to list";
    throw error;
  }
}

function isRightOf(definition: string, { kind, name }: ObjectRef): boolean {
  return kind === "ServiceAccount" ? name === definition : `${name}:`.startsWith(`slipway:kind:${definition}:`);
}
