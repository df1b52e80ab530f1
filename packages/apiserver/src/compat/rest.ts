import type { DeleteOptions, KubernetesObject, NamespacedName, Preconditions } from "@slipway/objects";
import type {
  Caller,
  DeleteResult,
  ListRequest,
  ListResult,
  RestEvent,
  WatchRequest,
} from "../generic/kinds/objects.ts";

/** @deprecated Use `NamespacedName` from the objects package. */
export type ObjectKey = NamespacedName;

/** @deprecated Use `Caller`. */
export type RequestContext = Pick<Caller, "user" | "signal" | "warn">;

/** @deprecated Use `WriteHow`. */
export interface WriteRequest {
  readonly dryRun: boolean;
  readonly fieldManager: string;
}

/** @deprecated Use `WriteHow`. */
export interface UpdateRequest extends WriteRequest {
  readonly patch: boolean;
  readonly preconditions?: Preconditions | undefined;
}

/** @deprecated Use `DeleteHow`. */
export interface DeleteRequest extends WriteRequest {
  readonly options: Pick<DeleteOptions, "gracePeriodSeconds" | "preconditions" | "propagationPolicy">;
}

/** @deprecated Use `Write.wanted`. */
export type ObjectChange = (current: KubernetesObject) => KubernetesObject | Promise<KubernetesObject>;

export interface GetRequest {
  readonly resourceVersion?: string | undefined;
}

/** @deprecated Use `ObjectReader`. */
export interface Getter {
  get(context: RequestContext, key: ObjectKey, request?: GetRequest): Promise<KubernetesObject>;
}

/** @deprecated Use `ObjectReader`. */
export interface Lister {
  list(context: RequestContext, request: ListRequest): Promise<ListResult>;
}

/** @deprecated Use `ObjectReader`. */
export interface Watcher {
  watch(context: RequestContext, request: WatchRequest): AsyncIterable<RestEvent>;
}

/** @deprecated Use `ObjectReader`. */
export interface Counter {
  count(): Promise<number>;
}

/** @deprecated Use `ObjectStore`. */
export interface Creator {
  create(context: RequestContext, object: KubernetesObject, request: WriteRequest): Promise<KubernetesObject>;
}

/** @deprecated Use `ObjectStore`. */
export interface Updater {
  update(
    context: RequestContext,
    key: ObjectKey,
    change: ObjectChange,
    request: UpdateRequest,
  ): Promise<KubernetesObject>;
}

/** @deprecated Use `ObjectStore`. */
export interface Deleter {
  delete(context: RequestContext, key: ObjectKey, request: DeleteRequest): Promise<DeleteResult>;
}

/** @deprecated Use `ObjectStore`. */
export interface CollectionDeleter {
  deleteCollection(
    context: RequestContext,
    list: ListRequest,
    request: DeleteRequest,
    admit: (object: KubernetesObject) => Promise<void>,
  ): Promise<ListResult>;
}

export type FullStorage = Getter & Lister & Watcher & Creator & Updater & Deleter & CollectionDeleter & Counter;

/** @deprecated Use `ObjectReader` and `ObjectStore`. */
export type RestStorage = Getter & Partial<Omit<FullStorage, "get">>;

/** The method that a storage needs for each verb. */
export const methods = {
  get: "get",
  list: "list",
  watch: "watch",
  create: "create",
  update: "update",
  patch: "update",
  delete: "delete",
  deletecollection: "deleteCollection",
} as const;
