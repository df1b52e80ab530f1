/** Notices that the pods of a workload without `slipway/restart-on-config-change` run with values that have changed. */

import type { Target } from "@slipway/deploy";
import { checksum, hasMark, mayKeepOldValues, RESTART_ON_CONFIG_CHANGE, recordedUid } from "@slipway/deploy/engine";
import {
  formatJson,
  formatTime,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  sortMembers,
  textAt,
  textMapAt,
} from "@slipway/objects";
import type { LiveObjects } from "../../record/children.ts";
import type { Finding } from "../../record/findings.ts";
import type { PassContext } from "../context.ts";
import {
  type ConfigChecksums,
  changedConfigSources,
  configChecksumOf,
  configSourcesOf,
  equivalentChecksums,
  readConfigSources,
} from "./config-sources.ts";
import { activePodsOf } from "./pods.ts";

/** What a workload's record keeps about the values that its pods have started with. */
interface StartedConfig extends JsonObject {
  /** A checksum of the live pod template. Another template has other pods. */
  readonly template: string;
  readonly sources: ConfigChecksums;
  /** While the values differ: a checksum of the present ones, and when they were first seen. */
  readonly changed?: { readonly to: string; readonly at: string };
}

/**
 * Records the values that a workload's pods have started with, and returns a finding if they have changed since.
 * @param live the children after the writes of this pass
 */
export async function findStalePods(
  target: Target,
  live: LiveObjects,
  context: PassContext,
): Promise<{ readonly started: StartedConfig; readonly finding?: Finding } | undefined> {
  const workload = live.get(target.key);
  // Under OnDelete, neither the annotation nor another template replaces a pod.
  const isManual = textAt(workload, "spec", "updateStrategy", "type") === "OnDelete";
  const isMarked = hasMark(target, RESTART_ON_CONFIG_CHANGE);
  if (workload === undefined || !(mayKeepOldValues(target) || (isManual && isMarked))) return undefined;
  const { recorded } = context;
  const before = recorded.get(target.key)?.startedConfig;
  const sources = { ...textMapAt(before, "sources") };
  const now: Record<string, string> = {};
  for (const { key, ref, name, reads } of configSourcesOf(target.body)) {
    const found = live.get(key) ?? (await readConfigSources(ref, isMarked, context));
    if (typeof found !== "object") continue;
    now[name] = configChecksumOf(found, reads);
    if (equivalentChecksums(key, found, reads, context.kind.secretUids).includes(sources[name] ?? ""))
      delete sources[name];
    // A repaired child has the same values, even if its earlier uid is no longer known.
    if (ref.kind === "Secret" && live.has(key) && recorded.get(key)?.uid !== recordedUid(found)) delete sources[name];
  }
  if (before === undefined && Object.keys(now).length === 0) return undefined;
  const template = isManual ? "OnDelete" : checksum(formatJson(sortMembers(objectAt(workload, "spec", "template"))));
  if (template !== textAt(before, "template")) return { started: { template, sources: now } };
  const current = { started: { template, sources: { ...sources, ...now } } };
  const stale = changedConfigSources(sources, now);
  if (stale.length === 0) return current;

  const to = checksum(formatJson(now));
  const isKnown = textAt(before, "changed", "to") === to;
  const at = isKnown ? textAt(before, "changed", "at") : formatTime(context.host.now());
  const isOld = ({ metadata }: KubernetesObject): boolean =>
    !metadata.deletionTimestamp && (metadata.creationTimestamp ?? "") <= at;
  if (isKnown && !(await activePodsOf(workload, context)).some(isOld)) return current;
  const strategy = isManual ? "OnDelete" : "";
  const finding: Finding = { reason: "StalePods", child: target.ref, sources: stale.join(" and "), strategy };
  return { started: { template, sources: { ...now, ...sources }, changed: { to, at } }, finding };
}
