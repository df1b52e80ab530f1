import { type JsonObject, objectAt, objectsAt } from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";

const dnsLabel = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const textMap = { type: "object", nullable: true, additionalProperties: { type: "string", nullable: true } };

/** The structural schema of an instance's metadata. The CRD's schema, `root`, has only the author's rules for the name. */
export function metadataSchema(root: JsonObject): JsonObject {
  const name = objectAt(root, "properties", "metadata", "properties", "name");
  const subdomain = { maxLength: 253, pattern: `^${dnsLabel}(\\.${dnsLabel})*$` };
  const allFields = [...(findType("meta.v1.ObjectMeta")?.fields.keys() ?? [])];
  return {
    type: "object",
    anyOf: [{ required: ["name"] }, { required: ["generateName"] }],
    properties: {
      ...Object.fromEntries(allFields.map((field) => [field, { doNotSuggest: true }])),
      name: { type: "string", ...name, allOf: [...objectsAt(name, "allOf"), subdomain] },
      namespace: { type: "string", nullable: true, maxLength: 63, pattern: `^(${dnsLabel})?$` },
      labels: textMap,
      annotations: textMap,
    },
  };
}
