import type { ApiServer, ServerHost } from "@slipway/apiserver/generic";
import { byCodeUnit, jsonEquals, type KubeClient, type KubernetesObject } from "@slipway/objects";
import { followObjects } from "@slipway/objects/cluster";
import { type Definition, definitionKind, readDefinition } from "./definition.ts";
import { clashesOf, identityChanges, ownerOf } from "./definition-admission.ts";
import { isAccepted, reportStatus } from "./definition-status.ts";
import { applicationKind } from "./kind.ts";
import type { ReleaseFlags } from "./release-flags.ts";
import { belongsTo } from "./releases/release.ts";
import { Releases } from "./releases/releases.ts";
import { SavedDefinitions } from "./saved-definitions.ts";
import { tenantKinds } from "./tenants/tenant-kinds.ts";

export interface LiveDefinitionsOptions {
  readonly client: KubeClient;
  readonly server: Pick<ApiServer, "catalog">;
  readonly flags: ReleaseFlags;
  readonly host: ServerHost;
  /** Only warns of unknown fields in a spec, and ignores label selectors on TenantNamespaces. @default false */
  readonly cozystackCompatibility?: boolean | undefined;
  /** Called after a definition has been served, refused or withdrawn. @default no callback */
  readonly onSettled?: (() => void) | undefined;
}

/** What is wrong with a definition. */
export interface DefinitionProblems {
  /** The name of the ApplicationDefinition. */
  readonly name: string;
  readonly problems: readonly string[];
}

export interface LiveDefinitions extends AsyncDisposable {
  /** What is served now, by name of the definition. */
  readonly kinds: readonly Definition[];
  /** Definitions whose current state was rejected. */
  readonly refused: readonly DefinitionProblems[];
}

/**
 * Serves the kinds of all ApplicationDefinitions and follows their changes. A definition keeps its names, even across
 * restarts. If it becomes invalid, its last valid state is still served, and the problem is reported in its status and
 * an Event.
 *
 * Resolves once the existing definitions are served. Rejects if they cannot be read.
 */
export async function serveDefinitions(options: LiveDefinitionsOptions): Promise<LiveDefinitions> {
  const stop = new AbortController();
  const definitions = new ServedDefinitions(options, stop.signal);
  const tenants = tenantKinds(options);
  options.server.catalog.offer("tenants", tenants.kinds);
  // A replica should be ready only with a filled cache. A failure is logged, and must not keep discovery from being served.
  const filling = definitions.releases.isRemote ? definitions.releases.present().catch(() => {}) : undefined;
  const end = (): void => {
    stop.abort();
    definitions.releases[Symbol.dispose]();
    tenants[Symbol.dispose]();
  };
  await definitions.restore();
  let following: Promise<void> | undefined;
  await new Promise<void>((resolve, reject) => {
    const follower = {
      changed: (object: KubernetesObject) => definitions.changed(object),
      deleted: (object: KubernetesObject) => definitions.deleted(object),
      complete(): void {
        hasBegun = true;
        definitions.begin();
        resolve();
      },
    };
    let hasBegun = false;
    following = followObjects(options.client, definitionKind, follower, {
      signal: stop.signal,
      onError(error) {
        if (hasBegun) return options.host.logError("watch of ApplicationDefinitions", error);
        end();
        reject(error);
      },
    });
  });
  await filling;
  return {
    get kinds() {
      return definitions.kinds();
    },
    get refused() {
      return definitions.refused();
    },
    async [Symbol.asyncDispose]() {
      end();
      await following;
    },
  };
}

interface ServedDefinition extends Definition {
  readonly source: KubernetesObject;
}

interface KnownDefinition {
  readonly object: KubernetesObject;
  /** The last good state. */
  readonly served: ServedDefinition | undefined;
  readonly problems: readonly string[];
}

