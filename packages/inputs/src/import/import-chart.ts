import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { chartsIn, formatChartUrl } from "@slipway/core/internal";
import { type ChartFiles, compressCode, withoutOuterReferences, writeTar } from "@slipway/kinds/helm";
import { byCodeUnit, type JsonObject, SlipwayError, textAt } from "@slipway/objects";
import { listFirst } from "@slipway/objects/internal";
import { readYamlDocuments } from "@slipway/objects/yaml";
import type { InputHost } from "../host.ts";
import { coreSpecifier } from "../program/libraries.ts";
import { findRenderedInput } from "../read/rendered-input.ts";
import { findWarnings, suggestSettings } from "./chart-advice.ts";
import { findHabits } from "./chart-habits.ts";
import { createTrial, readValues } from "./chart-trial.ts";
import { type ChartValues, readChartValues } from "./chart-values.ts";
import { compareWithEarlier, findEarlier, recordFileOf, recordOf } from "./earlier-chart.ts";
import { type ChartSource, loadChart, withoutUnused } from "./load-chart.ts";
import { Prober } from "./probe/prober.ts";
import { warnOfRandomOutput } from "./probe/random-output.ts";
import { warnOfSharedDefaults } from "./probe/shared-defaults.ts";
import { asUsedByParent, unusedFolders, usesByParent, withoutSubcharts } from "./subcharts.ts";
import { docComment, importLine } from "./type-text.ts";
import { valuesType } from "./values-type.ts";

interface ChartImportOptions extends ChartSource {
  /** The folder of the generated files. */
  readonly output: string;
  /** Files with values for the trial renders. The module does not hold them. @default none */
  readonly values?: readonly string[] | undefined;
  /** Receives the module before the chart is examined, which can take a while. */
  readonly onModule?: ((module: Omit<ChartModule, "advice">) => Promise<void>) | undefined;
  /** Receives the number of trial renders after each one. */
  readonly onProgress?: ((renders: number) => void) | undefined;
}

interface ChartModule {
  /** It has no version, so that the next one replaces it. */
  readonly file: string;
  readonly text: string;
  /** How to use the class in a kind, as lines to print. */
  readonly advice: string;
  /** The file that keeps the earlier version, to be written first. Without a text, it is to be deleted. @default none */
  readonly earlier?: { readonly file: string; readonly text: string | undefined } | undefined;
}

const whereCuresAre = "The usual cures are in Slipway's manual: docs/reference/chart-cures.md";

export function isChart(path: string, { repo }: ChartSource, cwd: string): boolean {
  return findRenderedInput(path, cwd, { repo })?.type === "chart";
}

/**
 * Makes the module that holds a chart, its class and the type of its values.
 *
 * @throws {SlipwayError} `READ_FAILED` if the chart cannot be read, or helm is missing.
 */
export async function importChart(path: string, options: ChartImportOptions, host: InputHost): Promise<ChartModule> {
  const values = readValues(options.values ?? [], host.cwd);
  try {
    return await convert(findRenderedInput(path, host.cwd)?.path ?? path, values, options, host);
  } catch (cause) {
    host.interrupted.throwIfAborted();
    const mayBeMistyped = !path.includes("://") && options.repo === undefined && !existsSync(resolve(host.cwd, path));
    const start = mayBeMistyped ? "cannot be read. Check the path. As a chart in a repository: " : "";
    throw new SlipwayError(`${path}: ${start}${(cause as Error).message}`, { code: "READ_FAILED", cause });
  }
}

/** Whether the output has a module of the chart in this folder. If the chart's name cannot be read, that of any chart counts. */
export function wasImported(path: string, { output }: ChartImportOptions, cwd: string): boolean {
  const folder = resolve(cwd, output);
  const name = readChartName(resolve(cwd, findRenderedInput(path, cwd)?.path ?? path, "Chart.yaml"));
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((file) => (name === "" ? file.endsWith(".ts") : file === `${wordsOf(name).join("-")}.ts`))
    .some((file) => holdsChart(resolve(folder, file)));
}

function readChartName(source: string): string {
  try {
    return textAt(readYamlDocuments(readFileSync(source, "utf8"), { source })[0]?.value, "name");
  } catch {
    return "";
  }
}

function wordsOf(name: string): string[] {
  return name.match(/[A-Za-z\d]+/g) ?? ["chart"];
}

function holdsChart(module: string): boolean {
  return chartsIn(readFileSync(module, "utf8")).length > 0;
}

