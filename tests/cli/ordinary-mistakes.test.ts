/** The script `check` of a new project. To save time, the compiler sees all mistakes at once, and the command runs in this process. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { main } from "@slipway/cli";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { streams } from "../support/dev-run.ts";
import { mistakes, soundKind } from "./ordinary-mistakes.ts";

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

const repository = resolve(import.meta.dirname, "../..");
const project = mkdtempSync(join(tmpdir(), "slipway-mistakes-"));
afterAll(() => rmSync(project, { recursive: true, force: true }));

const standIn = `import { defineStandIn } from "slipway/testing";
export default defineStandIn({ apiVersion: "acme.example/v1", kind: "Api" }, () => ({
  objects: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "team" }, data: { name: "checkout" } }],
}));`;

function write(name: string, text: string): void {
  mkdirSync(dirname(join(project, name)), { recursive: true });
  writeFileSync(join(project, name), text, { mode: 0o755 });
}

const runScript = () => spawnSync("npm", ["run", "--silent", "check"], { cwd: project, encoding: "utf8" });

let ofSoundKind: ReturnType<typeof runScript>;
let ofAllMistakes: ReturnType<typeof runScript>;

beforeAll(async () => {
  await main(["init", "--kind"], streams(project).host);
  write("node_modules/.bin/slipway", `#!/bin/sh\nexec node "${repository}/packages/cli/dist/bin.js" "$@"`);
  for (const name of ["slipway", "zod", "constructs", "@types", ".bin/tsc"])
    symlinkSync(join(repository, "node_modules", name), join(project, "node_modules", name));
  write("team.ts", standIn);
  write("sound/api.ts", soundKind);
  ofSoundKind = runScript();
  for (const [index, [, from, to]] of mistakes.entries()) write(`${index}/api.ts`, soundKind.replace(from, to));
  ofAllMistakes = runScript();
});

test("the script passes the sound kind in its subfolder, and fails with the mistakes", () => {
  expect(ofSoundKind.stdout + ofSoundKind.stderr).toMatch(/^\d+ objects .*0 warnings\n$/);
  expect(ofSoundKind.status).toBe(0);
  expect(ofAllMistakes.status).toBeGreaterThan(0);
});

/** What the script would print if this folder were the only one with a mistake. */
async function failureIn(folder: string): Promise<string> {
  const typeError = ofAllMistakes.stdout.split(/\n(?=\S)/).find((each) => each.startsWith(`${folder}/`));
  if (typeError !== undefined) return typeError;
  const { host, stdout, stderr } = streams(project);
  expect(await main(["check", "--strict", "--all-kinds", folder], host)).not.toBe(0);
  return stderr() + stdout();
}

test.for(mistakes)("the first message has the place and the cause: %s", async (mistake) => {
  const [, , , line, says] = mistake;
  const [first] = (await failureIn(String(mistakes.indexOf(mistake)))).split(/\n(?=\S)/);
  expect(first).toMatch(new RegExp(`api\\.ts[:(]${line}\\b`));
  expect(first).toMatch(says);
});
