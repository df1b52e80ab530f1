import { ApiStatusError } from "../meta/errors.ts";
import type { GroupVersionKind } from "../meta/gvk.ts";
import type { KubernetesObject } from "../meta/object.ts";
import { type AbortScope, abortScope, pause, untilAborted } from "./abort-scope.ts";
import type { FollowedKind, KubeClient, ObjectChange, ObjectSelection, WatchEvent } from "./kube-client.ts";
import { isExpired, isRefusal } from "./watch-errors.ts";

export interface FollowedSelection extends Pick<ObjectSelection, "labelSelector" | "fieldSelector"> {
  readonly kind: GroupVersionKind;
  /**
   * Whether to continue with the other selections if this one is unavailable. Its field selector is dropped where the
   * cluster does not know the field. @default false
   */
  readonly optional?: boolean | undefined;
}

/** Objects of several kinds as they were at one version of the cluster. */
export interface FollowedTogether {
  /** All changes up to this version have been delivered. */
  readonly version: number;
  /** For each selection, its current objects (possibly with others of that kind), or why it is unavailable. */
  readonly selections: readonly (readonly KubernetesObject[] | { readonly refused: string })[];
  /** Whether changes are delivered before their writer gets a response, so that this view is never stale. */
  readonly isPresent: boolean;
  /** Resolves once all changes up to `version` have been delivered. The cluster must already have reached it. */
  reached(version: number, signal?: AbortSignal): Promise<void>;
  /** Resolves once all changes made before the call have been delivered. */
  catchUp(signal?: AbortSignal): Promise<void>;
  /** Aborts if changes were missed. The caller must then start over. */
  readonly lost: AbortSignal;
  end(): void;
}

export interface FollowTogetherOptions {
  /** Called with the error before a request is retried. */
  readonly onError: (error: unknown) => void;
  /** The delay between retries, in milliseconds. @default 1_000 */
  readonly retryMs?: number | undefined;
}

type Tell = (selection: number, change: ObjectChange) => void;

/**
 * Follows several kinds and reports their changes in cluster order. This relies on versions being comparable across
 * kinds that share a storage.
 *
 * Resolves once the current state is known. Read `selections` and `version` in the same tick to avoid missing changes.
 */
export async function followTogether(
  client: KubeClient,
  selections: readonly FollowedSelection[],
  tell: Tell,
  options: FollowTogetherOptions,
): Promise<FollowedTogether> {
  const { follow } = client;
  if (follow === undefined) {
    const watches = new JoinedWatches(client, selections, tell, options);
    try {
      await watches.begin();
    } catch (error) {
      watches.end();
      throw error;
    }
    return watches;
  }
  const followed: (FollowedKind | { readonly refused: string })[] = [];
  const ended = new AbortController();
  const lost = new AbortController();
  const end = (): void => {
    ended.abort();
    for (const each of followed) if (!("refused" in each)) each.end();
  };
  for (const [index, { kind, optional }] of selections.entries()) {
    try {
      followed.push(await follow(kind, (change) => tell(index, change)));
    } catch (error) {
      if (optional !== true || !isRefusal(error)) {
        end();
        throw error;
      }
      followed.push({ refused: error.message });
      void untilShown(client, kind, ended.signal).then(() => lost.abort());
    }
  }
  for (const each of followed) {
    if (!("refused" in each)) each.ended.addEventListener("abort", () => lost.abort(), { once: true });
  }
  return {
    get version() {
      return Math.max(...followed.map((each) => ("refused" in each ? 0 : each.version)));
    },
    get selections() {
      return followed.map((each) => ("refused" in each ? each : each.objects));
    },
    isPresent: true,
    reached: async () => {},
    catchUp: async () => {},
    lost: lost.signal,
    end,
  };
}

/** Matches nothing, so that a list returns the current version of the cluster at no cost. */
const noObjects = { namespace: "default", fieldSelector: "metadata.name=-" } as const;

