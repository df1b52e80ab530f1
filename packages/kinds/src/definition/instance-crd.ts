import {
  type GroupVersionKind,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  objectsAt,
  shorten,
  textAt,
  textsAt,
} from "@slipway/objects";
import { protectedByAnnotation } from "@slipway/objects/internal";
import { SpecResolver } from "../schema/resolve-spec.ts";
import { type Rename, servedSchema } from "../schema/served-schema.ts";
import { catalogNoteOf } from "./catalog-note.ts";
import type { KindSpec } from "./kind-definition.ts";
import { controllerStatusFields, readyColumns, revisionChangeSchema } from "./status-schema.ts";

/** Marks a CRD as the controller's. It takes over no other. */
export const crdLabel = "slipway/kind-definition";

/** On a CRD: every rename that it has served, as JSON. Held and undone revisions need them after they are dropped. */
const renamesAnnotation = "slipway/renames";

/**
 * Returns the CRD that serves a kind's instances.
 * @param present the CRD in the cluster. Its other versions stay listed but are not served, because stored objects and
 *   their managed fields may name them.
 */
export function instanceCrd(spec: KindSpec, present?: KubernetesObject): KubernetesObject {
  const { group, version, kind, plural, scope, schema, columns = [], catalog } = spec;
  const { formerVersions = [], renamed = [], shortNames, categories, scale } = spec;
  const specSchema = servedSchema(schema.spec, renamed, present && instancesServedBy(present).specSchema);
  // `required` and rules would apply to a status that the code has not written yet.
  const status = {
    type: "object",
    default: { observedGeneration: -1 }, // so that a new instance does not look ready
    properties: {
      revisionChange: revisionChangeSchema,
      ...objectAt(schema.status, "properties"),
      ...controllerStatusFields,
    },
  };
  // An instance may omit its spec only if an empty one is sure to be valid.
  const isRequired =
    textsAt(specSchema, "required").length > 0 ||
    ["x-kubernetes-validations", "minProperties", "allOf", "anyOf", "oneOf", "not"].some((name) => name in specSchema);
  const description = textAt(catalog, "description");
  const openAPIV3Schema = {
    ...(description === "" ? {} : { description }),
    ...catalogNoteOf(spec),
    type: "object",
    ...(isRequired ? { required: ["spec"] } : {}),
    properties: {
      // An API server does not check a value again that an update leaves as it is.
      ...(schema.name && { metadata: { type: "object", properties: { name: schema.name } } }),
      spec: isRequired ? specSchema : { default: {}, ...specSchema },
      status,
    },
  };
  const current = {
    name: version,
    served: true,
    storage: true,
    subresources: { status: {}, ...(scale && { scale }) },
    additionalPrinterColumns: readyColumns(columns),
    schema: { openAPIV3Schema },
  };
  // The server reads a stored object with the schema of the version that it was written in, so all share one.
  const former = formerVersions.map((name) => ({
    ...current,
    name,
    storage: false,
    deprecated: true,
    deprecationWarning: shorten(`${group}/${name} ${kind} is deprecated; use ${group}/${version} ${kind}`, 250),
  }));
  const dropped = objectsAt(present, "spec", "versions")
    .map((each) => textAt(each, "name"))
    .filter((name) => name !== version && !formerVersions.includes(name))
    .map((name) => ({ ...current, name, served: false, storage: false }));
  const renames = new Map([...renamesOf(present), ...renamed].map((each) => [`${each.from} ${each.to}`, each]));
  const annotations = {
    ...(renames.size > 0 && { [renamesAnnotation]: JSON.stringify([...renames.values()]) }),
    ...(spec.protectedBy && { [protectedByAnnotation]: spec.protectedBy }),
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: {
      name: `${plural}.${group}`,
      labels: { [crdLabel]: "true" },
      ...(Object.keys(annotations).length > 0 && { annotations }),
    },
    spec: {
      group,
      scope,
      names: { kind, plural, ...(shortNames && { shortNames }), ...(categories && { categories }) },
      versions: [current, ...former, ...dropped],
    },
  };
}

function renamesOf(crd: KubernetesObject | undefined): readonly Rename[] {
  try {
    const renames = objectsAt(JSON.parse(crd?.metadata.annotations?.[renamesAnnotation] ?? "[]"));
    return renames.map((each) => ({ from: textAt(each, "from"), to: textAt(each, "to") }));
  } catch {
    return [];
  }
}

const resolvers = new WeakMap<KubernetesObject, SpecResolver>();

export function specResolverOf(crd: KubernetesObject): SpecResolver {
  const resolver = resolvers.get(crd) ?? new SpecResolver(instancesServedBy(crd).specSchema, renamesOf(crd));
  resolvers.set(crd, resolver);
  return resolver;
}

export function servedVersions(crd: KubernetesObject): readonly string[] {
  return objectsAt(crd, "spec", "versions").flatMap((each) => (each.served === true ? textAt(each, "name") : []));
}

/** What a CRD of {@link instanceCrd} serves. */
export interface ServedInstances {
  readonly kind: GroupVersionKind;
  readonly isNamespaced: boolean;
  readonly specSchema: JsonObject;
}

export function instancesServedBy(crd: KubernetesObject): ServedInstances {
  const version = objectsAt(crd, "spec", "versions").find(({ storage }) => storage === true);
  return {
    kind: {
      group: textAt(crd, "spec", "group"),
      version: textAt(version, "name"),
      kind: textAt(crd, "spec", "names", "kind"),
    },
    isNamespaced: textAt(crd, "spec", "scope") === "Namespaced",
    specSchema: objectAt(version, "schema", "openAPIV3Schema", "properties", "spec"),
  };
}

/** The schema of a whole instance, in the version that is stored. */
export function rootSchemaOf(crd: KubernetesObject): JsonObject {
  const version = objectsAt(crd, "spec", "versions").find(({ storage }) => storage === true);
  return objectAt(version, "schema", "openAPIV3Schema");
}

function statusFieldsOf(crd: KubernetesObject): JsonObject {
  return objectAt(rootSchemaOf(crd), "properties", "status", "properties");
}

/** Whether a kind's CRD has a place for findings. One from version 0.1 may not, and stays in use while its definition is refused. */
export function storesFindings(crd: KubernetesObject): boolean {
  return "findings" in objectAt(statusFieldsOf(crd), "reconciled", "properties");
}

/** The schema of the status fields that a kind's own code writes. */
export function authorStatusSchema(crd: KubernetesObject): JsonObject {
  const own = Object.entries(statusFieldsOf(crd)).filter(
    ([name, schema]) =>
      !Object.hasOwn(controllerStatusFields, name) &&
      textAt(schema, "description") !== revisionChangeSchema.description,
  );
  return { type: "object", properties: Object.fromEntries(own) };
}
