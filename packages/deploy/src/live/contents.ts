import {
  type ApiResource,
  formatGroupKind,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  type RequestOptions,
} from "@slipway/objects";
import { groupBy, hasStatusCode, isDefinition, isNamespace } from "@slipway/objects/facts";
import { CONCURRENCY, mapBounded } from "./timing.ts";

/** Kubernetes writes these by itself. */
const automaticKinds: ReadonlySet<string> = new Set(["/endpoints", "/events", "events.k8s.io/events"]);

/** The kinds whose objects are deleted along with a namespace or definition, each in its preferred version. */
export function contentKinds(ref: ObjectRef, kinds: readonly ApiResource[]): readonly ApiResource[] {
  const contained = kinds.filter(({ group, resource, namespaced, verbs }) =>
    isNamespace(ref)
      ? namespaced && verbs.includes("list") && verbs.includes("delete") && !automaticKinds.has(`${group}/${resource}`)
      : isDefinition(ref) && `${resource}.${group}` === ref.name,
  );
  return Array.from(groupBy(contained, formatGroupKind).values(), ([preferred]) => preferred);
}

export interface Contents {
  /** Metadata only. */
  readonly objects: readonly KubernetesObject[];
  /** The resources that the user may not list. */
  readonly forbidden: readonly string[];
}

/** Lists everything that would be deleted along with a namespace or definition. Other objects have no contents. */
export async function listContents(
  ref: ObjectRef,
  { client, kinds, signal }: RequestOptions & { readonly client: KubeClient; readonly kinds: readonly ApiResource[] },
): Promise<Contents> {
  const forbidden: string[] = [];
  const namespace = isNamespace(ref) ? ref.name : undefined;
  const lists = await mapBounded(contentKinds(ref, kinds), CONCURRENCY, async (kind) => {
    try {
      return (await client.listMetadata(kind, { namespace, signal })).items;
    } catch (error) {
      if (!hasStatusCode(error, 403, 404, 405)) throw error;
      if (hasStatusCode(error, 403)) forbidden.push(kind.resource);
      return [];
    }
  });
  return { objects: lists.flat(), forbidden };
}
