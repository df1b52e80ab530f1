/** Writes a folder of generated files, or compares it with them, and tells the user. */
import { type FolderChange, type planFiles, type planFolder, shortPath, writeFolder } from "@slipway/inputs/synth";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import { colorDiff } from "./format-diff.ts";
import type { SynthHost } from "./synth-host.ts";

export interface PlannedFolder {
  readonly folder: string;
  readonly files: ReturnType<typeof planFiles>;
  readonly folders: readonly string[];
  readonly plan: ReturnType<typeof planFolder>;
}

export function updateFolder(planned: PlannedFolder, host: SynthHost): void {
  const { folder, files, plan } = planned;
  writeFolder(folder, plan, planned);
  const short = shortPath(folder, host.cwd);
  for (const { action, name } of plan.changes)
    host.stdout.write(`${short}/${name}${action === "remove" ? " removed" : ""}\n`);
  host.stderr.write(`${short}: ${summarize(files.length, plan.changes, "removed")}\n`);
}

interface CheckOptions {
  /** The command that writes the folders. */
  readonly command: string;
  readonly formatDiff: (change: FolderChange, path: string) => string;
}

export function checkFolders(
  planned: readonly PlannedFolder[],
  { command, formatDiff }: CheckOptions,
  host: SynthHost,
): ExitCode {
  let isCurrent = true;
  for (const { folder, files, plan } of planned) {
    const short = shortPath(folder, host.cwd);
    for (const change of plan.changes) {
      const diff = formatDiff(change, `${short}/${change.name}`);
      host.stdout.write(host.hasColors === true ? colorDiff(diff) : diff);
    }
    if (plan.changes.length === 0) {
      host.stderr.write(`${short}: up to date, ${count(files.length, "file")}\n`);
      continue;
    }
    isCurrent = false;
    host.stderr.write(
      `error: ${short} is out of date: ${summarize(files.length, plan.changes, "to remove")}. Run ${command} without --check.\n`,
    );
  }
  return isCurrent ? exitCodes.success : exitCodes.failure;
}

/** `5 files, 1 new, 2 changed; 1 obsolete file removed`. */
function summarize(files: number, changes: readonly FolderChange[], removal: string): string {
  const [created = 0, updated = 0, removed = 0] = ["create", "update", "remove"].map(
    (action) => changes.filter((change) => change.action === action).length,
  );
  return [
    count(files, "file"),
    changes.length === 0 ? ", nothing changed" : "",
    created > 0 ? `, ${created} new` : "",
    updated > 0 ? `, ${updated} changed` : "",
    removed > 0 ? `; ${count(removed, "obsolete file")} ${removal}` : "",
  ].join("");
}

function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
