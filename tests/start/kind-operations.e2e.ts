import { chmodSync, readFileSync, symlinkSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startProcess } from "../support/control-plane-process.ts";
import { findProgram } from "../support/find-program.ts";
import { blocksOf, runBlock } from "../support/guide-blocks.ts";
import { kindFolder } from "../support/kind-folder.ts";

const repository = resolve(import.meta.dirname, "../..");
const slipway = join(repository, "packages/cli/dist/bin.js");
const kubectl = findProgram("kubectl");

const guide = "back-up-and-restore.md";
const folder = kindFolder();
test.skipIf(kubectl === undefined)(`the commands of ${guide} work`, { timeout: 300_000 }, async () => {
  const cwd = folder.path;
  chmodSync(folder.write("bin/slipway", `#!/bin/sh\nexec "${process.execPath}" "${slipway}" "$@"\n`), 0o755);
  if (kubectl?.includes("/")) symlinkSync(resolve(kubectl), join(cwd, "bin/kubectl"));
  const run = async (text: string) => {
    const { isRefused, output } = await runBlock(text, cwd, `${join(cwd, "bin")}${delimiter}${process.env.PATH}`);
    expect(isRefused, text + output).toBe(false);
  };
  await run("mkdir project; cd project; slipway init --kind; mv * ..");
  symlinkSync(join(repository, "node_modules"), join(cwd, "node_modules"));
  const dev = await startProcess(process.execPath, [slipway, "dev", "--port", "0", "--no-definitions"], { cwd });
  onTestFinished(async () => void (await dev.stop("SIGTERM")));
  await run(`export KUBECONFIG=${dev.kubeconfig}`);
  const blocks = blocksOf(readFileSync(join(repository, "docs/guide", guide), "utf8"));
  expect(blocks.length).toBeGreaterThan(1);
  for (const { text } of blocks) await run(text);
});
