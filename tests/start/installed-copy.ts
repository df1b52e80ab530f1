import { cp, mkdir, mkdtemp, readdir, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repository } from "./user.ts";

/** The repository with its packages installed and built, in a folder of its own: links to what is installed here. */
export async function installedCopy(): Promise<string> {
  const copy = await mkdtemp(join(tmpdir(), "slipway-guide-"));
  const entries = await readdir(repository, { withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ name }) => name);
  for (const path of [...files, "scripts", "examples", "packages"]) await copyOver(path, copy);
  await linkInstalled(copy);
  return copy;
}

/** With its times: they say whether a build is up to date. */
async function copyOver(path: string, copy: string): Promise<void> {
  await cp(join(repository, path), join(copy, path), {
    recursive: true,
    preserveTimestamps: true,
    filter: (source) => !/\/examples\/[^/]+\/dist$|\/node_modules\/\.vite$/.test(source),
  });
}

/** Our own packages are those of the copy; all others are links. */
async function linkInstalled(copy: string): Promise<void> {
  const modules = join(copy, "node_modules");
  await mkdir(join(modules, "@slipway"), { recursive: true });
  for (const name of await readdir(join(repository, "node_modules"))) {
    if (name === "@slipway" || name === "slipway" || name === ".cache") continue;
    if (name === ".package-lock.json" || name === ".slipway") await copyOver(join("node_modules", name), copy);
    else await symlink(join(repository, "node_modules", name), join(modules, name));
  }
  await symlink(copy, join(modules, "slipway"));
  for (const name of await readdir(join(repository, "packages"))) {
    await symlink(join(copy, "packages", name), join(modules, "@slipway", name));
  }
}
