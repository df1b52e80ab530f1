import type { KubernetesObject } from "@slipway/objects";
import type { ObjectFollower } from "@slipway/objects/cluster";

export type ChangeListener = (object: KubernetesObject) => void;

/**
 * All objects of a kind as a controller knows them: what a watch tells, and what the controller itself has written since.
 * So a controller never makes a second pod because it has not yet heard of the first.
 */
export class ObservedObjects implements ObjectFollower {
  /** By namespace, then by name. */
  readonly #objects = new Map<string, Map<string, KubernetesObject>>();
  /** The uids of objects that are gone, but whose end the watch has not told yet. */
  readonly #gone = new Set<string>();
  readonly #listeners: ChangeListener[] = [];
  /** The newest version that the watch has reported. */
  #watched = 0;
  #tellComplete = (): void => {};
  /** Resolves when everything that was there at the start is known. */
  readonly whenComplete: Promise<void> = new Promise((resolve) => {
    this.#tellComplete = resolve;
  });

  get(namespace: string, name: string): KubernetesObject | undefined {
    return this.#objects.get(namespace)?.get(name);
  }

  /** Those of one namespace; `""` has the objects of kinds without namespaces. */
  in(namespace: string): readonly KubernetesObject[] {
    return [...(this.#objects.get(namespace)?.values() ?? [])];
  }

  all(): readonly KubernetesObject[] {
    return [...this.#objects.values()].flatMap((objects) => [...objects.values()]);
  }

  /** Tells of each change and of each end, with the last state. */
  onChange(listener: ChangeListener): void {
    this.#listeners.push(listener);
  }

  /** Takes over what the controller has written. */
  wrote(object: KubernetesObject): void {
    // The watch can be faster than the answer to a write, and may already have reported the deletion of the object.
    if (versionOf(object) > this.#watched) this.#remember(object);
  }

  #remember(object: KubernetesObject): void {
    const { namespace = "", name = "" } = object.metadata;
    const known = this.get(namespace, name);
    if (known !== undefined && versionOf(known) > versionOf(object)) return;
    const objects = this.#objects.get(namespace) ?? new Map<string, KubernetesObject>();
    this.#objects.set(namespace, objects.set(name, object));
  }

  /** Forgets what the controller has deleted. */
  removed(object: KubernetesObject): void {
    const { namespace = "", name = "", uid = "" } = object.metadata;
    if (this.get(namespace, name)?.metadata.uid !== uid) return;
    this.#forget(object);
    this.#gone.add(uid);
  }

  changed(object: KubernetesObject): void {
    if (this.#gone.has(object.metadata.uid ?? "")) return;
    this.#remember(object);
    this.#tell(object);
  }

  deleted(object: KubernetesObject): void {
    const { namespace = "", name = "", uid = "" } = object.metadata;
    this.#gone.delete(uid);
    if (this.get(namespace, name)?.metadata.uid === uid) this.#forget(object);
    this.#tell(object);
  }

  complete(): void {
    this.#tellComplete();
  }

  #tell(object: KubernetesObject): void {
    this.#watched = Math.max(this.#watched, versionOf(object));
    for (const listener of this.#listeners) listener(object);
  }

  #forget({ metadata: { namespace = "", name = "" } }: KubernetesObject): void {
    const objects = this.#objects.get(namespace);
    objects?.delete(name);
    if (objects?.size === 0) this.#objects.delete(namespace);
  }
}

/** Versions grow, so the newer one of two is the greater. */
function versionOf({ metadata }: KubernetesObject): number {
  return Number(metadata.resourceVersion ?? 0);
}
