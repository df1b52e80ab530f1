import { statSync } from "node:fs";
import { resolve } from "node:path";
import { findUnrelatedMember } from "@slipway/deploy";
import { formatReference, type ObjectRef, SlipwayError } from "@slipway/objects";
import type { CliHost } from "../host.ts";
import { defaultProgram } from "../program/default-program.ts";
import { allowable } from "../synth/problems.ts";
import type { ClusterAccess } from "./flags.ts";
import { readInput } from "./input.ts";

/**
 * Checks that the set named after an input was applied from it. All programs in a folder get the same default name.
 *
 * @throws {SlipwayError} if the input is unreadable, or seems to be another project or environment.
 */
export async function verifySet(
  paths: readonly string[],
  { client, set }: ClusterAccess,
  host: CliHost,
): Promise<void> {
  const path = resolve(host.cwd, paths[0] ?? ".");
  const isFolder =
    statSync(path, { throwIfNoEntry: false })?.isDirectory() === true && defaultProgram(path) === undefined;
  const input = paths[0] ?? "the program";
  const name = `set ${set.name} in namespace ${set.namespace}`;
  const remedy = `If you mean that set, pass --set ${set.name}.`;
  // Only the objects' names matter, so accept anything that apply could have accepted.
  const allow = Object.keys(allowable);
  const findOther = async (isRecursive: boolean): Promise<ObjectRef | undefined> => {
    const compiled = await readInput(paths, host, { allow, isRecursive, onlyNames: true }).catch((cause: unknown) => {
      throw new SlipwayError(`cannot check that ${input} matches ${name}. ${remedy}`, { code: "READ_FAILED", cause });
    });
    return findUnrelatedMember(compiled, client, { set, signal: host.interrupted });
  };
  // A folder may have been applied with or without -R.
  if (isFolder && (await findOther(true).catch(() => "unreadable")) === undefined) return;
  const other = await findOther(false);
  if (other === undefined) return;
  throw new SlipwayError(
    `${input} does not match ${name}, which has other objects, such as ${formatReference(other)}. ${remedy}`,
    { code: "USAGE" },
  );
}
