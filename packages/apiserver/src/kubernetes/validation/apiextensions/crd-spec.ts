import { findRuleProblems } from "@slipway/cel";
import {
  byCodeUnit,
  conditionOf,
  dns1035Label,
  dns1123Subdomain,
  type FieldError,
  getMember,
  isJsonArray,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
} from "@slipway/objects";
import { parseStructuralSchema, type StructuralSchema } from "@slipway/objects/schema";
import { parseJsonPath } from "../../../generic/kinds/json-path.ts";
import type { KindNames } from "../../../generic/kinds/kind.ts";
import { reviewVersionErrors, webhookAddress } from "../webhook-client-config.ts";

/**
 * Validates a decoded and defaulted CustomResourceDefinition, apart from the generic metadata checks. Messages and
 * their order match Kubernetes.
 *
 * @see Kubernetes, ValidateCustomResourceDefinition in apiextensions' validation
 */
export function definitionErrors(definition: KubernetesObject): FieldError[] {
  return [...nameOfDefinition(definition), ...specErrors(objectAt(definition, "spec")), ...otherErrors(definition)];
}

function nameOfDefinition(definition: KubernetesObject): FieldError[] {
  const { name = "" } = definition.metadata;
  const expected = `${textAt(definition, "spec", "names", "plural")}.${textAt(definition, "spec", "group")}`;
  return name === "" || name === expected
    ? []
    : [invalid("metadata.name", name, 'must be spec.names.plural+"."+spec.group')];
}

function otherErrors(definition: KubernetesObject): FieldError[] {
  const instead = "set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead";
  return [
    ...storedVersionErrors(definition),
    ...approvalErrors(definition),
    ...(objectAt(definition, "spec").preserveUnknownFields === true
      ? [invalid("spec.preserveUnknownFields", true, `cannot set to true, ${instead}`)]
      : []),
  ];
}

/** Validates a CRD update. Fields that determine URLs and stored objects are immutable. */
export function definitionUpdateErrors(definition: KubernetesObject, old: KubernetesObject): FieldError[] {
  const [spec, before] = [objectAt(definition, "spec"), objectAt(old, "spec")];
  const [names, namesBefore] = [objectAt(spec, "names"), objectAt(before, "names")];
  const same = (field: string, value: JsonValue | undefined, present: JsonValue | undefined): FieldError[] =>
    jsonEquals(value, present) ? [] : [invalid(field, value ?? null, "field is immutable")];
  return [
    ...specErrors(spec),
    ...(conditionOf(old, "Established")?.status === "True"
      ? [...same("spec.scope", spec.scope, before.scope), ...same("spec.names.kind", names.kind, namesBefore.kind)]
      : []),
    ...same("spec.group", spec.group, before.group),
    ...same("spec.names.plural", names.plural, namesBefore.plural),
    ...otherErrors(definition),
  ];
}

/** Every version that may still have stored objects must remain in `spec.versions`. */
export function storedVersionErrors(definition: KubernetesObject): FieldError[] {
  const field = "status.storedVersions";
  const stored = getMember(objectAt(definition, "status"), "storedVersions") ?? null;
  const names = isJsonArray(stored) ? stored.map(String) : [];
  if (names.length === 0) return [invalid(field, stored, "must have at least one stored version")];
  const versions = versionsOf(definition);
  const current = versions.filter((version) => version.storage === true).map((version) => String(version.name));
  const why = (name: string): string =>
    `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a ` +
    `storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`;
  return [
    ...names.flatMap((name, index) =>
      versions.some((version) => version.name === name) ? [] : [invalid(`${field}[${index}]`, name, why(name))],
    ),
    ...current
      .slice(-1)
      .flatMap((name) =>
        names.includes(name) ? [] : [invalid(field, names, `must have the storage version ${name}`)],
      ),
  ];
}

function versionsOf(definition: KubernetesObject): readonly JsonObject[] {
  return objectsAt(objectAt(definition, "spec"), "versions");
}

