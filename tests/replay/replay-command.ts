import { writeFileSync } from "node:fs";
import { basename, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { formatDifference } from "./difference.ts";
import {
  describeVerdict,
  judge,
  listedIn,
  pinsOf,
  readExpectedDifferences,
  reasonFor,
  withoutPassing,
  writeExpectedDifferences,
} from "./expected-differences.ts";
import { liveServer } from "./https-sender.ts";
import { mapBounded } from "./map-bounded.ts";
import { writePins } from "./pins.ts";
import { readRecordings } from "./read-recording.ts";
import type { Recording } from "./recording.ts";
import { countsOf, type FileResult, replayInProcess, replayOnServer } from "./replay-file.ts";
import { buildReport } from "./report.ts";
import { formatScoreboard, scoreboard } from "./scoreboard.ts";

const recordingsFolder = fileURLToPath(new URL("../recordings", import.meta.url));

const usage = `Usage: npm run tool -- replay/replay [OPTIONS] [DIR…]

Replays recordings, those of the project by default, and prints how many cases of each file are answered as recorded.
A folder may hold recordings of kube-apiserver, of kubectl and of cozystack-api.

  --differences       print every difference
  --scoreboard        also count the results of kube-apiserver's and cozystack-api's recordings by topic
  --report FILE       write counts and differences, grouped by cause, as JSON
  --kubeconfig FILE   against this server instead of one in process; only recordings of kube-apiserver and kubectl,
                      whose kinds it serves and whose namespaces it does not have. For recordings of kubectl it is
                      \`npm start -- --data EMPTY --definitions tests/recordings/kube/crds\`
  --prune             take off expected-differences.json what passes by now
  --pin               write to tests/recordings/pinned what we answer in the listed cases; read the diff before you commit
  --jobs N            how many files at once (default 4)

Exit code 1: a case differs that expected-differences.json does not list, or a listed one is not answered as pinned.
`;

export async function main(args: readonly string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      differences: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
      jobs: { type: "string", default: "4" },
      kubeconfig: { type: "string" },
      pin: { type: "boolean", default: false },
      prune: { type: "boolean", default: false },
      report: { type: "string" },
      scoreboard: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(usage);
    return 0;
  }
  const sets =
    positionals.length > 0
      ? positionals
      : ["kube", "built-in", "admission", "cozystack"].map((set) => `${recordingsFolder}/${set}`);
  const recordings = sets.flatMap((folder) => readRecordings(folder, nameOf(folder)));
  const expected = readExpectedDifferences();
  const files =
    values.kubeconfig === undefined
      ? await mapBounded(recordings, Number(values.jobs), (recording) =>
          replayInProcess(recording, { listed: listedIn(expected, recording.name) }),
        )
      : await replayAllOnServer(recordings, values.kubeconfig);
  if (values.prune) writeExpectedDifferences(withoutPassing(expected, files));
  if (values.pin) {
    for (const file of files) if (file.skipped === undefined) writePins(file.name, pinsOf(file, expected));
  }
  const verdicts = files.map((file) => ({ file, text: describeVerdict(judge(file, readExpectedDifferences())) }));
  for (const file of files) {
    process.stdout.write(lineOf(file));
    if (values.differences) process.stdout.write(differencesOf(file));
  }
  process.stdout.write(totalOf(files));
  if (values.scoreboard) {
    const scored = files.filter(({ name }) => /^(?:kube|cozystack)\//.test(name));
    process.stdout.write(`\n${formatScoreboard(scoreboard(scored))}`);
  }
  for (const { file, text } of verdicts) if (text !== "") process.stdout.write(`\n${file.name}:\n${text}\n`);
  if (values.report !== undefined) {
    const report = buildReport(files, (name, id) => reasonFor(expected, name, id));
    writeFileSync(values.report, `${JSON.stringify(report, undefined, 2)}\n`);
  }
  return verdicts.some(({ text }) => text !== "") ? 1 : 0;
}

/** One after the other: all of them see the same server. */
async function replayAllOnServer(recordings: readonly Recording[], kubeconfig: string): Promise<FileResult[]> {
  const server = liveServer(kubeconfig);
  try {
    return await mapBounded(recordings, 1, (recording) => replayOnServer(recording, server));
  } finally {
    server.close();
  }
}

/** What names of cases begin with: below the project's own recordings the path from there, else the folder's name. */
function nameOf(folder: string): string {
  const path = relative(recordingsFolder, resolve(folder)).replace(/\.jsonl$/, "");
  return path.startsWith("..") ? basename(folder, ".jsonl") : path;
}

function lineOf(file: FileResult): string {
  const { passed, total } = countsOf(file);
  const count = file.skipped === undefined ? `${passed}/${total}` : `${file.cases} skipped: ${file.skipped}`;
  return `${file.name.padEnd(36)} ${count}\n`;
}

function totalOf(files: readonly FileResult[]): string {
  const counts = files.map(countsOf);
  const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);
  const skipped = sum(files.map(({ skipped: why, cases }) => (why === undefined ? 0 : cases)));
  const all = `${sum(counts.map(({ passed }) => passed))}/${sum(counts.map(({ total }) => total))}`;
  return `${"in all".padEnd(36)} ${all}${skipped === 0 ? "" : `, ${skipped} skipped`}\n`;
}

function differencesOf({ results }: FileResult): string {
  return results
    .filter(({ outcome }) => outcome === "failed")
    .map(({ id, about, request, differences }) =>
      [`  ${id} (${about}) ${request}`, ...differences.map(formatDifference), ""].join("\n"),
    )
    .join("");
}
