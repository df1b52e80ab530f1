/** Reads what an instance is rendered from, so that its render can be repeated outside the controller. It writes nothing. */

import { controllerRevisions } from "@slipway/controller/kinds";
import {
  isSecret,
  type JsonObject,
  type JsonValue,
  type KubeClient,
  type KubernetesObject,
  lastAppliedAnnotation,
  objectAt,
  SlipwayError,
  textAt,
  textMapAt,
} from "@slipway/objects";
import { decodedDataOf, encodeBase64, SecretValues } from "@slipway/objects/secrets";
import { type Capabilities, type KindDefinition, kindsNamespace } from "../definition/kind-definition.ts";
import { formatKey, generatedSecretLabel } from "../definition/names.ts";
import { isSameCode } from "../definition/packed-code.ts";
import { listObjectsOfInstances } from "../instances/cache/list-objects.ts";
import { servedResourcesAmong } from "../instances/cache/resources.ts";
import { clusterObjectSource } from "../instances/render/cluster-source.ts";
import { withSecretsMasked } from "../instances/render/mask-object.ts";
import { capabilitiesFor } from "../instances/render/revision-capabilities.ts";
import { findDefinition } from "../operations/find-definition.ts";
import { isManagedBy } from "../record/owners.ts";
import { instanceAsParent } from "../record/parent.ts";
import { publicNamesOf } from "../render/chart-read.ts";
import { selectionOf } from "../render/lookup-rules.ts";
import { secretPlaceholderFor } from "../render/placeholder.ts";
import type { Lookup } from "../render/renderer.ts";

export interface LiveInstance {
  /** The definition that is to be rendered. */
  readonly definition: KindDefinition;
  readonly instance: KubernetesObject;
  /** The instance's children. In these and in what `read` finds, Secrets have placeholders for values. */
  readonly observed: readonly KubernetesObject[];
  /** The config with which the kind was published. */
  readonly config: JsonObject | undefined;
  /** What the charts of the instance's revision see. @default the kind has no charts */
  readonly capabilities?: Capabilities | undefined;
  /** Whether the instance runs the code of the given definition. */
  readonly runsSameCode: boolean;
  /** Reads the objects that answer a call of `lookup` or `list`. */
  read(lookup: Lookup): Promise<readonly KubernetesObject[]>;
  /** Reads a child in another version. */
  inVersion?(child: KubernetesObject, version: string): Promise<KubernetesObject | undefined>;
  /** The names of the Secrets whose values have been replaced so far. */
  readonly replacedSecrets?: ReadonlySet<string> | undefined;
  /** Masks the real values of the Secrets read so far, which other objects may repeat. */
  mask<Value extends JsonValue>(value: Value): Value;
}

/**
 * Reads an instance with its children and its kind's config.
 * @param source the definition that is to be rendered, which says what may be read; or the kind's name, for the code in
 *   the cluster
 * @throws {SlipwayError} `USAGE` if the cluster has no such kind or instance.
 */
export async function readLiveInstance(
  source: KindDefinition | string,
  wanted: { readonly namespace: string; readonly name: string },
  client: KubeClient,
  signal: AbortSignal,
): Promise<LiveInstance> {
  const published = await findDefinition(
    typeof source === "string" ? source : (source.metadata.name ?? ""),
    client,
    signal,
  );
  const { group, version, kind, scope, creates, config } = published.spec;
  const namespace = scope === "Cluster" ? "" : wanted.namespace;
  const instance = await client.get({ group, version, kind, namespace, name: wanted.name }, { signal });
  if (instance === undefined) {
    throw new SlipwayError(`the cluster has no ${kind} ${formatKey({ ...wanted, namespace })}.`, { code: "USAGE" });
  }
  const local = typeof source === "string" ? await withCodeOf(instance, published, client, signal) : source;
  const parent = instanceAsParent(instance, published.metadata.name ?? "");
  const kinds = await client.kinds({ signal });
  const secrets = new SecretValues();
  for (const name of publicNamesOf(local.spec, wanted.name)) secrets.addPublicName(name);
  const objects = await listObjectsOfInstances([parent], servedResourcesAmong(creates, kinds), client, signal);
  const children = objects.filter((object) => isManagedBy(parent, object));
  for (const each of objects)
    if (each.metadata.labels?.[generatedSecretLabel]) secrets.addGenerated(decodedDataOf(each));
  const mask = <Value extends JsonValue>(value: Value): Value => withSecretsMasked(value, secrets);
  const replacedSecrets = new Set(objects.filter(isSecret).map(({ metadata }) => metadata.name ?? ""));
  const replaced = (objects: readonly KubernetesObject[]): KubernetesObject[] => {
    secrets.addObjects(objects);
    for (const { metadata } of objects.filter(isSecret)) replacedSecrets.add(metadata.name ?? "");
    return objects.map(withPlaceholders).map(mask);
  };
  const cluster = clusterObjectSource({ client, kinds, signal });
  const read = async (lookup: Lookup): Promise<readonly KubernetesObject[]> =>
    replaced(await cluster.find(selectionOf(lookup, cluster.scopeOf(lookup.resource), { ...local.spec, namespace })));
  const inVersion = async (child: KubernetesObject, other: string): Promise<KubernetesObject | undefined> =>
    replaced([(await cluster.inVersion(child, other)) ?? []].flat())[0];
  // With the module at hand, the stored revision only decides on a warning, so a failed read is no error.
  const running =
    typeof source === "string" ? local : await withCodeOf(instance, published, client, signal).catch(() => undefined);
  const runsSameCode = running !== undefined && isSameCode(running.spec.bundle, local.spec.bundle);
  const revision = { name: textAt(instance, "status", "revision"), code: local.spec };
  return {
    capabilities: local.spec.charts && (await capabilitiesFor(revision, { client, signal })),
    definition: local,
    instance,
    observed: replaced(children),
    config,
    runsSameCode,
    read,
    inVersion,
    replacedSecrets,
    mask,
  };
}

/** The definition with the code of the revision that the instance runs. */
async function withCodeOf(
  instance: KubernetesObject,
  definition: KindDefinition,
  client: KubeClient,
  signal: AbortSignal,
): Promise<KindDefinition> {
  const name = textAt(instance, "status", "revision");
  if (name === "" || name === textAt(definition, "status", "revision")) return definition;
  const stored = await client.get({ ...controllerRevisions, namespace: kindsNamespace, name }, { signal });
  if (stored === undefined)
    throw new SlipwayError(`revision ${name} is not stored. Pass the module.`, { code: "USAGE" });
  const { sourceMap: _, config: __, ...settings } = definition.spec;
  return { ...definition, spec: { ...settings, ...objectAt(stored, "data") } };
}

/** Replaces a Secret's values by placeholders, and drops kubectl's annotation, which repeats them. */
function withPlaceholders(object: KubernetesObject): KubernetesObject {
  const { managedFields: _, ...metadata } = object.metadata;
  if (!isSecret(object)) return { ...object, metadata };
  const { [lastAppliedAnnotation]: __, ...annotations } = metadata.annotations ?? {};
  const data = Object.entries(textMapAt(object, "data")).map(([key, text]) => [
    key,
    text && encodeBase64(secretPlaceholderFor(key)),
  ]);
  return {
    ...object,
    metadata: { ...metadata, ...(metadata.annotations && { annotations }) },
    ...(object.data !== undefined && { data: Object.fromEntries(data) }),
  };
}
