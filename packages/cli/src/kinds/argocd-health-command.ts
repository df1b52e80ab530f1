import { statSync } from "node:fs";
import { resolve } from "node:path";
import { describeKind, findKindModules, isKindModule } from "@slipway/inputs";
import { argoHealthChecksFor, type KindDefinition } from "@slipway/kinds/definitions";
import { formatYamlStream } from "@slipway/objects";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { usage } from "../usage.ts";

/** Prints a patch instead of a whole ConfigMap, which `kubectl apply` would put in the place of Argo CD's other settings. */
export async function printHealthChecks(paths: readonly string[], host: CliHost): Promise<ExitCode> {
  const kinds: KindDefinition["spec"][] = [];
  for (const module of paths.flatMap((path) => modulesAt(path, host.cwd)))
    kinds.push((await describeKind(module, host)).definition.spec);
  host.stdout.write(formatYamlStream([{ data: argoHealthChecksFor(kinds) }]));
  return exitCodes.success;
}

function modulesAt(given: string, cwd: string): readonly string[] {
  const path = resolve(cwd, given);
  if (isKindModule(path)) return [path];
  const modules = statSync(path, { throwIfNoEntry: false })?.isDirectory() ? findKindModules(path) : [];
  if (modules.length === 0) throw usage(`${given}: no kind is found there. Pass a kind module, or a folder of them.`);
  return modules;
}
