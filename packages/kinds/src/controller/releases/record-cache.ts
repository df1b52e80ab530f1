import { definitionStatusOf, withdrawnRevisionsOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import type { RolloutRecord } from "../../definition/rollout-record.ts";
import type { InstanceCache } from "../../instances/cache/instance-cache.ts";
import { backupRecordOf } from "../../release/stored/backup.ts";

/** Keeps a kind's backup record while only one wave moves. The record counts that wave as moved, and making it sorts all instances. */
export class RolloutRecordCache {
  readonly #instances: InstanceCache;
  #kept: { readonly inputs: string; readonly record: RolloutRecord } | undefined;

  constructor(instances: InstanceCache) {
    this.#instances = instances;
    instances.revisions.onChange((key, hasMoved) => {
      if (!hasMoved || !this.#kept?.record.rollout?.wave?.includes(key)) this.#kept = undefined;
    });
  }

  get(definition: KindDefinition, stable: string, hold: readonly string[], now: Date): RolloutRecord {
    const { revision, completedRevisions, rollout, history } = definitionStatusOf(definition);
    const { generation } = definition.metadata;
    const day = now.toISOString().slice(0, 10); // deleted instances are recorded for some days
    const inputs = JSON.stringify([
      generation,
      revision,
      completedRevisions,
      rollout,
      history,
      withdrawnRevisionsOf(definition),
      stable,
      hold,
      day,
    ]);
    if (this.#kept?.inputs === inputs) return this.#kept.record;
    const record = backupRecordOf(definition, this.#instances.summaries(), stable, now, hold);
    this.#kept = (rollout?.wave ?? []).length > 0 ? { inputs, record } : undefined;
    return record;
  }
}
