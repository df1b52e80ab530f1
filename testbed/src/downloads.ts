import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { MachineLacksError } from "./errors.ts";
import { cacheFolder } from "./program-cache.ts";
import { runProgram } from "./run-program.ts";

/**
 * Unpacks packages of conda-forge into the cache, and resolves to the folder with their programs.
 *
 * @throws {MachineLacksError} if they are not in the cache, and there is no micromamba.
 */
export async function ensureCondaPackages(packages: readonly string[], signal?: AbortSignal): Promise<string> {
  if (!isOnPath("micromamba") && !existsSync(folderOf(packages)))
    throw new MachineLacksError([`micromamba, to download ${packages.join(", ")}`]);
  const root = await unpackOnce(packages, async (target) => {
    const source = ["--override-channels", "--channel", "conda-forge"];
    await runProgram("micromamba", ["create", "--yes", "--prefix", target, ...source, ...packages], { signal });
  });
  return join(root, "bin");
}

/** The versions of Node that are tested beside the one that runs the tests. */
export const nodeVersions = { image: "24.16.0", newest: "26.10.0" } as const;

/** Resolves to the folder with `node` and `npm` of a version. */
export function ensureNodeJs(version: string, signal?: AbortSignal): Promise<string> {
  return ensureCondaPackages([`nodejs==${version}`], signal);
}

/** Fills a folder of the cache unless it is there. The folder appears whole, so several runs may try at once. */
export async function unpackOnce(
  packages: readonly string[],
  unpack: (target: string) => Promise<void>,
  doing = "Downloading",
): Promise<string> {
  const folder = folderOf(packages);
  if (existsSync(folder)) return folder;
  process.stderr.write(`  ${doing} ${packages.join(", ")} …\n`);
  await mkdir(cacheFolder(process.env), { recursive: true });
  const unfinished = await mkdtemp(`${folder}-`);
  try {
    await unpack(join(unfinished, "root"));
    await rename(join(unfinished, "root"), folder);
  } catch (error) {
    if (!existsSync(folder)) throw error;
  } finally {
    await rm(unfinished, { recursive: true, force: true });
  }
  return folder;
}

function folderOf(packages: readonly string[]): string {
  const hash = createHash("sha256").update(packages.join()).digest("hex").slice(0, 12);
  return join(cacheFolder(process.env), `${process.platform}-${process.arch}-packages-${hash}`);
}

export function isOnPath(program: string): boolean {
  return (process.env.PATH ?? "").split(delimiter).some((folder) => existsSync(join(folder, program)));
}
