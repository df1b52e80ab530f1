import type { GroupResource, KubernetesObject, NamespacedName } from "@slipway/objects";
import { type AbortScope, abortScope } from "@slipway/objects/cluster";
import type { Caller, ListRequest, ListResult, ObjectReader, RestEvent, WatchRequest } from "../kinds/objects.ts";
import { MirroredObjects } from "./mirrored-objects.ts";

/** A change to one object. */
export interface NumberedChange {
  /** The object's `resourceVersion` after the change. Increases whenever any object changes. */
  readonly version: number;
  readonly key: NamespacedName;
  /** `undefined` if the object was deleted. */
  readonly object: KubernetesObject | undefined;
}

/** Objects in an external store that may have other writers, such as a table, files or another service. */
export interface NumberedObjects {
  /** Returns all objects and the version of the latest change. */
  list(): Promise<{ readonly items: readonly KubernetesObject[]; readonly version: number }>;
  /** Returns the changes after `version`, in order. May return only the first batch. */
  changesAfter(version: number): Promise<readonly NumberedChange[]>;
}

export interface PollingReaderOptions {
  readonly resource: GroupResource;
  readonly namespaced: boolean;
  /** How often watches poll for external changes, in milliseconds. @default 100 */
  readonly pollMs?: number | undefined;
}

/**
 * Implements lists, pagination, selectors and watches for an external store. Polls before each read, so that responses
 * are up to date, and periodically while a watch is open.
 */
export function pollingReader(objects: NumberedObjects, options: PollingReaderOptions): ObjectReader {
  return new PollingReader(objects, options);
}

class PollingReader implements ObjectReader {
  readonly #source: NumberedObjects;
  readonly #told: MirroredObjects;
  readonly #pollMs: number;
  #version: number | undefined;
  #polling: Promise<void> | undefined;

  constructor(source: NumberedObjects, { resource, namespaced, pollMs = 100 }: PollingReaderOptions) {
    this.#source = source;
    this.#pollMs = pollMs;
    this.#told = new MirroredObjects({ resource, namespaced, version: () => this.#version ?? 0 });
  }

  async get(caller: Caller, key: NamespacedName, notOlderThan?: string): Promise<KubernetesObject | undefined> {
    await this.#poll();
    return this.#told.reader.get(caller, key, notOlderThan);
  }

  async list(caller: Caller, request: ListRequest): Promise<ListResult> {
    await this.#poll();
    return this.#told.reader.list(caller, request);
  }

  watch(caller: Caller, request: WatchRequest): AsyncIterable<RestEvent> {
    const scope = abortScope(caller.signal);
    try {
      return this.#polled(this.#told.reader.watch({ ...caller, signal: scope.signal }, request), scope);
    } catch (error) {
      scope.end();
      throw error;
    }
  }

  async *#polled(events: AsyncIterable<RestEvent>, scope: AbortScope): AsyncGenerator<RestEvent> {
    let failure: unknown;
    const timer = setInterval(() => {
      this.#poll().catch((error: unknown) => {
        failure = error;
        scope.end();
      });
    }, this.#pollMs);
    try {
      await this.#poll();
      yield* events;
      if (failure !== undefined) throw failure;
    } finally {
      clearInterval(timer);
      scope.end();
    }
  }

  /** Resolves once all changes made before the call have been delivered. */
  async #poll(): Promise<void> {
    await this.#polling?.catch(() => {}); // it may have asked before
    this.#polling ??= this.#ask().finally(() => {
      this.#polling = undefined;
    });
    await this.#polling;
  }

  async #ask(): Promise<void> {
    if (this.#version === undefined) {
      const { items, version } = await this.#source.list();
      this.#version = version;
      this.#told.begin(items);
    }
    for (;;) {
      const changes = await this.#source.changesAfter(this.#version);
      if (changes.length === 0) return;
      for (const { version, key, object } of changes) {
        this.#version = version;
        if (object === undefined) this.#told.delete(key, version);
        else this.#told.put(object);
      }
    }
  }
}