async function convert(
  path: string,
  values: JsonObject,
  options: ChartImportOptions,
  host: InputHost,
): Promise<ChartModule> {
  // Helm packs subcharts in any order, which the advice should not follow.
  const loaded = new Map([...(await loadChart(path, options, host))].sort(([a], [b]) => byCodeUnit(a, b)));
  const own = readChartValues(loaded);
  if (own.metadata.type === "library") throw new Error("a library chart has no objects. Import a chart that uses it.");
  const words = wordsOf(String(own.metadata.name));
  const [file, label] = [`${words.join("-")}.ts`, `${words.join("-")}-${own.metadata.version}`];
  const target = resolve(host.cwd, options.output, file);
  if (existsSync(target) && !holdsChart(target)) {
    throw new Error(`${target} exists, and is not an imported chart. Choose another folder with --output.`);
  }

  const warn = (text: string): void => host.warn(`${label}: ${text}`);
  const files = options.repo === undefined ? withParentValues(loaded, own, resolve(host.cwd, path), warn) : loaded;
  const chart = files === loaded ? own : { ...readChartValues(files), describe: own.describe };
  const references = new Set<string>();
  const kept = withoutOuterReferences(withoutUnused(files), (_, url) => references.add(url));
  if (references.size > 0) {
    warn(
      `values.schema.json refers to ${listFirst([...references], 3)}. A render downloads nothing, so each such reference is removed, and its values are not checked.`,
    );
  }
  const archive = formatChartUrl(label, Buffer.from(compressCode(writeTar(kept))).toString("base64"));
  const trial = createTrial(values, host, options.onProgress);
  const result = await trial(kept);
  // Other values may cure any other failure.
  if (typeof result === "string" && /\bparse error (?:at|in) \(/.test(result)) throw new Error(result);
  const output = typeof result === "string" ? undefined : result;
  const name = words
    .map((word) => word.replace(/^./, (first) => first.toUpperCase()))
    .join("")
    .replace(/^(?:\d|Object$)/, "Chart$&");
  const text = moduleText(name, chart, archive, coreSpecifier(resolve(host.cwd, options.output)));
  const earlier = findEarlier(join(options.output, file), { files: kept, chart, archive }, host.cwd);
  // The record lets an import that is interrupted from here on be repeated.
  await options.onModule?.({
    file,
    text,
    earlier: earlier && { file: recordFileOf(file), text: recordOf(earlier, false) },
  });

  const version = { files: kept, chart, trial, given: values };
  const prober = output && new Prober({ ...version, output });
  const [comparison, ...warnings] = await Promise.all([
    compareWithEarlier({ ...version, prober }, earlier, join(options.output, file)),
    prober ? warnOfSharedDefaults(prober) : [],
    prober ? warnOfRandomOutput(prober) : [],
    findWarnings(withoutSubcharts(files, unusedFolders(chart, values))),
    prober
      ? findHabits(prober)
      : [`it does not render with ${options.values ? "these" : "its default"} values: ${result}`],
  ]);
  for (const warning of warnings.flat()) warn(warning);
  const cures = warnings.flat().length > 0 || comparison.lines.length > 1 ? `\n${whereCuresAre}\n` : "";
  const upgrade = comparison.lines.length > 0 ? `\n${comparison.lines.join("\n")}\n` : "";

  const advice = output
    ? [
        `With ${options.values ? "these" : "the default"} values, a kind that uses the class ${name} needs:`,
        ...suggestSettings(output.objects),
      ].join("\n  ")
    : `To see what a kind that uses the class ${name} needs, import it with --values that it accepts.`;
  return {
    file,
    text,
    advice: `${upgrade}${cures}\n${advice}\n`,
    earlier: { file: recordFileOf(file), text: comparison.record },
  };
}

/** A subchart that is imported from its parent's folder renders what it rendered there. */
function withParentValues(
  files: ChartFiles,
  chart: ChartValues,
  path: string,
  warn: (text: string) => void,
): ChartFiles {
  const [use, ...others] = usesByParent(path, textAt(chart.metadata, "name"));
  if (use === undefined) return files;
  if (others.length > 0) {
    const keys = [use, ...others].map(({ key }) => key).join(", ");
    warn(
      `its parent uses it several times: ${keys}. The class has neither those names nor what the parent's values.yaml sets below them and below global, so pass that as values.`,
    );
    return files;
  }
  const taken = [...(use.key === chart.metadata.name ? [] : [`the name ${use.key}`]), ...Object.keys(use.values)];
  if (taken.length === 0) return files;
  warn(
    `the class keeps its parent's values as defaults: ${listFirst(taken, 10)}. Also pass it what your kind has set below ${use.key} and global.`,
  );
  return asUsedByParent(files, chart, use);
}

function moduleText(name: string, chart: ChartValues, archive: string, core: string): string {
  const { metadata } = chart;
  const description = `The Helm chart ${metadata.name} ${metadata.version}. ${textAt(metadata, "description")}`;
  return `${importLine("{ defineHelmChart, type HelmChartClass as $Class, type ImportedChart as $Chart }", core)}
export type ${name}Values = ${valuesType(chart)};

export type ${name} = $Chart;

${docComment(description, "")}export const ${name}: $Class<${name}Values> = /* @__PURE__ */ defineHelmChart(
  "${archive}",
);
`;
}
