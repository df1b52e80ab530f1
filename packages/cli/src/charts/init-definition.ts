/** `slipway definitions init` */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  formatJson,
  isJsonObject,
  type JsonObject,
  JsonSyntaxError,
  objectAt,
  parseJson,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { createFieldLocator } from "@slipway/objects/yaml";
import { readRegularFile } from "../definition-files.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { lintFiles } from "../lint/lint-files.ts";
import { formatData } from "../output/data.ts";
import { parseValues } from "./release-values.ts";
import { type Spelling, valuesSchema } from "./values-schema.ts";

export async function initDefinition(folder: string, chosenKind: string | undefined, host: CliHost): Promise<ExitCode> {
  const read = async (name: string): Promise<string | undefined> => {
    const path = resolve(host.cwd, folder, name);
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
  const valuesText = (await read("values.yaml")) ?? "";
  const schemaFile = join(folder, "values.schema.json");
  const declared = parseSchema((await read("values.schema.json")) ?? "{}", schemaFile);
  const valuesFile = join(folder, "values.yaml");
  const values = parseValues(valuesText, valuesFile, (key, line) =>
    host.stderr.write(
      `warning: ${valuesFile}:${line}: the key ${JSON.stringify(key)} is repeated. Helm uses the last value.\n`,
    ),
  );
  const { schema, leftOut } = valuesSchema(values, declared, spellingsOf(valuesText));
  const description = textAt(chart, "description");
  const singular = kind.toLowerCase();
  const text = formatData(
    {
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
    },
    "yaml",
  );
  host.stdout.write(text);
  if (leftOut.length > 0) {
    host.stderr.write(
      `note: tenants cannot set these values, because the chart does not tell their shape: ${leftOut.toSorted().join(", ")}\n`,
    );
  }
  if (declared.additionalProperties === false && objectAt(declared, "properties")._cluster === undefined) {
    host.stderr.write(
      `warning: ${schemaFile} refuses the values _cluster and _namespace, which a platform may add. Declare them there.\n`,
    );
  }
  const { diagnostics } = await lintFiles([{ file: "stdout", text }]);
  for (const { severity, message } of diagnostics) host.stderr.write(`${severity}: ${message}\n`);
  return diagnostics.some(({ severity }) => severity === "error") ? exitCodes.failure : exitCodes.success;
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

/** The comment of a key is the lines directly above it, at the key's own indentation. */
function spellingsOf(text: string): (path: string) => Spelling | undefined {
  const locate = createFieldLocator(text);
  const lines = text.split(/\r?\n/);
  return (field) => {
    if (field === "") return undefined;
    const { line, column } = locate({ line: 1, field });
    const start = `${" ".repeat(column - 1)}#`;
    const key = `${field.split(".").at(-1)}:`;
    const rest = lines[line - 1]?.slice(column - 1) ?? "";
    if (!rest.startsWith(key)) return undefined;
    const before = lines.slice(0, line - 1);
    const comment = before
      .slice(before.findLastIndex((each) => !each.startsWith(start)) + 1)
      .map((each) => each.replace(/^\s*#+\s*(?:-- )?/, ""))
      .join(" ")
      .trim();
    return { comment, isDecimal: /^\s+[-+]?\d+\.\d/.test(rest.slice(key.length)) };
  };
}