function specErrors(spec: JsonObject): FieldError[] {
  const versions = objectsAt(spec, "versions");
  // Kubernetes moves fields that are identical in all versions to the top level, and reports errors there.
  const isCommon = (name: string): boolean =>
    versions.every((version) => jsonEquals(getMember(version, name), getMember(versions[0] ?? {}, name)));
  const perVersion = ["schema", "subresources", "additionalPrinterColumns", "selectableFields"].filter(
    (name) => !isCommon(name),
  );
  const [first] = versions;
  return [
    ...groupErrors(textAt(spec, "group")),
    ...oneOf("spec.scope", textAt(spec, "scope"), ["Cluster", "Namespaced"]),
    ...versions.flatMap((version, index) =>
      objectAt(version, "schema").openAPIV3Schema === undefined
        ? [required(`spec.versions[${index}].schema.openAPIV3Schema`)]
        : [],
    ),
    ...versions.flatMap((version, index) => {
      const at = `spec.versions[${index}]`;
      return [
        ...labelErrors(`${at}.name`, textAt(version, "name")),
        ...perVersion.flatMap((part) => partErrors(version, part, at)),
      ];
    }),
    ...versionSetErrors(versions),
    ...(textAt(first, "name") === "" ? [] : labelErrors("spec.version", textAt(first, "name"))),
    ...nameErrors(objectAt(spec, "names")),
    ...(first === undefined
      ? []
      : ["schema", "subresources", "additionalPrinterColumns", "selectableFields"]
          .filter((part) => !perVersion.includes(part))
          .flatMap((part) => partErrors(first, part, "spec"))),
    ...conversionErrors(objectAt(spec, "conversion")),
  ];
}

function groupErrors(group: string): FieldError[] {
  if (group === "") return [required("spec.group")];
  const problems = dns1123Subdomain(group);
  if (problems.length > 0) return [invalid("spec.group", group, problems.join(","))];
  return group.includes(".") ? [] : [invalid("spec.group", group, "should be a domain with at least one dot")];
}

function versionSetErrors(versions: readonly JsonObject[]): FieldError[] {
  const names = versions.map((version) => textAt(version, "name"));
  const shown = versions.map((version) => ({
    Name: textAt(version, "name"),
    Served: version.served === true,
    Storage: version.storage === true,
    Deprecated: version.deprecated === true,
    DeprecationWarning: version.deprecationWarning ?? null,
    Schema: null,
    Subresources: null,
    AdditionalPrinterColumns: null,
    SelectableFields: null,
  }));
  const stored = versions.filter((version) => version.storage === true);
  return [
    ...(new Set(names).size === names.length
      ? []
      : [invalid("spec.versions", shown, "must contain unique version names")]),
    ...(stored.length === 1
      ? []
      : [
          invalid(
            "spec.versions",
            versions.length === 0 ? null : shown,
            "must have exactly one version marked as storage version",
          ),
        ]),
  ];
}

function partErrors(version: JsonObject, part: string, at: string): FieldError[] {
  const schema = getMember(objectAt(version, "schema"), "openAPIV3Schema");
  switch (part) {
    case "schema": {
      const path = at === "spec" ? "spec.validation.openAPIV3Schema" : `${at}.schema.openAPIV3Schema`;
      if (schema === undefined) return [];
      const parsed = parseStructuralSchema(schema, { path });
      return parsed.schema === undefined ? [...parsed.errors] : findRuleProblems(parsed.schema, path);
    }
    case "subresources":
      return scaleErrors(objectAt(objectAt(version, "subresources"), "scale"), `${at}.subresources.scale`);
    case "additionalPrinterColumns":
      return objectsAt(version, part).flatMap((column, index) => columnErrors(column, `${at}.${part}[${index}]`));
    default:
      return selectableFieldErrors(objectsAt(version, part), schema ?? {}, `${at}.${part}`);
  }
}

