import type { JsonPatchOperation } from "../json/json-patch.ts";
import type { GroupVersionKind } from "../meta/gvk.ts";
import type { KubernetesObject } from "../meta/object.ts";

export interface ObjectRef extends GroupVersionKind {
  /** `""` for cluster scope. */
  readonly namespace: string;
  readonly name: string;
  /** A subresource such as `status` or `scale`. Used only by `get` and `patch`. @default the object itself */
  readonly subresource?: string | undefined;
}

export interface RequestOptions {
  readonly signal?: AbortSignal | undefined;
}

/** Selects objects of a kind. */
export interface ObjectSelection extends RequestOptions {
  /** @default "" all namespaces */
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
}

export interface ListOptions extends ObjectSelection {
  /**
   * Interpreted according to `resourceVersionMatch`. A compacted version rejects with reason `Expired`, and one that is
   * not reached in time with `Timeout`. @default the most recent state
   */
  readonly resourceVersion?: string | undefined;
  /** `Exact`: the state at that version. `NotOlderThan`: that one or a later one. */
  readonly resourceVersionMatch?: "Exact" | "NotOlderThan" | undefined;
  /** A client that reads in pages rejects with `READ_FAILED` instead of asking for more objects than this. @default no limit */
  readonly maxItems?: number | undefined;
  /** Lets a client read in pages, and keep only what this returns for each object. @default objects stay whole */
  readonly reduce?: ((object: KubernetesObject) => KubernetesObject) | undefined;
  /** A client that reads over a network calls this with the size of each piece. If it throws, the list is given up. */
  readonly onBytes?: ((bytes: number) => void) | undefined;
}

export interface ObjectList {
  readonly items: readonly KubernetesObject[];
  /** A watch from here misses nothing and repeats nothing. */
  readonly resourceVersion: string;
}

export interface WatchOptions extends ObjectSelection {
  /**
   * Changes after this version only. Absent: the present state first, as ADDED, then changes.
   * A version that is no longer kept makes the iterable throw an `ApiStatusError` with reason `Expired`.
   */
  readonly resourceVersion?: string | undefined;
  /**
   * Sends the current state and then an `initialEventsEnd` bookmark, even if `resourceVersion` is set. @default false
   */
  readonly sendInitialEvents?: boolean | undefined;
  /** Lets a client that has to list the current state leave out all but the metadata of its objects. @default false */
  readonly needsOnlyMetadata?: boolean | undefined;
}

export type WatchEvent =
  | { readonly type: "ADDED" | "MODIFIED" | "DELETED"; readonly object: KubernetesObject }
  | {
      readonly type: "BOOKMARK";
      /** Everything up to here has been delivered. */
      readonly resourceVersion: string;
      readonly initialEventsEnd: boolean;
    };

/** A change to an object. At least one of `object` and `before` is set. */
export interface ObjectChange {
  /** `undefined` if the object was deleted. */
  readonly object: KubernetesObject | undefined;
  /** The previous state, with the change's resourceVersion. `undefined` if the object is new. */
  readonly before: KubernetesObject | undefined;
}

/** A subscription to the objects of one kind. */
export interface FollowedObjects {
  /** All current objects. */
  readonly objects: readonly KubernetesObject[];
  /** The cluster's latest version. All changes up to it have been delivered. */
  readonly version: number;
  /** Ends the subscription. */
  end(): void;
}

export interface FollowedKind extends FollowedObjects {
  /** Aborts when the served kind is replaced. Follow the kind again then, because its schema may have changed. */
  readonly ended: AbortSignal;
}

export interface WriteOptions extends RequestOptions {
  /** Runs all checks and responds as usual, but stores nothing. @default false */
  readonly dryRun?: boolean | undefined;
  readonly fieldManager?: string | undefined;
}

export interface ApplyOptions extends WriteOptions {
  /** Owns the fields of the object from now on. */
  readonly fieldManager: string;
  /** Takes ownership of conflicting fields instead of failing. @default false */
  readonly force?: boolean | undefined;
  /** A subresource such as `status`. Applying to one never creates the object. @default the object itself */
  readonly subresource?: string | undefined;
}

