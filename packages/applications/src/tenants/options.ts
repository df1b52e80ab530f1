import {
  type Caller,
  type ListRequest,
  type ListResult,
  MirroredObjects,
  type ObjectReader,
  type RestEvent,
  type WatchRequest,
} from "@slipway/apiserver/generic";
import {
  expired,
  type GroupVersionKind,
  internalError,
  jsonEquals,
  type KubernetesObject,
  type NamespacedName,
} from "@slipway/objects";
import { type AbortScope, abortScope, pause, untilAborted } from "@slipway/objects/cluster";
import { KindCache, type KindCacheOptions, retryMs } from "./kind-cache.ts";
import { apiVersion, group } from "./names.ts";
import { isNotInstalled, type OptionInputs, optionItems, optionSources, reasonOf } from "./option-sources.ts";

/** The current Options of a namespace, shared by all its watches. */
interface Feed {
  readonly mirror: MirroredObjects;
  readonly filled: Promise<void>;
  readonly life: AbortScope;
  watches: number;
  /** Recomputes the Options. */
  wake(): void;
}

/**
 * Choices for dashboard forms, computed from cached objects that tenants cannot read directly.
 *
 * Options have no history. Gets and lists report resourceVersion 0, as in Cozystack, so the watch that follows starts with
 * the current state. Its events have increasing versions, because informers treat an unchanged version as a resync.
 */
export class Options implements ObjectReader, Disposable {
  readonly #options: KindCacheOptions;
  readonly #caches = new Map<string, KindCache>();
  readonly #feeds = new Map<string, Feed>();
  readonly #life = abortScope();
  #version = 0;

  constructor(options: KindCacheOptions) {
    this.#options = options;
  }

  async get({ signal }: Caller, { namespace, name }: NamespacedName): Promise<KubernetesObject | undefined> {
    if (!optionSources.includes(name)) return undefined;
    const option = this.#compute(name, namespace).catch((cause: unknown) => {
      throw internalError(`compute options for "${name}": ${reasonOf(cause)}`, { cause });
    });
    return untilAborted(option, signal);
  }

  /** Omits sources that fail, with a warning unless they are just not installed. `limit` is ignored. */
  async list(caller: Caller, { namespace, labels, fields }: ListRequest): Promise<ListResult> {
    const options = this.#computeAll(namespace, (name, error) => {
      if (!isNotInstalled(error)) caller.warn(`Option "${name}" is unavailable: ${reasonOf(error)}`);
    });
    const mirror = newMirror(() => 0);
    mirror.begin(await untilAborted(options, caller.signal));
    return mirror.reader.list(caller, { namespace, labels, fields });
  }

  async *watch(caller: Caller, { resourceVersion = "", ...request }: WatchRequest): AsyncGenerator<RestEvent> {
    if (Number(resourceVersion) !== 0 && request.sendInitialEvents !== true) {
      throw expired("a watch of Options cannot be resumed; list again and watch from there");
    }
    const { signal, end } = abortScope([caller.signal, this.#life.signal]);
    const feed = this.#feeds.get(request.namespace) ?? this.#openFeed(request.namespace);
    feed.watches++;
    try {
      await untilAborted(feed.filled, signal);
      yield* feed.mirror.reader.watch({ ...caller, signal }, request);
    } finally {
      end();
      if (--feed.watches === 0) {
        feed.life.end();
        this.#feeds.delete(request.namespace);
      }
    }
  }

  #openFeed(namespace: string): Feed {
    const mirror = newMirror(() => this.#version);
    const filled = this.#refresh(mirror, namespace);
    const feed: Feed = { mirror, filled, life: abortScope(this.#life.signal), watches: 0, wake: () => {} };
    this.#feeds.set(namespace, feed);
    void filled.then(() => this.#keepFresh(feed, namespace));
    return feed;
  }

  [Symbol.dispose](): void {
    this.#life.end();
    for (const cache of this.#caches.values()) cache[Symbol.dispose]();
  }

  /** Refreshes after each change, and periodically to retry unavailable sources. Changes during a refresh are coalesced. */
  async #keepFresh(feed: Feed, namespace: string): Promise<void> {
    const { signal } = feed.life;
    while (!signal.aborted) {
      const unchanged = abortScope(signal);
      feed.wake = unchanged.end;
      await this.#refresh(feed.mirror, namespace);
      await pause(retryMs, unchanged.signal);
      unchanged.end();
    }
  }

  /** An Option keeps its last state while its source fails, and is deleted when its source is uninstalled. */
  async #refresh(mirror: MirroredObjects, namespace: string): Promise<void> {
    const options = await this.#computeAll(namespace, (name, error) => {
      if (isNotInstalled(error)) mirror.delete({ namespace, name }, this.#nextVersion());
    });
    for (const option of options) {
      const { metadata, spec } = option;
      if (jsonEquals(spec, mirror.get({ namespace, name: metadata.name ?? "" })?.spec)) continue;
      mirror.put({ ...option, metadata: { ...metadata, resourceVersion: String(this.#nextVersion()) } });
    }
  }

  /** Based on the clock, so that versions do not start over after a restart or on another replica. */
  #nextVersion(): number {
    this.#version = Math.max(this.#version + 1, this.#options.host.now().getTime());
    return this.#version;
  }

  async #computeAll(namespace: string, onError: (name: string, error: unknown) => void): Promise<KubernetesObject[]> {
    const options = optionSources.map((name) =>
      this.#compute(name, namespace).catch((error: unknown) => onError(name, error)),
    );
    return (await Promise.all(options)).flatMap((option) => option ?? []);
  }

  async #compute(name: string, namespace: string): Promise<KubernetesObject> {
    const inputs: OptionInputs = {
      list: async (kind, shared = "") => this.#cacheOf(kind, shared).list(shared),
      listHere: async (kind) => (namespace === "" ? [] : this.#cacheOf(kind).list(namespace)),
    };
    const items = await optionItems(name, inputs);
    return {
      kind: "Option",
      apiVersion,
      metadata: { name, ...(namespace === "" ? {} : { namespace }), resourceVersion: "0" },
      spec: items.length === 0 ? {} : { items },
    };
  }

  /** @param shared the namespace that all tenants read, `""` for a cluster-scoped kind. @default each reads its own */
  #cacheOf(kind: GroupVersionKind, shared?: string): KindCache {
    this.#life.signal.throwIfAborted();
    const key = `${kind.group}/${kind.kind}/${shared}`;
    const known = this.#caches.get(key);
    if (known !== undefined) return known;
    const fieldSelector = shared ? `metadata.namespace=${shared}` : undefined;
    const cache = new KindCache({ kind, fieldSelector }, this.#options, (changed) => {
      for (const [namespace, { wake }] of this.#feeds)
        if (changed === undefined || changed === (shared ?? namespace)) wake();
    });
    this.#caches.set(key, cache);
    return cache;
  }
}

function newMirror(version: () => number): MirroredObjects {
  return new MirroredObjects({
    resource: { group, resource: "options" },
    namespaced: true,
    knownFieldsOnly: true,
    version,
  });
}
