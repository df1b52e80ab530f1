import type { AdmissionStep, ApiServer, Catalog, ServerHost } from "@slipway/apiserver";
import { formatTime } from "@slipway/apiserver";
import {
  ApiStatusError,
  byCodeUnit,
  formatFieldError,
  type GroupVersionKind,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
} from "@slipway/objects";
import { followObjects } from "@slipway/objects/cluster";
import { type Definition, readDefinition } from "./definition.ts";
import { applicationGroup } from "./derived-names.ts";
import { applicationKind } from "./kind.ts";
import type { ReleaseFlags } from "./release-flags.ts";
import { belongsTo } from "./releases/release.ts";
import { Releases } from "./releases/releases.ts";
import { tenantKinds } from "./tenants/tenant-kinds.ts";

export const definitionKind: GroupVersionKind = {
  group: "cozystack.io",
  version: "v1alpha1",
  kind: "ApplicationDefinition",
};

export interface LiveDefinitionsOptions {
  readonly client: KubeClient;
  readonly server: Pick<ApiServer, "catalog">;
  readonly flags: ReleaseFlags;
  readonly host: ServerHost;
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
        stop.abort();
        reject(error);
      },
    });
  });
  // A replica should be ready only with a filled cache. A failure is logged, and must not keep discovery from being served.
  if (definitions.releases.isRemote) await definitions.releases.present().catch(() => {});
  return {
    get kinds() {
      return definitions.kinds();
    },
    get refused() {
      return definitions.refused();
    },
    async [Symbol.asyncDispose]() {
      stop.abort();
      definitions.releases[Symbol.dispose]();
      tenants[Symbol.dispose]();
      await following;
    },
  };
}

/** Warns the client if the ApplicationDefinition it writes cannot be served. */
export function definitionWarnings(flags: ReleaseFlags, catalog: () => Catalog): AdmissionStep {
  return {
    async validate(caller, { kind, object }) {
      if (object === undefined || kind.group !== definitionKind.group || kind.names.kind !== definitionKind.kind)
        return;
      const { definition, problems, warnings } = readDefinition(object, flags);
      const clashes = definition === undefined ? [] : clashesOf(definition, catalog());
      for (const warning of warnings) caller.warn(warning);
      for (const problem of [...problems, ...clashes]) caller.warn(`not served like this: ${problem}`);
    },
  };
}

interface KnownDefinition {
  readonly object: KubernetesObject;
  /** The last good state. */
  readonly served: Definition | undefined;
  readonly problems: readonly string[];
}

class ServedDefinitions {
  readonly releases: Releases;
  readonly #options: LiveDefinitionsOptions;
  readonly #signal: AbortSignal;
  readonly #known = new Map<string, KnownDefinition>();
  /** Deleted definitions that still have applications, by name. */
  readonly #retired = new Map<string, Definition>();
  #hasBegun = false;

  constructor(options: LiveDefinitionsOptions, signal: AbortSignal) {
    this.releases = new Releases(options);
    this.#options = options;
    this.#signal = signal;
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

  /** Serves the existing definitions. Previously served ones go first, so that they keep their names. */
  begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    const present = this.#byName().map(([, { object }]) => object);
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
    const served = this.#known.get(name)?.served;
    this.#known.delete(name);
    if (served === undefined) this.#drop(name);
    else void this.#retire(served);
  }

