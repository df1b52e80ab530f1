import type { KubernetesObject, NamespacedName, ObjectMeta, ObjectRef } from "@slipway/objects";
import type { ChangeSink, ChangeSource } from "../backend.ts";
import type { Definition } from "../definition.ts";
import { applicationName, isTenant, releaseName, tenantsOf } from "../derived-names.ts";
import { inApplicationWords } from "./backend-errors.ts";
import { conditionsOf, monitorState } from "./conditions.ts";
import { belongsTo, monitorNamespace, releaseKind, saysTheSame, toApplication } from "./release.ts";
import type { PresentReleases, ReleaseCache, ReleaseFollower } from "./release-cache.ts";

/** An application and the release that it is a view of, as they are now. */
export interface ReadApplication {
  readonly live: KubernetesObject;
  readonly shown: KubernetesObject;
}

/**
 * The applications of one kind, computed from their releases once per change and shared by all readers. An
 * application's resourceVersion is the highest among the objects that it is derived from.
 */
export class Applications implements ChangeSource, ReleaseFollower {
  readonly kind: string;
  readonly #definition: Definition;
  readonly #releases: ReleaseCache;
  readonly #told: ChangeSink;
  #filled: Promise<PresentReleases> | undefined;
  #present: PresentReleases | undefined;

  constructor(definition: Definition, releases: ReleaseCache, sink: ChangeSink) {
    this.kind = definition.kind;
    this.#definition = definition;
    this.#releases = releases;
    this.#told = sink;
    releases.tell(definition.name, this);
    if (releases.isRemote) sink.warmUp();
  }

  get lagging(): ChangeSource["lagging"] {
    return this.#releases.isRemote ? this.#present?.together : undefined;
  }

  get version(): number {
    return this.#present?.together.version ?? 0;
  }

