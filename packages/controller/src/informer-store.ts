import { jsonEquals, type KubernetesObject } from "@slipway/objects";
import type { ObjectFollower } from "@slipway/objects/cluster";
import { WatchRefusals } from "./watch-refusals.ts";

export type ChangeListener = (object: KubernetesObject) => void;

/**
 * A cache of all objects of one kind, updated by a watch and by the controller's own writes. Including those writes
 * keeps a controller from creating a second pod before the watch has reported the first.
 */
export class InformerStore implements ObjectFollower {
  /** By namespace, then by name. */
  readonly #objects = new Map<string, Map<string, KubernetesObject>>();
  /** The uids of deleted objects whose deletion the watch has not reported yet. */
  readonly #gone = new Set<string>();
  /** What the controller has written, until the watch reports it. */
  readonly #unreported = new WeakSet<KubernetesObject>();
  readonly #listeners: ChangeListener[] = [];
  /** The newest version that the watch has reported. */
  #watched = 0;
  /** While a list is read: what was cached before it began. The list replaces these, whatever their versions. */
  #outdated: Set<KubernetesObject> | undefined;
  #tellComplete = (): void => {};
  /** Resolves once the initial list is in the cache. */
  readonly whenComplete: Promise<void> = new Promise((resolve) => {
    this.#tellComplete = resolve;
  });

  /** Whether the {@link failure} is a missing right, which does not pass by itself. */
  isForbidden?: boolean = false;
  #failure: string | undefined;
  readonly #refusals = new WatchRefusals();
  #isComplete = false;
  readonly #stateListeners: (() => void)[] = [];

  /** Whether the initial list is in the cache. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Why the watch does not work, until it works again. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Calls `listener` when {@link isComplete} or {@link failure} changes. */
  onStateChange(listener: () => void): void {
    this.#stateListeners.push(listener);
  }

  /** Notes that the watch has failed. Returns `false` if it has failed in the same way since it last worked. */
  failed(error: unknown): boolean {
    const message = error instanceof Error ? error.message : String(error);
    const [isNew, wasForbidden] = [message !== this.#failure, this.isForbidden];
    this.#failure = message;
    this.#refusals.failed(error);
    this.isForbidden = this.#refusals.areLasting;
    if (isNew || wasForbidden !== this.isForbidden) for (const listener of this.#stateListeners) listener();
    return isNew;
  }

  get(namespace: string, name: string): KubernetesObject | undefined {
    return this.#objects.get(namespace)?.get(name);
  }

  /** Returns the objects in a namespace. Use `""` for cluster-scoped kinds. */
  in(namespace: string): readonly KubernetesObject[] {
    return [...(this.#objects.get(namespace)?.values() ?? [])];
  }

  all(): readonly KubernetesObject[] {
    const all: KubernetesObject[] = [];
    for (const objects of this.#objects.values()) for (const object of objects.values()) all.push(object);
    return all;
  }

  /** Calls `listener` on every change. For a deletion it receives the object's last state. */
  onChange(listener: ChangeListener): void {
    this.#listeners.push(listener);
  }

  /** Caches an object that the controller has written. */
  wrote(object: KubernetesObject): void {
    // The watch can be ahead of the write's response, and may already have reported the object's deletion.
    if (versionOf(object) <= this.#watched) return;
    this.#remember(object);
    this.#unreported.add(object);
  }

  #remember(object: KubernetesObject): void {
    const { namespace = "", name = "" } = object.metadata;
    const known = this.get(namespace, name);
    if (known !== undefined && !this.#outdated?.delete(known) && versionOf(known) > versionOf(object)) return;
    const objects = this.#objects.get(namespace) ?? new Map<string, KubernetesObject>();
    this.#objects.set(namespace, objects.set(name, object));
  }

  /** Drops an object that the controller has deleted. */
  removed(object: KubernetesObject): void {
    const { namespace = "", name = "", uid = "" } = object.metadata;
    if (this.get(namespace, name)?.metadata.uid !== uid) return;
    this.#forget(object);
    this.#gone.add(uid);
  }

  listing?(): void {
    this.#outdated = new Set(this.all());
    this.#gone.clear();
    this.#watched = 0;
  }

  changed(object: KubernetesObject): void {
    if (this.#gone.has(object.metadata.uid ?? "")) return;
    const known = this.#outdated && this.get(object.metadata.namespace ?? "", object.metadata.name ?? "");
    // A server ends every watch within an hour, and the next one lists all objects again.
    const isNews = known === undefined || this.#unreported.has(known) || !jsonEquals(known, object);
    this.#unreported.delete(object); // in one process, the watch delivers the very object that the write has returned
    this.#remember(object);
    this.#watched = Math.max(this.#watched, versionOf(object));
    if (isNews) this.#tell(object);
  }

  deleted(object: KubernetesObject): void {
    const { namespace = "", name = "", uid = "" } = object.metadata;
    this.#gone.delete(uid);
    if (this.get(namespace, name)?.metadata.uid === uid) this.#forget(object);
    // What a list lacks is reported with the version that it had before.
    if (this.#outdated === undefined) this.#watched = Math.max(this.#watched, versionOf(object));
    this.#tell(object);
  }

  listed?(resourceVersion: string): void {
    const listed = Number(resourceVersion) || 0;
    // What was written before the server made the list, and is missing from it, has been deleted in between.
    for (const object of this.all()) {
      if (this.#unreported.has(object) && versionOf(object) <= listed) this.deleted(object);
    }
    this.#watched = Math.max(this.#watched, listed);
  }

  complete(): void {
    for (const object of this.#outdated ?? []) {
      if (this.get(object.metadata.namespace ?? "", object.metadata.name ?? "") === object) this.deleted(object);
    }
    this.#outdated = undefined;
    this.#refusals.worked();
    this.isForbidden = false;
    if (this.#isComplete && this.#failure === undefined) return;
    this.#isComplete = true;
    this.#failure = undefined;
    this.#tellComplete();
    for (const listener of this.#stateListeners) listener();
  }

  #tell(object: KubernetesObject): void {
    for (const listener of this.#listeners) listener(object);
  }

  #forget({ metadata: { namespace = "", name = "" } }: KubernetesObject): void {
    const objects = this.#objects.get(namespace);
    objects?.delete(name);
    if (objects?.size === 0) this.#objects.delete(namespace);
  }
}

/** Between two lists, resource versions only increase, so they can be compared as numbers. */
function versionOf({ metadata }: KubernetesObject): number {
  return Number(metadata.resourceVersion ?? 0);
}
