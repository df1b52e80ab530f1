import type { KubernetesObject } from "@slipway/objects";
import { ResourceReader } from "../generic/cacher/reader.ts";
import type { ServedKind } from "../generic/kinds/kind.ts";
import type { DeleteResult, ListRequest, ListResult, RestEvent, WatchRequest } from "../generic/kinds/objects.ts";
import type { CustomVersions } from "../generic/registry/codec.ts";
import { type StoredKindOptions, storedKind } from "../generic/registry/stored-kind.ts";
import { customKinds } from "../kubernetes/crd/custom-kinds.ts";
import * as scale from "../kubernetes/crd/scale.ts";
import { formOf } from "./kind-of.ts";
import type { Resource } from "./resource.ts";
import { resourceOf, storageOf } from "./resource-of.ts";
import type {
  DeleteRequest,
  FullStorage,
  GetRequest,
  Getter,
  ObjectChange,
  ObjectKey,
  RequestContext,
  RestStorage,
  UpdateRequest,
  Updater,
  WriteRequest,
} from "./rest.ts";
import { rulesOf, type Strategy } from "./strategy.ts";

/** @deprecated Use `StoredKindOptions`. */
export type CustomResourceOptions = Pick<StoredKindOptions, "storage" | "host" | "garbageCollection">;

/** @deprecated Use `customKinds`. */
export function customResources(definition: KubernetesObject, options: CustomResourceOptions): Resource[] {
  return customKinds(definition, options).map(resourceOf);
}

/** @deprecated Declare `subresources.scale` in the definition that you pass to `customKinds`. */
export type ScalePaths = scale.ScalePaths;

/** @deprecated Declare `subresources.scale` in the definition that you pass to `customKinds`. */
export function scaleStorage(main: Getter & Updater, paths: ScalePaths): RestStorage {
  const lens = scale.plainScaleLens(paths);
  return {
    get: async (context, key, request) => lens.show(await main.get(context, key, request)),
    async update(context, key, change, request) {
      const rescale: ObjectChange = async (current) => lens.put(current, await change(lens.current(current)));
      return lens.show(await main.update(context, key, rescale, request));
    },
  };
}

/** @deprecated Use `StoredKindOptions`. */
export interface StoreOptions extends StoredKindOptions {
  readonly group: string;
  readonly version: string;
  readonly conversion?: Pick<CustomVersions, "served" | "stored"> | undefined;
  readonly kind: string;
  readonly resource: string;
  readonly namespaced: boolean;
  readonly strategy: Strategy;
  readonly message?: string | undefined;
  /** Has no effect: only a namespace words its failed preconditions differently. */
  readonly refusesPreconditions?: boolean | undefined;
  readonly selectableFields?: Readonly<Record<string, (object: KubernetesObject) => string>> | undefined;
}

/** @deprecated Use `customKinds`. */
export class Store implements FullStorage {
  readonly #options: StoreOptions;
  readonly #kind: ServedKind;
  readonly #storage: FullStorage;

  constructor(options: StoreOptions) {
    const { group, version, kind, resource: plural, namespaced, message, conversion, selectableFields = {} } = options;
    const names = { kind, plural, singular: kind.toLowerCase() };
    const form = formOf({ group, version, names, namespaced, message, missingKind: "refuse", order: "sorted" });
    const versions = conversion && { ...conversion, all: [conversion.served, conversion.stored] };
    this.#options = options;
    this.#kind = {
      ...form,
      ...storedKind(form, rulesOf(options.strategy), { ...options, selectableFields, versions }),
      verbs: form.dialect.published.verbs,
      openApi: { schemaName: kind, schema: {} },
    };
    this.#storage = storageOf(this.#kind);
  }

  get strategy(): Strategy {
    return this.#options.strategy;
  }

  withStrategy(strategy: Strategy): Store {
    return new Store({ ...this.#options, strategy });
  }

  forgetChanges(): void {
    if (this.#kind.reader instanceof ResourceReader) this.#kind.reader.forgetChanges();
  }

  count(): Promise<number> {
    return this.#storage.count();
  }

  get(context: RequestContext, key: ObjectKey, request?: GetRequest): Promise<KubernetesObject> {
    return this.#storage.get(context, key, request);
  }

  list(context: RequestContext, request: ListRequest): Promise<ListResult> {
    return this.#storage.list(context, request);
  }

  watch(context: RequestContext, request: WatchRequest): AsyncIterable<RestEvent> {
    return this.#storage.watch(context, request);
  }

  create(context: RequestContext, object: KubernetesObject, request: WriteRequest): Promise<KubernetesObject> {
    return this.#storage.create(context, object, request);
  }

  update(
    context: RequestContext,
    key: ObjectKey,
    change: ObjectChange,
    request: UpdateRequest,
  ): Promise<KubernetesObject> {
    return this.#storage.update(context, key, change, request);
  }

  delete(context: RequestContext, key: ObjectKey, request: DeleteRequest): Promise<DeleteResult> {
    return this.#storage.delete(context, key, request);
  }

  deleteCollection(
    context: RequestContext,
    list: ListRequest,
    request: DeleteRequest,
    admit: (object: KubernetesObject) => Promise<void>,
  ): Promise<ListResult> {
    return this.#storage.deleteCollection(context, list, request, admit);
  }
}
