/** Holds what was written against Kubernetes' own documents: each schema has to be the published one, with the additions of the next version. */
import { isDeepStrictEqual } from "node:util";
import { kubernetesKinds, loadDescriptions, openApiSchemas } from "../../packages/objects/src/kubernetes/index.ts";
import { fetchSources, readSchemas, schemaOfValue } from "./sources.mjs";

export async function main(versions) {
  const [published, next] = versions.map((version) => readSchemas(fetchSources(version)["k8s.io/kubernetes"]));
  const types = kubernetesKinds().flatMap(({ type, verbs }) =>
    verbs.includes("list") ? [type, `${type}List`] : [type],
  );
  const schemas = openApiSchemas(types, await loadDescriptions());
  const wrong = [...schemas].filter(([name, schema]) => !matches(schema, published[name], next[name]));
  for (const [name] of wrong) console.error(`${name}: not as Kubernetes publishes it`);
  console.log(`${schemas.size} schemas compared, ${wrong.length} differ`);
  return wrong.length === 0 && schemas.size > 500 ? 0 : 1;
}

function matches(schema, published, next) {
  const own = structuredClone(schema);
  for (const [name, property] of Object.entries(next?.properties ?? {})) {
    if (own.properties?.[name] === undefined) return false;
    const value = schemaOfValue(own.properties[name]);
    if (value.enum && schemaOfValue(property).enum?.some((each) => !value.enum.includes(each))) return false;
    const before = published?.properties?.[name];
    if (before === undefined) delete own.properties[name];
    else if (value.enum) value.enum = value.enum.filter((each) => schemaOfValue(before).enum?.includes(each));
  }
  return published === undefined ? next !== undefined : isDeepStrictEqual(own, published);
}
