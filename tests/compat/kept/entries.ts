/** Reads the entry points and declarations of a built checkout. */
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { globSync } from "tinyglobby";
import { parseSync } from "vite";

type Conditions = { readonly types?: string; readonly default?: string; readonly require?: Conditions };
type Manifest = { readonly name: string; readonly type?: string; readonly exports?: Record<string, Conditions> };

export interface Entry {
  readonly code: string;
  /** The values and types that it declares. */
  readonly names: ReadonlySet<string>;
  /** Once there is the package `slipway`, a release offers only its entries and the drop-in. */
  readonly isOffered: boolean;
}

const read = (path: string): string => readFileSync(path, "utf8");
const manifestIn = (folder: string): Manifest => JSON.parse(read(join(folder, "package.json")));

function packagesOf(checkout: string): (Manifest & { readonly folder: string })[] {
  const folders = globSync("packages/*/package.json", { cwd: checkout, absolute: true }).map(dirname);
  return folders.map((folder) => ({ folder, ...manifestIn(folder) }));
}

/** The subpaths of the package `slipway`. */
export function subpathsOf(checkout: string): string[] {
  return Object.keys(manifestIn(checkout).exports ?? {});
}

/** The keys are import specifiers. */
export function entriesOf(checkout: string): Map<string, Entry> {
  const offered = Object.values(manifestIn(checkout).exports ?? {}).map((each) => join(checkout, each.default ?? ""));
  const entries = new Map<string, Entry>();
  for (const { folder, name, exports = {} } of packagesOf(checkout)) {
    for (const [subpath, conditions] of Object.entries(exports)) {
      const { types, default: pattern = "" } = conditions.require ?? conditions;
      if (types === undefined) continue;
      for (const declarations of globSync(types, { cwd: folder, absolute: true })) {
        const stem = basename(declarations, ".d.ts");
        const code = join(folder, pattern.replace("*", stem));
        const isOffered = offered.length === 0 || name === "@slipway/cdk8s" || offered.includes(code);
        const names = new Set(declaredNames(declarations));
        entries.set(name + subpath.slice(1).replace("*", stem), { code, names, isOffered });
      }
    }
  }
  return entries;
}

function declaredNames(file: string): string[] {
  const exported = parseSync(file, read(file)).module.staticExports.flatMap(({ entries }) => entries);
  return exported.flatMap(({ exportName, moduleRequest }) => {
    if (exportName.name !== null || moduleRequest === null) return exportName.name ?? "default";
    return declaredNames(join(dirname(file), moduleRequest.value.replace(/(\.[jt]s)?$/, ".d.ts")));
  });
}

/** Returns the declarations as packages of another scope, by their paths below `modules`. */
export function declarationsOf(checkout: string, scope: string, modules: string): Record<string, unknown> {
  const files: Record<string, unknown> = {};
  for (const { folder, name, type, exports } of packagesOf(checkout)) {
    const target = join(modules, name.replace("@slipway", scope));
    files[join(target, "package.json")] = { type, exports };
    for (const file of globSync("{dist,lib}/**/*.d.{ts,mts}", { cwd: folder }))
      files[join(target, file)] = comparable(read(join(folder, file))).replaceAll('"@slipway/', `"${scope}/`);
  }
  return files;
}

/** Removes what makes a type nominal, so that two copies of a class fit each other. Error and exit codes are open sets. */
function comparable(declarations: string): string {
  return declarations
    .replace(/^\s*(#private|private (?!constructor).*);$/gm, "")
    .replace(/^(\s*)protected /gm, "$1")
    .replace(/const (\w+): unique symbol/g, 'const $1: "symbol $1"')
    .replace(/type ExitCode = .*/, "type ExitCode = number;")
    .replace(/\bcode: (Slipway)?ErrorCode\b/g, "code: string");
}
