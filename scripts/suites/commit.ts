/** What git says about the working tree. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { root, SetupError } from "../setup.mjs";

function git(...args: readonly string[]): string {
  return execFileSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: 2 ** 30, stdio: "pipe" }).trim();
}

/** If files have been changed or added since the commit, `+` and a digest of the changes follow its name. */
export function currentCommit(): string {
  try {
    const commit = git("rev-parse", "HEAD").slice(0, 8);
    const changed = git("--no-optional-locks", "status", "--porcelain", "--untracked-files=all");
    if (changed === "") return commit;
    return `${commit}+${createHash("sha256").update(changed).update(git("diff", "HEAD")).digest("hex").slice(0, 6)}`;
  } catch (cause) {
    const remedy = "Passes are recorded per commit, so run this in a clone, with git installed.";
    throw new SetupError(`${(cause as Error).message.trim()}\n${remedy}`, { cause });
  }
}

/** Whether a name from {@link currentCommit} stands for the commit itself. */
export function isClean(commit: string): boolean {
  return !commit.includes("+");
}

/** Returns the files in which HEAD differs from a commit, or `undefined` if this clone lacks that commit. */
export function changedSince(commit: string): string[] | undefined {
  try {
    return git("diff", "--name-only", "--no-renames", "-z", commit, "HEAD", "--").split("\0");
  } catch {
    return undefined;
  }
}

/** Returns a seed from 1 to 2^30, which leaves room for the seeds that follow it. */
export function seedOf(commit: string): number {
  return 1 + (Number.parseInt(commit.slice(0, 8), 16) % 2 ** 30);
}