class ServedDefinitions {
  readonly releases: Releases;
  readonly #options: LiveDefinitionsOptions;
  readonly #signal: AbortSignal;
  readonly #known = new Map<string, KnownDefinition>();
  /** Deleted definitions that still have applications, by name. */
  readonly #retired = new Map<string, ServedDefinition>();
  readonly #saved: SavedDefinitions;
  readonly #sentMessages = new Map<string, string>();
  #restored: readonly KubernetesObject[] = [];
  #hasBegun = false;
  #lastReport: Promise<void> = Promise.resolve();

  constructor(options: LiveDefinitionsOptions, signal: AbortSignal) {
    this.releases = new Releases(options);
    this.#options = options;
    this.#signal = signal;
    this.#saved = new SavedDefinitions(options.client, options.host, signal);
  }

  kinds(): readonly Definition[] {
    return this.#byName().flatMap(([, { served }]) => served ?? []);
  }

  refused(): readonly DefinitionProblems[] {
    return this.#byName().flatMap(([name, { problems }]) => (problems.length === 0 ? [] : { name, problems }));
  }

  #byName(): [string, KnownDefinition][] {
    return [...this.#known].sort(([a], [b]) => byCodeUnit(a, b));
  }

  /** Reads what an earlier process served in place of deleted or invalid definitions. Call it before {@link begin}. */
  async restore(): Promise<void> {
    this.#restored = await this.#saved.read();
  }

  #resume(source: KubernetesObject): void {
    const { definition } = readDefinition(source, this.#options.flags);
    if (definition === undefined) return;
    const served = { ...definition, source };
    const known = this.#known.get(served.name);
    if (known === undefined) void this.#retire(served);
    else {
      this.#known.set(served.name, { ...known, served });
      this.#serve(served);
    }
  }

  /** Serves the existing definitions. Previously served ones go first, so that they keep their names. */
  begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    for (const source of this.#restored) this.#resume(source);
    const present = this.#byName().map(([, { object }]) => object);
    // Where definitions have no status, age is the only evidence of which one had a name first.
    present.sort((a, b) => byCodeUnit(a.metadata.creationTimestamp ?? "", b.metadata.creationTimestamp ?? ""));
    for (const object of present) if (isAccepted(object)) this.#settle(object);
    for (const object of present) if (!isAccepted(object)) this.#settle(object);
  }

  changed(object: KubernetesObject): void {
    const { name = "" } = object.metadata;
    const before = this.#known.get(name);
    if (!this.#hasBegun) this.#known.set(name, { object, served: undefined, problems: [] });
    else if (before !== undefined && saysTheSame(before.object, object)) this.#known.set(name, { ...before, object });
    else this.#settle(object);
  }

  /** Keeps serving a deleted definition's kind while applications exist, so that they remain visible. */
  deleted({ metadata: { name = "" } }: KubernetesObject): void {
    const served = this.#known.get(name)?.served ?? this.#retired.get(name);
    this.#known.delete(name);
    this.#sentMessages.delete(name);
    if (served === undefined) this.#drop(name);
    else void this.#retire(served);
  }

  async #retire(definition: ServedDefinition): Promise<void> {
    const { name } = definition;
    const isCurrent = (): boolean => !this.#signal.aborted && this.#retired.get(name) === definition;
    this.#retired.set(name, definition);
    this.#serve(definition);
    this.#options.onSettled?.();
    const check = async (): Promise<void> => {
      const isUsed = isCurrent() && (await this.#hasApplications(definition, check));
      if (!isCurrent()) return;
      if (isUsed) this.#saved.keep(definition.source);
      else this.#drop(name);
    };
    await check();
  }

  /** @param recheck called when the answer may have changed to "no" */
  async #hasApplications(definition: Definition, recheck: () => Promise<void>): Promise<boolean> {
    const present = await this.releases.present().catch((error: unknown) => {
      if (!this.#signal.aborted)
        this.#options.host.logError(`${ownerOf(definition.name)}: its applications cannot be read`, error);
    });
    this.releases.tell(usageFollower(definition.name), {
      kind: definition.kind,
      releaseChanged: (key) => {
        if (present?.release(key) === undefined) void recheck();
      },
      monitorsChanged: () => {},
      addressesChanged: () => {},
      lost: () => void recheck(),
    });
    return present === undefined || [...present.releases].some((release) => belongsTo(definition, release));
  }

  #serve(definition: Definition): void {
    const { name, plural } = definition;
    const retired = this.#retired.has(name)
      ? `${ownerOf(name)} has been deleted. Apply it again to order more ${plural}; existing ones can still be read, changed and deleted.`
      : undefined;
    this.#options.server.catalog.offer(ownerOf(name), [
      applicationKind(definition, this.releases, { ...this.#options, retired }),
    ]);
  }

