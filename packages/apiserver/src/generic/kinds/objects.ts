import type {
  ApiStatusError,
  Budget,
  DeleteOptions,
  FollowedObjects,
  JsonObject,
  KubernetesObject,
  NamespacedName,
  ObjectChange,
  UserInfo,
} from "@slipway/objects";
import type { Verb } from "../request/request-info.ts";
import type { Fence } from "../storage/storage.ts";

/** The context of a request: its user, lifetime and work budget. */
export interface Caller {
  readonly user: UserInfo;
  /** Whether warnings are discarded, so that expensive ones need not be computed. @default false */
  readonly ignoresWarnings?: boolean | undefined;
  /** Aborts when the client disconnects or the deadline passes. */
  readonly signal: AbortSignal;
  /** Adds a `Warning` header to the response. Duplicates are dropped. */
  readonly warn: (text: string) => void;
  /** All work done for the request is charged to this budget. */
  readonly budget: Budget;
  /** Adds an audit annotation. The first value for a key wins. @default annotations are discarded */
  readonly annotate?: ((key: string, value: string) => void) | undefined;
  /**
   * Authorizes an additional verb, for example when a PUT creates a missing object.
   *
   * @throws {ApiStatusError} `Forbidden` if the user lacks permission
   */
  authorize(verb: Verb): Promise<void>;
}

/** A parsed selector over labels; see `parseLabelSelector` in `@slipway/objects`. */
export interface LabelMatcher {
  readonly empty: boolean;
  /** The canonical string form, for backends that do their own filtering. */
  readonly text: string;
  matches(labels: Readonly<Record<string, string>>): boolean;
}

export interface FieldRequirement {
  readonly field: string;
  readonly operator: "=" | "!=";
  readonly value: string;
}

export interface ListRequest {
  /** `""`: all namespaces, or cluster scope. */
  readonly namespace: string;
  readonly labels: LabelMatcher;
  readonly fields: readonly FieldRequirement[];
  /** `undefined`: most recent. `"0"`: any. */
  readonly resourceVersion?: string | undefined;
  readonly resourceVersionMatch?: "Exact" | "NotOlderThan" | undefined;
  readonly limit?: number | undefined;
  readonly continue?: string | undefined;
}

export interface ListResult {
  readonly items: readonly KubernetesObject[];
  readonly resourceVersion: string;
  /** Token of the next page; absent on the last one. */
  readonly continue?: string | undefined;
  readonly remainingItemCount?: number | undefined;
  /** Objects omitted because their stored data is corrupt. Set only for lists without a selector. @default none */
  readonly damaged?: readonly NamespacedName[] | undefined;
}

export interface WatchRequest {
  readonly namespace: string;
  readonly labels: LabelMatcher;
  readonly fields: readonly FieldRequirement[];
  /** With `undefined` or `"0"`, the watch starts with ADDED events for the current state. */
  readonly resourceVersion?: string | undefined;
  /** If true, always sends the current state first, then the end marker. If unset, `resourceVersion` decides. */
  readonly sendInitialEvents?: boolean | undefined;
  /** Time until the watch is closed. A final bookmark is sent shortly before. */
  readonly lifetimeMs?: number | undefined;
}

/**
 * Events of one watch. `initialEventsEnd` follows the last initial event, also when there was none; the
 * handler decides whether the client gets it as a bookmark.
 */
export type RestEvent =
  | {
      readonly type: "ADDED" | "MODIFIED" | "DELETED";
      readonly object: KubernetesObject;
      /** Identifies the change, so that all its watchers can share the encoded bytes. @default nothing is shared */
      readonly change?: object | undefined;
    }
  | { readonly type: "BOOKMARK"; readonly resourceVersion: string; readonly initialEventsEnd: boolean };

/** The options and context of a write. */
export interface WriteHow {
  /** The client's options, without kind and apiVersion, as passed to admission. @default none */
  readonly options?: JsonObject | undefined;
  /** Runs all checks and responds as usual, but stores nothing and emits no event. */
  readonly dryRun: boolean;
  readonly fieldManager: string;
  /** The lock under which the object is written. @default none */
  readonly fence?: Fence | undefined;
  /** Whether the object was derived from the current one, as in a PATCH, rather than sent in full. @default false */
  readonly patch?: boolean | undefined;
  /**
   * Returns the fields that a patch sets, regardless of their previous values. The result is shaped like a merge patch,
   * with list items keyed by index; only its keys matter. Call it after the new object has been computed.
   */
  readonly sets?: (() => JsonObject) | undefined;
  /** Whether this is a server-side apply, which has already computed managedFields. @default false */
  readonly applied?: boolean | undefined;
}

export interface DeleteHow
  extends WriteHow,
    Pick<DeleteOptions, "gracePeriodSeconds" | "preconditions" | "propagationPolicy"> {
  /** Whether the object is deleted as part of a collection rather than by name. @default false */
  readonly isOneOfMany?: boolean | undefined;
}

export type DeleteResult =
  /** The object was removed. `object` is its last state. */
  | { readonly done: true; readonly object: KubernetesObject }
  /** The object is marked for deletion and is waiting for a finalizer. */
  | { readonly done: false; readonly object: KubernetesObject };

/** A request to a subresource that does not read or write the object itself: binding, eviction, log. */
export interface Task {
  readonly caller: Caller;
  readonly key: NamespacedName;
  readonly query: URLSearchParams;
  readonly dryRun: boolean;
  /** Decodes the body using the subresource's form. */
  readBody(): Promise<KubernetesObject>;
  /** @throws {ApiStatusError} `NotFound` */
  read(): Promise<KubernetesObject>;
  /** Writes the object by the rules of the subresource. */
  change(next: (object: KubernetesObject) => KubernetesObject): Promise<KubernetesObject>;
  remove(
    options: Pick<DeleteHow, "dryRun" | "gracePeriodSeconds" | "preconditions" | "propagationPolicy">,
  ): Promise<void>;
}