/** Resolves when a kind that was refused can be listed. An API server that has just started refuses everything for a moment. */
async function untilShown(client: KubeClient, kind: GroupVersionKind, signal: AbortSignal): Promise<void> {
  for (let pauseMs = 1_000; ; pauseMs = Math.min(pauseMs * 2, 60_000)) {
    await pause(pauseMs, signal);
    if (signal.aborted) return;
    try {
      await client.listMetadata(kind, { ...noObjects, namespace: "", signal });
      return;
    } catch {
      // Still refused.
    }
  }
}

/** Selections up to this size are listed to prove that their watch is up to date. */
const maxListedObjects = 200;
/** How long the watch of a larger selection gets to deliver events that the API server is known to have. */
const deliveryMs = 200;
/** The same for an optional selection, on top of what the probe took: it holds up every change of the others. */
const shortDeliveryMs = 20;
/** A watch that owes events and delivers none for this long is reopened: its connection may be half-open. */
const stalledMs = 3_000;

/** An event that is waiting for the other watches to catch up. */
interface Arrival {
  readonly from: Stream;
  readonly version: number;
  readonly event: Exclude<WatchEvent, { type: "BOOKMARK" }>;
}

/** One selection, and how far its watch has come. */
class Stream {
  readonly index: number;
  selection: FollowedSelection;
  /** As told. */
  readonly present = new Map<string, KubernetesObject>();
  /** The versions that have arrived last. */
  readonly arrived = new Map<string, number>();
  /** Everything up to here has arrived. */
  position = 0;
  /** The version of the last event or bookmark; the next watch resumes here. */
  received = 0;
  /** A list has confirmed the state at this version. Late events up to here are about objects that came and went before it. */
  confirmed = 0;
  /** Of the open watch. */
  request: AbortScope | undefined;
  refused: string | undefined;
  isAsked = false;
  /** Called when something arrives. */
  wake: () => void = () => {};

  constructor(selection: FollowedSelection, index: number) {
    this.selection = selection;
    this.index = index;
  }

  /** Whether the watch has brought everything that a list of `version` shows. */
  hasAll(listed: readonly KubernetesObject[], version: number): boolean {
    const keys = new Set(listed.map(keyOf));
    for (const [key, arrived] of this.arrived) if (arrived <= version && !keys.has(key)) return false;
    return listed.every((object) => (this.arrived.get(keyOf(object)) ?? 0) >= versionOf(object));
  }
}

/**
 * Merges several watches into one sequence in version order. A change is passed on once all other watches have reached its
 * version. A quiet watch reports its progress only once a minute, so the API server is asked instead (see `#probe`), unless the
 * versions leave no gap. An event that arrives after its turn aborts `lost`, unless it is about a short-lived object of an
 * optional selection.
 */
class JoinedWatches implements FollowedTogether {
  readonly isPresent = false;
  readonly #client: KubeClient;
  readonly #tell: Tell;
  readonly #options: FollowTogetherOptions;
  readonly #streams: readonly Stream[];
  /** In the order of their versions. */
  readonly #arrivals: Arrival[] = [];
  readonly #waiting = new Map<() => void, number>();
  readonly #lost = new AbortController();
  readonly #ended = new AbortController();
  #version = 0;

  constructor(
    client: KubeClient,
    selections: readonly FollowedSelection[],
    tell: Tell,
    options: FollowTogetherOptions,
  ) {
    this.#client = client;
    this.#tell = tell;
    this.#options = options;
    this.#streams = selections.map((selection, index) => new Stream(selection, index));
  }

  get version(): number {
    return this.#version;
  }

