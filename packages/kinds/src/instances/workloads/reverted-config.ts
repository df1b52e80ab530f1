/**
 * Notices pods that have started with values which were taken back since, as by the return from a bad release. The values are
 * then what they were, and so is the pod template, so nothing else tells these pods from the older ones.
 */

import { checksum } from "@slipway/deploy/engine";
import { type JsonObject, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { appliedRevisionOf, isByCode } from "../cause/pass-cause.ts";
import type { PassContext } from "../context.ts";
import { type ConfigChecksums, changedConfigSources } from "./config-sources.ts";
import { activePodsOf } from "./pods.ts";

/** What a workload's record keeps about the time before its values changed. */
interface EarlierConfig extends JsonObject {
  readonly revision: string;
  readonly sources: ConfigChecksums;
  /** The pods that were running at the change, and so have never read the values that followed. */
  readonly pods: readonly string[];
}

/** The pods that have started with values which were taken back. */
interface RevertedConfig extends JsonObject {
  readonly sources: readonly string[];
  readonly pods: readonly string[];
}

export type ConfigHistory = {
  /** The values of the last pass. It is absent until they first change. */
  readonly present?: ConfigChecksums | undefined;
  readonly earlier?: EarlierConfig | undefined;
  readonly reverted?: RevertedConfig | undefined;
};

/** Bounds the size of a record. Further pods count as having started later. */
const maxPods = 100;

/** The checksums of a workload's sources in the last pass and in this one, and whether this one has another pod template. */
interface ConfigStep {
  readonly last: ConfigChecksums;
  readonly now: ConfigChecksums;
  readonly hasNewTemplate: boolean;
}

/** The history after this pass. It reads pods only when the values change, and while some keep values that were taken back. */
export async function nextConfigHistory(
  stored: JsonObject | undefined,
  workload: KubernetesObject,
  { last, now, hasNewTemplate }: ConfigStep,
  context: PassContext,
): Promise<ConfigHistory> {
  const { present, earlier, reverted } = (stored ?? {}) as ConfigHistory; // only the controller writes them
  const changed = changedConfigSources(last, now);
  if (changed.length === 0 && reverted === undefined) return present === undefined ? {} : { present: now, earlier };

  const running = (await activePodsOf(workload, context)).filter(isRunning);
  const left = running.map(idOfStart).filter((id) => reverted?.pods.includes(id));
  const remaining = reverted && left.length > 0 ? { ...reverted, pods: left } : undefined;
  if (changed.length === 0) return { present: now, earlier, reverted: remaining };

  const { revision, cause, parent } = context;
  const isBack =
    earlier !== undefined &&
    ((isByCode(cause) && cause.direction !== "forward" && earlier.revision === revision.name) ||
      changed.some((name) => earlier.sources[name] === now[name]));
  if (isBack) {
    // The pods of a template that this pass has applied have the present values.
    const since = running.filter((pod) => !hasNewTemplate || isOlderThanApply(pod, workload, parent.fieldManager));
    const pods = [...new Set([...left, ...since.map(idOfStart).filter((id) => !earlier.pods.includes(id))])];
    const sources = [...new Set([...(remaining?.sources ?? []), ...changed])];
    return { present: now, reverted: pods.length > 0 ? { sources, pods: pods.slice(0, maxPods) } : undefined };
  }
  // A tenant's edit during a release does not hide what was before the release.
  if (earlier !== undefined && !isByCode(cause) && earlier.revision !== revision.name)
    return { present: now, earlier, reverted: remaining };
  const pods = running.map(idOfStart).slice(0, maxPods);
  return {
    present: now,
    earlier: { revision: appliedRevisionOf(parent.object), sources: last, pods },
    reverted: remaining,
  };
}

function isRunning(pod: KubernetesObject): boolean {
  const runs = (status: JsonObject): boolean => textAt(status, "state", "running", "startedAt") !== "";
  return pod.metadata.deletionTimestamp === undefined && objectsAt(pod, "status", "containerStatuses").some(runs);
}

/** A container reads its variables anew when it restarts, so a pod gets another id then. */
function idOfStart(pod: KubernetesObject): string {
  const restarts = objectsAt(pod, "status", "containerStatuses").map(({ restartCount = 0 }) => restartCount);
  return checksum(`${pod.metadata.uid} ${restarts}`).slice(0, 8);
}

/** Both times are the server's, so the controller's clock plays no part. */
function isOlderThanApply(pod: KubernetesObject, workload: KubernetesObject, manager: string): boolean {
  const applied = objectsAt(workload, "metadata", "managedFields").find((each) => each.manager === manager);
  return textAt(pod, "metadata", "creationTimestamp") < textAt(applied, "time");
}
