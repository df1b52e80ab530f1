/** Only code and config move in waves. These are the words for the changes that reach all instances at once. */
import {
  formatReference,
  type JsonObject,
  jsonEquals,
  type KubeClient,
  type ObjectRef,
  textAt,
} from "@slipway/objects";
import { definitionStatusOf } from "../definition/definition-status.ts";
import {
  type KindDefinition,
  type KindSpec,
  kindDefinitionKind,
  type RolloutSettings,
  type RolloutStage,
} from "../definition/kind-definition.ts";
import { countInstances } from "../definition/names.ts";
import { nameOfDefinition } from "../release/stored/links.ts";
import { describeSchemaChanges, describeValueChange, without } from "../schema/describe-changes.ts";
import { unlessUnreadable } from "./read-linked.ts";

/**
 * Compares the settings of a definition with the published ones.
 *
 * @param input all objects that are applied along with it
 */
export async function describeSettingChanges(
  definition: KindDefinition,
  input: readonly JsonObject[],
  reader: Pick<KubeClient, "get" | "list">,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const present = (await listDefinitions(reader, signal)).find(
    (each) => nameOfDefinition(each) === nameOfDefinition(definition),
  );
  if (present === undefined) return [];
  return [
    ...compareSpecs(present.spec, definition.spec),
    ...(await compareTenantRoles(definition, input, reader, signal)),
  ];
}

const anyName = { type: "string" };

function compareSpecs(from: KindSpec, to: KindSpec): readonly string[] {
  const losses: Readonly<Record<string, string>> = {
    protectedBy: `${from.protectedBy} no longer protects any instance from deletion`,
    scale: "the subresource scale and autoscalers no longer work",
  };
  return [
    ...describeSchemaChanges("spec", from.schema.spec, to.schema.spec),
    ...describeSchemaChanges("name", from.schema.name ?? anyName, to.schema.name ?? anyName),
    // Status fields come and go with the code that writes them.
    ...describeSchemaChanges(
      "status",
      from.schema.status ?? to.schema.status,
      to.schema.status ?? from.schema.status,
      "common",
    ),
    ...["protectedBy", "scale"].flatMap((setting) =>
      from[setting] !== undefined && to[setting] === undefined
        ? `${setting} is removed, so ${losses[setting]}`
        : describeValueChange(setting, from[setting], to[setting]),
    ),
    ...compareRollouts(from.rollout, to.rollout),
    ...["version", "formerVersions", "shortNames", "categories", "credentials", "holdsData"].flatMap((setting) =>
      describeValueChange(setting, from[setting], to[setting]),
    ),
    ...["renamed", "columns", "catalog"].flatMap((setting) =>
      jsonEquals(from[setting], to[setting]) ? [] : `the setting ${setting} changes`,
    ),
  ];
}

function compareRollouts(from: RolloutSettings = {}, to: RolloutSettings = {}): readonly string[] {
  const approvalsOf = (stages: readonly RolloutStage[] = []): readonly string[] =>
    stages.flatMap(({ approval, namespaceSelector }) =>
      approval ? (namespaceSelector ? `the stage ${namespaceSelector}` : "the last stage") : [],
    );
  return [
    ...without(approvalsOf(from.stages), approvalsOf(to.stages)).map((stage) => `the approval of ${stage} is lifted`),
    ...without(from.hold, to.hold).map(
      (name) => `the hold on the namespace ${name} is lifted, so its instances catch up`,
    ),
    ...without(to.hold, from.hold).map((name) => `the namespace ${name} is now held`),
    ...without(Object.keys({ ...from, ...to }), ["hold"]).flatMap((key) =>
      describeValueChange(`rollout.${key}`, from[key], to[key]),
    ),
  ];
}

async function compareTenantRoles(
  definition: KindDefinition,
  input: readonly JsonObject[],
  reader: Pick<KubeClient, "get">,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const own = `slipway:kind:${nameOfDefinition(definition)}`;
  const isGiven = (name: string): boolean => input.some((each) => textAt(each, "metadata", "name") === name);
  if (!isGiven(own)) return []; // another set has its roles
  const ref = {
    group: "rbac.authorization.k8s.io",
    version: "v1",
    kind: "ClusterRole",
    namespace: "",
    name: `${own}:edit`,
  };
  const exists = await reader.get(ref, { signal }).then((role) => role !== undefined, unlessUnreadable);
  if (exists === undefined || exists === isGiven(ref.name)) return [];
  return [
    `tenantRoles is now ${!exists}, so tenants with the roles admin, edit and view ${exists ? "lose" : "get"} access to its instances`,
  ];
}

interface SharedRead {
  readonly kind: string;
  readonly instances: number;
  readonly text: string;
}

/** The kinds whose instances may all read one of these objects. There are none for a caller who may not list definitions. */
export async function findSharedReads(
  changed: readonly ObjectRef[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly SharedRead[]> {
  const served = changed.length === 0 ? [] : await client.kinds({ signal });
  if (!served.some(({ group }) => group === kindDefinitionKind.group)) return [];
  const resources = new Map(
    served.map(({ group, kind, resource }) => [`${group}/${kind}`, group ? `${resource}.${group}` : resource]),
  );
  return (await listDefinitions(client, signal)).flatMap((definition) => {
    const [{ kind, scope, reads, clusterReads, fixedReads }, { instances = 0 }] = [
      definition.spec,
      definitionStatusOf(definition),
    ];
    const read = changed.filter((ref) => {
      const resource = resources.get(`${ref.group}/${ref.kind}`) ?? "";
      return (
        (scope === "Cluster" ? reads : clusterReads)?.includes(resource) ||
        fixedReads?.some((each) => each.resource === resource && each.namespace === ref.namespace)
      );
    });
    if (read.length === 0 || instances === 0) return [];
    const text = `${countInstances(instances)} may read ${read.map(formatReference).join(", ")}. A value in the kind's config would move in waves`;
    return { kind, instances, text };
  });
}

async function listDefinitions(
  reader: Pick<KubeClient, "list">,
  signal: AbortSignal,
): Promise<readonly KindDefinition[]> {
  const listed = await reader.list(kindDefinitionKind, { signal }).catch(unlessUnreadable);
  return (listed?.items ?? []) as readonly KindDefinition[]; // by their CRD
}
