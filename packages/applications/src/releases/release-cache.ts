import type { ServerHost } from "@slipway/apiserver/generic";
import type { NamespacedName } from "@slipway/objects";
import {
  ApiStatusError,
  failure,
  type GroupVersionKind,
  getMember,
  isJsonArray,
  isJsonObject,
  type KubeClient,
  type KubernetesObject,
  type ObjectChange,
  type ObjectMeta,
} from "@slipway/objects";
import { type FollowedTogether, followTogether } from "@slipway/objects/cluster";
import { applicationGroup, applicationLabels } from "../derived-names.ts";
import { releaseKind } from "./release.ts";

const monitorKind: GroupVersionKind = { group: "cozystack.io", version: "v1alpha1", kind: "WorkloadMonitor" };
const serviceKind: GroupVersionKind = { group: "", version: "v1", kind: "Service" };

const ofApplications = { labelSelector: `${applicationLabels.group}=${applicationGroup}` } as const;
const selections = [
  { kind: releaseKind, ...ofApplications },
  { kind: monitorKind, ...ofApplications, optional: true },
  { kind: serviceKind, fieldSelector: "spec.type=LoadBalancer", optional: true },
] as const;

export interface ReleasesOptions {
  readonly client: KubeClient;
  readonly host: Pick<ServerHost, "now" | "logError">;
}

/** Receives the changes that affect one kind's applications. */
export interface ReleaseFollower {
  readonly kind: string;
  releaseChanged(release: NamespacedName, version: number): void;
  /** @param application the namespace of the workloads and the application's name */
  monitorsChanged(application: NamespacedName, version: number): void;
  addressesChanged(namespace: string, version: number): void;
  /** Called when changes were missed and all cached state is discarded. */
  lost(): void;
}

/**
 * A cache of the objects that applications are derived from: HelmReleases, WorkloadMonitors and Services with an
 * external address. All application kinds share it. It follows the cluster from first use, so reads need not query for
 * cached data.
 */
export class ReleaseCache implements Disposable {
  readonly client: KubeClient;
  readonly host: ReleasesOptions["host"];
  /** By name of the definition: a new one takes the place of the old one. */
  readonly #followers = new Map<string, ReleaseFollower>();
  #present: Promise<PresentReleases> | undefined;
  #lastFailure = "";
  #isDisposed = false;

  constructor({ client, host }: ReleasesOptions) {
    this.client = client;
    this.host = host;
  }

  /** Whether the cluster is reached over a network, where other replicas may serve it too. */
  get isRemote(): boolean {
    return this.client.follow === undefined;
  }

  /** @param definition the definition's name; its previous follower is unsubscribed */
  tell(definition: string, follower: ReleaseFollower | undefined): void {
    if (follower === undefined) this.#followers.delete(definition);
    else this.#followers.set(definition, follower);
  }

