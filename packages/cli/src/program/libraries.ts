import { createRequire } from "node:module";
import { join } from "node:path";

/** Resolves a package's entry as the module `from` would. Returns `undefined` if it is not installed there. */
export function findInstalled(specifier: string, from: string): string | undefined {
  try {
    return createRequire(from).resolve(specifier);
  } catch {
    return undefined;
  }
}

/**
 * Finds one of Slipway's libraries, or `constructs`, in the installation that is running. This lets a global `slipway` run
 * a program whose project has not installed them. `slipway/core` and `@slipway/core` stand in for each other.
 */
export function findOwnLibrary(specifier: string): string | undefined {
  if (specifier === "constructs") return findInstalled(specifier, require.resolve("@slipway/core"));
  if (!/^@?slipway\//.test(specifier)) return undefined;
  const name = specifier.replace(/^@/, "");
  return findInstalled(name, import.meta.url) ?? findInstalled(`@${name}`, import.meta.url);
}

const require = createRequire(import.meta.url);

/** The name by which generated code in `folder` imports core: that of the project, or else that of this installation. */
export function coreSpecifier(folder: string): string {
  const names = ["slipway/core", "@slipway/core"];
  const places = [join(folder, "package.json"), import.meta.url];
  return places.flatMap((from) => names.filter((name) => findInstalled(name, from)))[0] ?? "slipway/core";
}
