/** The words for what `returnOnFailure` has made of a tree. */

import { byCodeUnit } from "@slipway/objects";
import { foldTexts } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { TreeReturn } from "../../definition/release-record.ts";
import { describeRestart } from "../../record/stale-pods.ts";
import { harmIn } from "../decide/harm.ts";
import { presentReturnOf } from "../decide/recovery.ts";
import type { TreeReturns } from "../decide/release.ts";
import type { Tree } from "../decide/trees.ts";

/** Continues the name of the tree's root, without a full stop. */
export function describeTreeReturn(tree: Tree, { state, hindrance }: TreeReturn): string {
  switch (state) {
    case "returning":
      return "is returning to the previous revision by itself";
    case "recovered":
      return `has returned to the previous revision, ${describeRevertedPods(tree) ?? "and works again"}`;
    case "unrecovered":
      return `has returned to the previous revision, but ${describeRemainder(tree).replace(/\.$/, "")}`;
    case "stays":
      return `stays on the new revision, because ${hindrance?.why.replace(/\.$/, "")}`;
  }
}

/** A return takes a setting back in its ConfigMap or Secret, but not in a pod that has read it at its start. */
function describeRevertedPods(tree: Tree): string | undefined {
  const sentences = tree
    .flatMap(({ instance }) => instance.revertedPods ?? [])
    .map(({ workload, sources, strategy }) => {
      const fact = `pods of ${workload.kind}/${workload.name} that started during the release still have its values of ${sources}`;
      return `${fact}, unless they reload mounted files. ${describeRestart(workload, strategy)}`;
    });
  return sentences.length === 0 ? undefined : `but ${sentences.join(". Also, ")}`;
}

function describeRemainder(tree: Tree): string {
  const verifications = tree.flatMap(({ instance }) => instance.verifications ?? []);
  const failed = verifications.find(({ before }) => before?.failure !== undefined);
  const cause = harmIn(tree)?.message ?? (failed && `${failed.name}: ${failed.before?.failure}`);
  if (cause !== undefined) return `still fails: ${cause}`;
  const why = verifications.find(({ postponed }) => postponed)?.postponed?.why;
  return `it is not known yet whether that has helped${why === undefined ? "" : `: ${why}`}`;
}

/** A sentence for each thing that has become of these trees. */
export function describeTreeReturns(returns: TreeReturns): readonly string[] {
  const items = [...returns.keys()].flatMap((tree) => {
    const entry = presentReturnOf(tree, returns);
    return entry ? { instance: entry.key, text: describeTreeReturn(tree, entry) } : [];
  });
  return foldTexts(items).map(({ text, items: alike }) => {
    const keys = alike.map(({ instance }) => instance).sort(byCodeUnit);
    return `${keys.length > 1 ? "Each of " : ""}${listSome(keys, ", ", 50)} ${text}.`;
  });
}
