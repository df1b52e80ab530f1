/** A tree returns with its tenant's edit, unless the stable code would ignore a part of that. */

import { objectAt } from "@slipway/objects";
import { specResolverOf } from "../../definition/instance-crd.ts";
import { listSome } from "../../definition/names.ts";
import type { InstanceController } from "../../instances/instance-controller.ts";
import { hasNewSpecSinceMove } from "../../release/decide/blame.ts";
import { runsStable } from "../../release/decide/recovery.ts";
import type { WayBack } from "../../release/decide/release.ts";
import type { Member, Tree } from "../../release/decide/trees.ts";

/** Adds the edit to `rendered`, the verdict of the render. A field that was set before the move was ignored then too. */
export async function judgeEdit(
  tree: Tree,
  linked: readonly InstanceController[],
  rendered: WayBack,
): Promise<WayBack> {
  const ahead = tree.filter((each) => !runsStable(each));
  if (!ahead.some(hasNewSpecSinceMove)) return rendered;
  // The spec of a nested instance goes back with the code of its parent.
  const outermost = ahead.filter(({ ancestors }) => !ancestors.some((each) => ahead.includes(each)));
  const fields = (await Promise.all(outermost.map((each) => fieldsUnknownToStable(each, linked)))).flat();
  if (fields.length === 0) return rendered;
  const why = `its tenant has set ${listSome(fields, ", ", 5)}, which the previous revision does not have`;
  const isFinal = rendered !== "safe" && rendered.untilMs === undefined;
  return isFinal ? { why: `${why}, and ${rendered.why}` } : { why, specId: tree[0].instance.specId };
}

/** Finds none if the stable code cannot be loaded, because the render has then failed too. */
async function fieldsUnknownToStable(
  member: Member,
  linked: readonly InstanceController[],
): Promise<readonly string[]> {
  const controller = linked.find(({ kind }) => kind.name === member.kind.name);
  if (controller === undefined) return [];
  const { kind, assigned } = controller;
  const stable = assigned.revisions.get(assigned.stable);
  const known = stable && (await kind.specs.schemaOf(stable).catch(() => undefined));
  const spec = objectAt(kind.instances.get(member.instance.key), "spec");
  return typeof known === "object" ? specResolverOf(kind.state.crd).fieldsUnknownTo(known, spec) : [];
}
