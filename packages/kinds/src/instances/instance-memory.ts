import type { Parent } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import type { SecretValues } from "@slipway/objects/secrets";
import { parseInstanceKey } from "../definition/names.ts";
import { instanceAsParent, instanceIdOf } from "../record/parent.ts";
import { ContestedFields } from "./apply/contested-fields.ts";
import { PassCache, RenderCache } from "./cache/pass-cache.ts";
import type { RunningKind } from "./cache/running-kind.ts";
import type { AppliedReads } from "./render/applied-reads.ts";
import type { InstanceRender } from "./render/render-instance.ts";
import { FaultTimer } from "./status/fault-timer.ts";

/** What is remembered about an instance between passes. All of it may be lost. */
export interface InstanceMemory {
  readonly uid: string | undefined;
  /** The labels and the field manager of the instance's children. */
  readonly marks: Omit<Parent, "object">;
  readonly passCache: PassCache;
  /** The last render, with the values that must be masked in anything that is said about it. */
  readonly renderCache: RenderCache<{ readonly rendered: InstanceRender; readonly secrets: SecretValues }>;
  /** The Jobs that were deleted since the last pass, in their last state. */
  readonly deletedJobs: KubernetesObject[];
  contest: ContestedFields;
  readonly faults: FaultTimer;
  /** The number of passes in a row that have failed. */
  failures: number;
  /** How often a watch has reported the change of something that the last render has fetched. */
  lookupChanges: number;
  /** How many of the `lookupChanges` the instance's status takes into account. */
  seenLookupChanges: number;
  /** Since when the deletion of its children has been refused without a break. */
  refusedSinceMs?: number | undefined;
  /** The versions of the custom children that its status is about. Some may be nested instances. */
  seen?: readonly (string | undefined)[] | undefined;
  /** What the render that made the present children has read, if that is known. */
  applied?: AppliedReads | undefined;
}

/** How many deleted Jobs are remembered. They pile up while an instance is paused, and Events also tell how a Job has ended. */
const maxDeletedJobs = 100;

/** The memories of one kind's instances, by `namespace/name`. */
export class InstanceMemories {
  readonly #memories = new Map<string, InstanceMemory>();
  readonly #keysById = new Map<string, string>();

  /** Notes the change of an instance, so that those of its children lead to it, even before its first pass. */
  noteInstance(key: string, kind: RunningKind): void {
    if (!this.#memories.has(key)) this.#keysById.set(instanceIdOf(parseInstanceKey(key), kind.name), key);
  }

  /** Returns the memory of an instance. It starts anew for another object of that name, and is dropped if there is none. */
  recall(key: string, instance: KubernetesObject | undefined, kind: RunningKind): InstanceMemory | undefined {
    const known = this.#memories.get(key);
    if (known !== undefined && known.uid === instance?.metadata.uid) return known;
    this.#memories.delete(key);
    kind.lookups.forget(key);
    kind.protectors.forget(key);
    if (instance === undefined) {
      this.#keysById.delete(instanceIdOf(parseInstanceKey(key), kind.name));
      return undefined;
    }
    const { object: _, ...marks } = instanceAsParent(instance, kind.name);
    const memory: InstanceMemory = {
      uid: instance.metadata.uid,
      marks,
      passCache: new PassCache(),
      renderCache: new RenderCache(),
      deletedJobs: [],
      contest: new ContestedFields(),
      faults: new FaultTimer(),
      failures: 0,
      lookupChanges: 0,
      seenLookupChanges: 0,
    };
    this.#memories.set(key, memory);
    return memory;
  }

  /** Notes the change of a child. Returns the key of its instance, if that is known. */
  noteChild(instanceId: string, deleted: KubernetesObject | undefined): string | undefined {
    const key = this.#keysById.get(instanceId);
    const jobs = this.#memories.get(key ?? "")?.deletedJobs ?? [];
    if (deleted?.kind === "Job" && jobs.length < maxDeletedJobs) jobs.push(deleted);
    return key;
  }

  hasSeen(key: string, children: readonly KubernetesObject[]): boolean {
    const { seen, lookupChanges = 0, seenLookupChanges } = this.#memories.get(key) ?? {};
    return (
      lookupChanges === seenLookupChanges && children.every(({ metadata }) => seen?.includes(metadata.resourceVersion))
    );
  }

  has(key: string): boolean {
    return this.#memories.has(key);
  }

  noteLookup(key: string): void {
    const memory = this.#memories.get(key);
    if (memory !== undefined) memory.lookupChanges += 1;
  }
}
