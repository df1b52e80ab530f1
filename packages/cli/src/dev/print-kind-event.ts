import { dirname, join } from "node:path";
import type { KindEvent, StandInEvent } from "@slipway/dev";
import { shortPath } from "@slipway/inputs";
import { printable } from "@slipway/kinds/operations";
import type { CliHost } from "../host.ts";

/** Prints what has become of a kind module or a stand-in of `slipway dev`. */
export function printKindEvent(event: KindEvent | StandInEvent, { stdout, stderr, cwd }: CliHost): void {
  switch (event.type) {
    case "reloaded":
      stdout.write(`  ${shortPath(event.module, cwd)}: ${event.wasBroken ? "repaired and reloaded" : "reloaded"}\n`);
      for (const warning of event.warnings ?? []) stderr.write(`  warning: ${printable(warning)}\n`);
      break;
    case "skipped":
      stdout.write(
        `  ${shortPath(event.module, cwd)}: not reloaded, because ${event.kind} was changed in the cluster\n`,
      );
      break;
    case "failed": {
      if (event.lacksHelm) {
        stdout.write(`  ${printable(event.message)}\n`);
        break;
      }
      // The builder names files from the module's folder, and the user's terminal opens them from its own.
      const located = (line: string): string =>
        line.replace(/^[^\s:]+\.[cm]?[jt]s(?=:)/, (file) => shortPath(join(dirname(event.module), file), cwd));
      const title = event.isReload ? "not reloaded" : "not served";
      for (const line of event.message.split("\n")) stderr.write(`  ${title}: ${printable(located(line))}\n`);
      if (event.hasRunningCode) stderr.write("  The last good code keeps running.\n");
      break;
    }
    case "standing in": {
      const note = event.isServed
        ? ""
        : ", which is not served. Use the class that slipway import makes of its CRD, or apply that CRD";
      stdout.write(`  ${shortPath(event.module, cwd)}: simulates the operator of ${printable(event.kind)}${note}\n`);
      break;
    }
    case "stand-in failed":
      for (const line of event.message.split("\n")) stderr.write(`  not simulated: ${printable(line)}\n`);
      break;
    case "ready":
      stdout.write(`  ${printable(`${event.kind}: ${event.message}`)}\n`);
      break;
    case "stalled":
      stderr.write(`  ${printable(`${event.kind}: ${event.reason}: ${event.message}`)}\n`);
  }
}