  async #retire(definition: Definition): Promise<void> {
    const { name, plural } = definition;
    const { server, host } = this.#options;
    const present = await this.releases.present().catch((error: unknown) => {
      if (!this.#signal.aborted) host.logError(`${ownerOf(name)}: its applications cannot be read`, error);
    });
    if (this.#signal.aborted || this.#known.has(name)) return;
    const isLeft = (): boolean => [...(present?.releases ?? [])].some((release) => belongsTo(definition, release));
    if (!isLeft()) return this.#drop(name);
    this.#retired.set(name, definition);
    const retired = `${ownerOf(name)} has been deleted. Apply it again to order more ${plural}; those that are there can be read, changed and deleted.`;
    server.catalog.offer(ownerOf(name), [applicationKind(definition, this.releases, { ...this.#options, retired })]);
    this.releases.tell(retiredName(name), {
      kind: definition.kind,
      releaseChanged: () => {
        if (!isLeft()) this.#drop(name);
      },
      monitorsChanged: () => {},
      addressesChanged: () => {},
      lost: () => void this.#retire(definition),
    });
  }

  #drop(name: string): void {
    this.#retired.delete(name);
    this.releases.tell(retiredName(name), undefined);
    this.#options.server.catalog.offer(ownerOf(name), []);
    this.releases.tell(name, undefined);
    this.#lookAgain();
  }

  /** Retries the rejected definitions after names have been released. */
  #lookAgain(): void {
    for (const { object, problems } of [...this.#known.values()]) if (problems.length > 0) this.#settle(object);
  }

  #settle(object: KubernetesObject): void {
    const { name = "" } = object.metadata;
    const before = this.#known.get(name)?.served;
    const { definition, problems, warnings } = readDefinition(object, this.#options.flags);
    const found = definition === undefined ? problems : this.#offer(definition);
    const served = found.length === 0 ? definition : before;
    this.#known.set(name, { object, served, problems: found });
    void this.#tell(object, found, warnings);
    const hasOtherNames = before !== undefined && (before.kind !== served?.kind || before.plural !== served.plural);
    if (hasOtherNames) this.#lookAgain();
  }

  #offer(definition: Definition): readonly string[] {
    const { server } = this.#options;
    // A definition that declares the kind again takes over its applications.
    for (const { name, kind, release } of [...this.#retired.values()]) {
      if (kind !== definition.kind || release.prefix !== definition.release.prefix) continue;
      this.#retired.delete(name);
      this.releases.tell(retiredName(name), undefined);
      if (name !== definition.name) server.catalog.offer(ownerOf(name), []);
    }
    const clashes = clashesOf(definition, server.catalog);
    if (clashes.length === 0) {
      server.catalog.offer(ownerOf(definition.name), [applicationKind(definition, this.releases, this.#options)]);
    }
    return clashes;
  }

  /** Writes the status, and records an Event if there is anything new to report. */
  async #tell(object: KubernetesObject, problems: readonly string[], warnings: readonly string[]): Promise<void> {
    const { client, host } = this.#options;
    const { name = "" } = object.metadata;
    const before = conditionOf(object);
    const isRight = problems.length === 0;
    const status = isRight ? "True" : "False";
    const message = isRight ? ["the kind is served", ...warnings].join("; ") : problems.join("; ");
    if (before?.status === status && before.message === message) return;
    const now = formatTime(host.now());
    const lastTransitionTime = before?.status === status ? before.lastTransitionTime : now;
    const reason = isRight ? "Served" : "Refused";
    const condition: JsonObject = { type: accepted, status, lastTransitionTime, reason, message };
    const options = { fieldManager: "slipway", signal: this.#signal };
    const ref = { ...definitionKind, namespace: "", name, subresource: "status" };
    try {
      await client.patch(ref, [{ op: "add", path: "/status", value: { conditions: [condition] } }], options);
      if (!isRight) await client.create(eventAbout(object, message, now, host.nameSuffix()), options);
    } catch (error) {
      // The definition was deleted, has no status subresource here, or the server may not write it and said so at its start.
      const isExpected = ApiStatusError.isApiStatusError(error) && [403, 404].includes(error.status.code ?? 0);
      if (!this.#signal.aborted && !isExpected) host.logError(`${ownerOf(name)}: its status cannot be written`, error);
    }
  }
}

const accepted = "Accepted";

function conditionOf({ status }: KubernetesObject): JsonObject | undefined {
  const conditions = isJsonObject(status) ? getMember(status, "conditions") : undefined;
  return isJsonArray(conditions) ? conditions.filter(isJsonObject).find(({ type }) => type === accepted) : undefined;
}

function isAccepted(object: KubernetesObject): boolean {
  return conditionOf(object)?.status === "True";
}

/** Only the spec and annotations affect the served kind. */
function saysTheSame(a: KubernetesObject, b: KubernetesObject): boolean {
  return jsonEquals(a.spec, b.spec) && jsonEquals(a.metadata.annotations, b.metadata.annotations);
}

function ownerOf(name: string): string {
  return `ApplicationDefinition/${name}`;
}

/** The name used for the notification that a deleted definition's last application is gone. */
const retiredName = (name: string): string => `${name} (deleted)`;

/** Reports the definition's names that are already taken. */
function clashesOf({ name, kind, plural, singular }: Definition, catalog: Catalog): string[] {
  const names = { kind, plural, singular };
  return catalog.clashesOf(ownerOf(name), [{ group: applicationGroup, names }]).map((clash) =>
    formatFieldError({
      type: "FieldValueDuplicate",
      field: `spec.application.${clash.field === "listKind" ? "kind" : clash.field}`,
      value: clash.name,
      detail: `${clash.holder} has it`,
    }),
  );
}

function eventAbout(object: KubernetesObject, message: string, time: string, suffix: string): KubernetesObject {
  const { apiVersion, kind, metadata } = object;
  const { name = "", uid } = metadata;
  return {
    apiVersion: "v1",
    kind: "Event",
    metadata: { name: `${name}.${suffix}`, namespace: "default" },
    involvedObject: { apiVersion, kind, name, uid },
    type: "Warning",
    reason: "Refused",
    message: message.slice(0, 1_000),
    source: { component: "slipway" },
    firstTimestamp: time,
    lastTimestamp: time,
    count: 1,
  };
}
