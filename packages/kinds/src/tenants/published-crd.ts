/** Rebuilds a kind's CRD from the OpenAPI document, which every user of a cluster may read. */
import { type ApiResource, isJsonObject, type JsonObject, type KubernetesObject, objectAt } from "@slipway/objects";
import { readCatalogNote } from "../definition/catalog-note.ts";
import { readyColumns } from "../definition/status-schema.ts";

/**
 * The document has neither the limits of names nor the stored version, for which the cluster's preferred one stands.
 *
 * @param published the schema of `preferred`, which all `versions` of a kind share
 */
export function crdFromPublished(
  preferred: ApiResource,
  versions: readonly string[],
  published: JsonObject,
): KubernetesObject {
  const { group, kind, resource: plural, namespaced } = preferred;
  const { "x-kubernetes-group-version-kind": _, ...root } = withoutAdditions(published);
  const { spec, status } = objectAt(root, "properties");
  const { columns = [], fixedName, nameDescription } = readCatalogNote(root) ?? {};
  const name = { type: "string", description: nameDescription, ...(fixedName !== undefined && { enum: [fixedName] }) };
  const properties = { metadata: { type: "object", properties: { name } }, spec, status };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: namespaced ? "Namespaced" : "Cluster",
      names: { kind, plural },
      versions: versions.map((version) => ({
        name: version,
        served: true,
        storage: version === preferred.version,
        subresources: { status: {} },
        additionalPrinterColumns: readyColumns(columns),
        schema: { openAPIV3Schema: { ...root, properties } },
      })),
    },
  };
}

/** The server spells out the types of an int-or-string, and gives an embedded resource a reference to the schema of metadata. */
function withoutAdditions(node: JsonObject): JsonObject {
  const { items, additionalProperties, properties } = node;
  const fields = Object.entries(objectAt(properties)).map(([name, field]) => {
    const isReference = name === "metadata" && node["x-kubernetes-embedded-resource"] === true;
    return [name, isReference ? { type: "object" } : withoutAdditions(objectAt(field))];
  });
  return {
    ...node,
    ...(node["x-kubernetes-int-or-string"] === true && { anyOf: undefined }),
    ...(isJsonObject(items) && { items: withoutAdditions(items) }),
    ...(isJsonObject(additionalProperties) && { additionalProperties: withoutAdditions(additionalProperties) }),
    ...(properties !== undefined && { properties: Object.fromEntries(fields) }),
  };
}