  #forgetFormerState(name: string): void {
    this.#retired.delete(name);
    this.#saved.forget(name);
    this.releases.tell(usageFollower(name), undefined);
  }

  #withdraw(name: string): void {
    this.#forgetFormerState(name);
    this.#options.server.catalog.offer(ownerOf(name), []);
    this.releases.tell(name, undefined);
  }

  #drop(name: string): void {
    this.#withdraw(name);
    this.#lookAgain();
    this.#options.onSettled?.();
  }

  /** Retries the rejected definitions after names have been released. */
  #lookAgain(): void {
    for (const { object, problems } of [...this.#known.values()]) if (problems.length > 0) this.#settle(object);
  }

  #settle(object: KubernetesObject): void {
    const { name = "" } = object.metadata;
    const served = this.#known.get(name)?.served;
    const previous = served ?? this.#retired.get(name);
    const changes = identityChanges(previous, object);
    if (previous === undefined || changes.length === 0) {
      this.#decide(object, []);
      return;
    }
    this.#known.set(name, { object, served, problems: changes });
    const check = async (): Promise<void> => {
      const isUsed = await this.#hasApplications(previous, check);
      const latest = this.#known.get(name)?.object;
      if (!this.#signal.aborted && latest !== undefined && saysTheSame(latest, object))
        this.#decide(latest, isUsed ? changes : []);
    };
    void check();
  }

  /** Serves the definition, or else keeps serving its last good state. */
  #decide(object: KubernetesObject, obstacles: readonly string[]): void {
    const { name = "" } = object.metadata;
    const before = this.#known.get(name)?.served;
    const { definition, problems, warnings } = readDefinition(object, this.#options.flags);
    const found =
      definition === undefined || obstacles.length > 0 ? [...problems, ...obstacles] : this.#offer(definition);
    if (found.length > 0 && before !== undefined) this.#saved.keep(before.source);
    const served = found.length === 0 && definition !== undefined ? { ...definition, source: object } : before;
    this.#known.set(name, { object, served, problems: found });
    const report = () =>
      reportStatus(
        object,
        { problems: found, warnings },
        { ...this.#options, signal: this.#signal, sent: this.#sentMessages },
      );
    // Concurrent requests would open one connection for each definition, and could overtake each other.
    this.#lastReport = this.releases.isRemote ? this.#lastReport.then(report) : report();
    const hasOtherNames = before !== undefined && (before.kind !== served?.kind || before.plural !== served.plural);
    if (hasOtherNames) this.#lookAgain();
    this.#options.onSettled?.();
  }

  #offer(definition: Definition): readonly string[] {
    const { server } = this.#options;
    // A definition that declares a retired kind again takes over its applications.
    const predecessor = [...this.#retired.values()].find(
      ({ kind, release }) => kind === definition.kind && release.prefix === definition.release.prefix,
    )?.name;
    const clashes = clashesOf(definition, server.catalog, predecessor);
    if (clashes.length > 0) return clashes;
    if (predecessor !== undefined) this.#withdraw(predecessor);
    this.#forgetFormerState(definition.name);
    this.#serve(definition);
    return [];
  }
}

/** Only the spec and annotations affect the served kind. */
function saysTheSame(a: KubernetesObject, b: KubernetesObject): boolean {
  return jsonEquals(a.spec, b.spec) && jsonEquals(a.metadata.annotations, b.metadata.annotations);
}

/** The name used for the notification that a definition's last application is gone. */
const usageFollower = (name: string): string => `${name} (usage)`;
