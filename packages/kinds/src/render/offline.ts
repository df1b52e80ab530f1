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
import type { KindSpec } from "../definition/kind-definition.ts";
import { pluralOf } from "../definition/plural.ts";
import { admit, admitMember } from "../schema/admit.ts";
import { SpecResolver } from "../schema/resolve-spec.ts";
import { servedSchema } from "../schema/served-schema.ts";
import { publicNamesOf } from "./chart-read.ts";
import { describeChild, whyChildForbidden } from "./forbidden-child.ts";
import { metadataForRender } from "./instance-metadata.ts";
import { isOfResource, offlineObjectSource } from "./offline-source.ts";
import { type RenderStop, stopOf } from "./offline-stop.ts";
import type { Lookup, Renderer, RenderInput } from "./renderer.ts";
import { resolveRender } from "./resolver.ts";
import { findStatusLeak } from "./status-leak.ts";

export interface OfflineRenderOptions {
  readonly renderer: Renderer;
  readonly revision: string;
  /** The objects that stand for the cluster, in which `observed`, `lookup` and `list` search. */
  readonly observed: readonly JsonObject[];
  /** Finds the objects for a call of `lookup` or `list` in a real cluster. @default they are among `observed` */
  readonly read?: ((lookup: Lookup) => Promise<readonly KubernetesObject[]>) | undefined;
  /** Reads a child in another version from a real cluster. @default it is observed as it was given */
  readonly inVersion?:
    | ((child: KubernetesObject, version: string) => Promise<KubernetesObject | undefined>)
    | undefined;
}

export interface OfflineRendering {
  readonly children: readonly Compiled[];
  readonly status: JsonObject;
  /** Why the controller would refuse the result. */
  readonly problems: readonly string[];
  /** What `need` lacks, and why `readyWhen` holds children up. @default nothing */
  readonly waiting?: readonly string[] | undefined;
  /** Where a `need` has ended the render. @default it is complete */
  readonly stop?: RenderStop | undefined;
}

/**
 * Does for one instance what the API server and the controller would do before any child is written.
 *
 * @throws {SlipwayError} `RENDER_FAILED` if the instance is invalid or the render fails.
 */
export async function renderOffline(
  kind: KindSpec,
  instance: JsonObject,
  options: OfflineRenderOptions,
): Promise<OfflineRendering> {
  const observed = options.observed.map((object) => ({ apiVersion: "", metadata: {}, ...object }) as KubernetesObject);
  const { namespace, ...admitted } = admitInstance(kind, instance);
  const secrets = new SecretValues();
  const resolving = {
    renderer: options.renderer,
    revision: { name: options.revision, code: kind },
    input: {
      ...admitted,
      ...metadataForRender(instance),
      observed,
      publicNames: publicNamesOf(kind, admitted.name),
      hasPlaceholders: true,
    },
    bounds: { ...kind, namespace },
    source: offlineObjectSource(observed, options),
    secrets,
  };
  const resolved = await resolveRender(resolving, {});
  const { children, status, verdicts = [] } = resolved;
  const needs = resolved.needs && secrets.mask(resolved.needs);
  const stop = stopOf({ ...resolved, needs }, observed);
  const problems = [
    ...(needs === undefined ? findStatusProblems(kind, status, secrets) : []),
    ...findChildProblems(kind, namespace, children),
  ];
  const unready = verdicts.flatMap(({ key: [, kind, , name], waits }) => (waits ? `${kind}/${name}: ${waits}` : []));
  const waiting = [...(needs === undefined ? [] : [needs]), ...unready.map((text) => secrets.mask(text))];
  return { children, status, problems, ...(waiting.length > 0 && { waiting }), ...(stop && { stop }) };
}

function failure(message: string): SlipwayError {
  return new SlipwayError(message, { code: "RENDER_FAILED" });
}

function admitInstance(kind: KindSpec, instance: JsonObject): Pick<RenderInput, "name" | "namespace" | "uid" | "spec"> {
  const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const served = servedSchema(kind.schema.spec, kind.renamed);
  const versions = [kind.version, ...(kind.formerVersions ?? [])];
  const uid = textAt(instance, "metadata", "uid");
  const properties = {
    apiVersion: { type: "string", enum: versions.map((version) => formatApiVersion(kind.group, version)) },
    kind: { type: "string", enum: [kind.kind] },
    metadata: kind.schema.name && uid === "" ? { ...open, properties: { name: kind.schema.name } } : open,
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
  return { name, namespace, uid, spec: new SpecResolver(served).resolve(value.spec as JsonObject) };
}

function findStatusProblems({ schema }: KindSpec, status: JsonObject, secrets: SecretValues): readonly string[] {
  const leak = findStatusLeak(status, secrets);
  if (leak !== undefined) return [leak];
  const { problems } = admitMember("status", status, schema.status ?? { type: "object" });
  return problems.map((problem) => `render returned an invalid status: ${problem}`);
}

/** {@link whyChildForbidden} without a cluster that knows the child's resource. */
export function whyChildForbiddenOffline(
  { creates, clusterCreates }: KindSpec,
  namespace: string,
  child: Compiled,
): Iterable<string> {
  const object = child.value.toJSON() as JsonObject;
  const [group, kind] = [groupOf(textAt(object, "apiVersion")), textAt(object, "kind")];
  const plural = kubernetesKinds().find((each) => each.group === group && each.kind === kind)?.plural;
  const name =
    creates.find((each) => isOfResource(object, each)) ??
    [plural ?? pluralOf({ kind }), group].filter(Boolean).join(".");
  return whyChildForbidden(
    child,
    { name, scope: builtInScope({ group, kind }) },
    { creates, clusterCreates, namespace },
  );
}

function* findChildProblems(definition: KindSpec, namespace: string, children: readonly Compiled[]): Generator<string> {
  const seen = new Map<string, Compiled>();
  for (const child of children) {
    const object = child.value.toJSON() as JsonObject;
    const [group, kind] = [groupOf(textAt(object, "apiVersion")), textAt(object, "kind")];
    const own = textAt(object, "metadata", "namespace");
    yield* whyChildForbiddenOffline(definition, namespace, child);
    const key = JSON.stringify([
      formatGroupKind({ group, kind }),
      own || namespace,
      textAt(object, "metadata", "name"),
      textAt(object, "metadata", "annotations", "helm.sh/hook"), // hooks for different events may share a name
    ]);
    const first = seen.get(key);
    if (first === undefined) seen.set(key, child);
    else yield `${describeChild(child)}: the construct ${first.component} has this name already. Rename one of them.`;
  }
}
