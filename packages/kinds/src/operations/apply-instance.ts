import { hasReason } from "@slipway/controller";
import {
  formatJson,
  isJsonObject,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  lastAppliedAnnotation,
  memberAt,
  objectAt,
  objectsAt,
  type RequestOptions,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { jsonAnnotationOf } from "../definition/rollout-record.ts";

/**
 * Writes an instance as client-side `kubectl apply` does. Kubectl in both of its modes, GitOps tools and sets take over such
 * fields, so a line that is later deleted from the file leaves the instance. A server-side manager would hold it for ever.
 */
export async function applyInstance(
  manifest: KubernetesObject,
  client: KubeClient,
  options: RequestOptions & { readonly dryRun?: boolean },
): Promise<KubernetesObject> {
  const serverSide = { ...options, fieldManager: "kubectl", force: true };
  const clientSide = { ...options, fieldManager: "kubectl-client-side-apply" };
  const { [lastAppliedAnnotation]: _, ...own } = manifest.metadata.annotations ?? {};
  const annotated = (annotations: typeof own): KubernetesObject => ({
    ...manifest,
    metadata: { ...manifest.metadata, annotations },
  });
  const body = annotated({ ...own, [lastAppliedAnnotation]: formatJson(annotated(own)) });
  // Only an apply refuses unknown fields. The other writes would drop them.
  await client.apply(manifest, { ...serverSide, dryRun: true });
  for (let attempt = 1; ; attempt += 1) {
    const live = await client.get(refOf(manifest), { signal: options.signal });
    if (live === undefined) return client.create(body, clientSide);
    const isServerSide = objectsAt(live, "metadata", "managedFields").some(
      ({ manager, operation }) => manager === serverSide.fieldManager && operation === "Apply",
    );
    if (isServerSide) return client.apply(manifest, serverSide);
    try {
      const merged = merge(live, jsonAnnotationOf(live, lastAppliedAnnotation) ?? {}, body) as KubernetesObject; // it has the identity of `body`
      const { resourceVersion } = live.metadata;
      return await client.update({ ...merged, metadata: { ...merged.metadata, resourceVersion } }, clientSide);
    } catch (error) {
      if (attempt === 20 || !hasReason(error, "Conflict")) throw error;
    }
  }
}

/** Sets the fields of `wanted`, and removes those that only the previous file had. A list counts as a whole. */
function merge(live: JsonObject, previous: JsonObject, wanted: JsonObject): JsonObject {
  const fields = Object.keys({ ...live, ...wanted }).map((name) => {
    const value = memberAt(wanted, name);
    if (isJsonObject(value)) return [name, merge(objectAt(live, name), objectAt(previous, name), value)];
    return [name, value === undefined && memberAt(previous, name) === undefined ? memberAt(live, name) : value];
  });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}
