import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { readRegularFile } from "@slipway/inputs";
import { type Spelling, spellingsOf } from "@slipway/inputs/import";
import {
  formatJson,
  isJsonObject,
  type JsonObject,
  JsonSyntaxError,
  objectAt,
  parseJson,
  SlipwayError,
  textAt,
  valueAt,
} from "@slipway/objects";
import { readYamlDocuments } from "@slipway/objects/yaml";
import { mergeValues, parseValues } from "../charts/release-values.ts";
import { findRequiredValues, type RequiredValue } from "./required-values.ts";
import { valuesSchema } from "./values-schema.ts";

interface DefineOptions {
  /** @default from the name of the chart */
  readonly kind?: string | undefined;
  readonly cwd: string;
  report(severity: "note" | "warning", message: string): void;
}

/** Returns an ApplicationDefinition whose schema allows only the values that the chart in `folder` declares. */
export async function defineChart(
  folder: string,
  { kind: chosenKind, cwd, report }: DefineOptions,
): Promise<JsonObject> {
  const read = async (name: string): Promise<string | undefined> => {
    const path = resolve(cwd, folder, name);
    return existsSync(path) ? readRegularFile(path) : undefined;
  };
  const chart = parseValues((await read("Chart.yaml")) ?? "", join(folder, "Chart.yaml"));
  const name = textAt(chart, "name");
  if (name === "" || chart.type === "library") {
    const fact = name === "" ? "there is no Chart.yaml with a name" : "a library chart cannot be installed";
    throw new SlipwayError(`${folder}: ${fact}. Name the folder of an application chart.`, { code: "READ_FAILED" });
  }
  const kind = chosenKind ?? name.replace(/(?:^|[^A-Za-z0-9]+)(.?)/g, (_all, first: string) => first.toUpperCase());
  if (!/^[A-Z][A-Za-z0-9]{0,40}$/.test(kind)) {
    const rule = "a capital letter and at most 40 more letters and digits";
    throw new SlipwayError(`"${kind}" cannot be a kind. Pass --kind with ${rule}.`, { code: "USAGE" });
  }
  const warn = (text: string): void => report("warning", text);
  const schemaFile = join(folder, "values.schema.json");
  const declared = parseSchema((await read("values.schema.json")) ?? "{}", schemaFile);
  const { values, spellingOf } = readDefaults((await read("values.yaml")) ?? "", join(folder, "values.yaml"), warn);
  const { schema, leftOut } = valuesSchema(values, declared, spellingOf);
  const description = textAt(chart, "description");
  const singular = kind.toLowerCase();
  const definition = {
    apiVersion: "cozystack.io/v1alpha1",
    kind: "ApplicationDefinition",
    metadata: { name: singular },
    spec: {
      application: {
        kind,
        singular,
        plural: pluralOf(singular),
        openAPISchema: `${formatJson({ ...(description && { description }), ...schema }, true)}\n`,
      },
      release: { prefix: `${singular}-`, chartRef: { kind: "OCIRepository", name, namespace: "cozy-system" } },
    },
  };
  if (leftOut.length > 0) {
    report(
      "note",
      `tenants cannot set these values, because the chart does not tell their shape: ${leftOut.toSorted().join(", ")}`,
    );
  }
  for (const required of await findRequiredValues(resolve(cwd, folder), values, declared)) {
    warn(describeRequired(required, folder, schema));
  }
  if (declared.additionalProperties === false && objectAt(declared, "properties")._cluster === undefined) {
    warn(`${schemaFile} refuses the values _cluster and _namespace, which a platform may add. Declare them there.`);
  }
  return definition;
}

/** Several documents are merged in their order, as Helm 4 does. */
function readDefaults(
  text: string,
  file: string,
  warn: (text: string) => void,
): { readonly values: JsonObject; readonly spellingOf: (path: string) => Spelling } {
  const onDuplicateKey = (key: string, line: number): void =>
    warn(`${file}:${line}: the key ${JSON.stringify(key)} is repeated. Helm uses the last value.`);
  const documents = readYamlDocuments(text, { source: file, onDuplicateKey }).filter(({ value }) => value !== null);
  let values: JsonObject = {};
  for (const { value, line } of documents) {
    if (!isJsonObject(value)) {
      const problem = "the document is not a map. Write values as NAME: VALUE.";
      throw new SlipwayError(`${file}:${line}: ${problem}`, { code: "INVALID_YAML" });
    }
    values = mergeValues(values, value);
  }
  return { values, spellingOf: spellingsOf(text, documents) };
}

function describeRequired({ path, file }: RequiredValue, folder: string, schema: JsonObject): string {
  const fact = `${join(folder, file)} requires ${path}, which has no default`;
  const steps = path.split(".").flatMap((name) => ["properties", name]);
  return valueAt(schema, ...steps) === undefined
    ? `${fact}, and tenants cannot set it. Declare it in the definition's schema, or give it a default in values.yaml.`
    : `${fact}. Tenants must set it, unless you give it one in values.yaml.`;
}

function parseSchema(text: string, file: string): JsonObject {
  let problem = "it is not an object";
  try {
    const schema = parseJson(text);
    if (isJsonObject(schema)) return schema;
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    problem = error.message;
  }
  throw new SlipwayError(`${file}: ${problem}. Correct the JSON Schema.`, { code: "READ_FAILED" });
}

function pluralOf(singular: string): string {
  return /(?:[sxz]|[cs]h)$/.test(singular) ? `${singular}es` : `${singular.replace(/(?<![aeiou])y$/, "ie")}s`;
}
