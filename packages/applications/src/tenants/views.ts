import {
  type Caller,
  type LabelMatcher,
  type ListRequest,
  type ListResult,
  MirroredObjects,
  type ObjectReader,
  type RestEvent,
  type ServerHost,
  type WatchRequest,
} from "@slipway/apiserver/generic";
import {
  formatApiVersion,
  type GroupResource,
  type GroupVersionKind,
  type KubeClient,
  type KubernetesObject,
  type NamespacedName,
  type ObjectChange,
  type ObjectMeta,
  SlipwayError,
  unclassified,
} from "@slipway/objects";
import { type FollowedSelection, type FollowedTogether, followTogether, isKindAbsent } from "@slipway/objects/cluster";
import { managedFieldsAnnotation } from "../derived-names.ts";
import { shownManagers } from "../managed-fields.ts";

export interface ViewsOptions {
  readonly client: KubeClient;
  readonly host: Pick<ServerHost, "logError">;
}

/** Objects that are shown as objects of another kind, under the same name. */
export interface ViewedObjects {
  readonly resource: GroupResource;
  readonly namespaced: boolean;
  readonly viewed: FollowedSelection;
  /** A label that is `true` on every backing object. Views hide it, but selectors can still use it. @default none */
  readonly marker?: string | undefined;
  /** Returns `undefined` if the object has no view. */
  show(object: KubernetesObject): KubernetesObject | undefined;
  /** Other objects that determine visibility, followed in the same order. @default none */
  readonly others?: readonly FollowedSelection[] | undefined;
  /** Called for each of `others` at the start, and for its changes. */
  readonly onOther?: ((change: ObjectChange) => void) | undefined;
  /** Called when changes were missed. `onOther` then starts over, and does not report what was deleted meanwhile. */
  readonly onLost?: (() => void) | undefined;
}

/**
 * Serves reads and watches of views. Follows the cluster from first use, and queries it only if the cache may be stale.
 */
export class Views implements ObjectReader, Disposable {
  readonly #options: ViewsOptions;
  readonly #views: ViewedObjects;
  readonly #told: MirroredObjects;
  #following: Promise<FollowedTogether> | undefined;
  #together: FollowedTogether | undefined;
  readonly #isRemote: boolean;
  /** `absent`: the cluster has never served the backing kind, so lists are empty. */
  #backingKind: "unknown" | "absent" | "served" = "unknown";
  #isDisposed = false;

  constructor(views: ViewedObjects, options: ViewsOptions) {
    this.#options = options;
    this.#views = views;
    this.#isRemote = options.client.follow === undefined;
    this.#told = new MirroredObjects({
      resource: views.resource,
      namespaced: views.namespaced,
      knownFieldsOnly: true,
      version: () => this.#together?.version ?? 0,
      fill: async () => {
        await this.#follow();
      },
      laggingSource: () => (this.#isRemote ? this.#together : undefined),
    });
    if (this.#isRemote) this.#told.warmUp();
  }

  async get(caller: Caller, key: NamespacedName, notOlderThan?: string): Promise<KubernetesObject | undefined> {
    if (!this.#isRemote) return this.#told.reader.get(caller, key, notOlderThan);
    const live = await this.read(key, caller.signal);
    return live && this.#views.show(live);
  }

  list(caller: Caller, request: ListRequest): Promise<ListResult> {
    return this.#told.reader.list(caller, { ...request, labels: this.#withMarker(request.labels) });
  }

  watch(caller: Caller, request: WatchRequest): AsyncIterable<RestEvent> {
    return this.#told.reader.watch(caller, { ...request, labels: this.#withMarker(request.labels) });
  }

  /** Resolves once the cache is filled. Rejects if the backing kind is not installed. */
  async ready(): Promise<void> {
    const together = await this.#follow();
    if (this.#backingKind !== "absent") return;
    const { kind } = this.#views.viewed;
    await this.#options.client.listMetadata(kind).catch((error: unknown) => {
      throw inViewersWords(error, kind);
    });
    this.#startOver(together);
    await this.#follow();
  }

  /** All current views. */
  get present(): readonly KubernetesObject[] {
    return this.#told.present;
  }

