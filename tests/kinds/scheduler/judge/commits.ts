import type { Fleet, Tree } from "../fleet.ts";
import { type Code, canShareTree, isFaulty, isMismatched, type KindName, revisionOf } from "../kinds.ts";
import { changedBy } from "../publisher.ts";
import { describeTree, isLeftOut, isUnderWay, isWithdrawn, publishedCodes } from "../view.ts";
import type { Fail, Judge } from "./rule.ts";

/** A commit goes out as a whole, and comes back as a whole. */
export function judgeCommits(fleet: Fleet, fail: Fail): Judge {
  /** For each kind, those that got new code in the same commit as it last did. */
  const commits = new Map<KindName, readonly KindName[]>();
  /** The trees that a person may have stopped halfway. */
  const interrupted = new Set<Tree>();
  /** Whether somebody has asked for a Store and a Shop that do not match, or for code that stops a tree halfway. */
  let isSpoiled = false;

  return {
    before(step) {
      if (isUnderWay(fleet) && (step.do === "pauseTree" || step.do === "hold"))
        for (const tree of fleet.trees.values()) interrupted.add(tree);
      if (step.do !== "commit") return;
      const [codes, changed] = [{ ...publishedCodes(fleet), ...step.codes }, changedBy(step, fleet)];
      // reference/recovery.md: "Publishing a withdrawn revision again does not bring it back"
      const followsUndo = [...fleet.definitions.values()].some(isWithdrawn);
      isSpoiled ||= followsUndo || isMismatched(codes) || Object.values(codes).some(isFaulty);
      const fresh = changed.filter((kind) => !fleet.codes.has(revisionOf(kind, codes[kind] as Code)));
      for (const kind of changed) commits.set(kind, fresh.includes(kind) ? fresh : []);
    },
    accepted({ do: verb, kind, release }) {
      // reference/recovery.md: "the other revisions of that release stop too"
      isSpoiled ||= verb === "pause" || (verb !== "approve" && !release);
      if (verb !== "undo" || !release) return;
      const commit = commits.get(kind) ?? [];
      // reference/stages.md: "act on all revisions that went out with KIND's latest"
      const together = commit.filter((each) => commits.get(each) === commit && canShareTree(each, kind));
      isSpoiled ||= commit.length === 0 || together.length < commit.length;
      const kept = together.filter((each) => !isWithdrawn(fleet.definitionOf(each)));
      if (kept.length > 0) fail("an undo takes back a whole commit", `the undo of ${kind}'s release has left ${kept}`);
    },
    atRest() {
      // reference/recovery.md: "and paused ones when their pause ends"
      for (const tree of isSpoiled ? [] : fleet.trees.values())
        if (
          isMismatched(tree.codes) &&
          !(isLeftOut(tree, fleet) && (interrupted.has(tree) || isWithdrawn(fleet.definitionOf(tree.kind))))
        )
          fail("no tree keeps half of a commit", describeTree(tree));
    },
  };
}
