import { statSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { isPlanText } from "@slipway/deploy/is-plan-text";
import { byCodeUnit, type Compiled, SlipwayError } from "@slipway/objects";
import { readTextFile, readTextFileSync } from "@slipway/objects/node";
import type { InputHost } from "../host.ts";
import type { InputOptions } from "./options.ts";
import { parseManifests } from "./parse-manifests.ts";
import { stopIfInterrupted } from "./stop-if-interrupted.ts";

export async function readManifest(
  source: string,
  reading: Promise<string>,
  host: InputHost,
  options: InputOptions,
): Promise<readonly Compiled[]> {
  const { inspector } = options;
  try {
    const given = await reading;
    await stopIfInterrupted(host.interrupted);
    const text = /^(?:Pulled|Digest): /m.test(given)
      ? (await import("@slipway/core/internal")).withoutPreamble(given)
      : given;
    inspector?.read(source, text);
    return parseManifests(text, source, host, options);
  } catch (error) {
    if (inspector === undefined || !SlipwayError.isSlipwayError(error)) throw error;
    inspector.unreadable(source, error);
    return [];
  }
}

export function readManifestFile(source: string, host: InputHost, options: InputOptions): Promise<readonly Compiled[]> {
  return readManifest(source, readText(resolve(host.cwd, source), source), host, options);
}

export async function readManifestFolder(
  path: string,
  host: InputHost,
  options: InputOptions,
): Promise<readonly Compiled[]> {
  const { isRecursive = false, onlyNames } = options;
  const folder = resolve(host.cwd, path);
  const manifests = (await readdir(folder, { recursive: isRecursive })).sort(byCodeUnit).filter(isManifest);
  if (!isRecursive && !onlyNames) await tellUnread(folder, path, host);
  if (manifests.length === 0) {
    const message = `${path}: the folder has no manifests (*.yaml, *.yml, *.json). Pass -R to read subfolders.`;
    throw new SlipwayError(message, { code: "USAGE" });
  }
  const read: (readonly Compiled[])[] = [];
  for (const name of manifests) {
    const source = join(path, name);
    // A plan that was saved beside its manifests is not one of them.
    const reading = readText(join(folder, name), source).then((text) => (isPlanText(text) ? "" : text));
    read.push(await readManifest(source, reading, host, options));
  }
  return read.flat();
}

/** A stream costs more than parsing a small manifest. A pipe needs one, so that Ctrl-C is noticed while it is silent. */
async function readText(path: string, source: string): Promise<string> {
  return (isRegularFile(path) ? readTextFileSync : readTextFile)(path, { source });
}

function isRegularFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false; // reading it reports why
  }
}

/** A folder of manifests needs a `package.json` to have environments. */
export function isManifest(name: string): boolean {
  return /\.(?:ya?ml|json)$/.test(name) && !/^package(?:-lock)?\.json$/.test(basename(name));
}

/** As in kubectl, subfolders are skipped. Say so, or the user would find out only from missing objects. */
async function tellUnread(folder: string, path: string, host: InputHost): Promise<void> {
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    if (!entry.isDirectory() || !(await readdir(join(folder, entry.name))).some(isManifest)) continue;
    host.warn(`${join(path, entry.name)} contains manifests that were skipped. Pass -R to read subfolders.`);
  }
}
