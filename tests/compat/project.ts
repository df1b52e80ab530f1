import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { thisCheckout } from "./releases.ts";

/** The folder lasts as long as the current test. */
export function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "slipway-kept-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

/** Writes text as it is, and anything else as JSON. */
export function writeFiles(folder: string, files: Readonly<Record<string, unknown>>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), typeof content === "string" ? content : JSON.stringify(content));
  }
}

/** Lets the files of a folder import the packages of a checkout. */
export function linkPackages(folder: string, checkout: string): void {
  rmSync(join(folder, "node_modules"), { force: true });
  symlinkSync(join(checkout, "node_modules"), join(folder, "node_modules"), "junction");
}

export interface CompileError {
  readonly file: string;
  /** The line, the column and TypeScript's code. */
  readonly place: string;
  readonly message: string;
}

const compilerOptions = {
  strict: true,
  noEmit: true,
  skipLibCheck: true,
  allowImportingTsExtensions: true,
  moduleDetection: "force",
  module: "node20",
  types: ["node"],
  lib: ["ESNext"],
};

/** Type-checks files against the packages of a checkout. */
export function compile(files: Readonly<Record<string, unknown>>, checkout: string): CompileError[] {
  const cwd = makeFolder();
  // A syntax error in any file keeps the compiler from checking types, which this file would show.
  const canary = { "canary.ts": 'const x: number = "text";' };
  writeFiles(cwd, { ...files, ...canary, "package.json": { type: "module" }, "tsconfig.json": { compilerOptions } });
  linkPackages(cwd, checkout);
  const args = [join(thisCheckout, "node_modules/typescript/bin/tsc"), "--pretty", "false"];
  const { stdout } = spawnSync(process.execPath, args, { cwd, encoding: "utf8", maxBuffer: 2 ** 28 });
  const errors = [...stdout.matchAll(/^(\S.*?)(\(\d+,\d+\): error TS\d+): (.*(?:\n .*)*)/gm)].map(
    ([, file = "", place = "", message = ""]) => ({ file, place, message }),
  );
  if (!errors.some(({ file }) => file in canary)) throw new Error(`The compiler has checked no types:\n${stdout}`);
  return errors.filter(({ file }) => !(file in canary));
}
