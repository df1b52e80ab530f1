import { CachedClient, type ControllerHost, type InformerStore } from "@slipway/controller";
import type { Parent } from "@slipway/deploy/engine";
import type {
  ApiResource,
  GroupKind,
  JsonPatchOperation,
  KubeClient,
  KubernetesObject,
  ObjectRef,
} from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { parseStructuralSchema, type StructuralSchema } from "@slipway/objects/schema";
import { hashOf } from "../../definition/hash.ts";
import { authorStatusSchema, instancesServedBy, type ServedInstances } from "../../definition/instance-crd.ts";
import { type KindDefinition, progressDeadlineSecondsOf } from "../../definition/kind-definition.ts";
import { controllerFieldManager, kindLabel } from "../../definition/names.ts";
import type { Renderer } from "../../render/renderer.ts";
import { ChildCache, type ChildListener, packChild } from "./child-cache.ts";
import type { GrantStore } from "./grant-store.ts";
import { InstanceCache, packInstance } from "./instance-cache.ts";
import { listObjectsOfInstances } from "./list-objects.ts";
import { type LookupListener, LookupWatches, type WatchedResource } from "./lookup-watches.ts";
import { ReadBudget } from "./read-budget.ts";
import { RecentLists } from "./recent-lists.ts";
import { resourceName, servedResourcesAmong } from "./resources.ts";
import { RevisionSpecs } from "./revision-spec.ts";
import { type WatchFailure, watchFailureOf } from "./watch-failure.ts";

export interface RunningKindOptions {
  /** The client that reads and writes instances, and reads pods and events. */
  readonly client: KubeClient;
  /** The client that reads and writes children, and looks objects up. */
  readonly childClient: KubeClient;
  readonly host: ControllerHost;
  readonly renderer: Renderer;
  readonly signal: AbortSignal;
  /** Whether the cluster is simulated, so that a silent child needs a stand-in. @default false */
  readonly lacksOperators?: boolean | undefined;
  /** What a preview watches. The objects of an instance must then be given to `children.assume`. @default everything */
  readonly watches?: "instances" | "nothing" | undefined;
  /** Whether a preview leaves out the instances that need a right to read which its user lacks. @default they fail */
  readonly skipsUnreadable?: boolean | undefined;
  /** What all kinds of a controller share, so that their memory has one limit. @default the kind has its own */
  readonly shared?: Pick<RunningKind, "readBudget" | "recentLists"> | undefined;
  /** The grants of unique values. @default a preview reads them from the cluster */
  readonly grants?: GrantStore | undefined;
  readonly onDataDeleted?: ((definition: string, instance: string, message: string) => void) | undefined;
}

interface KindListener extends ChildListener, LookupListener {
  /** Called when the instances are listed. The children are listed once it resolves. */
  readonly beforeChildren?: () => Promise<void> | undefined;
}

/** What the cluster says about a kind at one moment. */
export interface KindState {
  readonly definition: KindDefinition;
  readonly crd: KubernetesObject;
  readonly kinds: readonly ApiResource[];
}

/** The served resources that the kind reads. A fixed namespace needs a watch only if no other covers it. */
function readResources({ definition: { spec }, kinds }: KindState): readonly WatchedResource[] {
  const fixed = (spec.fixedReads ?? []).filter(({ resource }) => !spec.reads?.includes(resource));
  return [
    ...servedResourcesAmong(spec.reads, kinds),
    ...fixed.flatMap(({ resource, namespace }) =>
      servedResourcesAmong([resource], kinds).flatMap((each) => (each.namespaced ? { ...each, namespace } : [])),
    ),
  ];
}

/** The watches of one kind. They are made anew when {@link fingerprintOfWatches} changes. */
export class RunningKind implements AsyncDisposable {
  readonly options: RunningKindOptions;
  readonly served: ServedInstances;
  readonly instances: InstanceCache;
  readonly children: ChildCache;
  readonly lookups: LookupWatches;
  /** The Namespaces, parents and policy of protected instances. These watches begin with the first such instance. */
  readonly protectors: LookupWatches;
  readonly specs: RevisionSpecs;
  readonly readBudget: ReadBudget;
  readonly recentLists: RecentLists;
  /** The uids of the Secrets that pods read. They salt the recorded checksums, so they must not be stored. */
  readonly secretUids: Map<string, readonly string[]> = new Map();
  /** With `skipsUnreadable`: the refusals that have kept objects out of {@link listObjectsOfInstances}, by `group/Kind`. */
  readonly unlisted: Map<string, unknown> = new Map();
  /** Caches the instances and records their Events, with the controller's own rights. */
  readonly #cluster: CachedClient;
  readonly #childCluster: CachedClient;
  readonly #instanceStore: InformerStore;
  readonly #stop: () => void;
  #statusSchema: { readonly crd: KubernetesObject; readonly schema: StructuralSchema | undefined } | undefined;
  state: KindState;

