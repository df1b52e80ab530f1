import {
  builtInScope,
  type Compiled,
  dns1123Label,
  dns1123Subdomain,
  formatApiVersion,
  formatGroupKind,
  groupOf,
  type JsonObject,
  type KubernetesObject,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { SecretValues } from "@slipway/objects/secrets";
import { parseResource, pluralOf } from "../author/settings.ts";
import type { KindSpec } from "../definition/kind-definition.ts";
import { admit, admitMember } from "../schema/admit.ts";
import { SpecResolver } from "../schema/resolve-spec.ts";
import { servedSchema } from "../schema/served-schema.ts";
import { describeChild, findForbidden } from "./forbidden-child.ts";
import { metadataForRender } from "./instance-metadata.ts";
import { listed, placeOfLookup, type ReadBounds, selectorOf } from "./lookup-rules.ts";
import { type Answer, type Lookup, MAX_LOOKUPS, type Renderer, type RenderInput } from "./renderer.ts";
import { findLeak } from "./status-leak.ts";

export interface OfflineOptions {
  readonly renderer: Renderer;
  readonly revision: string;
  /** Stands for the cluster: `observed`, `lookup` and `list` find these. */
  readonly observed: readonly JsonObject[];
  /** Finds the objects for a call of `lookup` or `list` in a real cluster. @default they are among `observed` */
  readonly read?: ((lookup: Lookup) => Promise<readonly KubernetesObject[]>) | undefined;
}

export interface OfflineRendering {
  readonly children: readonly Compiled[];
  readonly status: JsonObject;
  /** Why the controller would refuse the result. */
  readonly problems: readonly string[];
  /** What `need` lacks, and why `readyWhen` holds children up. @default nothing */
  readonly waiting?: readonly string[] | undefined;
}

/**
 * Does for one instance what the API server and the controller would do before any child is written.
 *
 * @throws {SlipwayError} `RENDER_FAILED` if the instance is invalid or the render fails.
 */
export async function renderOffline(
  kind: KindSpec,
  instance: JsonObject,
  options: OfflineOptions,
): Promise<OfflineRendering> {
  const observed = options.observed.map((object) => ({ apiVersion: "", metadata: {}, ...object }) as KubernetesObject);
  let input: RenderInput = {
    ...admitInstance(kind, instance),
    ...metadataForRender(instance),
    fixedNamespaces: kind.fixedReads?.map(({ namespace }) => namespace),
    secrets: {},
    observed,
    lookups: [],
  };
  for (let round = 0; round < MAX_LOOKUPS; round++) {
    const result = await options.renderer.render(options.revision, kind, input);
    if (result.outcome === "failed") throw failure(result.message);
    if (result.outcome === "needs") {
      const candidates = (await options.read?.(result.lookup)) ?? observed;
      const answer = answerFrom(candidates, result.lookup, { ...kind, namespace: input.namespace });
      input = { ...input, lookups: [...input.lookups, answer] };
    } else if (Object.keys(result.generated).length > 0) {
      const placeholders = Object.keys(result.generated).map((key) => [key, placeholderFor(key)]);
      input = { ...input, secrets: { ...input.secrets, ...Object.fromEntries(placeholders) } };
    } else {
      const { children, status, needs, verdicts = [] } = result;
      const secrets = new SecretValues();
      secrets.addGenerated(input.secrets);
      secrets.addObjects(input.lookups.flatMap(({ object, items }) => items ?? object));
      secrets.addObjects([...observed, ...children.map(({ value }) => value.toJSON())]);
      const problems = [
        ...(needs === undefined ? findStatusProblems(kind, status, secrets) : []),
        ...findChildProblems(kind, input.namespace, children),
      ];
      const unready = verdicts.flatMap(({ key: [, kind, , name], waits }) =>
        waits ? `${kind}/${name}: ${waits}` : [],
      );
      const waiting = [...(needs === undefined ? [] : [needs]), ...unready].map((text) => secrets.mask(text));
      return { children, status, problems, ...(waiting.length > 0 && { waiting }) };
    }
  }
  throw failure(`render looks up more than ${MAX_LOOKUPS} objects.`);
}

function failure(message: string): SlipwayError {
  return new SlipwayError(message, { code: "RENDER_FAILED" });
}

function admitInstance(kind: KindSpec, instance: JsonObject): Pick<RenderInput, "name" | "namespace" | "spec"> {
  const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const served = servedSchema(kind.schema.spec, kind.renamed);
  const versions = [kind.version, ...(kind.formerVersions ?? [])];
  const properties = {
    apiVersion: { type: "string", enum: versions.map((version) => formatApiVersion(kind.group, version)) },
    kind: { type: "string", enum: [kind.kind] },
    metadata: open,
    spec: { default: {}, ...served },
    status: open,
  };
  const { value, problems } = admit(instance, { type: "object", properties });
  const name = textAt(instance, "metadata", "name");
  const namespace = kind.scope === "Cluster" ? "" : textAt(instance, "metadata", "namespace") || "default";
  const all = [
    ...(name === "" ? ["Required value"] : dns1123Subdomain(name)).map((fact) => `metadata.name: ${fact}`),
    ...(namespace === "" ? [] : dns1123Label(namespace)).map((fact) => `metadata.namespace: ${fact}`),
    ...problems,
  ];
  if (all.length > 0) throw failure([`${kind.kind} ${JSON.stringify(name)} is invalid:`, ...all].join("\n  "));
  return { name, namespace, spec: new SpecResolver(served).resolve(value.spec as JsonObject) };
}

/** The same on every run, so that the output can be compared. It has the length and alphabet of a real value. */
export function placeholderFor(key: string): string {
  const hash = [...key].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) >>> 0, 0);
  return (
    `placeholder${key.replace(/[^A-Za-z0-9]/g, "")}`.slice(0, 24).padEnd(24, "0") + hash.toString(16).padStart(8, "0")
  );
}

