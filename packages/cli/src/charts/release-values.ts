/** The values of a release: `valuesFrom`, `values`, and the platform's own Secret. */
import type { CachedClient } from "@slipway/controller";
import { configMaps, secrets } from "@slipway/controller/kinds";
import {
  formatYamlDocument,
  getMember,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  type MutableJsonObject,
  objectAt,
  objectsAt,
  SlipwayError,
  setMember,
  textAt,
  valueAt,
} from "@slipway/objects";
import { readYamlDocuments } from "@slipway/objects/yaml";

export interface ReleaseValues {
  readonly merged: JsonObject;
  /** Helm's flags for the references with a `targetPath`, which override everything else. */
  readonly flags: readonly string[];
}

/**
 * @param onDuplicateKey lets the last value of a repeated key win, as in Helm
 * @throws {SlipwayError} `INVALID_YAML`
 */
export function parseValues(
  text: string,
  source: string,
  onDuplicateKey?: (key: string, line: number) => void,
): JsonObject {
  const [{ value } = { value: {} }, ...others] = readYamlDocuments(text, { source, onDuplicateKey });
  if (isJsonObject(value) && others.length === 0) return value;
  throw new SlipwayError(`${source}: values must be one YAML document that holds a map.`, { code: "INVALID_YAML" });
}

/** Maps are merged, and anything else is replaced. A null stays, because it tells Helm to drop a default. */
function mergeValues(base: JsonObject, next: JsonObject): JsonObject {
  const merged: MutableJsonObject = { ...base };
  for (const [name, value = null] of Object.entries(next)) {
    const present = getMember(base, name);
    setMember(merged, name, isJsonObject(present) && isJsonObject(value) ? mergeValues(present, value) : value);
  }
  return merged;
}

function textIn(object: KubernetesObject, key: string): string | undefined {
  const data = valueAt(object, "data", key);
  if (typeof data !== "string") return undefined;
  return object.kind === secrets.kind ? Buffer.from(data, "base64").toString() : data;
}

/** Returns a message instead if a reference cannot be resolved. */
export function valuesOf(release: KubernetesObject, cluster: Pick<CachedClient, "objects">): ReleaseValues | string {
  const { namespace = "" } = release.metadata;
  let merged: JsonObject = {};
  const flags: string[] = [];
  for (const reference of objectsAt(release, "spec", "valuesFrom")) {
    const [kind, name, targetPath] = [
      textAt(reference, "kind"),
      textAt(reference, "name"),
      textAt(reference, "targetPath"),
    ];
    const key = textAt(reference, "valuesKey") || "values.yaml";
    const problem = `could not resolve ${kind} chart values reference '${namespace}/${name}' with key '${key}'`;
    const object = cluster.objects(kind === secrets.kind ? secrets : configMaps).get(namespace, name);
    const text = object && textIn(object, key);
    if (text === undefined) {
      if (reference.optional === true) continue;
      return `${problem}: ${object === undefined ? "not found" : "key not found"}`;
    }
    if (targetPath !== "") {
      const quoted = /^(["'])(.*)\1$/s.exec(text)?.[2];
      flags.push(quoted === undefined ? `--set=${targetPath}=${text}` : `--set-string=${targetPath}=${quoted}`);
      continue;
    }
    try {
      merged = mergeValues(
        merged,
        parseValues(text, key, () => {}),
      );
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      return `${problem}: it is not a YAML map`; // the parser's message could quote a secret
    }
  }
  return { merged: mergeValues(merged, objectAt(release, "spec", "values")), flags };
}

const secretName = "cozystack-values";
const suppliedAnnotation = "slipway/platform-values";

/**
 * Keeps the Secret `cozystack-values` in the namespace of a release that refers to it. One that the user or a real Tenant
 * chart has made is left alone. That of a simulated Tenant keeps its `_namespace`, and gets the rest from `supplied`.
 */
export async function supplyPlatformValues(
  release: KubernetesObject,
  supplied: JsonObject,
  cluster: CachedClient,
): Promise<void> {
  const references = objectsAt(release, "spec", "valuesFrom");
  if (!references.some(({ kind, name }) => kind === secrets.kind && name === secretName)) return;
  const { namespace = "" } = release.metadata;
  const dataOf = (values: JsonObject): JsonObject => ({
    "values.yaml": Buffer.from(formatYamlDocument(values)).toString("base64"),
  });
  const present = cluster.objects(secrets).get(namespace, secretName);
  if (present === undefined) {
    const metadata = { namespace, name: secretName, annotations: { [suppliedAnnotation]: "true" } };
    await cluster.create({ apiVersion: "v1", kind: "Secret", metadata, data: dataOf(supplied) });
    return;
  }
  const { labels = {}, annotations = {} } = present.metadata;
  if ("meta.helm.sh/release-name" in annotations) return;
  let values = supplied;
  if ("helm.toolkit.fluxcd.io/name" in labels) {
    const simulated = parseValues(textIn(present, "values.yaml") ?? "", secretName);
    values = mergeValues(mergeValues(simulated, supplied), { _namespace: objectAt(simulated, "_namespace") });
  } else if (!(suppliedAnnotation in annotations)) return;
  if (textIn(present, "values.yaml") === formatYamlDocument(values)) return;
  await cluster.patch(present, [{ op: "add", path: "/data", value: dataOf(values) }]);
}
