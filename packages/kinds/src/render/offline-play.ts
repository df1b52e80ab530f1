/** Gets a render past its calls of `need` without a cluster, by letting stand-ins react to the children that it has so far. */
import {
  groupOf,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  textAt,
  textMapAt,
} from "@slipway/objects";
import { applyDefaults, type StructuralSchema } from "@slipway/objects/schema";
import { encodeBase64 } from "@slipway/objects/secrets";
import type { StandIn } from "../author/stand-in.ts";
import type { KindSpec } from "../definition/kind-definition.ts";
import { admitMember } from "../schema/admit.ts";
import { type OfflineRendering, type OfflineRenderOptions, renderOffline } from "./offline.ts";
import { reactionOf } from "./stand-in-reaction.ts";

/** Who plays the cluster. */
export interface Cast {
  /** The first stand-in for a kind counts. */
  readonly standIns: readonly StandIn[];
  /** Why a module of stand-ins could not be loaded. */
  readonly failure?: string | undefined;
  /** The schema whose defaults a stand-in may count on. */
  readonly schemaOf?: ((object: JsonObject) => StructuralSchema | undefined) | undefined;
}

export interface PlayedRendering extends OfflineRendering {
  /** The objects that the render has seen beside the given ones. */
  readonly played: readonly KubernetesObject[];
  /** The statuses and objects that stand-ins have returned. */
  readonly invented: readonly JsonObject[];
}

/** These end a render and stand-ins that keep changing each other's objects. */
const limits = { rounds: 50, depth: 5 } as const;
const now = "2000-01-01T00:00:00Z";

/**
 * Renders until no `need` waits, or until stand-ins have nothing to add. The objects in `observed` win over theirs.
 * A stand-in for the kind itself plays first, and so can supply what the render looks up.
 *
 * @param until `settled` also goes on while no `need` waits, which fills the status
 */
export async function renderWithStandIns(
  kind: KindSpec,
  instance: JsonObject,
  options: OfflineRenderOptions & { readonly cast: Cast },
  until: "complete" | "settled" = "complete",
): Promise<PlayedRendering> {
  const namespace = kind.scope === "Cluster" ? undefined : textAt(instance, "metadata", "namespace") || "default";
  const cluster = new PlayedCluster(options.cast, namespace);
  const spec = admitMember("spec", objectAt(instance, "spec"), kind.schema.spec).value;
  await cluster.apply([{ apiVersion: `${kind.group}/${kind.version}`, kind: kind.kind, ...instance, spec }]);
  const given = new Set(options.observed.map((each) => cluster.keyOf(each)));
  for (let round = 1; ; round++) {
    const played = [...cluster.objects].flatMap(([key, object]) => (given.has(key) ? [] : [object]));
    const result = await renderOffline(kind, instance, { ...options, observed: [...options.observed, ...played] });
    const isOver = round === limits.rounds || (result.stop === undefined && until === "complete");
    if (!isOver && (await cluster.apply(result.children.map(({ value }) => objectAt(value.toJSON()))))) continue;
    const stop = result.stop && { ...result.stop, standInFailure: cluster.failure };
    return { ...result, stop, played, invented: cluster.invented };
  }
}

class PlayedCluster {
  readonly objects = new Map<string, KubernetesObject>();
  readonly invented: JsonObject[] = [];
  failure: string | undefined;
  readonly #applied = new Map<string, JsonObject>();
  readonly #cast: Cast;
  readonly #namespace: string | undefined;

  constructor(cast: Cast, namespace: string | undefined) {
    this.#cast = cast;
    this.#namespace = namespace;
    this.failure = cast.failure;
  }

  keyOf(object: JsonObject): string {
    const namespace = textAt(object, "metadata", "namespace") || this.#namespace;
    return `${typeOf(object)}/${namespace}/${textAt(object, "metadata", "name")}`;
  }

  /** Lets stand-ins react to the objects that are new or edited, and returns whether there were any. */
  async apply(objects: readonly JsonObject[], depth = 0): Promise<boolean> {
    const changed = objects.filter((each) => !jsonEquals(each, this.#applied.get(this.keyOf(each))));
    for (const object of changed) {
      const key = this.keyOf(object);
      if (depth === 0) this.#applied.set(key, object);
      const standIn = this.#cast.standIns.find(({ standsInFor }) => typeOf(standsInFor) === typeOf(object));
      // A child that nobody plays stays absent, because code may count on the status that it would have.
      if (standIn === undefined && depth === 0 && !serverSteps.has(typeOf(object))) continue;
      const live = this.#stored(object);
      this.objects.set(key, live);
      if (standIn !== undefined && depth < limits.depth) await this.#play(standIn, live, depth);
    }
    return changed.length > 0;
  }

  async #play(standIn: StandIn, live: KubernetesObject, depth: number): Promise<void> {
    try {
      const { status, objects } = await reactionOf(standIn, live, now);
      if (status !== undefined) this.objects.set(this.keyOf(live), { ...live, status });
      this.invented.push(status ?? {}, ...objects);
      await this.apply(objects, depth + 1);
    } catch (error) {
      this.objects.delete(this.keyOf(live));
      this.failure ??= `the stand-in for ${live.kind}/${live.metadata.name} failed: ${error instanceof Error ? error.message : error}`;
    }
  }

  /** An object as an API server would store it. */
  #stored(object: JsonObject): KubernetesObject {
    const schema = this.#cast.schemaOf?.(object);
    const defaulted = schema === undefined ? object : objectAt(applyDefaults(object, schema));
    const keys = [...this.objects.keys(), this.keyOf(object)];
    const serial = keys.indexOf(this.keyOf(object)) + 1;
    const uid = `00000000-0000-4000-8000-${String(serial).padStart(12, "0")}`;
    const added = { namespace: this.#namespace, uid, generation: 1, creationTimestamp: now };
    return {
      ...(serverSteps.get(typeOf(object))?.(defaulted, serial) ?? defaulted),
      apiVersion: textAt(object, "apiVersion"),
      kind: textAt(object, "kind"),
      metadata: { ...added, ...objectAt(object, "metadata") },
    };
  }
}

function typeOf(object: JsonObject): string {
  return `${groupOf(textAt(object, "apiVersion"))}/${textAt(object, "kind")}`;
}

/** The kinds that need no stand-in, and what an API server does to them. */
const serverSteps = new Map<string, (object: JsonObject, serial: number) => JsonObject>([
  ["/ConfigMap", (object) => object],
  ["/Namespace", (namespace) => ({ ...namespace, status: { phase: "Active" } })],
  ["/Secret", withEncodedData],
  ["/Service", withAddress],
]);

function withEncodedData({ stringData, ...secret }: JsonObject): JsonObject {
  const encoded = Object.entries(textMapAt(stringData)).map(([key, text]) => [key, encodeBase64(text)]);
  return { ...secret, data: { ...objectAt(secret, "data"), ...Object.fromEntries(encoded) } };
}

function withAddress(service: JsonObject, serial: number): JsonObject {
  const clusterIP = textAt(service, "spec", "clusterIP") || `10.96.${serial >> 8}.${serial % 256}`;
  const spec = { ...objectAt(service, "spec"), clusterIP, clusterIPs: [clusterIP] };
  return { status: { loadBalancer: {} }, ...service, spec };
}