function nameErrors(names: JsonObject): FieldError[] {
  const text = (name: string): string => textAt(names, name);
  const mixed = (name: "kind" | "listKind"): FieldError[] => {
    const problems = text(name) === "" ? [] : dns1035Label(text(name).toLowerCase());
    if (problems.length === 0) return [];
    return [
      invalid(
        `spec.names.${name}`,
        text(name),
        `may have mixed case, but should otherwise match: ${problems.join(",")}`,
      ),
    ];
  };
  const labels = (name: "shortNames" | "categories"): FieldError[] =>
    textsAt(names, name).flatMap((label, index) => labelErrors(`spec.names.${name}[${index}]`, label));
  return [
    ...["plural", "singular", "kind", "listKind"].flatMap((name) =>
      text(name) === "" ? [required(`spec.names.${name}`)] : [],
    ),
    ...(text("plural") === "" ? [] : labelErrors("spec.names.plural", text("plural"))),
    ...(text("singular") === "" ? [] : labelErrors("spec.names.singular", text("singular"))),
    ...mixed("kind"),
    ...mixed("listKind"),
    ...labels("shortNames"),
    ...(text("kind") !== "" && text("kind") === text("listKind")
      ? [invalid("spec.names.listKind", text("listKind"), "kind and listKind may not be the same")]
      : []),
    ...labels("categories"),
  ];
}

const columnTypes = ["boolean", "date", "integer", "number", "string"];
const columnFormats = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"];

function columnErrors(column: JsonObject, at: string): FieldError[] {
  const [name, type, format, path] = ["name", "type", "format", "jsonPath"].map((member) => textAt(column, member));
  const anyOf = (words: readonly string[]): string => `must be one of ${words.join(",")}`;
  return [
    ...(name === "" ? [required(`${at}.name`)] : []),
    ...(type === "" ? [required(`${at}.type`, anyOf(columnTypes))] : []),
    ...(type !== "" && !columnTypes.includes(type ?? "")
      ? [invalid(`${at}.type`, type ?? "", anyOf(columnTypes))]
      : []),
    ...(format !== "" && !columnFormats.includes(format ?? "")
      ? [invalid(`${at}.format`, format ?? "", anyOf(columnFormats))]
      : []),
    ...(path === "" ? [required(`${at}.JSONPath`)] : pathErrors(path ?? "", `${at}.JSONPath`)),
  ];
}

function pathErrors(path: string, field: string): FieldError[] {
  if (!path.startsWith(".")) return [invalid(field, path, "must be a simple json path starting with .")];
  return parseJsonPath(path) === undefined ? [invalid(field, path, "is an invalid JSONPath")] : [];
}

function scaleErrors(scale: JsonObject, at: string): FieldError[] {
  if (Object.keys(scale).length === 0) return [];
  const below = (name: string, places: readonly string[], words: string, isRequired: boolean): FieldError[] => {
    const path = textAt(scale, name);
    const field = `${at}.${name}`;
    if (path === "") return isRequired ? [required(field)] : [];
    const errors = pathErrors(path, field);
    if (errors.length > 0 || places.some((place) => path.startsWith(`.${place}.`))) return errors;
    return [invalid(field, path, `should be a json path under ${words}`)];
  };
  return [
    ...below("specReplicasPath", ["spec"], ".spec", true),
    ...below("statusReplicasPath", ["status"], ".status", true),
    ...below("labelSelectorPath", ["spec", "status"], "either .spec or .status", false),
  ];
}

function selectableFieldErrors(fields: readonly JsonObject[], raw: JsonValue, at: string): FieldError[] {
  if (fields.length === 0) return [];
  const { schema } = parseStructuralSchema(raw, { rules: "lenient" });
  const seen = new Set<string>();
  const errors = fields.flatMap((entry, index) => {
    const field = `${at}[${index}].jsonPath`;
    const path = textAt(entry, "jsonPath");
    if (path === "") return [required(field)];
    if (seen.has(path)) return [{ type: "FieldValueDuplicate", field, value: path } as const];
    seen.add(path);
    const found = path.startsWith(".metadata") ? undefined : schemaAt(schema, path);
    if (found === undefined) return [invalid(field, path, "is an invalid path: does not refer to a valid field")];
    if (["string", "boolean", "integer"].includes(found.type ?? "")) return [];
    const why =
      "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.";
    return [invalid(field, path, why)];
  });
  return fields.length > 8
    ? [{ type: "FieldValueTooMany", field: at, value: fields.length, detail: "must have at most 8 items" }]
    : errors;
}

