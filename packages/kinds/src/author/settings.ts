import { compilePredicate } from "@slipway/cel";
import {
  builtInScope,
  dns1035Label,
  dns1123Label,
  dns1123Subdomain,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  objectAt,
  type Scope,
  textAt,
} from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import type { FixedRead, KindSpec } from "../definition/kind-definition.ts";
import { pluralOf } from "../definition/plural.ts";
import { findStageProblems, maxWaitSeconds } from "../definition/stage-problems.ts";
import { admit } from "../schema/admit.ts";
import type { KindSettings } from "./kind-settings.ts";

const text = { type: "string", minLength: 1 };
const texts = { type: "array", items: text };
const object = (properties: JsonObject, required: string[] = []): JsonObject => ({
  type: "object",
  properties,
  required,
});

const settingsSchema = object(
  {
    apiVersion: text,
    kind: text,
    plural: text,
    formerVersions: texts,
    renamed: { type: "object", additionalProperties: text },
    shortNames: texts,
    categories: texts,
    scale: object({ specReplicasPath: text, statusReplicasPath: text, labelSelectorPath: text }, [
      "specReplicasPath",
      "statusReplicasPath",
    ]),
    scope: { type: "string", enum: ["Namespaced", "Cluster"] },
    creates: texts,
    reads: texts,
    holdsData: texts,
    rules: {
      type: "array",
      items: object(
        {
          apiGroups: { type: "array", items: { type: "string" } },
          resources: texts,
          verbs: texts,
          resourceNames: texts,
        },
        ["apiGroups", "resources", "verbs"],
      ),
    },
    columns: { type: "object", additionalProperties: text },
    readiness: {
      type: "array",
      items: object({ apiVersion: text, kind: text, current: text, inProgress: text, failed: text }, [
        "apiVersion",
        "kind",
        "current",
      ]),
    },
    rollout: object({
      maxWave: { type: "integer", minimum: 1 },
      hold: texts,
      pruneLimit: { type: "number", minimum: 0, maximum: 1 },
      minReadySeconds: { type: "integer", minimum: 0 },
      progressDeadlineSeconds: { type: "integer", minimum: 1 },
      returnOnFailure: { type: "boolean" },
      stages: {
        type: "array",
        items: object({
          namespaceSelector: text,
          waitSeconds: { type: "integer", minimum: 0, maximum: maxWaitSeconds },
          approval: { type: "boolean" },
        }),
      },
    }),
    catalog: object({ description: text, category: text, icon: text }),
    credentials: texts,
    protectedBy: text,
    tenantRoles: { type: "boolean" },
  },
  ["apiVersion", "kind", "creates"],
);

/** Checks what a module says beside its schemas and `render`. Each problem starts with the name of its setting. */
export function findSettingProblems(raw: JsonObject): string[] {
  const settings = raw as unknown as KindSettings;
  const { reads } = Array.isArray(raw.reads) ? splitReads(settings) : { reads: raw.reads };
  const { problems } = admit({ ...raw, ...(reads !== undefined && { reads }) }, settingsSchema);
  if (problems.length > 0) return [...problems];
  return [
    ...findNameProblems(settings),
    ...findStageProblems(settings.rollout, settings.scope),
    ...(["creates", "reads"] as const).flatMap((setting) =>
      (settings[setting] ?? []).flatMap((entry) => {
        const problem = typeof entry === "string" ? findResourceProblem(entry) : findFixedReadProblem(entry);
        return problem === undefined ? [] : `${setting}: ${problem}`;
      }),
    ),
    ...(settings.holdsData ?? [])
      .filter((name) => !settings.creates.includes(name))
      .map((name) => `holdsData: ${JSON.stringify(name)} is not in creates. Write it as it is there.`),
    ...(settings.readiness ?? []).flatMap(({ apiVersion: _, kind, ...expressions }) =>
      Object.entries(expressions).flatMap(([name, expression]) => {
        try {
          compilePredicate(expression);
          return [];
        } catch (error) {
          return [`readiness.${name}: the rule for ${kind} is invalid: ${(error as Error).message}`];
        }
      }),
    ),
  ];
}

interface Scopes extends Pick<KindSpec, "clusterCreates" | "clusterReads"> {
  /** The settings in which each entry with a scope is replaced by the name of its resource. */
  readonly settings: JsonObject;
  readonly problems: readonly string[];
}

/** Splits off the entries with `scope: "Cluster"`. A definition lists them like all others, and again in fields of their own. */
export function splitScopes(raw: JsonObject): Scopes {
  const [settings, problems] = [{ ...raw }, [] as string[]];
  const [clusterCreates, clusterReads] = (["creates", "reads"] as const).map((setting) => {
    const given = raw[setting];
    if (!isJsonArray(given)) return undefined;
    const wide = given.filter(isJsonObject).filter((entry) => setting === "creates" || entry.scope !== undefined);
    problems.push(...wide.flatMap((entry) => findScopeProblem(entry) ?? []).map((problem) => `${setting}: ${problem}`));
    settings[setting] = given.map((entry) => (wide.some((each) => each === entry) ? textAt(entry, "resource") : entry));
    return wide.length === 0 || raw.scope === "Cluster" ? undefined : wide.map((entry) => textAt(entry, "resource"));
  });
  return { settings, problems, clusterCreates, clusterReads };
}

function findScopeProblem(entry: JsonObject): string | undefined {
  const [problem] = admit(
    entry,
    object({ resource: text, scope: { ...text, enum: ["Cluster"] } }, ["resource", "scope"]),
  ).problems;
  if (problem !== undefined) return `${problem}. Write { resource: "namespaces", scope: "Cluster" }.`;
  return builtInScopeOf(textAt(entry, "resource")) === "Namespaced"
    ? `${entry.resource} are namespaced. To reach them in other namespaces, nest a cluster-scoped kind.`
    : undefined;
}

