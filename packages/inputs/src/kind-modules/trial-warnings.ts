import { basename, dirname, relative, resolve } from "node:path";
import type { BuiltKind, UncheckedCode } from "@slipway/kinds/build";
import type { ChildChecker } from "@slipway/kinds/publish";
import type { InputHost } from "../host.ts";
import { textsWithDefinitions } from "../program/find-definitions.ts";
import { importFoldersOf, stampImportedDefinitions } from "../program/imported-definitions.ts";
import { readSource } from "./kind-source.ts";

type Host = Pick<InputHost, "warn">;

const given = new WeakMap<Host, Set<string>>();

/** Returns a log for renders that passes on only their warnings, each of them once in a command. */
export function warningsTo(host: Host): (line: string) => void {
  const seen = given.get(host) ?? new Set();
  given.set(host, seen);
  return (line) => {
    const [, warning] = /^warning: (.*)/.exec(line) ?? [];
    if (warning === undefined || seen.has(warning)) return;
    seen.add(warning);
    host.warn(warning);
  };
}

/**
 * Warns of what the trial renders of kinds show.
 *
 * @param kinds by the paths of their modules
 * @param onUnchecked is told of the code that no render has reached. Only with it are the project's stand-ins run.
 */
export async function warnAfterTrials(
  kinds: ReadonlyMap<string, BuiltKind>,
  host: Pick<InputHost, "warn" | "cwd">,
  onUnchecked?: (module: string, code: UncheckedCode) => void,
): Promise<void> {
  const { logTrials } = await import("@slipway/kinds/publish");
  const { describeBlockedReturns } = await import("./blocked-returns.ts");
  const { instanceCrd } = await import("@slipway/kinds/build");
  const trials = Array.from(
    kinds,
    ([
      path,
      {
        definition: { spec: kind },
        files,
      },
    ]) => {
      const source = files.map(readSource).join("\n");
      // The classes that lose patches come from packages and from `cdk8s import`.
      const mayLosePatches =
        source.includes("addJsonPatch") && /from\s*["'](?!\.|@?slipway\/|zod|node:)|\bGVK\b/.test(source);
      const module = resolve(host.cwd, path);
      const nested = [...kinds.values()]
        .filter(({ definition }) => kind.creates.includes(definition.metadata.name ?? ""))
        .map(({ definition }) => instanceCrd(definition.spec));
      const inputs = [
        nested,
        textsWithDefinitions(dirname(module)),
        stampImportedDefinitions(importFoldersOf(module, files)),
      ];
      // The server's rules are loaded only for a trial that cannot be replayed.
      const load = async (): Promise<ChildChecker> => {
        const { createChildChecker } = await import("./child-checker.ts");
        return createChildChecker({ module, files, scope: kind.scope, nested }, (text) =>
          warningsTo(host)(`warning: ${text}`),
        );
      };
      const own = files.filter((file) => basename(dirname(file)) !== "imports");
      const written = own.map(readSource).join("\n");
      const locate = (name: string): string | undefined => locateProperty(name, module, own);
      const inFull = onUnchecked && {
        loadStandIns: async () => (await import("./project-stand-ins.ts")).loadProjectStandIns(module, host.cwd),
        onUnchecked: (code: UncheckedCode) => onUnchecked(path, code),
      };
      return { kind, inFull, isWhole: mayLosePatches, source: written, locate, checks: { inputs, load } };
    },
  );
  await logTrials(trials, warningsTo(host));
  for (const text of describeBlockedReturns([...kinds.values()])) warningsTo(host)(`warning: ${text}`);
}

/** Guesses from the text, because a returned object does not record where it was written. A `return` tends to come last. */
function locateProperty(name: string, module: string, files: readonly string[]): string | undefined {
  const property = new RegExp(`(?<![\\w.])${name.replaceAll(/\W/g, ".")}["']?\\s*[:,}]`);
  for (const file of [module, ...files]) {
    const index = readSource(file)
      .split("\n")
      .findLastIndex((line) => property.test(line));
    if (index !== -1) return `${relative(dirname(module), file)}:${index + 1}`;
  }
  return undefined;
}
