import { type Difference, isJsonArray, jsonEquals, type KubernetesObject, memberAt } from "@slipway/objects";
import { replaceField } from "@slipway/objects/facts";
import { withoutRelease } from "@slipway/objects/internal";
import { diffWithoutPasswords } from "@slipway/objects/secrets";
import { withoutAllocated } from "./allocated.ts";

/** The differences between two states of an object, as far as an apply of `body` can cause them. Data and spec come first. */
export function compareStates(
  live: KubernetesObject,
  next: KubernetesObject,
  body: KubernetesObject,
  alignsLists = false,
): Difference[] {
  const certain = withoutAllocated(next, [live, body]);
  const differences = diffWithoutPasswords(comparable(live, body), comparable(certain, body), alignsLists);
  return differences.sort((a, b) => rankOf(a) - rankOf(b));
}

/** Whether a difference is only in the object's own metadata, and so changes nothing that runs. */
export function isBookkeeping({ path }: Difference): boolean {
  return /^metadata(?:[.[]|$)/.test(path);
}

/** The labels and checksums of a template restart pods, but rarely say why. */
function rankOf(difference: Difference): number {
  if (isBookkeeping(difference)) return 2;
  return /^spec\b.*\.metadata(?:[.[]|$)/.test(difference.path) ? 1 : 0;
}

/** Removes the fields that the server maintains and a definition's release, leaving what an apply of `body` can change. */
function comparable(object: KubernetesObject, body: KubernetesObject): KubernetesObject {
  const { managedFields: _m, resourceVersion: _r, generation: _g, ...metadata } = withoutRelease(object).metadata;
  const { status, ...rest } = withoutRepeatedMetrics(object);
  return { ...rest, metadata, ...(body.status !== undefined && { status }) } as KubernetesObject; // still the same object
}

/** Before Kubernetes 1.27, a dry run returned empty and duplicate metrics for an autoscaler. */
function withoutRepeatedMetrics(object: KubernetesObject): KubernetesObject {
  const metrics = object.kind === "HorizontalPodAutoscaler" ? memberAt(object, "spec", "metrics") : undefined;
  if (!isJsonArray(metrics)) return object;
  const kept = metrics.filter(
    (metric, index) => memberAt(metric, "type") && metrics.findIndex((other) => jsonEquals(other, metric)) === index,
  );
  return replaceField(object, ["spec", "metrics"], kept) as KubernetesObject; // still the same object
}