/** Only a cluster knows the plural of a custom kind for certain, so this accepts any that starts like it. */
function isOfResource(object: JsonObject, name: string): boolean {
  const { resource, group } = parseResource(name);
  if (groupOf(textAt(object, "apiVersion")) !== group) return false;
  const builtIn = kubernetesKinds().find((kind) => kind.group === group && kind.kind === object.kind);
  if (builtIn !== undefined) return builtIn.plural === resource;
  const singular = textAt(object, "kind").toLowerCase();
  return (
    resource.startsWith(singular.slice(0, Math.max(1, singular.length - 3))) && resource.length <= singular.length + 3
  );
}

/** An object without a namespace is found in any. */
function answerFrom(observed: readonly KubernetesObject[], lookup: Lookup, bounds: ReadBounds): Answer {
  const { resource, group } = parseResource(lookup.resource);
  const builtIn = kubernetesKinds().find((kind) => kind.group === group && kind.plural === resource);
  const place = placeOfLookup(lookup, builtIn === undefined || builtInScope(builtIn) !== "Cluster", bounds);
  // Only a cluster knows the scope of a custom kind, and releases have let a plain lookup pass here.
  const isPlain = lookup.selector === undefined && bounds.fixedReads === undefined;
  const isUnscoped = builtIn === undefined && bounds.namespace === "" && bounds.reads?.includes(lookup.resource);
  if ("refusal" in place && !isPlain && !isUnscoped) throw failure(place.refusal);
  const wanted = "refusal" in place ? (lookup.namespace ?? bounds.namespace) : place.namespace;
  const isInPlace = ({ metadata }: KubernetesObject): boolean =>
    (metadata.namespace ?? wanted) === wanted || (wanted === "" && lookup.selector !== undefined);
  const found = observed.filter((each) => isOfResource(each, lookup.resource) && isInPlace(each));
  if (lookup.selector === undefined)
    return { ...lookup, object: found.find((each) => each.metadata.name === lookup.name) };
  const selector = selectorOf(lookup);
  if (typeof selector === "string") throw failure(selector);
  const items = listed(
    lookup,
    found.filter(({ metadata }) => selector.matches(metadata.labels ?? {})),
  );
  if (typeof items === "string") throw failure(items);
  return { ...lookup, object: undefined, items };
}

function findStatusProblems({ schema }: KindSpec, status: JsonObject, secrets: SecretValues): readonly string[] {
  const leak = findLeak(status, secrets);
  if (leak !== undefined) return [leak];
  const { problems } = admitMember("status", status, schema.status ?? { type: "object" });
  return problems.map((problem) => `render returned an invalid status: ${problem}`);
}

function* findChildProblems(
  { creates }: KindSpec,
  namespace: string,
  children: readonly Compiled[],
): Generator<string> {
  const seen = new Map<string, Compiled>();
  for (const child of children) {
    const object = child.value.toJSON() as JsonObject;
    const [group, kind] = [groupOf(textAt(object, "apiVersion")), textAt(object, "kind")];
    const own = textAt(object, "metadata", "namespace");
    const plural = kubernetesKinds().find((each) => each.group === group && each.kind === kind)?.plural;
    const name =
      creates.find((each) => isOfResource(object, each)) ??
      [plural ?? pluralOf({ kind }), group].filter(Boolean).join(".");
    yield* findForbidden(child, { name, scope: builtInScope({ group, kind }) }, { creates, namespace });
    const key = JSON.stringify([
      formatGroupKind({ group, kind }),
      own || namespace,
      textAt(object, "metadata", "name"),
    ]);
    const first = seen.get(key);
    if (first === undefined) seen.set(key, child);
    else yield `${describeChild(child)}: the construct ${first.component} has this name already. Rename one of them.`;
  }
}