  /** Queries the cluster only if the cache may be stale. Returns `undefined` for an unrelated release too. */
  async read(key: NamespacedName, signal: AbortSignal): Promise<ReadApplication | undefined> {
    return this.#inWords(key.name, async () => {
      const ref = this.releaseOf(key);
      const present = await this.#fill();
      const known = present.together.isPresent ? present.release(ref) : undefined;
      const live = known ?? (await this.#releases.client.get(ref, { signal }));
      if (live !== undefined && this.#isShown(live)) return { live, shown: this.#seen(present, live) };
      if (this.#told.get(key) !== undefined) this.deleted();
      return undefined;
    });
  }

  /** Resolves once changes are being followed. A watch can resume from any version seen after that. */
  async start(): Promise<void> {
    await this.#inWords("", () => this.#fill());
  }

  /** The current releases of all kinds, including those that other replicas have just written. */
  async allReleases(signal: AbortSignal): Promise<Iterable<KubernetesObject>> {
    await (await this.#fill()).together.catchUp(signal);
    return (await this.#fill()).releases;
  }

  releaseOf({ namespace, name }: NamespacedName): ObjectRef {
    return { ...releaseKind, namespace, name: releaseName(this.#definition.release.prefix, name) };
  }

  /** Returns the application for a release that was just written, or would have been in a dry run. */
  async written(release: KubernetesObject, dryRun: boolean): Promise<KubernetesObject> {
    const present = await this.#fill();
    return dryRun ? this.#show(present, release) : this.#seen(present, release);
  }

  /** Returns the application for a release that the cache may not have received yet. */
  #seen(present: PresentReleases, release: KubernetesObject): KubernetesObject {
    const { resourceVersion } = release.metadata;
    this.#told.expect(Number(resourceVersion));
    const key = this.#keyOf(release.metadata);
    const shown = this.#told.get(key);
    if (shown !== undefined && releaseOf(shown).metadata.resourceVersion === resourceVersion) return shown;
    return this.#show(present, release);
  }

  /** Makes later lists wait for a deletion. */
  deleted(): void {
    this.#told.expect();
  }

  /** Whether the application was the same to its users at an earlier version, as far back as that is known. */
  async isSameAsAt({ live, shown }: ReadApplication, version: number, signal: AbortSignal): Promise<boolean> {
    if (version > this.version) await this.lagging?.catchUp(signal);
    if (version > this.version) return false;
    if (Number(live.metadata.resourceVersion) <= version) return true;
    const { namespace = "", name = "" } = shown.metadata;
    const then = this.#told.at({ namespace, name }, version);
    return then !== undefined && saysTheSame(this.#definition, releaseOf(then), live);
  }

  releaseChanged(key: NamespacedName, version: number): void {
    const present = this.#present;
    if (present === undefined) return;
    const release = present.release(key);
    const application = this.#keyOf(key);
    if (release !== undefined && this.#isShown(release)) this.#told.put(this.#show(present, release, version));
    else if (this.releaseOf(application).name === key.name) this.#told.delete(application, version);
  }

  monitorsChanged({ namespace, name }: NamespacedName, version: number): void {
    const { prefix } = this.#definition.release;
    const applications = isTenant(this.#definition)
      ? tenantsOf(namespace, prefix).filter((tenant) => tenant.name === name)
      : [{ namespace, name }];
    this.#changed(applications, version);
  }

  addressesChanged(namespace: string, version: number): void {
    if (isTenant(this.#definition)) this.#changed(tenantsOf(namespace, this.#definition.release.prefix), version);
  }

  lost(): void {
    this.#present = undefined;
    this.#filled = undefined;
    this.#told.forget();
    if (this.#releases.isRemote) this.#told.warmUp();
  }

  #changed(applications: readonly NamespacedName[], version: number): void {
    for (const application of applications) {
      if (this.#told.get(application) !== undefined) this.releaseChanged(this.releaseOf(application), version);
    }
  }

  #fill(): Promise<PresentReleases> {
    this.#filled ??= this.#releases
      .present()
      .then((present) => {
        if (present.together.lost.aborted) return this.#fill();
        this.#present = present;
        const releases = [...present.releases].filter((release) => this.#isShown(release));
        this.#told.begin(releases.map((release) => this.#show(present, release)));
        return present;
      })
      .catch((error: unknown) => {
        this.#filled = undefined;
        throw error;
      });
    return this.#filled;
  }

  /** Hides releases whose name lacks the prefix, because they could be listed but not read or deleted. */
  #isShown(release: KubernetesObject): boolean {
    return (
      belongsTo(this.#definition, release) &&
      this.releaseOf(this.#keyOf(release.metadata)).name === release.metadata.name
    );
  }

  #keyOf({ namespace = "", name = "" }: Pick<ObjectMeta, "namespace" | "name">): NamespacedName {
    return { namespace, name: applicationName(this.#definition.release.prefix, name) };
  }

  /** @param version the version of the triggering change @default the highest among the underlying objects */
  #show(present: PresentReleases, release: KubernetesObject, version?: number): KubernetesObject {
    const definition = this.#definition;
    const key = this.#keyOf(release.metadata);
    const workloads = monitorNamespace(definition, release);
    const monitors = present.monitors(definition.kind, { namespace: workloads, name: key.name });
    const services = isTenant(definition) ? present.addressed(workloads) : [];
    const before = this.#told.get(key);
    const isSameObject = before !== undefined && before.metadata.uid === release.metadata.uid;
    const surroundings = {
      monitors:
        present.noMonitors === undefined
          ? ({ read: true, monitors: monitors.map(monitorState) } as const)
          : ({ read: false, why: present.noMonitors } as const),
      externalIPsCount: services.length,
      now: this.#releases.host.now(),
    };
    const application = toApplication(definition, release, surroundings, isSameObject ? conditionsOf(before) : []);
    const versions = [release, ...monitors, ...services].map(({ metadata }) => Number(metadata.resourceVersion));
    const resourceVersion = String(version ?? Math.max(...versions));
    const { metadata } = application;
    const dated =
      metadata.resourceVersion === undefined
        ? application
        : { ...application, metadata: { ...metadata, resourceVersion } };
    releases.set(dated, release);
    return dated;
  }

  async #inWords<T>(name: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      throw inApplicationWords(error, this.#definition, name);
    }
  }
}

const releases = new WeakMap<KubernetesObject, KubernetesObject>();

/** The release that an application is a view of. */
export function releaseOf(application: KubernetesObject): KubernetesObject {
  const release = releases.get(application);
  if (release === undefined) throw new TypeError(`${application.metadata.name}: no view of a release`);
  return release;
}
