import type { Fleet, Member } from "../fleet.ts";
import type { KindName } from "../kinds.ts";
import { exitCodeAt } from "../model.ts";
import { describeTree, is, isLeftOut, publishedOf, revisionsOf, runs, says, verifiersOf } from "../view.ts";
import type { Fail, Judge } from "./rule.ts";

const rule = "a command exits with 0 only if each moved tree has a result";

/** Each new revision has an `apply` that follows it without a timeout. */
export function judgeExits(fleet: Fleet, fail: Fail): Judge {
  const published = new Set(fleet.codes.keys());
  /** By kind, the revision that a command still follows. */
  const followed = new Map<KindName, string>();
  let hasHadNoResult = false;

  const lacksResult = ({ lastJob, tree }: Member) =>
    lastJob?.when === "after" &&
    lastJob.outcome === "has no result" &&
    `${lastJob.revisions}` === `${revisionsOf(tree)}`;

  return {
    before(step) {
      // reference/verifications.md: "An instance that is not ready runs none."
      hasHadNoResult ||= ["edit", "addStore", "pauseTree", "hold"].includes(step.do);
    },
    jobEnded(_, { when, outcome }) {
      hasHadNoResult ||= when !== "before" && outcome === "has no result";
    },
    definitionChanged(kind) {
      const definition = fleet.definitionOf(kind);
      const revision = publishedOf(definition);
      if (!published.has(revision)) followed.set(kind, revision);
      published.add(revision);
      const code = followed.get(kind) === runs(definition) ? exitCodeAt(definition) : undefined;
      if (code === undefined) return;
      followed.delete(kind);
      if (code === 1 && !is("Stalled", definition) && !hasHadNoResult)
        fail(rule, `apply exits with 1 although every run has had a result, and ${kind} says ${says(definition)}`);
      // reference/verifications.md: "keeps waiting for the result of an instance that has moved"
      for (const { tree, object } of code === 0 ? fleet.membersOf(kind) : [])
        if (runs(object) === revision && !isLeftOut(tree, fleet) && verifiersOf(tree).some(lacksResult))
          fail(
            rule,
            `apply exits with 0 although ${describeTree(tree)} has none, and ${kind} says ${says(definition)}`,
          );
    },
  };
}