  /** The object behind a view, as it is now; `undefined` when it is not shown. */
  async read({ namespace, name }: NamespacedName, signal: AbortSignal): Promise<KubernetesObject | undefined> {
    await this.ready();
    const live = await this.#options.client.get({ ...this.#views.viewed.kind, namespace, name }, { signal });
    if (live === undefined || this.#views.show(live) === undefined) return undefined;
    this.expect(live);
    return live;
  }

  /** Makes later lists wait for a stored object or, without one, for a deletion. */
  expect(stored?: KubernetesObject): void {
    this.#told.expect(stored && Number(stored.metadata.resourceVersion));
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    void this.#following?.then((together) => together.end()).catch(() => {}); // it never began
  }

  #withMarker(selector: LabelMatcher): LabelMatcher {
    const { marker } = this.#views;
    if (marker === undefined || selector.empty) return selector;
    return { ...selector, matches: (labels) => selector.matches({ ...labels, [marker]: "true" }) };
  }

  #follow(): Promise<FollowedTogether> {
    this.#following ??= this.#begin().catch((error: unknown) => {
      this.#following = undefined;
      throw inViewersWords(error, this.#views.viewed.kind);
    });
    return this.#following;
  }

  /** Failing lists of a kind that was never installed would stall the cluster's garbage collector and quota controller. */
  async #open(): Promise<FollowedTogether> {
    const { viewed } = this.#views;
    const together = await this.#watch(viewed).catch((error: unknown) => {
      if (!this.#isRemote || this.#backingKind === "served" || !isKindAbsent(error)) throw error;
      return this.#watch({ ...viewed, optional: true });
    });
    this.#backingKind = Array.isArray(together.selections[0]) ? "served" : "absent";
    return together;
  }

  #watch(viewed: FollowedSelection): Promise<FollowedTogether> {
    const { others = [], onOther } = this.#views;
    return followTogether(
      this.#options.client,
      [viewed, ...others],
      (selection, change) => {
        if (this.#together === undefined) return;
        if (selection === 0) this.#change(change);
        else onOther?.(change);
      },
      { onError: (error) => this.#options.host.logError(`watch for ${this.#views.resource.resource}`, error) },
    );
  }

  async #begin(): Promise<FollowedTogether> {
    const { onOther } = this.#views;
    const together = await this.#open();
    if (together.lost.aborted) return this.#begin();
    const [present = [], ...around] = together.selections.map((objects) => ("refused" in objects ? [] : objects));
    for (const object of around.flat()) onOther?.({ object, before: undefined });
    this.#together = together;
    this.#told.begin(present.flatMap((object) => this.#views.show(object) ?? []));
    together.lost.addEventListener("abort", () => this.#startOver(together));
    if (this.#isDisposed) together.end();
    return together;
  }

  #startOver(together: FollowedTogether): void {
    if (this.#together !== together) return;
    this.#together = undefined;
    this.#following = undefined;
    together.end();
    this.#told.forget();
    this.#views.onLost?.();
    if (this.#isRemote && !this.#isDisposed) this.#told.warmUp();
  }

  #change({ object, before }: ObjectChange): void {
    const shown = object && this.#views.show(object);
    const { namespace = "", name = "", resourceVersion } = (object ?? before)?.metadata ?? {};
    if (shown === undefined) this.#told.delete({ namespace, name }, Number(resourceVersion));
    else this.#told.put(shown);
  }
}

/** A missing backing kind is not a server failure; it must be installed in the cluster. */
function inViewersWords(error: unknown, { group, version, kind }: GroupVersionKind): unknown {
  if (!SlipwayError.isSlipwayError(error) || error.code !== "INVALID_OBJECT") return error;
  return unclassified(`no matches for kind "${kind}" in version "${formatApiVersion(group, version)}"`);
}

/**
 * Returns the metadata that a view shares with its backing object, which excludes managedFields and finalizers.
 *
 * @param hidden labels and annotations to hide from tenants
 */
export function viewedMetadata({ metadata }: KubernetesObject, hidden: readonly string[] = []): ObjectMeta {
  const { name, namespace, uid, resourceVersion, creationTimestamp, deletionTimestamp } = metadata;
  const labels = withoutKeys(metadata.labels, hidden);
  const annotations = withoutKeys(metadata.annotations, [...hidden, managedFieldsAnnotation]);
  return {
    ...(name === undefined ? {} : { name }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(uid === undefined ? {} : { uid }),
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
    ...(creationTimestamp === undefined ? {} : { creationTimestamp }),
    ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
    ...(Object.keys(labels).length === 0 ? {} : { labels }),
    ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
    ...shownManagers(metadata),
  };
}

export function withoutKeys(
  map: Readonly<Record<string, string>> = {},
  keys: readonly string[],
): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(map).filter(([key]) => !keys.includes(key)));
}