/** The scope of a resource such as `deployments.apps`, if it is built in. */
export function builtInScopeOf(name: string): Scope | undefined {
  const { resource, group } = parseResource(name);
  const builtIn = kubernetesKinds().find((kind) => kind.group === group && kind.plural === resource);
  return builtIn && builtInScope(builtIn);
}

/** Splits off the entries of `reads` that have a namespace, which a definition stores in a field of their own. */
export function splitReads({ reads }: KindSettings): Pick<KindSpec, "reads" | "fixedReads"> {
  const isFixed = (entry: string | FixedRead): entry is FixedRead => isJsonObject(entry);
  const fixed = reads?.filter(isFixed) ?? [];
  return {
    reads: reads?.filter((entry): entry is string => !isFixed(entry)),
    fixedReads: fixed.length > 0 ? fixed : undefined,
  };
}

/** Splits a name such as `deployments.apps` into its resource and its API group. */
export function parseResource(name: string): { readonly resource: string; readonly group: string } {
  const [resource = "", ...group] = name.split(".");
  return { resource, group: group.join(".") };
}

function* findNameProblems(settings: KindSettings): Generator<string> {
  const [group = "", version = "", ...more] = settings.apiVersion.split("/");
  if (more.length > 0 || !group.includes(".") || dns1123Subdomain(group).length + dns1035Label(version).length > 0) {
    yield `apiVersion: ${JSON.stringify(settings.apiVersion)} must be a domain of yours and a version, such as "acme.example/v1".`;
  } else if (/(?:^|\.)(?:k8s|kubernetes)\.io$|^kinds\.slipway$/.test(group)) {
    yield `apiVersion: the group ${group} is reserved. Use a domain of yours.`;
  }
  if (!/^[A-Z][A-Za-z0-9]{0,58}$/.test(settings.kind)) {
    yield `kind: ${JSON.stringify(settings.kind)} must be up to 59 letters and digits and start with a capital, such as "WebApp".`;
  } else if (dns1035Label(pluralOf(settings)).length > 0) {
    yield `plural: ${JSON.stringify(settings.plural)} must be in lower case, such as "webapps".`;
  }
  const examples = { formerVersions: "v1alpha1", shortNames: "wa", categories: "all" } as const;
  for (const setting of ["formerVersions", "shortNames", "categories"] as const) {
    for (const [index, name] of (settings[setting] ?? []).entries()) {
      const start = `${setting}: ${JSON.stringify(name)}`;
      if (dns1035Label(name).length > 0) yield `${start} must be a name in lower case, such as "${examples[setting]}".`;
      else if (settings[setting]?.indexOf(name) !== index) yield `${start} is listed twice.`;
      else if (setting === "formerVersions" && name === version) yield `${start} is the present version. Remove it.`;
    }
  }
}

function findFixedReadProblem(entry: FixedRead): string | undefined {
  const [problem] = admit(entry, object({ resource: text, namespace: text }, ["resource", "namespace"])).problems;
  if (problem !== undefined) return `${problem}. Write { resource: "configmaps", namespace: "platform" }.`;
  if (dns1123Label(entry.namespace).length > 0) return `${JSON.stringify(entry.namespace)} is not a namespace's name.`;
  return builtInScopeOf(entry.resource) === "Cluster"
    ? `${entry.resource} are cluster-scoped, so the entry cannot have a namespace.`
    : findResourceProblem(entry.resource);
}

function findResourceProblem(name: string): string | undefined {
  const { resource, group } = parseResource(name);
  const builtIn = kubernetesKinds();
  const ofGroup = builtIn.filter((kind) => kind.group === group);
  if (ofGroup.some((kind) => kind.plural === resource)) return undefined;
  if (group.includes(".") && dns1123Subdomain(name).length === 0) return undefined;
  const lower = resource.toLowerCase();
  const meant = builtIn.find((kind) => kind.plural === lower || kind.kind.toLowerCase() === lower);
  const advice =
    meant === undefined
      ? 'Write the plural and the API group, such as "deployments.apps".'
      : `Did you mean "${[meant.plural, meant.group].filter(Boolean).join(".")}"?`;
  return `${JSON.stringify(name)} is not a resource. ${advice}`;
}

/** Returns the printer column, or a problem. Its type comes from the schemas. */
export function columnOf(name: string, path: string, schemas: JsonObject): JsonObject | string {
  const jsonPath = path.startsWith(".") ? path : `.${path}`;
  if (/^(?:name|ready|reason|age)$/i.test(name))
    return `columns.${name}: every kind has this column already. Remove it.`;
  const isOpaque = /^\.metadata\.|[[\\]|^\.status\.(?:revision|observedGeneration)$/.test(jsonPath);
  let schema: JsonObject = isOpaque ? {} : { properties: schemas };
  for (const step of jsonPath.split(".").slice(1)) {
    if (schema.properties === undefined) schema = objectAt(schema, "additionalProperties");
    else if (Object.hasOwn(objectAt(schema, "properties"), step)) schema = objectAt(schema, "properties", step);
    else return `columns.${name}: the schemas have no field ${path}.`;
  }
  const type = textAt(schema, "type");
  if (schema.format === "date-time") return { name, jsonPath, type: "date" };
  return { name, jsonPath, type: /^(?:integer|number|boolean)$/.test(type) ? type : "string" };
}
