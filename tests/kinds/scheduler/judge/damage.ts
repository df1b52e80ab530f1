import type { Fleet, Tree } from "../fleet.ts";
import { type Code, fails, feels, isMismatched, type KindName } from "../kinds.ts";
import { describeTree, gateOf, isBroken, isLeftOut, publishedCodes, publishedOf, revisionsOf, runs } from "../view.ts";
import type { Fail, Judge } from "./rule.ts";

/** A release that breaks every tree has at most one down. */
export function judgeDamage(fleet: Fleet, fail: Fail): Judge {
  /** By revision, the working trees that it has broken. */
  const victims = new Map<string, Set<Tree>>();
  /** The revisions that some tree could prove, or that need no proof. */
  const cleared = new Set<string>();
  const protocols = { Store: new Set([0]), Shop: new Set([0]) };

  /** A protocol is a flaw as long as no commit has taught it to the other side. */
  function breaks(tree: Tree, kind: KindName, code: Code): boolean {
    if ([...tree.members.keys()].some((each) => feels(each, kind, code))) return true;
    if (kind !== "Store" && kind !== "Shop") return false;
    return isMismatched(tree.codes) && !protocols[kind === "Store" ? "Shop" : "Store"].has(code.protocol ?? 0);
  }

  function excuse(isExcused: (tree: Tree) => boolean): void {
    for (const trees of victims.values()) for (const tree of trees) if (isExcused(tree)) trees.delete(tree);
  }

  return {
    before(step) {
      // reference/releases.md: "If the first instance is deleted, paused or held before it has passed, another takes its place."
      excuse((tree) => isLeftOut(tree, fleet) || !fleet.trees.has(tree.key));
      if (step.do !== "commit") return;
      const codes = { ...publishedCodes(fleet), ...step.codes };
      for (const kind of ["Store", "Shop"] as const) protocols[kind].add(codes[kind]?.protocol ?? 0);
    },
    accepted(command) {
      if (command.do !== "resume") return;
      // reference/recovery.md: "they keep the revision, and may stay down"
      excuse(isBroken);
      // reference/releases.md: "The revision becomes stable only when one passes, or with `resume`"
      for (const [kind, each] of fleet.definitions) {
        const hasCandidate = fleet.membersOf(kind).some(({ tree }) => !isBroken(tree) && !isLeftOut(tree, fleet));
        if (gateOf(each) === "Proof" || !hasCandidate) cleared.add(publishedOf(each));
      }
    },
    definitionChanged(kind) {
      // reference/releases.md: "If a revision changes no child, no instance has to pass."
      if (fleet.membersOf(kind).length === 0) cleared.add(publishedOf(fleet.definitionOf(kind)));
    },
    instanceChanged({ kind, tree, object }, before) {
      const [revision, former] = [runs(object), runs(before)];
      if (revision === undefined || revision === former) return;
      const code = fleet.codeOf(revision);
      if (former !== undefined && !breaks(tree, kind, code)) cleared.add(revision);
      if (former === undefined || cleared.has(revision)) return;
      // reference/recovery.md: "Every such instance must recover, so a fix that does not work stops there, and reaches nobody else."
      if ([...tree.members.keys()].some((each) => fails(each, { ...tree.codes, [kind]: fleet.codeOf(former) }))) return;
      const trees = (victims.get(revision) ?? new Set<Tree>()).add(tree);
      victims.set(revision, trees);
      const down = [...trees].filter((each) => revisionsOf(each).includes(revision) && !isLeftOut(each, fleet));
      if (down.length > 1)
        fail(
          `a release that breaks every ${code.flaw === "poisons" ? "sibling" : "tree"} has one down`,
          `${revision} has broken ${down.map(describeTree).join(" and ")}`,
        );
    },
  };
}
