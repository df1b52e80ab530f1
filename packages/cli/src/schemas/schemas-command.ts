/** `slipway kinds schemas`. */
import { join, resolve } from "node:path";
import { planFolder, readList, shortPath } from "@slipway/inputs/synth";
import { crdFolder, tenantFiles } from "@slipway/kinds/tenants";
import { SlipwayError } from "@slipway/objects";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { ConnectionFlags } from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { warnOn } from "../output/warn.ts";
import { checkFolders, type PlannedFolder, updateFolder } from "../synth/deliver-folder.ts";
import { formatTextDiff } from "../synth/format-diff.ts";
import { usage } from "../usage.ts";
import { kindsOfCluster, kindsOfProject } from "./offered-kinds.ts";

export interface SchemasFlags extends ConnectionFlags {
  readonly cluster?: boolean;
  readonly output: string;
  readonly check?: boolean;
}

export async function writeSchemas(paths: readonly string[], flags: SchemasFlags, host: CliHost): Promise<ExitCode> {
  const isOfCluster = flags.cluster === true || flags.context !== undefined || flags.kubeconfig !== undefined;
  if (isOfCluster && paths.length > 0)
    throw usage(`${paths.join(" ")}: the kinds come either from modules or from a cluster. Name only one of the two.`);
  const folder = resolve(host.cwd, flags.output);
  const written = readList(folder);
  if ([...written.values()].some((owner) => owner !== crdFolder))
    throw collision(`${flags.output} holds the output of slipway synth, and these files must not be applied with it.`);
  const knownGroups = new Set(Array.from(written.keys(), (name) => name.replace(/\/.*/, "")));
  const kinds = isOfCluster ? await kindsOfCluster(flags, knownGroups, host) : await kindsOfProject(paths, host);
  const files = kinds.flatMap((kind) => tenantFiles(kind, warnOn(host)));
  // The list of files needs a path as their owner. This one is the same for a project and a cluster, and moves with the folder.
  const plan = planFolder(folder, files, { source: join(folder, crdFolder) });
  const planned: PlannedFolder = { folder, files, folders: [], plan };
  if (flags.check === true)
    return checkFolders([planned], { command: "slipway kinds schemas", formatDiff: formatTextDiff }, host);
  const foreign = plan.changes.find(({ action, name }) => action === "update" && !written.has(name));
  if (foreign !== undefined)
    throw collision(
      `${shortPath(join(folder, foreign.name), host.cwd)} is in the way, and is not on this folder's list of generated files.`,
    );
  updateFolder(planned, host);
  return exitCodes.success;
}

function collision(fact: string): SlipwayError {
  return new SlipwayError(`${fact} Move it away, or choose another folder with -o.`, { code: "OUTPUT_COLLISION" });
}
