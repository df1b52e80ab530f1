/** What git says about the working tree. */
import { execFileSync } from "node:child_process";
import { byCodeUnit, root, SetupError } from "../setup.mjs";

function git(...args: readonly string[]): string {
  try {
    return execFileSync("git", ["--no-optional-locks", ...args], {
      cwd: root,
      encoding: "utf8",
      maxBuffer: 2 ** 30,
      stdio: "pipe",
    }).trim();
  } catch (cause) {
    throw new SetupError(`${(cause as Error).message.trim()}\nRun this in a clone, with git installed.`, { cause });
  }
}

const pathsIn = (output: string): string[] => output.split("\0").filter((path) => path !== "");

/** If files have been changed or added since the commit, `+` follows its name. */
export function currentCommit(): string {
  const isClean = git("status", "--porcelain", "--untracked-files=all") === "";
  return `${git("rev-parse", "HEAD").slice(0, 8)}${isClean ? "" : "+"}`;
}

/** Returns what a clone would have if everything were committed, and the files that have only been deleted from the disk. */
export function listFiles(): string[] {
  return pathsIn(git("ls-files", "-z", "--cached", "--others", "--exclude-standard")).sort(byCodeUnit);
}

/** Returns the files that have been edited, added or deleted since the history of HEAD parted from that of a commit. */
export function changedSince(commit: string): string[] {
  let base: string;
  try {
    base = git("merge-base", "--end-of-options", commit, "HEAD");
  } catch (cause) {
    const remedy = "Name the commit that your work began at, as in: npm run check -- changed HEAD~1";
    throw new SetupError(`This clone has no commit ${commit} that shares a history with HEAD. ${remedy}`, { cause });
  }
  return [
    ...pathsIn(git("diff", "--name-only", "--no-renames", "-z", base, "--")),
    ...pathsIn(git("ls-files", "-z", "--others", "--exclude-standard")),
  ];
}
