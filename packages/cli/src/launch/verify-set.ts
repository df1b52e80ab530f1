import { statSync } from "node:fs";
import { resolve } from "node:path";
import { findUnrelatedMember } from "@slipway/deploy";
import { formatReference, SlipwayError } from "@slipway/objects";
import type { CliHost } from "../host.ts";
import { defaultProgram } from "../program/default-program.ts";
import { allowable } from "../synth/problems.ts";
import type { ClusterAccess } from "./flags.ts";
import { readInput } from "./input.ts";

/**
 * Checks that the set named after an input was applied from it. All programs in a folder get the same default name.
 *
 * @throws {SlipwayError} if the input is unreadable or shares no objects with the set.
 */
export async function verifySet(
  paths: readonly string[],
  { client, set }: ClusterAccess,
  host: CliHost,
): Promise<void> {
  // A folder of manifests is not read, because its objects depend on whether it was applied with -R.
  const path = resolve(host.cwd, paths[0] ?? ".");
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() && defaultProgram(path) === undefined) return;
  const input = paths[0] ?? "the program";
  const name = `set ${set.name} in namespace ${set.namespace}`;
  const remedy = `If you mean that set, pass --set ${set.name}.`;
  // Only the objects' names matter, so accept anything that apply could have accepted.
  const options = { allow: Object.keys(allowable), onlyNames: true };
  const compiled = await readInput(paths, host, options).catch((cause: unknown) => {
    throw new SlipwayError(`cannot check that ${input} matches ${name}. ${remedy}`, { code: "READ_FAILED", cause });
  });
  const other = await findUnrelatedMember(compiled, client, { set, signal: host.interrupted });
  if (other === undefined) return;
  throw new SlipwayError(
    `${input} does not match ${name}, which has entirely different objects, such as ${formatReference(other)}. ${remedy}`,
    { code: "USAGE" },
  );
}
