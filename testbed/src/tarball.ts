import { lstatSync, readFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { ensureArtifact, repository } from "./artifacts.ts";
import { runProgram } from "./run-program.ts";

export const quietNpm: Readonly<Record<string, string>> = {
  npm_config_prefer_offline: "true",
  npm_config_loglevel: "error",
};

/** No change to these files changes the package. */
const unpacked = /^(?:\.|bench\/|scripts\/suites\/|testbed\/|tests\/|tools\/)|\.test\.ts$/;

/** Resolves to the package that users install. It packs a copy of the working tree, because packing rewrites the build. */
export async function ensureTarball(signal?: AbortSignal): Promise<string> {
  const packed = (await listWorkingTree()).filter(
    (file) => !unpacked.test(file) && lstatSync(join(repository, file)).isFile(),
  );
  const inputs = packed.flatMap((file) => [file, readFileSync(join(repository, file))]);
  return ensureArtifact("slipway.tgz", inputs, async (file, folder) => {
    const sources = join(folder, "sources");
    await copyWorkingTree(sources);
    await cp(await pack(sources, signal), file);
  });
}

/** Runs `npm pack` in a clone, and resolves to the path of the tarball. */
export async function pack(clone: string, signal?: AbortSignal): Promise<string> {
  const printed = await runProgram("npm", ["pack"], { cwd: clone, env: quietNpm, signal });
  return join(clone, printed.trim().split("\n").at(-1) ?? "");
}

/** Copies what a fresh clone would have if everything were committed. */
export async function copyWorkingTree(target: string): Promise<void> {
  for (const file of await listWorkingTree())
    await cp(join(repository, file), join(target, file), { verbatimSymlinks: true });
}

async function listWorkingTree(): Promise<string[]> {
  const args = ["-c", "safe.directory=*", "ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const listed = (await runProgram("git", args, { cwd: repository })).split("\0").sort();
  return listed.filter((file) => lstatSync(join(repository, file), { throwIfNoEntry: false })?.isDirectory() === false);
}
