import type { InformerStore } from "@slipway/controller";
import { conditionOf, type KubernetesObject, textAt } from "@slipway/objects";
import { formatKey, parseInstanceKey } from "../../definition/names.ts";
import { failingConditionsOf } from "../../record/failing-conditions.ts";
import { type RolloutInstance, rolloutInstanceOf } from "../../release/stored/instance.ts";
import { packObject, packObjectBriefly, unpackObject } from "./packed-object.ts";
import { RevisionIndex } from "./revision-index.ts";

/** What is known about an instance without unpacking it. Whatever looks at all instances uses only this. */
export type InstanceSummary = Readonly<RolloutInstance> & {
  /** The reason of the instance's `Ready` condition, whichever spec it is about; `""` before the first pass. */
  readonly reason: string;
  /** Whether the instance's status says that it is stalled, whichever spec that is about. */
  readonly isStalled: boolean;
  /** The failing conditions of its children. @default none */
  readonly failing?: readonly { readonly condition: string; readonly reason: string }[] | undefined;
};

export function packInstance(instance: KubernetesObject): KubernetesObject {
  return packObject(instance, summarize(instance));
}

function summarize(instance: KubernetesObject): InstanceSummary {
  const failing = failingConditionsOf(instance).map(({ facts: { type = "", cause = "" } }) => ({
    condition: type,
    reason: cause,
  }));
  return Object.assign(rolloutInstanceOf(instance), {
    reason: textAt(conditionOf(instance, "Ready"), "reason"),
    isStalled: conditionOf(instance, "Stalled")?.status === "True",
    ...(failing.length > 0 && { failing }),
  });
}

export function instanceSummaryOf(packed: KubernetesObject): InstanceSummary {
  return packed.summary as InstanceSummary; // as it was packed
}

/** The instances of one kind, by `namespace/name`. */
export class InstanceCache {
  readonly revisions: RevisionIndex = new RevisionIndex();
  readonly #store: InformerStore;
  readonly #unready = new Set<string>();

  /** Wraps a store that is empty, has {@link packInstance} as its transform, and takes writes only through {@link wrote}. */
  constructor(store: InformerStore) {
    this.#store = store;
    store.onChange((packed) => this.#index(instanceSummaryOf(packed).key));
  }

  get isComplete(): boolean {
    return this.#store.isComplete;
  }

  /** The keys of the instances that are not ready. */
  get unready(): ReadonlySet<string> {
    return this.#unready;
  }

  /** Calls the listener with each state that the watch reports. The cache may hold a later one, or none. */
  onChange(listener: (key: string, packed: KubernetesObject) => void): void {
    this.#store.onChange((packed) => listener(formatKey(packed.metadata), packed));
  }

  get(key: string): KubernetesObject | undefined {
    const packed = this.packed(key);
    return packed && unpackObject(packed);
  }

  /** The summaries of all instances, or of those among `keys` that exist. */
  summaries(keys?: readonly string[]): readonly InstanceSummary[] {
    return (keys?.flatMap((key) => this.packed(key) ?? []) ?? this.#store.all()).map(instanceSummaryOf);
  }

  packed(key: string): KubernetesObject | undefined {
    const { namespace, name } = parseInstanceKey(key);
    return this.packedAt(namespace, name);
  }

  /** The cached state of an instance. Any change replaces this object, so it can serve as a key. */
  packedAt(namespace: string, name: string): KubernetesObject | undefined {
    return this.#store.get(namespace, name);
  }

  packedIn(namespace: string): readonly KubernetesObject[] {
    return this.#store.in(namespace);
  }

  /** Caches the answer to a write, which the watch reports only later. */
  wrote(instance: KubernetesObject): void {
    this.#store.wrote(packObjectBriefly(instance, summarize(instance)));
    this.#index(formatKey(instance.metadata));
  }

  /** Files an instance by its readiness and revision. It reads the store again, which ignores a state older than the one it has. */
  #index(key: string): void {
    const packed = this.packed(key);
    if (packed === undefined || instanceSummaryOf(packed).isReady) this.#unready.delete(key);
    else this.#unready.add(key);
    this.revisions.set(key, packed && instanceSummaryOf(packed).revision);
  }
}
