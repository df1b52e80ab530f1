import type { KubernetesObject } from "@slipway/objects";
import { instanceAsParent } from "../../record/parent.ts";
import { instanceSummaryOf } from "./instance-cache.ts";
import { unpackObject } from "./packed-object.ts";
import type { RunningKind } from "./running-kind.ts";

export interface SeenDeletion {
  /** Whether the finalizer `orphan` was seen. */
  readonly orphans: boolean;
  /** The uids of the children that have been searched for data, so that each is announced once. */
  readonly examined: Set<unknown>;
}

/** A deleted instance whose children Kubernetes collects, with its objects at that moment. Both are packed. */
export interface CollectedInstance extends Pick<SeenDeletion, "examined"> {
  readonly instance: KubernetesObject;
  readonly objects: readonly KubernetesObject[];
}

/** Keeps what the watch shows about the deletions of one kind's instances, because it is gone before the next pass. */
export class SeenDeletions {
  readonly #deletions = new Map<string, SeenDeletion & { readonly uid: string | undefined }>();
  readonly #collections = new Map<string, readonly CollectedInstance[]>();

  note(key: string, packed: KubernetesObject, kind: RunningKind): void {
    const { namespace = "", name = "", uid } = packed.metadata;
    const isGone = kind.instances.packedAt(namespace, name)?.metadata.uid !== uid;
    const earlier = this.of(key, packed);
    this.#deletions.delete(key);
    if (!isGone && instanceSummaryOf(packed).isActive) return;
    const instance = unpackObject(packed);
    const { deletionTimestamp, finalizers = [] } = instance.metadata;
    if (!isGone && deletionTimestamp === undefined) return;

    const isForeground = finalizers.includes("foregroundDeletion");
    const orphans = finalizers.includes("orphan") || (earlier?.orphans === true && !isForeground);
    const examined = earlier?.examined ?? new Set();
    // A pass that is under way reads the earlier object.
    if (!isGone) this.#deletions.set(key, Object.assign(earlier ?? {}, { uid, orphans, examined }));
    if (orphans || !(isGone || isForeground)) return;
    const objects = kind.children.packedOf(instanceAsParent(instance, kind.name));
    this.#collections.set(key, [...(this.#collections.get(key) ?? []), { instance: packed, objects, examined }]);
  }

  /** What the watch has shown of an instance's deletion, or `undefined` if it has not shown one yet. */
  of(key: string, instance: KubernetesObject): SeenDeletion | undefined {
    const deletion = this.#deletions.get(key);
    return deletion?.uid === instance.metadata.uid ? deletion : undefined;
  }

  /** The keys of the deleted instances for which {@link takeCollections} has something. */
  get collected(): Iterable<string> {
    return this.#collections.keys();
  }

  takeCollections(key: string): readonly CollectedInstance[] {
    const collections = this.#collections.get(key) ?? [];
    this.#collections.delete(key);
    return collections;
  }
}