export interface Preconditions {
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
}

export type PropagationPolicy = "Orphan" | "Background" | "Foreground";

export interface DeleteOptions extends WriteOptions {
  readonly preconditions?: Preconditions | undefined;
  readonly propagationPolicy?: PropagationPolicy | undefined;
  readonly gracePeriodSeconds?: number | undefined;
}

/** The user making a request. All authenticated users are in the group `system:authenticated`. */
export interface UserInfo {
  readonly name: string;
  readonly uid?: string | undefined;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** A kind as a cluster serves it. */
export interface ApiResource extends GroupVersionKind {
  /** Plural and lower case: `deployments`. */
  readonly resource: string;
  readonly namespaced: boolean;
  /** What can be done with it: `get`, `list`, `delete` … */
  readonly verbs: readonly string[];
  /** Its short names, and a singular that differs from the kind: `deploy`. @default none are known */
  readonly aliases?: readonly string[] | undefined;
}

export interface KindsOptions extends RequestOptions {
  /** Bypasses the discovery cache. @default false */
  readonly refresh?: boolean | undefined;
  /** Called with each apiVersion whose server does not answer. Its kinds may be missing, although their objects exist. */
  readonly onUnavailable?: ((apiVersion: string) => void) | undefined;
}

/**
 * The minimal cluster interface that the higher layers need. `apiserver` implements it in process, and `deploy` over
 * HTTP.
 *
 * Server errors reject with `ApiStatusError`. Arguments are never mutated.
 */
export interface KubeClient {
  /**
   * Returns a client that impersonates `user`: it has that user's permissions, and writes are attributed to them.
   * Requires permission to impersonate.
   */
  as(user: UserInfo): KubeClient;
  /** Resolves to `undefined` when the object does not exist; any other failure rejects. */
  get(ref: ObjectRef, options?: RequestOptions): Promise<KubernetesObject | undefined>;
  list(kind: GroupVersionKind, options?: ListOptions): Promise<ObjectList>;
  /** Like `list`, but returns only apiVersion, kind and metadata, so Secret values never leave the server. */
  listMetadata(kind: GroupVersionKind, options?: ListOptions): Promise<ObjectList>;
  /**
   * Ends when the signal aborts, the consumer leaves the loop or the server ends the watch, as it does when the kind's
   * definition changes or goes. Refusals and ERROR events are thrown.
   */
  watch(kind: GroupVersionKind, options?: WatchOptions): AsyncIterable<WatchEvent>;
  /**
   * Calls `listener` for each change before the writer gets its response, preserving order across kinds. Only
   * in-process clusters support this. @default absent for remote clusters
   */
  follow?(kind: GroupVersionKind, listener: (change: ObjectChange) => void): Promise<FollowedKind>;
  create(object: KubernetesObject, options?: WriteOptions): Promise<KubernetesObject>;
  /** Replaces the object. With `metadata.resourceVersion` set, a stale one rejects with reason `Conflict`. */
  update(object: KubernetesObject, options?: WriteOptions): Promise<KubernetesObject>;
  /**
   * Server-side apply: creates the object, or changes the fields that it names. Rejects with reason `Conflict` and one
   * cause for each field that another manager holds.
   */
  apply(object: KubernetesObject, options: ApplyOptions): Promise<KubernetesObject>;
  /** Changes the object by a JSON patch (RFC 6902). */
  patch(ref: ObjectRef, operations: readonly JsonPatchOperation[], options?: WriteOptions): Promise<KubernetesObject>;
  /** Resolves to the object when something still holds it (a finalizer), to `undefined` when it is gone. */
  delete(ref: ObjectRef, options?: DeleteOptions): Promise<KubernetesObject | undefined>;
  /** Returns all served kinds in all versions, with each group's preferred version first. */
  kinds(options?: KindsOptions): Promise<readonly ApiResource[]>;
}
