/** The words for what `returnOnFailure` has made of a tree. */

import { byCodeUnit } from "@slipway/objects";
import { foldTexts } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { TreeReturn } from "../../definition/release-record.ts";
import { presentReturnOf } from "../decide/recovery.ts";
import type { TreeReturns } from "../decide/release.ts";
import { harmIn } from "../decide/return-on-failure.ts";
import type { Tree } from "../decide/trees.ts";

/** Continues the name of the tree's root, without a full stop. */
export function describeTreeReturn(tree: Tree, { state, hindrance }: TreeReturn): string {
  switch (state) {
    case "returning":
      return "is returning to the previous revision by itself";
    case "recovered":
      return "has returned to the previous revision, and works again";
    case "unrecovered":
      return `has returned to the previous revision, but still fails${remainingFailureIn(tree)}`;
    case "stays":
      return `stays on the new revision, because ${hindrance?.why.replace(/\.$/, "")}`;
  }
}

function remainingFailureIn(tree: Tree): string {
  const [failed] = tree
    .flatMap(({ instance }) => instance.verifications ?? [])
    .flatMap(({ name, before, postponed }) => {
      const why = postponed?.why ?? before?.failure;
      return why === undefined ? [] : `${name}: ${why}`;
    });
  const cause = harmIn(tree)?.message ?? failed;
  return cause === undefined ? "" : `: ${cause.replace(/\.$/, "")}`;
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
