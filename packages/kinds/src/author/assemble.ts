import {
  formatApiVersion,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  parseApiVersion,
  textMapAt,
} from "@slipway/objects";
import { formatFor } from "../definition/format.ts";
import { type KindCode, type KindDefinition, kindDefinitionKind } from "../definition/kind-definition.ts";
import { pluralOf } from "../definition/plural.ts";
import { podRulesFor } from "../definition/pod-rules.ts";
import { controllerStatusFields } from "../definition/status-schema.ts";
import type { Description } from "../guest/protocol.ts";
import { admitMember } from "../schema/admit.ts";
import { convertSchema } from "../schema/convert.ts";
import { schemaAt } from "../schema/field-paths.ts";
import { findRenameProblems } from "../schema/rename-problems.ts";
import type { KindSettings } from "./kind-settings.ts";
import { rbacObjects } from "./rbac.ts";
import { findScaleProblems, scaledField } from "./scale.ts";
import { columnOf, findSettingProblems, splitReads, splitScopes } from "./settings.ts";

type Assembled =
  | { readonly definition: KindDefinition; readonly objects: KubernetesObject[] }
  | {
      readonly problems: readonly string[];
      /** What is wrong with the config's values, and not with the module. Each begins with its field. */
      readonly valueProblems?: readonly string[];
    };

/**
 * Makes the objects that publish a kind from what its module says about itself.
 *
 * @param calls what the bundle uses, as `format.ts` names it
 */
export function assembleKind(
  description: Description,
  code: KindCode,
  values: JsonObject | "skipped" | undefined,
  calls: readonly string[],
): Assembled {
  const { settings: plain, problems: scopeProblems, ...wider } = splitScopes(description.settings);
  const problems = [...description.problems, ...scopeProblems, ...findSettingProblems(plain)];
  const [spec, status, configSchema, nameSchema] = (["spec", "status", "config", "name"] as const).map((name) => {
    const schema = description.schemas[name];
    const converted = schema && convertSchema(schema, name, name === "name" ? "string" : "object");
    problems.push(...(converted?.problems ?? []));
    return converted?.schema;
  });
  if (nameSchema?.default !== undefined) problems.push("name: a name cannot have a default. Remove it.");
  if (status !== undefined) problems.push(...findStatusProblems(status));
  if (problems.length > 0) return { problems };

  const settings = plain as unknown as KindSettings; // their problems have been returned above
  const config =
    values === "skipped"
      ? { value: undefined, problems: [] }
      : configSchema && admitMember("config", values ?? {}, configSchema);
  const valueProblems = config?.problems ?? [];
  if (config === undefined && Object.keys(values ?? {}).length > 0) {
    problems.push("config: values were given, but the kind has no config schema.");
  }
  const schema = { spec: spec as JsonObject, ...(status && { status }), ...(nameSchema && { name: nameSchema }) };
  const columns =
    settings.columns && Object.entries(settings.columns).map(([name, path]) => columnOf(name, path, schema));
  problems.push(...(columns ?? []).filter((column) => typeof column === "string"));
  const { formerVersions, shortNames, categories, scale } = settings;
  const renames = Object.entries(textMapAt(plain, "renamed")).map(([from, to]) => ({ from, to }));
  problems.push(...(scale === undefined ? [] : findScaleProblems(scale, schema)));
  const protectedBy = settings.protectedBy?.replace(/^\./, "");
  if (protectedBy !== undefined) problems.push(...findProtectionProblems(protectedBy, schema.spec));
  problems.push(...findRenameProblems(renames, schema.spec, scale && scaledField(scale)));
  if (problems.length + valueProblems.length > 0) return { problems, valueProblems };

  const { group, version } = parseApiVersion(settings.apiVersion);
  const { kind, scope = "Namespaced", creates, holdsData, readiness, rollout, catalog, credentials } = settings;
  const plural = pluralOf(settings);
  const { reads, fixedReads } = splitReads(settings);
  // The way through JSON drops the settings that are undefined.
  const definition: KindDefinition = JSON.parse(
    JSON.stringify({
      apiVersion: formatApiVersion(kindDefinitionKind.group, kindDefinitionKind.version),
      kind: kindDefinitionKind.kind,
      metadata: { name: `${plural}.${group}` },
      spec: {
        ...{
          format: formatFor({ ...plain, ...wider, ...code, fixedReads, schema }, calls),
          hasUniqueValues: calls.includes("unique") || undefined,
          group,
          version,
          kind,
          plural,
          scope,
          schema,
          columns,
        },
        ...{ creates: [...new Set(creates)], reads, fixedReads, holdsData, readiness, rollout, catalog, credentials },
        ...{ formerVersions, renamed: renames.length > 0 ? renames : undefined, shortNames, categories, scale },
        ...wider,
        protectedBy,
        config: config?.value,
        ...code,
      },
    }),
  );
  const mayHold = calls.includes("hook") || calls.includes("addDependency") || definition.spec.charts !== undefined;
  const rules = [...(settings.rules ?? []), ...podRulesFor(description.createdClasses ?? [])];
  return { definition, objects: [...rbacObjects(definition, { ...settings, rules }, mayHold), definition] };
}

function findProtectionProblems(path: string, spec: JsonObject): string[] {
  if (!path.includes("*") && schemaAt({ properties: { spec } }, path.split("."))?.type === "boolean") return [];
  return [`protectedBy: the spec has no boolean at ${path}. Write a path such as "spec.deletionProtection".`];
}

function findStatusProblems(status: JsonObject): string[] {
  if (status.additionalProperties !== undefined || status["x-kubernetes-preserve-unknown-fields"] === true) {
    return ["status: must have only named fields. Move the map or the unknown fields into one."];
  }
  return Object.keys(controllerStatusFields)
    .filter((name) => Object.hasOwn(objectAt(status, "properties"), name))
    .map((name) => `status.${name}: the controller writes this field. Choose another name.`);
}
