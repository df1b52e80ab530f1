/** Gives the commands that a run offers the flags by which it has chosen its cluster. */

import type { EnvironmentList } from "../environment/flags.ts";
import { findProject } from "../environment/project.ts";
import type { EnvironmentFlags } from "../environment/select.ts";
import type { CliHost } from "../host.ts";
import { aimCommands } from "../output/offered-commands.ts";
import { environmentsOfLine } from "./labels.ts";

interface Flags extends EnvironmentFlags, EnvironmentList {
  readonly kubeconfig?: string;
  readonly output?: string;
  readonly export?: boolean;
}

/** The members of the host for the rest of a run with these flags. Data on standard output stays as it is. */
export function aimedOutputs(flags: Flags, host: CliHost): Pick<CliHost, "stdout" | "stderr" | "kindGroups"> {
  const { environments, kubeconfig, output = "text" } = flags;
  const kindGroups = new Map<string, string>();
  const aimLine = (line: string): string => {
    if (!mayOffer(line)) return line;
    const chosen = environments === undefined ? [flags] : environmentsOfLine(line, environments);
    const clusters = areKnownIn(host.cwd, chosen) ? chosen : chosen.map(({ context }) => ({ context }));
    return aimCommands(line, { clusters, kubeconfig, kindGroups });
  };
  const aimed = (stream: CliHost["stdout"]): CliHost["stdout"] => ({
    write: (text) => stream.write(mayOffer(text) ? text.split("\n").map(aimLine).join("\n") : text),
  });
  const isForPeople = ["text", "markdown"].includes(output) && flags.export !== true;
  return { stdout: isForPeople ? aimed(host.stdout) : host.stdout, stderr: aimed(host.stderr), kindGroups };
}

function mayOffer(text: string): boolean {
  return text.includes("slipway ") || text.includes("kubectl ");
}

/** A run may have found its project through its input, whereas a pasted command looks for it in the working folder. */
function areKnownIn(cwd: string, chosen: readonly EnvironmentFlags[]): boolean {
  if (chosen.some(({ env }) => env === undefined)) return false;
  try {
    const known = findProject(cwd, cwd)?.environments ?? [];
    return chosen.every(({ env, context }) => known.some((each) => each.name === env && each.context === context));
  } catch {
    return false; // the pasted command could not read that project either
  }
}
