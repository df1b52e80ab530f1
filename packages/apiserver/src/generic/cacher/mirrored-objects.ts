import type { GroupResource, JsonValue, KubernetesObject, NamespacedName, ObjectMeta } from "@slipway/objects";
import { abortScope, type FollowedTogether } from "@slipway/objects/cluster";
import type { Caller, ObjectReader, RestEvent, WatchRequest } from "../kinds/objects.ts";
import { compareKeys } from "../storage/keys.ts";
import {
  type Following,
  StorageError,
  type StorageEvent,
  type StorageList,
  type StorageListOptions,
  type StoredValue,
} from "../storage/storage.ts";
import { ResourceReader } from "./reader.ts";
import { parseContinue } from "./resource-version.ts";
import { ChangeLog } from "./watch-cache.ts";

export interface MirroredObjectsOptions {
  readonly resource: GroupResource;
  readonly namespaced: boolean;
  /** See {@link ReaderOptions}. @default false */
  readonly knownFieldsOnly?: boolean | undefined;
  /** Returns the latest version. All changes up to it have been reported. */
  readonly version: () => number;
  /** Loads the objects on the first read. @default they are loaded in advance */
  readonly fill?: (() => Promise<void>) | undefined;
  /** Returns the source of the changes, if they can arrive after their write has returned. @default they cannot */
  readonly laggingSource?: (() => Pick<FollowedTogether, "reached" | "catchUp"> | undefined) | undefined;
}

type Stored = StoredValue<KubernetesObject>;

interface Change {
  readonly key: string;
  readonly revision: number;
  readonly previous: Stored | undefined;
  /** Absent for a deletion. */
  readonly value?: KubernetesObject;
}

/** Serves lists, pagination, selectors and watches for external objects. The caller reports their changes, in order. */
export class MirroredObjects {
  readonly reader: ObjectReader;
  readonly #options: MirroredObjectsOptions;
  readonly #prefix: string;
  readonly #present = new Map<string, Stored>();
  /** Undoing these gives pages and lists of an earlier version. */
  readonly #changes = new ChangeLog<Change>();
  #listener: (event: StorageEvent<KubernetesObject>) => void = () => {};
  #current: ResourceReader<KubernetesObject>;
  /** The highest version that a client has seen. */
  #expectedVersion = 0;
  /** How many writes without a known version there were, and how many of them have been reported. */
  readonly #unversioned = { made: 0, reported: 0 };
  /** Aborts when everything is forgotten. */
  #life = new AbortController();