  get selections(): FollowedTogether["selections"] {
    return this.#streams.map(({ present, refused }) => (refused === undefined ? [...present.values()] : { refused }));
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  async begin(): Promise<void> {
    await Promise.all(this.#streams.map((stream) => this.#list(stream)));
    const shown = this.#shown();
    for (const stream of shown) void this.#watch(stream);
    await this.reached(Math.max(...shown.map(({ position }) => position)));
  }

  async reached(version: number, signal?: AbortSignal): Promise<void> {
    if (version <= this.#version || this.#ended.signal.aborted || this.#shown().length === 0) return;
    const told = new Promise<void>((resolve) => this.#waiting.set(resolve, version));
    this.#settle();
    await untilAborted(told, signal);
  }

  async catchUp(signal?: AbortSignal): Promise<void> {
    const [stream] = this.#shown();
    if (stream === undefined) return;
    const { resourceVersion } = await this.#client.listMetadata(stream.selection.kind, { ...noObjects, signal });
    await this.reached(Number(resourceVersion), signal);
  }

  #shown(): Stream[] {
    return this.#streams.filter(({ refused }) => refused === undefined);
  }

  end(): void {
    this.#ended.abort();
    for (const resolve of this.#waiting.keys()) resolve();
  }

  #lose(): void {
    this.end();
    this.#lost.abort();
  }

  async #list(stream: Stream): Promise<void> {
    const { kind, optional, ...selectors } = stream.selection;
    try {
      const { items, resourceVersion } = await this.#client.list(kind, { ...selectors, signal: this.#ended.signal });
      for (const object of items) {
        stream.present.set(keyOf(object), object);
        stream.arrived.set(keyOf(object), versionOf(object));
      }
      stream.received = Number(resourceVersion);
      stream.position = stream.received;
    } catch (error) {
      if (optional !== true || !isRefusal(error)) throw error;
      // Services, for example, cannot be selected by their type before Kubernetes 1.31.
      if (
        selectors.fieldSelector !== undefined &&
        ApiStatusError.isApiStatusError(error) &&
        error.status.code === 400
      ) {
        stream.selection = { ...stream.selection, fieldSelector: undefined };
        return this.#list(stream);
      }
      stream.refused = error.message;
      stream.position = Number.POSITIVE_INFINITY;
      void untilShown(this.#client, kind, this.#ended.signal).then(() => this.#lose());
    }
  }

  /** Servers end watches after a while; the next one goes on where the last one was. */
  async #watch(stream: Stream): Promise<void> {
    const { kind, optional: _, ...selectors } = stream.selection;
    while (!this.#ended.signal.aborted) {
      stream.request = abortScope(this.#ended.signal);
      const { signal, end } = stream.request;
      let isLost = false;
      try {
        const resourceVersion = String(stream.received);
        for await (const event of this.#client.watch(kind, { ...selectors, resourceVersion, signal })) {
          if (!signal.aborted) this.#arrive(stream, event);
        }
      } catch (error) {
        isLost = isExpired(error) || isRefusal(error);
        if (!isLost && !signal.aborted) this.#options.onError(error);
      }
      end();
      await this.#pause(); // also before starting over, or a storm of 410s would become a storm of lists
      if (isLost) this.#lose();
    }
  }

  #arrive(from: Stream, event: WatchEvent): void {
    const version = event.type === "BOOKMARK" ? Number(event.resourceVersion) : versionOf(event.object);
    if (version <= from.received) return;
    from.received = version;
    if (event.type !== "BOOKMARK") {
      if (from.selection.optional === true && version <= from.confirmed) return;
      if (version <= this.#version) {
        this.#lose();
        return;
      }
    }
    // A probe may have gone further. The event is still in time, but it shows that the watch has come no further.
    from.position = event.type === "BOOKMARK" ? Math.max(from.position, version) : version;
    if (event.type !== "BOOKMARK") {
      const key = keyOf(event.object);
      if (event.type === "DELETED") from.arrived.delete(key);
      else from.arrived.set(key, version);
      const later = this.#arrivals.findLastIndex((arrival) => arrival.version < version);
      this.#arrivals.splice(later + 1, 0, { from, version, event });
    }
    from.wake();
    this.#settle();
  }

  /** Delivers the events that are ready, and probes the streams that hold up the rest. */
  #settle(): void {
    if (this.#ended.signal.aborted) return;
    this.#passGaplessVersions();
    const version = Math.min(...this.#streams.map(({ position }) => position));
    while ((this.#arrivals[0]?.version ?? Number.POSITIVE_INFINITY) <= version) {
      const arrival = this.#arrivals.shift();
      if (arrival !== undefined) this.#tellOf(arrival);
    }
    this.#version = Math.max(this.#version, version);
    for (const [resolve, wanted] of this.#waiting) {
      if (wanted > this.#version) continue;
      this.#waiting.delete(resolve);
      resolve();
    }
    for (const stream of this.#streams) if (stream.position < this.#wanted()) void this.#ask(stream);
  }

  /** Each version is one write. If that has arrived, the watches of other kinds have nothing to deliver for it. */
  #passGaplessVersions(): void {
    for (const { from, version } of this.#arrivals) {
      for (const stream of this.#streams) {
        if (stream.position === version - 1 && stream.selection.kind.kind !== from.selection.kind.kind) {
          stream.position = version;
        }
      }
    }
  }

  #tellOf({ from, version, event }: Arrival): void {
    this.#version = version;
    const key = keyOf(event.object);
    const before = from.present.get(key);
    const object = event.type === "DELETED" ? undefined : event.object;
    if (object === undefined) from.present.delete(key);
    else from.present.set(key, object);
    if (object !== undefined || before !== undefined) {
      this.#tell(from.index, { object, before: before && atVersion(before, version) });
    }
  }

  /** The version that all streams must reach. */
  #wanted(): number {
    return Math.max(this.#arrivals.at(-1)?.version ?? 0, ...this.#waiting.values());
  }

  /** Advances a stream by probing, because its watch may stay idle for a long time. */
  async #ask(stream: Stream): Promise<void> {
    if (stream.isAsked) return;
    stream.isAsked = true;
    const { signal } = this.#ended;
    while (!signal.aborted && stream.position < this.#wanted()) {
      try {
        const version = await this.#probe(stream);
        stream.position = Math.max(stream.position, version);
        this.#settle();
      } catch (error) {
        if (signal.aborted) break;
        this.#options.onError(error);
        await this.#pause();
      }
    }
    stream.isAsked = false;
  }

  /**
   * Returns a version up to which the watch has delivered everything. A small selection is listed and compared. That would cost
   * too much for a large one, which counts as up to date when its open watch stays silent after the server has reached the version.
   */
  async #probe(stream: Stream): Promise<number> {
    const { kind, optional, ...selectors } = stream.selection;
    const { signal } = this.#ended;
    const askedAt = performance.now();
    const wanted = this.#wanted();
    const { request } = stream;
    const isSmall = stream.arrived.size <= maxListedObjects;
    const list = await this.#client.listMetadata(kind, { ...(isSmall ? selectors : noObjects), signal });
    const version = Number(list.resourceVersion);
    if (version < wanted) {
      const fact = `${kind.kind}: the cluster is at version ${version}, although it has shown version ${wanted}`;
      throw new Error(`${fact}. Keep these kinds in one etcd, and restart the server after restoring etcd.`);
    }
    if (stream.position >= version) return version;
    if (isSmall && stream.hasAll(list.items, version)) {
      stream.confirmed = version;
      return version;
    }
    const silenceMs =
      optional === true ? Math.min(shortDeliveryMs + performance.now() - askedAt, deliveryMs) : deliveryMs;
    if (await this.#receivesWithin(stream, isSmall ? stalledMs : silenceMs)) return stream.position;
    if (isSmall) request?.end();
    return request?.signal.aborted === false ? version : stream.position;
  }

  async #receivesWithin(stream: Stream, ms: number): Promise<boolean> {
    const before = stream.received;
    const { signal, end } = abortScope(this.#ended.signal);
    stream.wake = end;
    // In two halves: after a stall of this process, a timer fires before the sockets are read.
    await pause(ms / 2, signal);
    await pause(ms / 2, signal);
    end();
    return stream.received > before;
  }

  #pause(): Promise<void> {
    return pause(this.#options.retryMs ?? 1_000, this.#ended.signal);
  }
}

function keyOf({ metadata: { namespace = "", name } }: KubernetesObject): string {
  return `${namespace}/${name}`;
}

function versionOf({ metadata }: KubernetesObject): number {
  return Number(metadata.resourceVersion);
}

function atVersion(object: KubernetesObject, version: number): KubernetesObject {
  return { ...object, metadata: { ...object.metadata, resourceVersion: String(version) } };
}