  constructor(state: KindState, options: RunningKindOptions, listener: KindListener) {
    const { client, childClient, host } = options;
    const { signal, end } = abortScope(options.signal);
    const [created, read] = options.watches
      ? [[], []]
      : [servedResourcesAmong(state.definition.spec.creates, state.kinds), readResources(state)];
    const labelSelector = `${kindLabel}=${hashOf(state.definition.metadata.name ?? "")}`;
    const selectionOf = (): { labelSelector: string } => ({ labelSelector });
    this.state = state;
    this.options = { ...options, signal };
    this.served = instancesServedBy(state.crd);
    this.specs = new RevisionSpecs(options.renderer);
    this.readBudget = options.shared?.readBudget ?? new ReadBudget();
    this.recentLists = options.shared?.recentLists ?? new RecentLists();
    this.#stop = end;
    // The conditions report a watch that fails, so it needs no line in the log.
    const quiet = { signal, fieldManager: controllerFieldManager, host: { ...host, logError: () => {} } };
    const never = options.watches === "nothing" ? new Promise<void>(() => {}) : undefined;
    this.#cluster = new CachedClient({ ...quiet, client, transform: packInstance, after: never });
    this.#instanceStore = this.#cluster.objects(this.served.kind);
    this.instances = new InstanceCache(this.#instanceStore);
    // The many children must slow down neither the list of instances, nor the edits that it shows.
    const after = this.#instanceStore.whenComplete.then(listener.beforeChildren);
    this.#childCluster = new CachedClient({ ...quiet, client: childClient, selectionOf, transform: packChild, after });
    this.children = new ChildCache(this.#childCluster, created, listener);
    this.lookups = new LookupWatches(childClient, read, signal, listener);
    this.protectors = new LookupWatches(client, [], signal, { ...listener, stateChanged() {} });
    this.#instanceStore.onStateChange(() => listener.stateChanged());
  }

  get name(): string {
    return this.state.definition.metadata.name ?? "";
  }

  /** How long an instance may wait before it is stalled. */
  get deadlineMs(): number {
    return progressDeadlineSecondsOf(this.state.definition.spec.rollout) * 1000;
  }

  get #watchFailure(): WatchFailure | undefined {
    return watchFailureOf(this.name, this.#instanceStore) ?? this.children.failure ?? this.lookups.failure;
  }

  /** Why one of the kind's watches does not work. */
  get failure(): string | undefined {
    return this.#watchFailure?.message;
  }

  /** Whether the failure is a missing right, which does not pass by itself. */
  get isForbidden(): boolean {
    return this.#watchFailure?.isForbidden === true;
  }

  get isComplete(): boolean {
    return this.instances.isComplete && this.children.isComplete;
  }

  /** Whether the watches work, but have not delivered all objects yet. */
  get isListing(): boolean {
    return !this.isComplete && this.failure === undefined;
  }

  /** The status fields that the kind's code may write. */
  get statusSchema(): StructuralSchema | undefined {
    const { crd } = this.state;
    if (this.#statusSchema?.crd !== crd) {
      this.#statusSchema = { crd, schema: parseStructuralSchema(authorStatusSchema(crd), { rules: "lenient" }).schema };
    }
    return this.#statusSchema.schema;
  }

  async recordEvent(
    about: KubernetesObject,
    type: "Normal" | "Warning",
    reason: string,
    message: string,
  ): Promise<void> {
    await this.#cluster.recordEvent(about, { type, reason, message, component: controllerFieldManager });
  }

  /** Reads a child from the cluster instead of the cache. */
  readChild(ref: ObjectRef): Promise<KubernetesObject | undefined> {
    return this.options.childClient.get(ref, { signal: this.options.signal });
  }

  /** Patches a child, and caches the answer. */
  async patchChild(ref: ObjectRef, patch: readonly JsonPatchOperation[], manager: string): Promise<KubernetesObject> {
    const written = await this.options.childClient.patch(ref, patch, {
      fieldManager: manager,
      signal: this.options.signal,
    });
    this.children.wrote(written);
    return written;
  }

  /** Reads the objects of these instances from the cluster instead of the cache. */
  listObjectsOf(parents: readonly Parent[]): Promise<readonly KubernetesObject[]> {
    const resources = servedResourcesAmong(this.state.definition.spec.creates, this.state.kinds);
    const { childClient, signal, skipsUnreadable } = this.options;
    const note = ({ group, kind }: GroupKind, error: unknown): void =>
      void this.unlisted.set(`${group}/${kind}`, error);
    return listObjectsOfInstances(parents, resources, childClient, signal, skipsUnreadable ? note : undefined);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop();
    await Promise.all([
      this.#cluster.ended(),
      this.#childCluster.ended(),
      this.lookups.ended(),
      this.protectors.ended(),
    ]);
  }
}

/** A text that differs whenever a kind needs other watches. */
export function fingerprintOfWatches({ definition: { metadata, spec }, crd, kinds }: KindState): string {
  const resources = [spec.creates, spec.reads, spec.fixedReads?.map(({ resource }) => resource)].map((names) =>
    servedResourcesAmong(names, kinds).map((each) => `${resourceName(each)}/${each.version}`),
  );
  return JSON.stringify([metadata.uid, crd.metadata.uid, instancesServedBy(crd).kind, resources, spec.fixedReads]);
}
