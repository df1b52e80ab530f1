import type { NamespacedName } from "@slipway/objects";
import {
  badRequest,
  expired,
  type FollowedObjects,
  fieldTests,
  goQuote,
  type KubernetesObject,
  type ObjectChange,
} from "@slipway/objects";
import type { Caller, ListRequest, ListResult, ObjectReader, RestEvent, WatchRequest } from "../kinds/objects.ts";
import { type ChangeSource, StorageError, type StorageList } from "../storage/storage.ts";
import { ResourceCache } from "./object-cache.ts";
import {
  expiredContinue,
  formatContinue,
  parseContinue,
  requireRevision,
  tooLargeVersion,
} from "./resource-version.ts";
import { leftOut, parseStorageKey, unreadable } from "./unreadable.ts";
import type { CacheEvent, ChangeLogLimits } from "./watch-cache.ts";
import { WatchCursor } from "./watch-cursor.ts";

export interface ReaderOptions<Value> extends ChangeLogLimits {
  readonly source: ChangeSource<Value>;
  /** The kind's key prefix, which is followed by namespace and name. */
  readonly prefix: string;
  readonly namespaced: boolean;
  /** Throws when the stored data is damaged. */
  readonly decode: (value: Value, revision: number, key: string) => KubernetesObject;
  /** See {@link ResourceCacheOptions}. */
  readonly sizeOf: (value: Value) => number;
  /** See {@link ResourceCacheOptions}. */
  readonly onUnreadable: (key: string, error: unknown) => void;
  /** Getters for selectable fields other than metadata.name and metadata.namespace, keyed by field name. */
  readonly selectableFields: Readonly<Record<string, (object: KubernetesObject) => string>>;
  /** Rejects other fields with the message Kubernetes uses for built-in kinds that have no extra selectable fields. */
  readonly knownFieldsOnly: boolean;
  /** Interval between bookmarks on an idle watch, in milliseconds. @default 60_000 */
  readonly bookmarkIntervalMs?: number | undefined;
}

/** How long before its deadline a watch sends a final bookmark, as in kube-apiserver. */
const lastBookmarkMs = 2_000;

/** Bytes of history that can be read per budget step. */
const bytesPerStep = 16;

type Matcher = (object: KubernetesObject) => boolean;

const matchesAll: Matcher = () => true;

/**
 * Serves lists and watches for one kind. The current state comes from the cache. History (pages of an older list,
 * watches that start before the cached window) comes from the source.
 */
export class ResourceReader<Value = Uint8Array> implements ObjectReader {
  readonly #options: ReaderOptions<Value>;
  readonly #cache: ResourceCache<Value>;

  constructor(options: ReaderOptions<Value>) {
    this.#options = options;
    this.#cache = new ResourceCache(options);
  }

  /** Resolves once the cache is filled and follows its source. */
  ready(): Promise<void> {
    return this.#cache.ready();
  }

