/** What Argo CD has to be told about kinds. */
import type { KubernetesObject } from "@slipway/objects";
import { type KindSpec, kindDefinitionKind } from "./kind-definition.ts";

/**
 * Has Argo CD apply a definition server-side. Its default would leave the fields of an earlier publisher, and fails for a large bundle.
 *
 * A kind has no sync waves. Argo CD would wait between them for a pruned definition, and never sync the commit that restores it.
 */
export function withSyncOptions(object: KubernetesObject): KubernetesObject {
  if (object.kind !== kindDefinitionKind.kind) return object;
  const annotations = { ...object.metadata.annotations, "argocd.argoproj.io/sync-options": "ServerSideApply=true" };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Argo CD's health check for definitions and instances, in Lua. Without `deletionMessage`, a stuck deletion would show no cause. */
const healthCheck = `local found = {}
for _, condition in ipairs(obj.status and obj.status.conditions or {}) do
  if condition.observedGeneration == obj.metadata.generation then found[condition.type] = condition end
end
local ready = found.Ready
if ready == nil then return { status = "Progressing", message = "Waiting for the controller" } end
local health = "Progressing"
if ready.status == "True" then health = "Healthy" end
if ready.reason == "Paused" then health = "Suspended" end
if found.Stalled ~= nil and found.Stalled.status == "True" then health = "Degraded" end
return { status = health, message = ready.message, deletionMessage = ready.message }
`;

/** The entries of the ConfigMap `argocd-cm` that give the health of all definitions, and of the instances of these kinds. */
export function argoHealthChecksFor(
  kinds: readonly Pick<KindSpec, "group" | "kind">[],
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [kindDefinitionKind, ...kinds].map(({ group, kind }) => [
      `resource.customizations.health.${group}_${kind}`,
      healthCheck,
    ]),
  );
}
