import { execFile } from "node:child_process";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { promisify } from "node:util";
import { invocationOf } from "@slipway/deploy/invocation";
import { findInstalled, findOwnLibrary } from "@slipway/inputs";
import { SlipwayError } from "@slipway/objects";

type Dependencies = Readonly<Record<string, string>>;

interface Manifest {
  readonly version?: string;
  readonly config?: { readonly image?: string };
  readonly dependencies?: Dependencies;
  readonly devDependencies?: Dependencies;
}

/**
 * The folders of the packages that make up the running Slipway, by name: `slipway`, or else `@slipway/cli` and the
 * packages below it.
 */
export function ownPackages(): ReadonlyMap<string, string> {
  const whole = findInstalled("slipway/package.json", import.meta.url);
  if (whole !== undefined) return new Map([["slipway", dirname(whole)]]);
  const packages = new Map([["@slipway/cli", resolve(import.meta.dirname, "..")]]);
  for (const folder of packages.values()) {
    for (const name of Object.keys(readManifest(folder).dependencies ?? {})) {
      const file = findInstalled(`${name}/package.json`, join(folder, "package.json"));
      if (name.startsWith("@slipway/") && file !== undefined) packages.set(name, dirname(file));
    }
  }
  return packages;
}

/** The image that was released with the running package. A package that was packed from a clone has none. */
export function releasedImage(): string | undefined {
  const folder = ownPackages().get("slipway");
  return folder === undefined ? undefined : readManifest(folder).config?.image;
}

/** The version of `constructs` that the running Slipway uses. A project that links to it needs the same for its types. */
export function constructsVersion(): string {
  const main = findOwnLibrary("constructs");
  return (main === undefined ? undefined : readManifest(resolve(main, "../..")).version) ?? "^10.0.0";
}

/**
 * Returns what a package.json in `project` must say to get the package that is installed in `folder`. Never a bare version
 * of our choosing, since the registry's package of that name is not ours. If the source is unknown or gone, the installed
 * copy is packed into the project.
 *
 * @throws {SlipwayError} `USAGE` if it cannot be packed.
 */
export async function sourceOf(name: string, folder: string, project: string): Promise<string> {
  const isCheckout = existsSync(join(folder, "tsconfig.base.json"));
  if (isCheckout) return `file:${folder}`;
  return declaredSource(name, folder, project) ?? gitSource(folder) ?? (await packInto(project, folder));
}

/** What the project that installed the package asked for. pnpm and npx keep such a project for global packages too. */
function declaredSource(name: string, folder: string, project: string): string | undefined {
  // pnpm may keep the files in its store, far from the path by which the command was started.
  const owner = [...ancestorsOf(folder), ...ancestorsOf(resolve(process.argv[1] ?? folder))].find((each) => {
    const link = join(each, "node_modules", name);
    return existsSync(link) && realpathSync(link) === folder && existsSync(join(each, "package.json"));
  });
  if (owner === undefined) return undefined;
  const { dependencies, devDependencies } = readManifest(owner);
  const source = dependencies?.[name] ?? devDependencies?.[name];
  if (source === undefined || /^(?:workspace|catalog|link):/.test(source)) return undefined;
  if (!/^(?:file:|\.{0,2}\/)/.test(source)) return source.replace(/^((?:git\+)?https?:\/\/)[^/]*@/, "$1"); // no password
  const path = resolve(owner, source.replace(/^file:/, ""));
  if (!existsSync(path)) return undefined;
  return `file:${path.startsWith(`${project}/`) ? relative(project, path) : path}`;
}

/** The URL that was noted when npm built the package from git. */
function gitSource(folder: string): string | undefined {
  const note = join(folder, "installed-from");
  return existsSync(note) ? readFileSync(note, "utf8") : undefined;
}

async function packInto(project: string, folder: string): Promise<string> {
  const pack = ["pack", folder, "--ignore-scripts", "--silent", "--pack-destination", project];
  try {
    const { file, args, ...options } = invocationOf("npm", pack, { env: process.env });
    const { stdout } = await promisify(execFile)(file, args, { ...options, cwd: project });
    return `file:${stdout.trim().split("\n").at(-1)}`;
  } catch (cause) {
    const message =
      `the source that ${folder} was installed from is unknown, and npm could not pack it. ` +
      "Install Slipway in the project from its tarball or git URL, then run init again.";
    throw new SlipwayError(message, { code: "USAGE", cause });
  }
}

function ancestorsOf(path: string): string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...ancestorsOf(parent)];
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
}