  present(): Promise<PresentReleases> {
    this.#present ??= this.#follow().catch((error: unknown) => {
      this.#present = undefined;
      throw this.isRemote ? this.#unavailable(error) : error;
    });
    return this.#present;
  }

  /** The cluster's 403 or 404 is about this server. Passed on, it would read as a verdict on the user's request. */
  #unavailable(cause: unknown): ApiStatusError {
    if (!this.#isDisposed && String(cause) !== this.#lastFailure) this.host.logError("list of HelmReleases", cause);
    this.#lastFailure = String(cause);
    const message =
      "the storage for applications is unavailable. Try again, or ask an administrator to run slipway doctor";
    return new ApiStatusError(failure("ServiceUnavailable", message), { cause });
  }

  async #follow(): Promise<PresentReleases> {
    let present: PresentReleases | undefined;
    const together = await followTogether(
      this.isRemote ? withLeanReleases(this.client) : this.client,
      selections,
      (selection, change) => present?.apply(selection, change, [...this.#followers.values()]),
      { onError: (error) => this.host.logError("watch of HelmReleases", error) },
    );
    if (together.lost.aborted) return this.#follow();
    present = new PresentReleases(together);
    together.lost.addEventListener("abort", () => {
      together.end();
      this.#present = undefined;
      if (!this.#isDisposed) for (const follower of this.#followers.values()) follower.lost();
    });
    if (this.#isDisposed) together.end();
    return present;
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    void this.#present?.then(({ together }) => together.end()).catch(() => {}); // it never began
  }
}

/** Leaves out the managedFields of releases: they are a third of the cache, and a write starts from a fresh copy. */
function withLeanReleases(client: KubeClient): KubeClient {
  const lean = (object: KubernetesObject): KubernetesObject => {
    if (object.kind !== releaseKind.kind) return object;
    const { managedFields: _, ...metadata } = object.metadata;
    return { ...object, metadata };
  };
  return {
    ...client,
    listMetadata: (kind, options) => client.listMetadata(kind, options),
    async list(kind, options) {
      const list = await client.list(kind, options);
      return { ...list, items: list.items.map(lean) };
    },
    async *watch(kind, options) {
      for await (const event of client.watch(kind, options)) {
        yield event.type === "BOOKMARK" ? event : { ...event, object: lean(event.object) };
      }
    },
  };
}

/** A consistent view of the objects that advances one cluster version at a time. */
export class PresentReleases {
  readonly together: FollowedTogether;
  readonly #releases = new Map<string, KubernetesObject>();
  readonly #monitors = new Grouped(monitoredApplication);
  readonly #services = new Grouped(addressedNamespace);
  /** Why monitors are unavailable, or `undefined` if they are available. */
  readonly noMonitors: string | undefined;

  constructor(together: FollowedTogether) {
    this.together = together;
    const [releases = [], monitors = [], services = []] = together.selections;
    if (!("refused" in releases)) for (const each of releases) this.#releases.set(textOf(each.metadata), each);
    if (!("refused" in monitors)) for (const each of monitors) this.#monitors.change(each, undefined);
    if (!("refused" in services)) for (const each of services) this.#services.change(each, undefined);
    this.noMonitors = "refused" in monitors ? monitors.refused : undefined;
  }

  get releases(): Iterable<KubernetesObject> {
    return this.#releases.values();
  }

  release(key: NamespacedName): KubernetesObject | undefined {
    return this.#releases.get(textOf(key));
  }

  /** @param application the namespace of the workloads and the application's name */
  monitors(kind: string, application: NamespacedName): readonly KubernetesObject[] {
    return this.#monitors.of(`${kind} ${textOf(application)}`);
  }

  /** The services of a namespace that have an external address. */
  addressed(namespace: string): readonly KubernetesObject[] {
    return this.#services.of(namespace);
  }

  apply(selection: number, { object, before }: ObjectChange, followers: readonly ReleaseFollower[]): void {
    const changed = object ?? before;
    if (changed === undefined) return;
    const version = Number(changed.metadata.resourceVersion);
    const { namespace = "", name = "" } = changed.metadata;
    const key = { namespace, name };
    if (selection === 0) {
      if (object === undefined) this.#releases.delete(textOf(key));
      else this.#releases.set(textOf(key), object);
      const kinds = [object, before].map((release) => release?.metadata.labels?.[applicationLabels.kind]);
      for (const follower of followers) if (kinds.includes(follower.kind)) follower.releaseChanged(key, version);
    } else if (selection === 1) {
      for (const group of this.#monitors.change(object, before)) {
        const [kind, workloads = "", application = ""] = group.split(/[ /]/);
        for (const follower of followers) {
          if (follower.kind === kind) follower.monitorsChanged({ namespace: workloads, name: application }, version);
        }
      }
    } else {
      for (const group of this.#services.change(object, before)) {
        for (const follower of followers) follower.addressesChanged(group, version);
      }
    }
  }
}

/** Objects by what they belong to. */
class Grouped {
  readonly #groupOf: (object: KubernetesObject) => string | undefined;
  readonly #groups = new Map<string, Map<string, KubernetesObject>>();

  /** @param groupOf `undefined` for an object that does not count */
  constructor(groupOf: (object: KubernetesObject) => string | undefined) {
    this.#groupOf = groupOf;
  }

  of(group: string): readonly KubernetesObject[] {
    return [...(this.#groups.get(group)?.values() ?? [])];
  }

  /** Resolves to the groups that have changed. */
  change(object: KubernetesObject | undefined, before: KubernetesObject | undefined): ReadonlySet<string> {
    const left = before && this.#groupOf(before);
    const entered = object && this.#groupOf(object);
    if (before !== undefined && left !== undefined) {
      const group = this.#groups.get(left);
      group?.delete(textOf(before.metadata));
      if (group?.size === 0) this.#groups.delete(left);
    }
    if (object !== undefined && entered !== undefined) {
      const group = this.#groups.get(entered) ?? new Map<string, KubernetesObject>();
      this.#groups.set(entered, group.set(textOf(object.metadata), object));
    }
    return new Set([left, entered].filter((group) => group !== undefined));
  }
}

function monitoredApplication({ metadata }: KubernetesObject): string | undefined {
  const { namespace = "", labels = {} } = metadata;
  const { [applicationLabels.kind]: kind, [applicationLabels.name]: name, [applicationLabels.group]: group } = labels;
  if (kind === undefined || name === undefined || group !== applicationGroup) return undefined;
  return `${kind} ${textOf({ namespace, name })}`;
}

/** The namespace of a service that has an external address. */
function addressedNamespace(service: KubernetesObject): string | undefined {
  const spec = getMember(service, "spec");
  if (!isJsonObject(spec) || spec.type !== "LoadBalancer") return undefined;
  const status = getMember(service, "status");
  const balancer = isJsonObject(status) ? getMember(status, "loadBalancer") : undefined;
  const ingress = isJsonObject(balancer) ? getMember(balancer, "ingress") : undefined;
  if (!isJsonArray(ingress)) return undefined;
  const hasAddress = ingress.some((entry) => isJsonObject(entry) && typeof entry.ip === "string" && entry.ip !== "");
  return hasAddress ? service.metadata.namespace : undefined;
}

function textOf({ namespace = "", name = "" }: Pick<ObjectMeta, "namespace" | "name">): string {
  return `${namespace}/${name}`;
}
