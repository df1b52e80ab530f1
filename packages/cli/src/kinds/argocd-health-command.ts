import { describeKind } from "@slipway/inputs";
import { argoHealthChecksFor, type KindDefinition } from "@slipway/kinds/definitions";
import { formatYamlStream } from "@slipway/objects";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { modulesAt } from "./kind-arguments.ts";

/** Prints a patch instead of a whole ConfigMap, which `kubectl apply` would put in the place of Argo CD's other settings. */
export async function printHealthChecks(paths: readonly string[], host: CliHost): Promise<ExitCode> {
  const kinds: KindDefinition["spec"][] = [];
  for (const module of paths.flatMap((path) => modulesAt(path, host.cwd)))
    kinds.push((await describeKind(module, host)).definition.spec);
  host.stdout.write(formatYamlStream([{ data: argoHealthChecksFor(kinds) }]));
  return exitCodes.success;
}
