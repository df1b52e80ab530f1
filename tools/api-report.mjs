// @ts-check
/** Compares the built packages with the report in tests/compat/api. With --update, rewrites the report. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { createProgram } from "../packages/cli/dist/command.js";
import { loadCommands } from "../packages/cli/dist/main.js";
import { findBreaks } from "../scripts/api-breaks.mjs";
import { importTypeScript } from "../scripts/run-typescript.mjs";
import { exportLines } from "./api-lines.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const { update, compatible } = parseArgs({
  options: { update: { type: "boolean" }, compatible: { type: "boolean" } },
}).values;
const folder = join(root, "tests/compat");
/** @param {string} path */
const readLines = (path) => (existsSync(path) ? readFileSync(path, "utf8").split(/\r?\n/).filter(Boolean) : []);

const { commandLines } = await importTypeScript(join(root, "scripts/command-lines.ts"));
const host = /** @type {import("../packages/cli/dist/host.js").CliHost} */ ({ cwd: root, env: {} });
const program = createProgram(await loadCommands([]), host, async () => {});

const ours = new Set(readLines(join(folder, "accepted.txt")).map((line) => line.split(" ")[1] ?? ""));
const reports = [...exportLines(root), /** @type {const} */ (["commands", commandLines(program)])].map(
  ([name, lines]) => {
    const path = join(folder, "api", `${name}.txt`);
    return { path, before: readLines(path), after: [...lines].sort((a, b) => (a < b ? -1 : 1)) };
  },
);
// Compared as a whole, because a declaration may move to another package.
const before = reports.flatMap((report) => report.before);
const after = reports.flatMap((report) => report.after);
const breaks = findBreaks(before, after, ours);

if (breaks.length > 0 && !(update && compatible)) {
  process.stdout.write(`${breaks.join("\n")}

Programs written against a release must keep working. Restore these, with an adapter in compat/ if necessary.
If they were never released, or every such program still compiles and runs: npm run api -- --compatible
`);
  process.exitCode = 1;
} else if (update) {
  for (const report of reports) {
    if (report.after.length === 0) rmSync(report.path, { force: true });
    else writeFileSync(report.path, `${report.after.join("\n")}\n`);
  }
  process.stdout.write("Updated tests/compat/api.\n");
} else {
  const known = new Set(before);
  const added = after.filter((line) => !known.has(line)).length;
  process.stdout.write(`All ${before.length} lines of the API report hold.\n`);
  if (added > 0) process.stdout.write(`It lacks ${added} new ones. Run npm run api, and commit tests/compat/api.\n`);
  if (added > 0) process.exitCode = 1; // or they could vanish unnoticed after a release
}
