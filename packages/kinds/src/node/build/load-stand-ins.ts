import { isBuiltin } from "node:module";
import { basename, dirname } from "node:path";
import { compileFunction } from "node:vm";
import type { Plugin } from "rolldown";
import type { StandIn } from "../../author/stand-in.ts";
import {
  BUILTIN,
  bundlerResolveOptions,
  describeBundlerProblem,
  isAuthorsFile,
  sandboxModulesPlugin,
  testingEntries,
} from "./bundle.ts";
import { KindError } from "./kind-error.ts";
import { ownFile } from "./own-code.ts";
import { textModuleTypes } from "./text-files.ts";

/** Resolves the imports of a stand-in, which runs in this process with Node's own modules, and needs one function of `slipway/testing`. */
const standInModules: Plugin = {
  name: "stand-in",
  resolveId(specifier) {
    if (testingEntries.includes(specifier)) return ownFile("author/stand-in");
    return isBuiltin(specifier) ? { id: `${BUILTIN}${specifier}.cjs`, moduleSideEffects: false } : null;
  },
};

/**
 * Runs a module whose default export is a stand-in or a list of them. It is bundled first, so that each call sees its
 * files as they are now.
 *
 * @param ownConsole what the module gets as `console`
 * @throws {KindError} `INVALID_KIND` with one problem per line.
 */
export async function loadStandIns(
  module: string,
  ownConsole: Console = console,
): Promise<{ standIns: readonly StandIn[]; files: readonly string[] }> {
  const { build } = await import("rolldown");
  const folder = dirname(module);
  const files = new Set([module]);
  const fail = (message: string): never => {
    throw new KindError(message, [...files]);
  };
  const { output } = await build({
    input: module,
    cwd: folder,
    platform: "browser",
    resolve: bundlerResolveOptions,
    moduleTypes: textModuleTypes,
    plugins: [
      standInModules,
      sandboxModulesPlugin(module),
      { name: "files", load: (id) => void (isAuthorsFile(id, folder) && files.add(id)) },
    ],
    onLog: () => {},
    write: false,
    output: { format: "cjs", exports: "named", codeSplitting: false },
  }).catch((error) =>
    fail((error.errors ?? [error]).map((each: Error) => describeBundlerProblem(each, module)).join("\n")),
  );
  const [missing] = output[0].imports;
  if (missing !== undefined)
    fail(`${basename(module)}: "${missing}" cannot be found. Install it, or correct the import.`);
  // Not `import()`, which the bundled command cannot use.
  const loaded: { default?: Partial<StandIn> | Partial<StandIn>[] } = {};
  try {
    compileFunction(output[0].code, ["exports", "console"], { filename: module })(loaded, ownConsole);
  } catch (error) {
    fail(`${basename(module)}: ${(error as Error | undefined)?.message ?? error}`);
  }
  const standIns: (Partial<StandIn> | undefined)[] = [loaded.default].flat();
  if (standIns.some((each) => each?.standsInFor === undefined)) {
    fail(
      `${basename(module)}: this module defines no stand-in. Write: export default defineStandIn(…), or a list of them.`,
    );
  }
  return { standIns: standIns as StandIn[], files: [...files] };
}
