/** Notices that the pods of a workload run with values that have changed. With `slipway/restart-on-config-change`, only a return leaves such pods. */

import type { Target } from "@slipway/deploy";
import { checksum, hasMark, mayKeepOldValues, RESTART_ON_CONFIG_CHANGE, recordedUid } from "@slipway/deploy/engine";
import {
  formatJson,
  formatTime,
  type KubernetesObject,
  objectAt,
  sortMembers,
  textAt,
  textMapAt,
} from "@slipway/objects";
import type { LiveObjects } from "../../record/children.ts";
import type { Finding } from "../../record/findings.ts";
import type { PassContext } from "../context.ts";
import { unwatchedFinding } from "../timing.ts";
import {
  type ConfigChecksums,
  changedConfigSources,
  configChecksumOf,
  configSourcesOf,
  equivalentChecksums,
  readConfigSources,
} from "./config-sources.ts";
import { activePodsOf } from "./pods.ts";
import { type ConfigHistory, nextConfigHistory } from "./reverted-config.ts";

/** What a workload's record keeps about the values that its pods have started with. */
type StartedConfig = ConfigHistory & {
  /** A checksum of the live pod template. Another template has other pods. */
  readonly template: string;
  readonly sources: ConfigChecksums;
  /** While the values differ: a checksum of the present ones, and when they were first seen. */
  readonly changed?: { readonly to: string; readonly at: string };
};

interface Judged {
  readonly started: StartedConfig;
  readonly finding?: Finding | undefined;
}

/**
 * Records the values that a workload's pods have started with, and returns a finding if they have changed since.
 * @param live the children after the writes of this pass
 */
export async function findStalePods(
  target: Target,
  live: LiveObjects,
  context: PassContext,
): Promise<Judged | undefined> {
  const workload = live.get(target.key);
  // Under OnDelete, neither the annotation nor another template replaces a pod.
  const isManual = textAt(workload, "spec", "updateStrategy", "type") === "OnDelete";
  const isMarked = hasMark(target, RESTART_ON_CONFIG_CHANGE);
  if (workload === undefined || !(mayKeepOldValues(target) || isMarked)) return undefined;
  const isRestarted = isMarked && !isManual;
  const { recorded } = context;
  const before = recorded.get(target.key)?.startedConfig;
  const sources = { ...textMapAt(before, "sources") };
  const last = { ...textMapAt(before, "sources"), ...textMapAt(before, "present") };
  const now: Record<string, string> = {};
  for (const { key, ref, name, reads } of configSourcesOf(target.body)) {
    const found = live.get(key) ?? (isRestarted ? undefined : await readConfigSources(ref, isMarked, context));
    if (typeof found !== "object") continue;
    now[name] = configChecksumOf(found, reads);
    const equivalent = equivalentChecksums(key, found, reads, context.kind.secretUids);
    // A repaired child has the same values, even if its earlier uid is no longer known.
    const isRepaired = ref.kind === "Secret" && live.has(key) && recorded.get(key)?.uid !== recordedUid(found);
    for (const sums of [sources, last]) if (isRepaired || equivalent.includes(sums[name] ?? "")) delete sums[name];
  }
  if (before === undefined && Object.keys(now).length === 0) return undefined;
  const template = isManual ? "OnDelete" : checksum(formatJson(sortMembers(objectAt(workload, "spec", "template"))));
  const hasNewTemplate = template !== textAt(before, "template");
  const history = await nextConfigHistory(before, workload, { last, now, hasNewTemplate }, context);
  const note = (names: readonly string[]): Finding => ({
    reason: "StalePods",
    child: target.ref,
    sources: names.join(" and "),
    strategy: isManual ? "OnDelete" : isMarked ? "marked" : "",
    ...(history.reverted && {
      reverted: history.reverted.sources.join(" and "),
      recheckMs: unwatchedFinding.recheckMs,
    }),
  });
  const settled = (sums: ConfigChecksums): Judged => ({
    started: { template, sources: sums, ...history },
    finding: history.reverted && note(history.reverted.sources),
  });
  if (hasNewTemplate || isRestarted) return settled(now);
  const stale = changedConfigSources(sources, now);
  if (stale.length === 0) return settled({ ...sources, ...now });

  const to = checksum(formatJson(now));
  const isKnown = textAt(before, "changed", "to") === to;
  const at = isKnown ? textAt(before, "changed", "at") : formatTime(context.host.now());
  const isOld = ({ metadata }: KubernetesObject): boolean =>
    !metadata.deletionTimestamp && (metadata.creationTimestamp ?? "") <= at;
  if (isKnown && !(await activePodsOf(workload, context)).some(isOld)) return settled({ ...sources, ...now });
  return {
    started: { template, sources: { ...now, ...sources }, changed: { to, at }, ...history },
    finding: note(stale),
  };
}
