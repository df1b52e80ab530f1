import { WatchRefusals } from "@slipway/controller";
import type { ApiResource, KubeClient, KubernetesObject, LabelSelector, ObjectRef, WatchEvent } from "@slipway/objects";
import { followObjects, refOf } from "@slipway/objects/cluster";
import { type WatchFailure, watchFailureOf } from "./watch-failure.ts";

export interface WatchedResource extends ApiResource {
  /** The namespace to watch. @default all */
  readonly namespace?: string | undefined;
}

export interface LookupListener {
  lookupChanged(instanceKey: string): void;
  stateChanged(): void;
}

type Labels = Readonly<Record<string, string>>;

/**
 * Tells which instances have looked up or listed an object that then changes. Both read from the cluster, so only names,
 * versions and labels are kept here, however large the objects of the watched resources are.
 */
export class LookupWatches {
  /** By place and then by instance: the selectors of its lists. The place of a list has no name. */
  readonly #readers = new Map<string, Map<string, LabelSelector[]>>();
  readonly #places = new Map<string, Set<string>>();
  readonly #failures = new Map<string, WatchFailure | undefined>();
  readonly #watches = new Map<string, Promise<void>>();
  /** By watch and then by place, what the watch has last reported. */
  readonly #known = new Map<string, ReadonlyMap<string, KubernetesObject["metadata"]>>();
  readonly #follow: (watch: string, resource: WatchedResource) => Promise<void>;

  constructor(
    client: KubeClient,
    resources: readonly WatchedResource[],
    signal: AbortSignal,
    listener: LookupListener,
  ) {
    const names: Pick<KubeClient, "watch"> = {
      watch: (kind, options) => onlyNamesAndLabels(client.watch(kind, { ...options, needsOnlyMetadata: true })),
    };
    this.#follow = (watch, { group, version, kind, resource, namespace: only }) => {
      const known = new Map<string, KubernetesObject["metadata"]>();
      this.#known.set(watch, known);
      const note = ({ metadata }: KubernetesObject, exists: boolean): void => {
        const { namespace = "", name = "", labels = {}, uid, resourceVersion } = metadata;
        const ref = { group, kind, namespace, name };
        const before = known.get(placeOf(ref));
        if (exists) known.set(placeOf(ref), metadata);
        else known.delete(placeOf(ref));
        // Each new watch lists all objects again.
        if (exists && before !== undefined && before.uid === uid && before.resourceVersion === resourceVersion) return;
        const states = [labels, before?.labels ?? labels];
        for (const key of this.#readersOf(ref, states)) listener.lookupChanged(key);
      };
      const refusals = new WatchRefusals();
      const complete = (): void => {
        refusals.worked();
        if (this.#failures.delete(watch)) listener.stateChanged();
      };
      const onError = (error: unknown): void => {
        refusals.failed(error);
        const isNew = this.#failures.get(watch)?.isForbidden !== refusals.areLasting;
        const failure = error instanceof Error ? error.message : String(error);
        this.#failures.set(watch, watchFailureOf(resource, { failure, isForbidden: refusals.areLasting }));
        if (isNew) listener.stateChanged();
      };
      return followObjects(
        names,
        { group, version, kind },
        { changed: (object) => note(object, true), deleted: (object) => note(object, false), complete },
        { signal, onError, selection: { namespace: only } },
      );
    };
    this.watch(resources);
  }

  /** Starts the watches that are not running yet. */
  watch(resources: readonly WatchedResource[]): void {
    for (const resource of resources) {
      const watch = `${resource.group}/${resource.kind}/${resource.namespace ?? ""}`;
      if (!this.#watches.has(watch)) this.#watches.set(watch, this.#follow(watch, resource));
    }
  }

  get failure(): WatchFailure | undefined {
    return this.#failures.values().next().value;
  }

  /**
   * Notes that an instance reads an object or a list. Call it before the read, so that no change is missed.
   * @param ref for a list, without a name, and without a namespace if it spans all
   */
  add(instanceKey: string, ref: ObjectRef, selector?: LabelSelector): void {
    const place = placeOf(ref);
    const readers = this.#readers.get(place) ?? new Map<string, LabelSelector[]>();
    const others = readers.get(instanceKey)?.filter(({ text }) => text !== selector?.text) ?? [];
    this.#readers.set(place, readers.set(instanceKey, selector === undefined ? others : [...others, selector]));
    this.#places.set(instanceKey, (this.#places.get(instanceKey) ?? new Set<string>()).add(place));
  }

  /** Whether the watches have reported these versions of those `objects` that the instance has looked up. */
  hasReported(instanceKey: string, objects: () => readonly KubernetesObject[]): boolean {
    const places = this.#places.get(instanceKey);
    if (places === undefined) return true;
    return objects().every((object) => {
      const ref = refOf(object);
      const known = places.has(placeOf(ref)) ? this.#known.get(`${ref.group}/${ref.kind}/`) : undefined;
      return known === undefined || known.get(placeOf(ref))?.resourceVersion === object.metadata.resourceVersion;
    });
  }

  forget(instanceKey: string): void {
    for (const place of this.#places.get(instanceKey) ?? []) {
      this.#readers.get(place)?.delete(instanceKey);
      if (this.#readers.get(place)?.size === 0) this.#readers.delete(place);
    }
    this.#places.delete(instanceKey);
  }

  async ended(): Promise<void> {
    await Promise.all(this.#watches.values());
  }

  /**
   * The keys of the instances that have looked an object up, or whose lists select it.
   * @param states the object's labels after and before a change
   */
  #readersOf(ref: Omit<ObjectRef, "version">, states: readonly Labels[]): ReadonlySet<string> {
    const keys = new Set(this.#readers.get(placeOf(ref))?.keys());
    for (const namespace of new Set([ref.namespace, ""])) {
      for (const [key, selectors] of this.#readers.get(placeOf({ ...ref, namespace, name: "" })) ?? []) {
        if (selectors.some((selector) => states.some((labels) => selector.matches(labels)))) keys.add(key);
      }
    }
    return keys;
  }
}

function placeOf({ group, kind, namespace, name }: Omit<ObjectRef, "version">): string {
  return `${group}/${kind}/${namespace}/${name}`;
}

async function* onlyNamesAndLabels(events: AsyncIterable<WatchEvent>): AsyncGenerator<WatchEvent> {
  for await (const event of events) {
    if (event.type === "BOOKMARK") {
      yield event;
      continue;
    }
    const { apiVersion, kind, metadata } = event.object;
    const { namespace = "", name = "", labels = {}, uid = "", resourceVersion = "" } = metadata;
    yield {
      type: event.type,
      object: { apiVersion, kind, metadata: { namespace, name, labels, uid, resourceVersion } },
    };
  }
}