  /** @throws {ApiStatusError} `Timeout` for a future resourceVersion; `StorageReadError` for corrupt data. */
  async get(
    _caller: Caller,
    { namespace, name }: NamespacedName,
    notOlderThan = "",
  ): Promise<KubernetesObject | undefined> {
    await this.#cache.ready();
    const asked = notOlderThan === "" ? 0 : requireRevision(notOlderThan);
    if (asked > this.#cache.revision) throw tooLargeVersion(asked, this.#cache.revision);
    const key = `${this.#options.prefix}${namespace}/${name}`;
    if (this.#cache.isUnreadable(key)) throw unreadable(key);
    return this.#cache.get(key)?.object;
  }

  /** Counts the objects. Queries the source if the cache is not loaded, to avoid loading it just for a count. */
  async count(): Promise<number> {
    const { source, prefix } = this.#options;
    if (this.#cache.size !== undefined) return this.#cache.size;
    const { items, remaining } = await source.list(prefix, { limit: 1 });
    return items.length + remaining;
  }

  async follow(listener: (change: ObjectChange) => void): Promise<FollowedObjects> {
    const cache = this.#cache;
    await cache.ready();
    const { prefix } = this.#options;
    return {
      get objects() {
        return cache.snapshot(prefix).map(({ object }) => object);
      },
      get version() {
        return cache.revision;
      },
      end: cache.subscribe(listener),
    };
  }

  /** See `ResourceCache.forgetChanges`. */
  forgetChanges(): void {
    this.#cache.forgetChanges();
  }

  retire(): void {
    this.#cache.retire();
  }

  async list(caller: Caller, request: ListRequest): Promise<ListResult> {
    const matches = this.#matcher(request);
    const page: Page = {
      prefix: this.#listPrefix(request),
      matches,
      limit: request.resourceVersion === "0" ? undefined : request.limit,
      selective: !request.labels.empty || request.fields.length > 0,
      after: undefined,
    };
    await this.#cache.ready();
    const damaged = request.continue === undefined ? this.#damaged(caller, request, page) : [];
    if (request.continue !== undefined) {
      const token = parseContinue(request.continue);
      const after = page.prefix + token.after.slice(1);
      // The token is from a future revision, perhaps because the storage was restored to an earlier state.
      if (token.revision > this.#cache.revision) throw expiredContinue(token.after);
      if (token.revision < 0) return this.#listPresent(caller, { ...page, after }, this.#cache.revision);
      if (this.#cache.isCompacted(token.revision)) throw expiredContinue(token.after);
      // If nothing has changed since the first page, the cache still matches its snapshot.
      if (this.#cache.isUnchangedSince(token.revision))
        return this.#listPresent(caller, { ...page, after }, token.revision);
      return this.#listPast(caller, { ...page, after }, token.revision);
    }
    const exact = this.#exactRevision(request);
    if (exact !== undefined) return this.#listPast(caller, page, exact);
    const list = this.#listPresent(caller, page, this.#cache.revision);
    return damaged.length === 0 ? list : { ...list, damaged };
  }

  /** @throws {ApiStatusError} synchronously for an invalid request; later errors end the event stream */
  watch(caller: Caller, request: WatchRequest): AsyncGenerator<RestEvent> {
    const { resourceVersion = "" } = request;
    const asked = resourceVersion === "" ? 0 : requireRevision(resourceVersion);
    return this.#watch(caller, request, asked, this.#matcher(request));
  }

  /**
   * Yields the changes since a revision, or the current state, followed by live events. Once the cache is ready, the
   * code up to the first `yield` runs synchronously, so no event is missed in between.
   */
  async *#watch(caller: Caller, request: WatchRequest, asked: number, matches: Matcher): AsyncGenerator<RestEvent> {
    const { sendInitialEvents, lifetimeMs } = request;
    const prefix = this.#listPrefix(request);
    await this.#cache.ready();
    if (caller.signal.aborted) return;
    const { log, revision } = this.#cache;
    const isInitial = sendInitialEvents ?? asked === 0;
    if (isInitial && asked > revision) throw tooLargeVersion(asked, revision);
    const after = isInitial || asked === 0 ? revision : asked;
    const inLog = log.firstAfter(after);
    const cursor = new WatchCursor<RestEvent>(log, inLog ?? log.end, (change) =>
      change.key.startsWith(prefix) && change.revision > after ? transition(change, matches) : undefined,
    );
    const initial = isInitial ? this.#cache.snapshot(prefix) : [];
    const unsubscribe = this.#cache.subscribe((change) => cursor.notice(change));
    const progress = (): void => {
      try {
        cursor.tell(bookmark(Math.max(this.#cache.revision, after), false));
      } catch {
        onAbort(); // the storage was closed: nothing comes any more
      }
    };
    const bookmarks = setInterval(progress, this.#options.bookmarkIntervalMs ?? 60_000);
    // Send a final bookmark so that the next watch resumes from the latest possible revision.
    const lastBookmark =
      lifetimeMs === undefined || lifetimeMs <= lastBookmarkMs
        ? undefined
        : setTimeout(progress, lifetimeMs - lastBookmarkMs);
    const stopBookmarks = (): void => {
      clearInterval(bookmarks);
      clearTimeout(lastBookmark);
    };
    // After an abort the consumer may never call `next()` again, so the cleanup below might not run.
    const onAbort = (): void => {
      stopBookmarks();
      cursor.end();
    };
    caller.signal.addEventListener("abort", onAbort);
    try {
      if (isInitial) {
        for (const { object } of initial) if (matches(object)) yield { type: "ADDED", object };
        yield bookmark(revision, true);
      } else if (inLog === undefined) {
        yield* this.#past(caller, prefix, matches, after, revision);
        if (caller.signal.aborted) return; // perhaps in the middle of it: what follows would leave a gap
      }
      for (let event = await cursor.next(tooSlow); event !== undefined; event = await cursor.next(tooSlow)) yield event;
    } finally {
      unsubscribe();
      stopBookmarks();
      caller.signal.removeEventListener("abort", onAbort);
    }
  }

  damagedKeys(): readonly string[] {
    return this.#cache.unreadable(this.#options.prefix);
  }

  /** Warns about objects omitted because their data is corrupt. Returns their keys if the list has no selector. */
  #damaged(caller: Caller, { fields }: ListRequest, { prefix, selective }: Page): readonly NamespacedName[] {
    const asked = fields.find(({ field, operator }) => field === "metadata.name" && operator === "=")?.value;
    const keys = this.#cache.unreadable(prefix).filter((key) => asked === undefined || key.endsWith(`/${asked}`));
    for (const key of keys) caller.warn(leftOut(key));
    return selective ? [] : keys.map(parseStorageKey);
  }

  #listPrefix({ namespace, fields }: Pick<ListRequest, "namespace" | "fields">): string {
    const { namespaced, prefix } = this.#options;
    if (!namespaced) return `${prefix}/`;
    const pinned = fields.find(({ field, operator }) => field === "metadata.namespace" && operator === "=");
    const chosen = namespace === "" ? (pinned?.value ?? "") : namespace;
    return chosen === "" ? prefix : `${prefix}${chosen}/`;
  }

  /** Returns the exact revision to list at, or `undefined` for the current state. */
  #exactRevision({ resourceVersion = "", resourceVersionMatch, limit }: ListRequest): number | undefined {
    if (resourceVersion === "" || resourceVersion === "0") return undefined;
    const asked = requireRevision(resourceVersion);
    const { revision } = this.#cache;
    if (asked > revision) throw tooLargeVersion(asked, revision);
    // A limit without a match rule means that exact version: how paging worked before continue tokens carried one.
    const exact = resourceVersionMatch === "Exact" || (resourceVersionMatch === undefined && limit !== undefined);
    return exact ? asked : undefined;
  }

  #listPresent(caller: Caller, { prefix, matches, limit, selective, after }: Page, revision: number): ListResult {
    const items: KubernetesObject[] = [];
    let last: string | undefined;
    let remaining = 0;
    let seen = 0;
    for (const { key, object } of this.#cache.list(prefix, after)) {
      seen++;
      if (items.length === limit) {
        // Without a selector, count all remaining objects. With one, report only whether there are more.
        remaining++;
        if (selective) break;
      } else if (matches(object)) {
        items.push(object);
        last = key;
      }
    }
    caller.budget.count(seen);
    if (remaining === 0 || last === undefined) return { items, resourceVersion: String(revision) };
    return withNextPage(items, revision, last.slice(prefix.length - 1), selective ? undefined : remaining);
  }

  async #listPast(caller: Caller, page: Page, revision: number): Promise<ListResult> {
    const { prefix, matches, limit, selective } = page;
    const items: KubernetesObject[] = [];
    let after = page.after;
    for (;;) {
      caller.signal.throwIfAborted();
      const read = await this.#listSource(page, revision, after);
      let unread = read.more;
      for (const { key, value, revision: at } of read.items) {
        const object = this.#readPast(caller, key, value, at);
        if (object !== undefined && matches(object)) items.push(object);
        after = key;
        if (items.length < (limit ?? Number.POSITIVE_INFINITY)) continue;
        unread ||= key !== read.items.at(-1)?.key;
        break;
      }
      if (!unread || after === undefined) return { items, resourceVersion: String(revision) };
      if (items.length === limit) {
        const rest = selective ? undefined : read.remaining;
        return withNextPage(items, revision, after.slice(prefix.length - 1), rest);
      }
    }
  }

  async #listSource(
    { prefix, after: first, limit }: Page,
    revision: number,
    after: string | undefined,
  ): Promise<StorageList<Value>> {
    try {
      return await this.#options.source.list(prefix, { revision, after, limit });
    } catch (error) {
      if (!StorageError.isStorageError(error) || error.reason !== "compacted") throw error;
      throw first === undefined
        ? expired("The resourceVersion for the provided list is too old.")
        : expiredContinue((after ?? first).slice(prefix.length - 1));
    }
  }

  #matcher({ labels, fields }: Pick<ListRequest, "labels" | "fields">): Matcher {
    if (labels.empty && fields.length === 0) return matchesAll;
    const tests = [...fieldTests(fields)].map(([field, test]) => {
      const read = this.#fieldReader(field);
      return (object: KubernetesObject): boolean => test(read(object));
    });
    return (object) =>
      (labels.empty || labels.matches(object.metadata.labels ?? {})) && tests.every((test) => test(object));
  }

  #fieldReader(field: string): (object: KubernetesObject) => string {
    const { namespaced, selectableFields, knownFieldsOnly } = this.#options;
    if (field === "metadata.name") return ({ metadata }) => metadata.name ?? "";
    if (field === "metadata.namespace" && namespaced) return ({ metadata }) => metadata.namespace ?? "";
    const read = Object.hasOwn(selectableFields, field) ? selectableFields[field] : undefined;
    if (read !== undefined) return read;
    throw badRequest(
      knownFieldsOnly
        ? `${goQuote(field)} is not a known field selector: only "metadata.name", "metadata.namespace"`
        : `field label not supported: ${field}`,
    );
  }

  /** `undefined` when the stored data is damaged. */
  #readPast(caller: Caller, key: string, value: Value, revision: number): KubernetesObject | undefined {
    caller.budget.count(this.#options.sizeOf(value) / bytesPerStep);
    try {
      return this.#options.decode(value, revision, key);
    } catch (error) {
      if (!this.#cache.isUnreadable(key)) this.#options.onUnreadable(key, error);
      return undefined;
    }
  }

  /** Reads the events between two revisions from the source's history. */
  async *#past(
    caller: Caller,
    prefix: string,
    matches: Matcher,
    after: number,
    through: number,
  ): AsyncGenerator<RestEvent> {
    const { source } = this.#options;
    try {
      for await (const event of source.watch(prefix, { after, through, signal: caller.signal })) {
        const { key, revision, previous } = event;
        const before = previous === undefined ? undefined : this.#readPast(caller, key, previous, revision);
        const object = event.type === "put" ? this.#readPast(caller, key, event.value, revision) : undefined;
        const shown = transition({ key, revision, object, before }, matches);
        if (shown !== undefined) yield shown;
      }
    } catch (error) {
      throw watchRefusal(error, after);
    }
  }
}

function withNextPage(
  items: readonly KubernetesObject[],
  revision: number,
  after: string,
  remainingItemCount: number | undefined,
): ListResult {
  return {
    items,
    resourceVersion: String(revision),
    continue: formatContinue({ revision, after }),
    ...(remainingItemCount === undefined ? {} : { remainingItemCount }),
  };
}

interface Page {
  readonly prefix: string;
  readonly matches: Matcher;
  readonly limit: number | undefined;
  /** Whether a selector leaves objects out. */
  readonly selective: boolean;
  /** The last key of the previous page. */
  readonly after: string | undefined;
}

/** Converts a change to a watch event. An object that starts to match is ADDED; one that stops is DELETED. */
function transition(change: CacheEvent, matches: Matcher): RestEvent | undefined {
  const { object, before } = change;
  const left = before !== undefined && matches(before) ? before : undefined;
  if (object !== undefined && matches(object)) {
    return { type: left === undefined ? "ADDED" : "MODIFIED", object, change };
  }
  return left && { type: "DELETED", object: left, change };
}

function bookmark(revision: number, initialEventsEnd: boolean): RestEvent {
  return { type: "BOOKMARK", resourceVersion: String(revision), initialEventsEnd };
}

function tooSlow(): Error {
  return expired("the watch was too slow to keep up with the changes and was ended; list again and watch from there");
}

/** Converts a storage's watch error to an API error. Other errors pass through. */
function watchRefusal(error: unknown, asked: number): unknown {
  if (!StorageError.isStorageError(error)) return error;
  switch (error.reason) {
    case "compacted":
      return expired(`too old resource version: ${asked} (${error.revision})`);
    case "slow":
      return tooSlow();
    default:
      return error;
  }
}