  constructor(options: MirroredObjectsOptions) {
    const { group, resource } = options.resource;
    this.#options = options;
    this.#prefix = `/${group}/${resource}/`;
    this.#current = this.#newReader();
    this.reader = {
      get: async (caller, key, notOlderThan) => {
        await this.#sync(caller, Number(notOlderThan));
        return this.#current.get(caller, key, notOlderThan);
      },
      list: async (caller, request) => {
        await this.#sync(
          caller,
          request.continue === undefined ? Number(request.resourceVersion) : parseContinue(request.continue).revision,
        );
        return this.#current.list(caller, request);
      },
      watch: (caller, request) => this.#watch(caller, request),
    };
  }

  /**
   * Makes later reads wait for a change that a client has already seen, so that they never go back in time.
   *
   * @param version of the change; omit it after a deletion, whose response has none
   */
  expect(version?: number): void {
    if (version === undefined) this.#unversioned.made++;
    else this.#expectedVersion = Math.max(this.#expectedVersion, version);
  }

  /** Starts recording changes before the first read, so that a watch from another replica can resume here. */
  warmUp(): void {
    queueMicrotask(() => {
      this.#current.ready().catch(() => {}); // the first read tries again, and reports the failure
    });
  }

  /** @param asked a version from the request, which may come from another replica or be made up */
  async #sync({ signal }: Caller, asked: number): Promise<void> {
    await this.#current.ready();
    const source = this.#options.laggingSource?.();
    const { made, reported } = this.#unversioned;
    if (made > reported || asked > this.#options.version()) await source?.catchUp(signal);
    else await source?.reached(this.#expectedVersion, signal);
    this.#unversioned.reported = Math.max(this.#unversioned.reported, made);
  }

  #watch(caller: Caller, request: WatchRequest): AsyncIterable<RestEvent> {
    const { signal } = abortScope([caller.signal, this.#life.signal]);
    const events = this.#current.watch({ ...caller, signal }, request);
    const asked = Number(request.resourceVersion ?? 0);
    const isResumed = asked > 0 && request.sendInitialEvents !== true;
    if (isResumed || this.#options.laggingSource?.() === undefined) return events;
    return after(() => this.#sync(caller, asked), events);
  }

  /** Resets after missed changes. Open watches end, and returning clients must list again. */
  forget(): void {
    this.#present.clear();
    this.#changes.clear(this.#changes.start);
    this.#listener = () => {};
    this.#expectedVersion = 0;
    const life = this.#life;
    this.#life = new AbortController();
    this.#current = this.#newReader();
    life.abort();
  }

  #newReader(): ResourceReader<KubernetesObject> {
    const { signal } = this.#life;
    const { namespaced, knownFieldsOnly = false } = this.#options;
    return new ResourceReader<KubernetesObject>({
      source: {
        follow: (_prefix, listener) => this.#follow(listener, signal),
        list: async (prefix, range) => this.#list(prefix, range),
        watch: (prefix, range) => this.#history(prefix, range.after, range.through),
      },
      prefix: this.#prefix,
      namespaced,
      decode: atRevision,
      sizeOf: estimateSize,
      onUnreadable: () => {}, // what is an object already can be read
      selectableFields: {},
      knownFieldsOnly,
    });
  }

  /** All current objects. */
  get present(): readonly KubernetesObject[] {
    return [...this.#present.values()].map(({ value }) => value);
  }

  get(key: NamespacedName): KubernetesObject | undefined {
    return this.#present.get(this.#keyOf(key))?.value;
  }

  /** The object as it was at a version; `undefined` also when that is no longer known. */
  at(key: NamespacedName, version: number): KubernetesObject | undefined {
    const changes = this.#changes.after(version);
    if (changes === undefined || version > this.#options.version()) return undefined;
    const text = this.#keyOf(key);
    const next = changes.find((change) => change.key === text);
    return (next === undefined ? this.#present.get(text) : next.previous)?.value;
  }

  /** Replaces all state with these objects. */
  begin(objects: readonly KubernetesObject[]): void {
    this.#present.clear();
    this.#changes.clear(this.#options.version());
    for (const object of objects) {
      const key = this.#keyOf(object.metadata);
      this.#present.set(key, { key, revision: Number(object.metadata.resourceVersion), value: object });
    }
  }

  /** Adds or updates an object. Its resourceVersion must be that of the change. */
  put(object: KubernetesObject): void {
    const key = this.#keyOf(object.metadata);
    const stored = { key, revision: Number(object.metadata.resourceVersion), value: object };
    const previous = this.#present.get(key);
    this.#note({ ...stored, previous });
    this.#present.set(key, stored);
    this.#listener({ type: "put", ...stored, previous: previous?.value });
  }

  /** Removes the object, if present. */
  delete(name: NamespacedName, revision: number): void {
    const key = this.#keyOf(name);
    const previous = this.#present.get(key);
    if (previous === undefined) return;
    this.#note({ key, revision, previous });
    this.#present.delete(key);
    this.#listener({ type: "delete", key, revision, previous: previous.value });
  }

  async #follow(listener: (event: StorageEvent<KubernetesObject>) => void, life: AbortSignal): Promise<Following> {
    const { fill, version } = this.#options;
    await fill?.();
    if (!life.aborted) this.#listener = listener; // a replaced reader must not displace its successor
    return {
      get revision() {
        return version();
      },
      end: () => {
        if (!life.aborted) this.#listener = () => {};
      },
    };
  }

  #list(prefix: string, options: StorageListOptions = {}): StorageList<KubernetesObject> {
    const { revision = this.#options.version(), after = "", limit = Number.POSITIVE_INFINITY } = options;
    const found = [...this.#valuesAt(revision)]
      .filter(({ key }) => key.startsWith(prefix) && compareKeys(key, after) > 0)
      .sort((a, b) => compareKeys(a.key, b.key));
    const remaining = Math.max(found.length - limit, 0);
    return { items: found.slice(0, limit), revision, more: remaining > 0, remaining };
  }

  /** The reader's own log starts with its first read, which can be later than the first write. */
  async *#history(
    prefix: string,
    from: number,
    through = Number.POSITIVE_INFINITY,
  ): AsyncGenerator<StorageEvent<KubernetesObject>> {
    const changes = this.#changes.after(from);
    if (changes === undefined) throw this.#forgotten();
    for (const { key, revision, previous, value } of changes) {
      if (revision > through || !key.startsWith(prefix)) continue;
      if (value !== undefined) yield { type: "put", key, revision, value, previous: previous?.value };
      else if (previous !== undefined) yield { type: "delete", key, revision, previous: previous.value };
    }
  }

  #valuesAt(revision: number): Iterable<Stored> {
    const changes = this.#changes.after(revision);
    if (changes === undefined) throw this.#forgotten();
    if (changes.length === 0) return this.#present.values();
    const values = new Map(this.#present);
    for (const { key, previous } of changes.toReversed()) {
      if (previous === undefined) values.delete(key);
      else values.set(key, previous);
    }
    return values.values();
  }

  #note(change: Change): void {
    this.#changes.add(change, estimateSize(change.previous?.value));
  }

  #forgotten(): StorageError {
    return new StorageError("compacted", "the version is no longer known", this.#changes.start);
  }

  #keyOf({ namespace = "", name = "" }: Pick<ObjectMeta, "namespace" | "name">): string {
    return `${this.#prefix}${namespace}/${name}`;
  }
}

/** Returns roughly the length of a value as JSON, without serializing it. */
function estimateSize(value: JsonValue | undefined): number {
  if (typeof value === "string") return value.length + 3;
  if (typeof value !== "object" || value === null) return 5;
  let size = 3;
  if (Array.isArray(value)) for (const item of value) size += estimateSize(item);
  else for (const [name, member] of Object.entries(value)) size += name.length + 3 + estimateSize(member);
  return size;
}

async function* after<T>(prepare: () => Promise<void>, items: AsyncIterable<T>): AsyncGenerator<T> {
  await prepare();
  yield* items;
}

/** A DELETED event carries the last state of the object with the revision of its deletion. */
function atRevision(object: KubernetesObject, revision: number): KubernetesObject {
  const resourceVersion = String(revision);
  return object.metadata.resourceVersion === resourceVersion
    ? object
    : { ...object, metadata: { ...object.metadata, resourceVersion } };
}
