import {
  type GroupVersionKind,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
} from "@slipway/objects";
import type { KindSpec } from "./kind-definition.ts";
import { controllerStatusFields, readyColumns } from "./status-schema.ts";

/** Marks a CRD as the controller's. It takes over no other. */
export const crdLabel = "slipway/kind-definition";

/**
 * Returns the CRD that serves a kind's instances.
 *
 * @param present the CRD in the cluster. Its other versions stay listed but unserved, as Kubernetes demands.
 */
export function instanceCrd(spec: KindSpec, present?: KubernetesObject): KubernetesObject {
  const { group, version, kind, plural, scope, schema, columns = [], catalog } = spec;
  // `required` and rules would apply to a status that the code has not written yet.
  const status = {
    type: "object",
    default: { observedGeneration: -1 }, // so that a new instance does not look ready
    properties: { ...objectAt(schema.status, "properties"), ...controllerStatusFields },
  };
  // An instance may omit its spec only if an empty one is sure to be valid.
  const isRequired =
    textsAt(schema.spec, "required").length > 0 ||
    ["x-kubernetes-validations", "minProperties", "allOf", "anyOf", "oneOf", "not"].some((name) => name in schema.spec);
  const description = textAt(catalog, "description");
  const openAPIV3Schema = {
    ...(description === "" ? {} : { description }),
    type: "object",
    ...(isRequired ? { required: ["spec"] } : {}),
    properties: { spec: isRequired ? schema.spec : { default: {}, ...schema.spec }, status },
  };
  const former = objectsAt(present, "spec", "versions")
    .filter(({ name }) => name !== version)
    .map((each) => ({ ...each, served: false, storage: false }));
  const current = {
    name: version,
    served: true,
    storage: true,
    subresources: { status: {} },
    additionalPrinterColumns: readyColumns(columns),
    schema: { openAPIV3Schema },
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}`, labels: { [crdLabel]: "true" } },
    spec: { group, scope, names: { kind, plural }, versions: [current, ...former] },
  };
}

/** What a CRD of {@link instanceCrd} serves. */
export interface ServedInstances {
  readonly kind: GroupVersionKind;
  readonly isNamespaced: boolean;
  readonly specSchema: JsonObject;
}

export function servedBy(crd: KubernetesObject): ServedInstances {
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

/** The schema of the status fields that a kind's own code writes. */
export function authorStatusSchema(crd: KubernetesObject): JsonObject {
  const version = objectsAt(crd, "spec", "versions").find(({ storage }) => storage === true);
  const all = objectAt(version, "schema", "openAPIV3Schema", "properties", "status", "properties");
  const own = Object.entries(all).filter(([name]) => !Object.hasOwn(controllerStatusFields, name));
  return { type: "object", properties: Object.fromEntries(own) };
}
