/** What a chart and its subcharts say about their values. */
import type { ChartFiles } from "@slipway/kinds/helm";
import { byCodeUnit, isJsonObject, type JsonObject, objectAt, objectsAt, textAt } from "@slipway/objects";
import { mergeValues } from "@slipway/objects/internal";
import { decodeText } from "@slipway/objects/node";
import { readYamlDocuments } from "@slipway/objects/yaml";
import { spellingsOf } from "./values-spelling.ts";

export interface ChartValues {
  /** Among the files, with its slash. */
  readonly folder: string;
  /** `Chart.yaml`. */
  readonly metadata: JsonObject;
  /** With the defaults of the subcharts. */
  readonly defaults: JsonObject;
  /** `values.schema.json`, or `{}`. */
  readonly schema: JsonObject;
  /** The paths that templates and conditions name, such as `image.tag`. `values.yaml` often has them only in a comment. */
  readonly mentioned: readonly string[];
  /** Those of them that are outside comments and notes, also of subcharts, so that they may reach the output. */
  readonly read: readonly string[];
  /** By the key of their values. */
  readonly subcharts: ReadonlyMap<string, ChartValues>;
  describe(path: string): string;
}

/** @param folder that of the chart among `files`, with its slash */
export function readChartValues(files: ChartFiles, folder: string = topFolderOf(files)): ChartValues {
  const textOf = (name: string): string =>
    decodeText(files.get(folder + name) ?? Buffer.of(), { source: folder + name });
  const mapOf = (name: string): JsonObject => readMap(files.get(folder + name), folder + name);
  const names = [...files.keys()].filter((path) => path.startsWith(folder)).map((path) => path.slice(folder.length));
  const metadata = { ...mapOf("requirements.yaml"), ...mapOf("Chart.yaml") };
  const dependencies = objectsAt(metadata, "dependencies");
  const inner = names
    .flatMap((name) => /^charts\/[^/]+\/(?=Chart\.yaml$)/.exec(name) ?? [])
    .map((name) => readChartValues(files, folder + name));
  const subcharts = new Map(
    inner.flatMap((chart) => {
      const uses = dependencies.filter(({ name }) => name === chart.metadata.name);
      return (uses.length > 0 ? uses : [chart.metadata]).map((use) => [keyOfUse(use), chart]);
    }),
  );
  const missing = dependencies.find(({ name }) => !inner.some((chart) => chart.metadata.name === name));
  if (missing !== undefined && !folder.includes("/charts/")) {
    throw new Error(`its dependency ${missing.name} is not in charts/. Run helm dependency build, and pack it again.`);
  }
  const templates = names.filter((name) => name.startsWith("templates/"));
  const codeOf = (some: readonly string[]): string => some.map((name) => files.get(folder + name)).join("\n");
  const pathsIn = (code: string): string[] => code.match(/(?<=\.Values\.)\w+(?:\.\w+)*/g) ?? [];
  const conditions = dependencies.flatMap(conditionsOf);
  const code = codeOf(templates.filter((name) => name !== "templates/NOTES.txt"));
  const read = [
    ...pathsIn(code.replace(/\{\{-?\s*\/\*.*?\*\//gs, "")),
    ...conditions,
    ...[...subcharts].flatMap(([key, chart]) =>
      chart.read.map((path) => (chart.metadata.type === "library" || /^global\b/.test(path) ? path : `${key}.${path}`)),
    ),
  ];
  const mentioned = [
    ...pathsIn(codeOf(templates)),
    ...conditions,
    // A library's templates run with the values of the chart that calls them.
    ...inner.flatMap((chart) => (chart.metadata.type === "library" ? chart.mentioned : [])),
    ...(dependencies.some(({ tags }) => tags) ? ["tags"] : []),
    "global",
  ];
  const inherited = [...subcharts].map(([key, { defaults }]) => ({
    [key]: defaults,
    global: objectAt(defaults, "global"),
  }));
  const documents = documentsIn(files.get(`${folder}values.yaml`), `${folder}values.yaml`);
  let spellingOf: ReturnType<typeof spellingsOf> | undefined;
  return {
    folder,
    metadata,
    defaults: mergeValues(...inherited, merged(documents)),
    schema: parseSchema(textOf("values.schema.json"), folder),
    mentioned: [...new Set(mentioned)].sort(byCodeUnit),
    read: [...new Set(read)],
    subcharts,
    describe(path) {
      spellingOf ??= spellingsOf(textOf("values.yaml"), documents);
      return spellingOf(path).description;
    },
  };
}

type Documents = ReturnType<typeof readYamlDocuments>;

function documentsIn(content: Buffer | undefined, source: string): Documents {
  return readYamlDocuments(decodeText(content ?? Buffer.of(), { source }), { source, onDuplicateKey() {} });
}

function merged(documents: Documents): JsonObject {
  return mergeValues(...documents.map(({ value }) => value).filter(isJsonObject));
}

export function readMap(content: Buffer | undefined, source: string): JsonObject {
  return merged(documentsIn(content, source));
}

/** The key of a dependency's values. */
export function keyOfUse(dependency: JsonObject): string {
  return textAt(dependency, "alias") || textAt(dependency, "name");
}

export function conditionsOf(dependency: JsonObject): string[] {
  return textAt(dependency, "condition").match(/[^,\s]+/g) ?? [];
}

function topFolderOf(files: ChartFiles): string {
  return [...files.keys()].flatMap((each) => /^[^/]+\/(?=Chart\.yaml$)/.exec(each) ?? [])[0] ?? "";
}

function parseSchema(text: string, folder: string): JsonObject {
  try {
    return objectAt(JSON.parse(text || "{}"));
  } catch (cause) {
    throw new Error(`${folder}values.schema.json is not JSON: ${(cause as Error).message}`, { cause });
  }
}
