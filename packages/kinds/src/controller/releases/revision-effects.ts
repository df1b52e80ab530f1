import type { RolloutStatus } from "../../definition/definition-status.ts";
import type { RevisionCheckResult } from "../../preview/check-revision.ts";
import type { RolloutInstance } from "../../release/stored/instance.ts";
import type { InstanceEffects } from "../../release/stored/kind.ts";

type Work = "going on" | "ready" | `ready, but ${string}` | "stalled" | "paused";

function workOf({ isReady, findings, isActive, stall }: RolloutInstance): Work {
  if (isReady) return findings === undefined ? "ready" : `ready, but ${findings}`;
  if (!isActive) return "paused";
  return stall === undefined ? "going on" : "stalled";
}

/** Whose children one revision changes, as far as this leader has checked. */
export class RevisionEffects {
  readonly revision: string;
  readonly unaffected: Set<string>;
  readonly byInstance: Map<string, InstanceEffects> = new Map();
  /** The state in which each instance was checked. */
  readonly #checked = new Map<string, { readonly specId: string | undefined; readonly work: Work }>();

  constructor(revision: string, stored?: RolloutStatus) {
    this.unaffected = new Set(stored?.revision === revision ? stored.unchanged : []);
    this.revision = revision;
  }

  note(instances: readonly RolloutInstance[], { unaffected, effects }: RevisionCheckResult): void {
    const shared = new Map<string, InstanceEffects>();
    for (const instance of instances) {
      const { key, specId } = instance;
      this.#checked.set(key, { specId, work: workOf(instance) });
      this.unaffected[unaffected.has(key) ? "add" : "delete"](key);
      const found = effects?.get(key);
      const text = JSON.stringify(found);
      if (found === undefined) this.byInstance.delete(key);
      else this.byInstance.set(key, shared.get(text) ?? found);
      if (found !== undefined && !shared.has(text)) shared.set(text, found);
    }
  }

  /**
   * Forgets the checks that no longer apply to instances which have yet to move. An edit may alter what the revision
   * changes. And in an instance that was not ready or had findings, a check may have seen only unfinished work of its
   * present revision.
   */
  forgetOutdated(instances: readonly RolloutInstance[]): void {
    for (const instance of instances) {
      const { key, revision, specId } = instance;
      if (revision === this.revision) continue;
      const checked = this.#checked.get(key);
      const work = workOf(instance);
      const isInDoubt = checked?.work !== "ready" && !this.unaffected.has(key);
      const hasSettled = isInDoubt && work !== "going on" && work !== checked?.work;
      if (checked?.specId === specId && !hasSettled) continue;
      this.unaffected.delete(key);
      this.#checked.delete(key);
    }
  }

  isChecked(key: string): boolean {
    return this.#checked.has(key);
  }
}