function schemaAt(schema: StructuralSchema | undefined, path: string): StructuralSchema | undefined {
  return path
    .split(".")
    .slice(1)
    .reduce<StructuralSchema | undefined>((at, name) => at?.properties.get(name), schema);
}

function conversionErrors(conversion: JsonObject): FieldError[] {
  const strategy = textAt(conversion, "strategy");
  const webhook = objectAt(conversion, "webhook");
  const hasWebhook = Object.keys(webhook).length > 0;
  if (strategy !== "Webhook") {
    return [
      ...oneOf("spec.conversion.strategy", strategy === "" ? "None" : strategy, ["None", "Webhook"]),
      ...(hasWebhook
        ? [forbidden("spec.conversion.webhookClientConfig", "should not be set when strategy is not set to Webhook")]
        : []),
    ];
  }
  const client = objectAt(webhook, "clientConfig");
  const versions = textsAt(webhook, "conversionReviewVersions");
  return [
    ...(Object.keys(client).length === 0
      ? [required("spec.conversion.webhookClientConfig", "required when strategy is set to Webhook")]
      : webhookAddress(client, "spec.conversion.webhookClientConfig")),
    ...reviewVersionErrors(versions, "spec.conversion.conversionReviewVersions"),
  ];
}

const approval = "api-approved.kubernetes.io";

/** Whether a group is reserved for Kubernetes, so that its CRDs need an API approval annotation. */
export function isProtectedGroup(group: string): boolean {
  return /(?:^|\.)(?:k8s\.io|kubernetes\.io)$/.test(group);
}

/** Classifies a CRD's `api-approved.kubernetes.io` annotation. */
export function approvalOf({ metadata }: KubernetesObject): "missing" | "approved" | "unapproved" | "invalid" {
  const value = metadata.annotations?.[approval] ?? "";
  if (value === "") return "missing";
  if (value.startsWith("unapproved")) return "unapproved";
  return /^https?:\/\/[^/]+/.test(value) ? "approved" : "invalid";
}

function approvalErrors(definition: KubernetesObject): FieldError[] {
  if (!isProtectedGroup(textAt(objectAt(definition, "spec"), "group"))) return [];
  const field = `metadata.annotations[${approval}]`;
  const see = "see https://github.com/kubernetes/enhancements/pull/1111";
  switch (approvalOf(definition)) {
    case "missing":
      return [required(field, `protected groups must have approval annotation "${approval}", ${see}`)];
    case "invalid": {
      const value = definition.metadata.annotations?.[approval] ?? "";
      const rule = `either a URL or a reason starting with "unapproved"`;
      return [
        invalid(field, value, `protected groups must have approval annotation "${approval}" with ${rule}, ${see}`),
      ];
    }
    default:
      return [];
  }
}

function labelErrors(field: string, value: string): FieldError[] {
  const problems = dns1035Label(value);
  return problems.length === 0 ? [] : [invalid(field, value, problems.join(","))];
}

function oneOf(field: string, value: string, words: readonly string[]): FieldError[] {
  if (value === "") return [required(field)];
  if (words.includes(value)) return [];
  const detail = `supported values: ${words
    .toSorted(byCodeUnit)
    .map((word) => JSON.stringify(word))
    .join(", ")}`;
  return [{ type: "FieldValueNotSupported", field, value, detail }];
}

function invalid(field: string, value: JsonValue, detail: string): FieldError {
  return { type: "FieldValueInvalid", field, value, detail };
}

function required(field: string, detail = ""): FieldError {
  return { type: "FieldValueRequired", field, detail };
}

function forbidden(field: string, detail: string): FieldError {
  return { type: "FieldValueForbidden", field, detail };
}

/** Returns the requested names, which may differ from the accepted ones. */
export function namesOf(definition: KubernetesObject): KindNames {
  const names = objectAt(objectAt(definition, "spec"), "names");
  return {
    plural: textAt(names, "plural"),
    singular: textAt(names, "singular"),
    kind: textAt(names, "kind"),
    listKind: textAt(names, "listKind"),
    shortNames: textsAt(names, "shortNames"),
  };
}