/** Gets, lists and watches the objects of a kind. Rejected requests fail with `ApiStatusError`. */
export interface ObjectReader {
  /** The storage keys of the objects that are known to be corrupt. @default there are none */
  damagedKeys?(): readonly string[];
  /**
   * The present object, or `undefined`.
   *
   * @param notOlderThan a resourceVersion @default most recent
   */
  get(caller: Caller, key: NamespacedName, notOlderThan?: string): Promise<KubernetesObject | undefined>;
  list(caller: Caller, request: ListRequest): Promise<ListResult>;
  /** Ends when `caller.signal` aborts. A thrown error becomes an ERROR event. */
  watch(caller: Caller, request: WatchRequest): AsyncIterable<RestEvent>;
  /** Calls `listener` for each change before the writer gets its response. @default unsupported (external objects) */
  follow?(listener: (change: ObjectChange) => void): Promise<FollowedObjects>;
  /** Counts the objects across all namespaces, for metrics. @default the count is unknown */
  count?(): Promise<number>;
  /** Called when the kind is no longer served, to release caches. Requests that have begun must still work. */
  retire?(): void;
}

/** Persists the objects of a kind. Applies no validation or lifecycle rules. */
export interface ObjectStore {
  /** Returns the current object, or `undefined` if it does not exist. */
  read(caller: Caller, key: NamespacedName): Promise<LiveObject | undefined>;
  /** @throws {ApiStatusError} `AlreadyExists` */
  create(caller: Caller, object: KubernetesObject, how: WriteHow): Promise<KubernetesObject>;
  /**
   * Limits retries after write conflicts. A remote store needs this because it could report a conflict every time; in a
   * local store, one writer always wins. @default unlimited
   */
  readonly maxAttempts?: number | undefined;
  /** The object that the store writes under the server's identity, for the audit log. @default there is none */
  backendOf?(key: NamespacedName): NamespacedName & { readonly kind: string };
  /**
   * For a store that checks versions and retries by itself. `change` includes admission. Resolves to `undefined` if the
   * object does not exist. @default the server reads, checks and replaces the object
   */
  update?(
    caller: Caller,
    key: NamespacedName,
    change: (current: KubernetesObject) => Promise<KubernetesObject>,
    how: WriteHow,
  ): Promise<KubernetesObject | undefined>;
  /** Deletes what `list` selects, calling `admit` before each deletion. @default the server deletes one at a time */
  removeAll?(
    caller: Caller,
    list: ListRequest,
    how: DeleteHow,
    admit: (object: KubernetesObject) => Promise<void>,
  ): Promise<ListResult>;
}

/** A snapshot of a stored object. Its methods return `undefined` if the object has changed since it was read. */
export interface LiveObject {
  readonly object: KubernetesObject;
  /** Set if the object is unreadable. Only its name is then known, and it can only be deleted. @default unset */
  readonly damage?: ApiStatusError | undefined;
  /**
   * Whether the object is unchanged since `resourceVersion`, so that an update based on that version is safe. @default
   * every write counts as a change
   */
  isSameAsAt?(resourceVersion: string): Promise<boolean>;
  replace(next: KubernetesObject, how: WriteHow): Promise<KubernetesObject | undefined>;
  /** @param last the object's final state @default the current state */
  remove(how: DeleteHow, last?: KubernetesObject): Promise<DeleteResult | undefined>;
}

export interface ApplyOptions {
  readonly manager: string;
  /** Takes ownership of fields from other managers instead of reporting a conflict. */
  readonly force: boolean;
}

/** Tracks field ownership (`metadata.managedFields`) and implements server-side apply. */
export interface FieldManager {
  /**
   * Applies `applied` to `live`. The result has updated managedFields but is not defaulted.
   *
   * @param live the stored object, or `undefined` if it does not exist
   * @throws {ApiStatusError} `Conflict` if another manager owns a field that would change
   */
  apply(
    live: KubernetesObject | undefined,
    applied: JsonObject,
    options: ApplyOptions,
  ): JsonObject | Promise<JsonObject>;
  /**
   * Returns `next` with its managedFields updated for a non-apply write by `manager`.
   *
   * @param live the stored object, or `undefined` on create
   */
  update(
    live: KubernetesObject | undefined,
    next: KubernetesObject,
    manager: string,
  ): KubernetesObject | Promise<KubernetesObject>;
  /**
   * Merges a policy's patch into `live` without assigning field ownership.
   *
   * @throws {MergeError}
   */
  merge(live: KubernetesObject, patch: JsonObject): KubernetesObject;
}

/**
 * The server's logic for creating, updating and deleting an object. Methods never mutate their arguments, and reject
 * requests with `ApiStatusError`.
 */
export interface Lifecycle {
  /** Applies defaults before admission and field managers see the object. @default no defaults */
  fill?(object: KubernetesObject, budget: Budget): KubernetesObject;
  /** Prepares a new object for storage, generating a name if only `generateName` is set. */
  begin(caller: Caller, sent: KubernetesObject): KubernetesObject;
  change(caller: Caller, next: KubernetesObject, current: KubernetesObject, how: WriteHow): KubernetesObject;
  /** Returns the object marked for deletion, or `undefined` if it can be removed immediately. */
  end(current: KubernetesObject, how: DeleteHow, caller?: Pick<Caller, "warn">): KubernetesObject | undefined;
  /** Whether an update has cleared the last obstacle to the object's pending deletion. */
  isOver(object: KubernetesObject): boolean;
  /** Whether updates without a resourceVersion are allowed. */
  readonly unconditionalUpdate: boolean;
}
