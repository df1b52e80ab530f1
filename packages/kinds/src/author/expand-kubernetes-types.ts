/** Puts the JSON Schemas of Kubernetes' own types where `kubernetesType` has left their names. */
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";
import { type Descriptions, findType, loadDescriptions, type TypeField } from "@slipway/objects/kubernetes";
import { type Description, KUBERNETES_TYPE } from "../guest/protocol.ts";
import { Unsupported } from "../schema/merge.ts";

const text = { type: "string" };
const time = { type: "string", format: "date-time" };
const open = { type: "object" };
const intOrString = { "x-kubernetes-int-or-string": true };

/** The types that are not structs. */
const simple: Readonly<Record<string, JsonObject>> = {
  string: text,
  bytes: text,
  bool: { type: "boolean" },
  int32: { type: "integer", format: "int32", minimum: -(2 ** 31), maximum: 2 ** 31 - 1 },
  int64: { type: "integer", format: "int64" },
  float64: { type: "number" },
  Time: time,
  MicroTime: time,
  Quantity: { ...intOrString, pattern: "^[+-]?([0-9]+[.]?[0-9]*|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$" },
  IntOrString: intOrString,
  FieldsV1: open,
  RawExtension: open,
};

export async function withKubernetesTypes<Given extends Pick<Description, "schemas" | "problems">>(
  description: Given,
): Promise<Given> {
  if (!JSON.stringify(description.schemas).includes(KUBERNETES_TYPE)) return description;
  const texts = await loadDescriptions();
  const problems = [...description.problems];
  const expand = (node: JsonValue | undefined, path: string): JsonValue | undefined => {
    if (isJsonArray(node)) return node.map((item) => expand(item, path) ?? null);
    if (!isJsonObject(node)) return node;
    const { [KUBERNETES_TYPE]: name, ...rest } = node;
    if (typeof name !== "string") {
      return Object.fromEntries(Object.entries(node).map(([key, part]) => [key, expand(part, `${path}.${key}`)]));
    }
    try {
      return { ...schemaOf(name, texts, []), ...rest };
    } catch (error) {
      if (!(error instanceof Unsupported)) throw error;
      problems.push(`${path.replace(/\.properties\./g, ".").replace(/\.items$/, "[*]")}: ${error.message}`);
      return open;
    }
  };
  const schemas = Object.entries(description.schemas).map(([name, schema]) => [name, expand(schema, name)]);
  return { ...description, schemas: Object.fromEntries(schemas), problems };
}

/**
 * The JSON Schema of one of Kubernetes' types.
 * @param above the types that contain this one
 */
function schemaOf(name: string, texts: Descriptions, above: readonly string[]): JsonObject {
  if (Object.hasOwn(simple, name)) return simple[name] as JsonObject;
  if (name.startsWith("[]")) return { type: "array", items: schemaOf(name.slice(2), texts, above) };
  if (above.includes(name) || name.startsWith("JSON")) {
    throw new Unsupported(`${above[0] ?? name} is recursive, which a schema cannot be. Use z.unknown().`);
  }
  const type = findType(name);
  if (type === undefined) throw new Unsupported(describeUnknown(name));
  const fields = [...type.fields].map(([key, field]) => {
    const schema = schemaOfField(field, texts.valuesOf(name, key), schemaOf(field.type, texts, [...above, name]));
    // With the descriptions of all nested fields, a pod's would fill the definition.
    return [key, above.length === 0 ? { ...schema, description: texts.of(name, key) } : schema];
  });
  const required = [...type.fields].flatMap(([key, { isRequired }]) => (isRequired ? [key] : []));
  return {
    type: "object",
    properties: { ...(type.isObject && { apiVersion: text, kind: text }), ...Object.fromEntries(fields) },
    ...(required.length > 0 && { required }),
    ...(type.isAtomic && { "x-kubernetes-map-type": "atomic" }),
  };
}

function schemaOfField(field: TypeField, values: readonly string[] | undefined, plain: JsonObject): JsonObject {
  // Go cannot tell an empty string from an absent one, so Kubernetes accepts it.
  const empty = !field.isRequired && (field.form === "value" || field.form === "always") ? [""] : [];
  const value = values === undefined ? plain : { ...plain, enum: [...new Set([...values, ...empty])] };
  if (field.form === "map") return { type: "object", additionalProperties: value };
  // No list gets keys: a CRD refuses the absent and repeated ones that Kubernetes tolerates, as in `env`.
  return field.form === "list" ? { type: "array", items: value } : value;
}

function describeUnknown(name: string): string {
  const short = name.slice(name.lastIndexOf(".") + 1);
  const meant = ["core.v1", "meta.v1", "apps.v1", "batch.v1", "networking.v1", "autoscaling.v2", "rbac.v1", "policy.v1"]
    .map((group) => `${group}.${short}`)
    .find((each) => findType(each) !== undefined);
  const advice =
    meant === undefined ? 'Write its group, version and name: "core.v1.Toleration".' : `Did you mean "${meant}"?`;
  return `Kubernetes has no type ${JSON.stringify(name)}. ${advice}`;
}
