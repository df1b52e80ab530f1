/** Compares a chart with the version that its import replaces, and keeps that version while another attempt could say more. */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { parseChartUrl } from "@slipway/core/internal";
import { type ChartOutput, unpackChart } from "@slipway/kinds/helm";
import { formatJson, type JsonValue, memberAt, textAt } from "@slipway/objects";
import { describeUpgrade } from "./chart-changes.ts";
import { readChartValues } from "./chart-values.ts";
import { Prober, withoutChecks } from "./probe/prober.ts";

type Version = Pick<Prober, "files" | "chart" | "trial" | "given">;
type Earlier = Pick<Version, "files" | "chart"> & { readonly archive: string };
type Next = Version & { readonly prober: Prober | undefined };

interface Comparison {
  readonly lines: readonly string[];
  /** The text of the file that keeps the earlier version. @default it is no longer needed */
  readonly record?: string;
}

/** The file that keeps the earlier version, for the module at this path. */
export function recordFileOf(module: string): string {
  return join(dirname(module), ".earlier", `${basename(module, ".ts")}.json`);
}

/** The text of that file. */
export function recordOf({ archive }: Earlier, isCompared: boolean): string {
  return `${formatJson({ format: 1, isCompared, archive })}\n`;
}

export async function compareWithEarlier(
  next: Next,
  earlier: Earlier | undefined,
  module: string,
): Promise<Comparison> {
  if (earlier === undefined) return { lines: [] };
  const [from, to] = [earlier, next].map(({ chart }) => chart.metadata.version);
  const kept = (lines: readonly string[], isCompared: boolean): Comparison => ({
    lines: [
      ...lines,
      `  To compare again, repeat the import with --values that ${isCompared ? "switch on what your kind uses" : "suit both versions"}.`,
      `  ${recordFileOf(module)} keeps ${from} for that. Delete it when you are done.`,
    ],
    record: recordOf(earlier, isCompared),
  });
  const output = await next.trial(earlier.files);
  const [before, after] = await Promise.all([
    proberOf({ ...next, ...earlier }, output),
    next.prober ?? proberOf(next, undefined),
  ]);
  if (typeof before === "string" || typeof after === "string") {
    const cause = typeof before === "string" ? `${from} does not render: ${before}` : `${to} does not render.`;
    return kept([`From ${from} to ${to}:`, `  Not compared, because ${cause.replace(/[\s\p{C}]+/gu, " ")}`], false);
  }
  const { lines, isComplete } = await describeUpgrade(before, after);
  if (typeof output === "string" || next.prober === undefined) return kept(lines, false);
  return isComplete ? { lines } : kept(lines, true);
}

/** A schema may refuse the values of the other version, so that none would suit both. */
async function proberOf(version: Version, tried: ChartOutput | string | undefined): Promise<Prober | string> {
  const output = typeof tried === "object" ? tried : await version.trial(withoutChecks(version.files));
  return typeof output === "string" ? output : new Prober({ ...version, output });
}

/**
 * The module's chart, unless that has the version of `next`, or was never compared with its own predecessor.
 *
 * @throws if the record has a newer format.
 */
export function findEarlier(module: string, next: Earlier, cwd: string): Earlier | undefined {
  const read = (file: string): string =>
    existsSync(resolve(cwd, file)) ? readFileSync(resolve(cwd, file), "utf8") : "";
  const record = parseRecord(read(recordFileOf(module)));
  if (Number(memberAt(record, "format")) > 1)
    throw new Error(`${recordFileOf(module)} has a newer format. Upgrade slipway, or delete that file.`);
  const [present, kept] = [/data:application\/gzip;[^"'`]+/.exec(read(module))?.[0], textAt(record, "archive")].map(
    (archive) => (archive && archive !== next.archive ? unpack(archive) : undefined),
  );
  const isSettled = memberAt(record, "isCompared") && present?.chart.metadata.version !== next.chart.metadata.version;
  return isSettled ? (present ?? kept) : (kept ?? present);
}

/** Importing again is the remedy for a damaged file, so that holds no chart. */
function unpack(archive: string): Earlier | undefined {
  try {
    const files = unpackChart(Buffer.from(parseChartUrl(archive).base64, "base64"));
    return { archive, files, chart: readChartValues(files) };
  } catch {
    return undefined;
  }
}

function parseRecord(text: string): JsonValue | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
