/**
 * The checksum of a workload's configuration covers the name of its namespace, and another formula would restart all pods with an
 * upgrade. So a workload that is restored elsewhere keeps the checksum of its former namespace until its configuration changes.
 */

import type { Target } from "@slipway/deploy";
import { CONFIG_CHECKSUM, prepare, RESTART_ON_CONFIG_CHANGE, withConfigChecksums } from "@slipway/deploy/engine";
import { type ApiResource, type Compiled, type JsonObject, type KubernetesObject, textAt } from "@slipway/objects";
import { isJob, rollsOut } from "@slipway/objects/facts";
import type { LiveObjects } from "../../record/children.ts";
import { restoredRecordOf } from "../../record/instance-record.ts";

/** On a workload that was restored elsewhere: its former namespace. It outlasts the restored record, and serves the next restore too. */
const namespaceAnnotation = "slipway/config-checksum-namespace";

export function withRestoredChecksums(
  targets: readonly Target[],
  live: LiveObjects,
  instance: KubernetesObject,
): readonly Target[] {
  const { name = "", namespace } = instance.metadata;
  if (namespace === undefined) return targets;
  return targets.map((target, index) => {
    if (!rollsOut(target.ref) || checksumIn(target.body) === "") return target;
    const present = live.get(target.key);
    if (checksumIn(present) === checksumIn(target.body)) return target;
    const former = present?.metadata.annotations?.[namespaceAnnotation] ?? restoredRecordOf(instance)?.namespace;
    if (!former || former === namespace) return target;
    const { body } = withConfigChecksums(targets, { name, namespace }, former)[index] ?? target;
    // A workload that has not been restored yet gets it too, because its pods may have been.
    if (present !== undefined && checksumIn(present) !== checksumIn(body)) return target;
    const annotations = { ...body.metadata.annotations, [namespaceAnnotation]: former };
    return { ...target, body: { ...body, metadata: { ...body.metadata, annotations } } };
  });
}

/** A rendered Job with the checksum that it would have in a namespace, if it asks for one. */
export function withChecksumForNamespace(
  namespace: string,
  job: JsonObject,
  rendered: readonly Compiled[],
  { metadata }: KubernetesObject,
  kinds: readonly ApiResource[],
): JsonObject {
  if (!metadata.namespace || textAt(job, "metadata", "annotations", RESTART_ON_CONFIG_CHANGE) !== "true") return job;
  const set = { name: metadata.name ?? "", namespace: metadata.namespace };
  const targets = withConfigChecksums(prepare(rendered, { set, kinds, labels: {} }).targets, set, namespace);
  return targets.find(({ ref }) => isJob(ref) && ref.name === textAt(job, "metadata", "name"))?.body ?? job;
}

function checksumIn(workload: KubernetesObject | undefined): string {
  return textAt(workload, "spec", "template", "metadata", "annotations", CONFIG_CHECKSUM);
}
