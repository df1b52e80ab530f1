/** Makes up a short instance that a cluster accepts. */
import { type JsonObject, type KubernetesObject, objectAt } from "@slipway/objects";
import { instancesServedBy, rootSchemaOf } from "../definition/instance-crd.ts";
import { admit } from "../schema/admit.ts";
import { exampleOf } from "../schema/example-value.ts";
import { readSpecNames } from "../schema/served-schema.ts";
import { metadataSchema } from "./metadata-schema.ts";

export interface Example {
  readonly instance: JsonObject;
  /** Why a cluster would refuse the instance. A rule in CEL can ask for what no candidate has. */
  readonly problems: readonly string[];
}

export function exampleInstance(crd: KubernetesObject): Example {
  const {
    kind: { group, version, kind },
    specSchema,
  } = instancesServedBy(crd);
  const schemas = {
    name: objectAt(metadataSchema(rootSchemaOf(crd)), "properties", "name"),
    spec: readSpecNames(specSchema).schema,
  };
  const name = exampleOf(schemas.name);
  const spec = withSomeDefaults(objectAt(exampleOf(schemas.spec)), schemas.spec);
  return {
    instance: { apiVersion: `${group}/${version}`, kind, metadata: { name }, spec },
    problems: admit({ name, spec }, { type: "object", properties: schemas }).problems,
  };
}

/** An empty spec would show nothing, so it gets a few of its defaults. */
function withSomeDefaults(spec: JsonObject, schema: JsonObject): JsonObject {
  if (Object.keys(spec).length > 0) return spec;
  const defaults = Object.entries(objectAt(schema, "properties"))
    .map(([name, field]) => [name, objectAt(field).default] as const)
    .filter(([, value]) => value !== undefined && typeof value !== "object");
  return Object.fromEntries(defaults.slice(0, 3));
}
