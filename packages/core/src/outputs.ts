import type { IConstruct } from "constructs";
import { Chart } from "./chart.ts";
import { Names } from "./names.ts";
import { isSortDisabled } from "./node/environment.ts";
import { ObjectDocument, type SynthDocument } from "./render.ts";
import { objectsOf } from "./synth.ts";

/** One object as it was written. */
export interface WrittenDocument extends SynthDocument {
  /** The YAML text, or `undefined` if formatting failed (which is reported as a problem). */
  readonly text?: string | undefined;
  /** The program's input, if it is plain data. `value` is the lazily built equivalent, sorted and without nulls. */
  readonly source?: Record<string, unknown> | undefined;
}

/** A file to be written. */
export interface SynthOutput {
  /** Relative to the output folder, with forward slashes. */
  readonly name: string;
  /** The file's documents, to be separated by `---`. Empty for an empty file. */
  readonly documents: readonly WrittenDocument[];
  /** The texts of all documents as one stream. Absent if one of them could not be formatted. */
  readonly yaml?: string | undefined;
  /** Literal contents to write instead of `documents`. */
  readonly text?: string | undefined;
}

/** A file that is rendered while it is written, so that no more than one object is in memory. */
export interface PlannedOutput extends Pick<SynthOutput, "name" | "text"> {
  /** Must be consumed once, before the next output is requested. */
  readonly documents: Iterable<SynthDocument>;
  /** Whether all documents come from ApiObjects rather than a chart's custom `toJson`. */
  readonly isOfObjects: boolean;
}

export interface OutputOptions {
  readonly charts: readonly IConstruct[];
  /** Whether charts depend on each other, so that file names get an index prefix. */
  readonly isIndexed: boolean;
  readonly extension: string;
  readonly recordConstructMetadata: boolean;
  /** Whether objects in different namespaces may share a file name. The last one then wins, as in cdk8s. */
  readonly sharesFiles: boolean;
}

type OutputMode = (options: OutputOptions) => Iterable<PlannedOutput>;

/** Indexed by `YamlOutputType`. Any other number writes nothing, as in cdk8s. */
const modes: readonly OutputMode[] = [filePerApp, filePerChart, filePerResource, folderPerChart];

/** Yields an App's output files in chart order. Objects are rendered lazily. */
export function* planOutputs(mode: number, options: OutputOptions): Generator<PlannedOutput> {
  yield* modes[mode]?.(options) ?? [];
  if (options.recordConstructMetadata) yield constructMetadata(options);
}

/** Returns the folders to create even if they stay empty. */
export function foldersOf(mode: number, options: OutputOptions): string[] {
  return modes[mode] === folderPerChart ? options.charts.map((chart, index) => chartName(chart, index, options)) : [];
}

/** Yields a chart's documents. Calls its `toJson` if that is overridden, and otherwise walks its objects. */
function* renderChart(chart: IConstruct): Generator<SynthDocument> {
  if (rendersItself(chart)) {
    for (const value of Object.values(chart.toJson())) yield { value, path: chart.node.path, construct: chart };
  } else {
    const sortKeys = !isSortDisabled();
    for (const object of objectsOf(chart)) yield new ObjectDocument(object, sortKeys);
  }
}

export function* renderCharts(charts: readonly IConstruct[]): Generator<SynthDocument> {
  for (const chart of charts) yield* renderChart(chart);
}

export function rendersItself(chart: IConstruct): chart is Chart {
  return (chart as Chart).toJson !== Chart.prototype.toJson;
}

function filePerApp({ charts, extension }: OutputOptions): PlannedOutput[] {
  if (charts.length === 0) return [];
  const isOfObjects = !charts.some(rendersItself);
  return [{ name: `app${extension}`, documents: renderCharts(charts), isOfObjects }];
}

function* filePerChart(options: OutputOptions): Generator<PlannedOutput> {
  for (const [index, chart] of options.charts.entries()) {
    const name = `${chartName(chart, index, options)}${options.extension}`;
    yield { name, documents: renderChart(chart), isOfObjects: !rendersItself(chart) };
  }
}

function* filePerResource({ charts, extension, sharesFiles }: OutputOptions): Generator<PlannedOutput> {
  const names = new ResourceNames(sharesFiles);
  for (const chart of charts) {
    for (const document of renderChart(chart)) {
      if (document.value === undefined) continue;
      const { kind, metadata } = document.value as { readonly kind: unknown; readonly metadata: NameAndNamespace };
      const name = `${names.take(kind, metadata)}${extension}`;
      yield { name, documents: [document], isOfObjects: !rendersItself(chart) };
    }
  }
}

/** In this mode, names come from the constructs rather than their output, and a chart's custom `toJson` is ignored. */
function* folderPerChart(options: OutputOptions): Generator<PlannedOutput> {
  for (const [index, chart] of options.charts.entries()) {
    const folder = chartName(chart, index, options);
    const names = new ResourceNames(options.sharesFiles);
    const sortKeys = !isSortDisabled();
    for (const object of objectsOf(chart)) {
      const name = `${folder}/${names.take(object.kind, object.metadata)}${options.extension}`;
      yield { name, documents: [new ObjectDocument(object, sortKeys)], isOfObjects: true };
    }
  }
}

function chartName(chart: IConstruct, index: number, { isIndexed }: OutputOptions): string {
  const name = Names.toDnsLabel(chart as Chart);
  return isIndexed ? `${String(index).padStart(4, "0")}-${name}` : name;
}

interface NameAndNamespace {
  readonly name?: unknown;
  readonly namespace?: unknown;
}

/** Assigns per-object file names within one folder. */
class ResourceNames {
  /** The namespace using each name. Names are lower-cased, because some file systems are case-insensitive. */
  readonly #taken = new Map<string, unknown>();
  readonly #sharesFiles: boolean;

  constructor(sharesFiles: boolean) {
    this.#sharesFiles = sharesFiles;
  }

  /** Returns `Kind.name`, as in cdk8s. Adds the namespace if an object in another namespace already has that name. */
  take(kind: unknown, metadata: NameAndNamespace): string {
    const short = fileNameOf(kind, metadata.name);
    if (this.#sharesFiles) return short;
    const key = short.toLowerCase();
    const { namespace } = metadata;
    if (!this.#taken.has(key)) this.#taken.set(key, namespace);
    const isOther = typeof namespace === "string" && this.#taken.get(key) !== namespace;
    return isOther ? fileNameOf(kind, namespace, metadata.name) : short;
  }
}

function fileNameOf(...parts: readonly unknown[]): string {
  return parts
    .map(String)
    .join(".")
    .replace(/[^0-9a-zA-Z-_.]/g, "");
}

/** Which construct each object comes from, for the tools that ask for it. */
function constructMetadata({ charts }: OutputOptions): PlannedOutput {
  const resources: Record<string, { path: string }> = {};
  for (const object of charts.flatMap(objectsOf)) resources[object.name] = { path: object.node.path };
  const text = JSON.stringify({ version: "1.0.0", resources });
  return { name: "construct-metadata.json", documents: [], isOfObjects: true, text };
}
