/** How a rollout is recorded for a backup, and how it goes on after a restore. */

import { byCodeUnit } from "@slipway/objects";
import {
  type DefinitionStatus,
  definitionStatusOf,
  type RolloutStatus,
  withdrawnRevisionsOf,
} from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { type RecordedInstances, type RolloutRecord, rolloutRecordOf } from "../../definition/rollout-record.ts";
import type { RolloutInstance } from "./instance.ts";
import { openWaveOf, statusOfNewRevision } from "./rollout-status.ts";

/** How long the revision of a deleted instance is kept for a restore. */
const keptDays = 30;

/** Half of what the annotations of one object may hold. */
const maxKeyBytes = 128 * 1024;

type Entry = Omit<RecordedInstances, "keys"> & { readonly key: string };

/**
 * The record of a definition as it is stored, with these instances.
 *
 * @param hold the namespaces that the kind holds, or a kind that nests it
 */
export function backupRecordOf(
  definition: KindDefinition,
  instances: readonly Pick<RolloutInstance, "key" | "namespace" | "revision">[],
  stable: string,
  now: Date,
  hold: readonly string[] = definition.spec.rollout?.hold ?? [],
): RolloutRecord {
  const { revision: latest = "", completedRevisions = [], rollout, history } = definitionStatusOf(definition);
  // A wave counts as moved from its start, which is what a restore makes of it. So the record changes once for each wave.
  const wave = new Set(rollout?.revision === latest ? openWaveOf(rollout) : []);
  const running = instances
    .map((each) => (wave.has(each.key) ? { ...each, revision: latest } : each))
    .filter(({ revision }) => revision !== "");
  const present = running.filter(({ namespace, revision }) => revision !== stable || hold.includes(namespace));
  const [known, existing] = [running, instances].map((some) => new Set(some.map(({ key }) => key)));
  const [today = "", oldest = ""] = [0, keptDays].map((days) =>
    new Date(now.getTime() - days * 86_400_000).toISOString().slice(0, 10),
  );
  const awaited = (rolloutRecordOf(definition)?.instances ?? [])
    .flatMap(({ keys, revision, absentSince = today }) =>
      keys.map((key): Entry => ({ key, revision, absentSince: existing?.has(key) ? undefined : absentSince })),
    )
    .filter(({ key, absentSince = today }) => !known?.has(key) && absentSince >= oldest);
  // If not all fit, those on the latest revision are missed least: a rollout moves them again.
  const rank = ({ revision, absentSince }: Entry): number => (absentSince ? 2 : revision === latest ? 1 : 0);
  const entries = [...present, ...awaited].sort((a, b) => rank(a) - rank(b) || byCodeUnit(a.key, b.key));
  return {
    revision: latest,
    completedRevisions,
    withdrawn: withdrawnRevisionsOf(definition),
    rollout: rollout && withoutClock(rollout),
    instances: group(entries),
    ...(history && { history }),
  };
}

/** The time of a wave begins anew after a restore. Without it, the waves of other kinds do not change the record. */
function withoutClock(rollout: RolloutStatus): RolloutStatus {
  const { release } = rollout;
  const turn = release?.turn && { ...release.turn, moved: [], sinceMs: undefined, isSettled: undefined };
  return release ? { ...rollout, release: { ...release, turn, dueMs: undefined } } : rollout;
}

function group(entries: readonly Entry[]): readonly RecordedInstances[] {
  const groups = new Map<string, RecordedInstances & { readonly keys: string[] }>();
  let bytes = 0;
  for (const { key, revision, absentSince } of entries) {
    bytes += key.length + '"",'.length;
    if (bytes > maxKeyBytes) break;
    const id = `${revision} ${absentSince}`;
    const found = groups.get(id) ?? { revision, absentSince, keys: [] };
    groups.set(id, found);
    found.keys.push(key);
  }
  return [...groups.values()];
}

/**
 * The status of a restored definition. A rollout that was not complete comes back stopped: nothing tells when the last
 * instance has been restored, and those that are still starting could not show a bad revision.
 *
 * @param published the revision of the definition's code, which may be newer than the backup
 */
export function statusAfterRestore(record: RolloutRecord, published: string): DefinitionStatus {
  const { revision, completedRevisions, withdrawn } = record;
  const stable = completedRevisions.findLast((name) => !withdrawn.includes(name)) ?? published;
  const rollout: RolloutStatus =
    record.rollout?.revision === published
      ? { ...record.rollout, gate: undefined }
      : statusOfNewRevision(published, record.rollout, stable);
  if (stable === published || rollout.stopped !== undefined) return { revision, completedRevisions, rollout };
  const message = "the kind was restored before this release was complete. Resume it once the instances are ready";
  return { revision, completedRevisions, rollout: { ...rollout, stopped: { reason: "RolloutStopped", message } } };
}
