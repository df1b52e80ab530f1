import { readFileSync } from "node:fs";
import type { Command, Option } from "commander";
import { expect, test } from "vitest";
import { createProgram } from "../../packages/cli/src/command.ts";
import { loadCommands } from "../../packages/cli/src/main.ts";
import { findBreaks } from "../../scripts/api-breaks.mjs";
import { commandLines } from "../../scripts/command-lines.ts";
import { streams } from "../support/dev-run.ts";

const report = readFileSync(new URL("api/commands.txt", import.meta.url), "utf8")
  .trimEnd()
  .split(/\r?\n/);
const commands = await loadCommands([]);

/** Returns what the API check says once `change` has edited the flags of `serve`. */
function breaksAfter(change: (options: readonly Option[]) => Option[]): string[] {
  const program = createProgram(commands, streams(".").host, async () => {});
  const serve = program.commands.find((command) => command.name() === "serve") as Command;
  Object.assign(serve, { options: change(serve.options) });
  return findBreaks(report, commandLines(program), new Set());
}

test.for([
  ["a flag of serve", "--tls-cert-file <file>"],
  ["a hidden flag of serve", "--profiling [value]"],
])("the removal of %s is a break", ([, removed]) => {
  expect(breaksAfter((options) => options.filter(({ flags }) => flags !== removed))).toEqual([
    `gone or changed: slipway serve ${removed}`,
  ]);
});

test("another default is a break", () => {
  const moved = (option: Option) => (option.long === "--secure-port" ? option.default(8443) : option);
  expect(breaksAfter((options) => options.map(moved))).toEqual([
    "gone or changed: slipway serve --secure-port <number> defaults to 443",
  ]);
});
