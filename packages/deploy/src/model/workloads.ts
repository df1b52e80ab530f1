import { isJsonObject, type JsonObject, memberAt } from "@slipway/objects";
import { podTemplatePath } from "@slipway/objects/facts";
import type { Target } from "./target.ts";

/** The workloads whose pods a Service selects. */
export function backendsOf(service: Target, targets: readonly Target[]): readonly Target[] {
  const selector = memberAt(service.body, "spec", "selector");
  const wanted = isJsonObject(selector) ? Object.entries(selector) : [];
  if (wanted.length === 0) return [];
  return targets.filter(({ ref, body }) => {
    const path = ref.namespace === service.ref.namespace ? podTemplatePath(ref) : undefined;
    const labels = path && memberAt(body, ...path, "metadata", "labels");
    return isJsonObject(labels) && wanted.every(([key, value]) => labels[key] === value);
  });
}

/** `Deployment/web` for a HorizontalPodAutoscaler, or for an object that stands for one, such as KEDA's ScaledObject. */
export function scaleTargetOf(autoscaler: JsonObject): string | undefined {
  const reference = memberAt(autoscaler, "spec", "scaleTargetRef");
  return isJsonObject(reference) ? `${reference.kind ?? "Deployment"}/${reference.name}` : undefined;
}
