/** Debian's packages are unpacked and never installed, because an installation would start their servers. */
import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { unpackOnce } from "./downloads.ts";
import { runProgram } from "./run-program.ts";

interface Apt {
  readonly run: (program: string, ...args: string[]) => Promise<string>;
  /** Unpacks the packages, and those of their dependencies that the machine lacks. */
  readonly unpack: (packages: readonly string[]) => Promise<void>;
}

/** Unpacks packages into the cache, and resolves to the folder with their programs. */
export async function ensureDebianPackages(packages: readonly string[], signal?: AbortSignal): Promise<string> {
  const root = await unpackOnce(packages, async (target) => (await openApt(target, signal)).unpack(packages));
  return join(root, "usr/bin");
}

/** Prepares apt to unpack into `target`. It keeps its lists beside that folder. */
export async function openApt(target: string, signal: AbortSignal | undefined): Promise<Apt> {
  const downloads = join(target, "..", "apt");
  await mkdir(join(downloads, "partial"), { recursive: true });
  const settings = ["Dir::State::Lists", "Dir::Cache", "Dir::Cache::Archives"].map((name) => `${name}=${downloads}`);
  const options = [...settings, "Debug::NoLocking=true"].flatMap((setting) => ["-o", setting]);
  const run: Apt["run"] = (program, ...args) => runProgram(program, [...options, ...args], { signal });
  await run("apt-get", "update");
  return {
    run,
    async unpack(packages) {
      await run(
        "apt-get",
        "install",
        "--download-only",
        "--reinstall",
        "--no-install-recommends",
        "--yes",
        ...packages,
      );
      for (const name of await readdir(downloads)) {
        if (name.endsWith(".deb")) await runProgram("dpkg", ["--extract", join(downloads, name), target], { signal });
      }
    },
  };
}
