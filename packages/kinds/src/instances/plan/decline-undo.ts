import { mountsOf, type Reader } from "@slipway/deploy/engine";
import { type KubernetesObject, SlipwayError } from "@slipway/objects";
import { listSome } from "../../definition/names.ts";
import type { Revision } from "../../definition/revision.ts";
import type { Finding } from "../../record/findings.ts";
import { assignedRevisionOf, revisionBeforeRestore } from "../../release/decide/assignment.ts";
import { isInstancePaused } from "../../release/stored/instance.ts";
import type { KindRevisions } from "../../release/stored/revisions.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { appliedRevisionOf } from "../cause/pass-cause.ts";
import { renderOutsidePass } from "../context.ts";
import { renderRequestFor } from "../render/render-request.ts";
import { unmountCommand } from "../status/remedies.ts";
import { preparePass } from "../targets.ts";
import { unwatchedFinding } from "../timing.ts";
import { findRenderConsequences } from "./weigh-render.ts";

export interface DeclinedUndo {
  /** The withdrawn revision, with which the instance's edits and repairs go on. */
  readonly revision: Revision;
  readonly finding: Finding;
}

/** The withdrawn revision that an instance is due to leave, and the stable one. */
export function dueReturnOf(
  instance: KubernetesObject,
  assigned: KindRevisions,
): Readonly<Record<"present" | "revision", Revision>> | undefined {
  if (instance.metadata.deletionTimestamp || isInstancePaused(instance)) return undefined;
  const { revisions, withdrawn, stable } = assigned;
  const applied = appliedRevisionOf(instance) || (revisionBeforeRestore(instance, assigned) ?? "");
  const [present, revision] = [revisions.get(applied), revisions.get(stable)];
  if (!present || !revision || !withdrawn.includes(present.name)) return undefined;
  if (assignedRevisionOf(instance, assigned, [...revisions.keys()]) !== stable) return undefined;
  return { present, revision };
}

/** Keeps an instance on a withdrawn revision if the stable one would take it off its data. Returns `undefined` otherwise. */
export async function declineUndo(
  instance: KubernetesObject,
  assigned: KindRevisions,
  kind: RunningKind,
  reader: Reader,
): Promise<DeclinedUndo | undefined> {
  const due = dueReturnOf(instance, assigned);
  if (due === undefined) return undefined;
  const { present, revision } = due;
  const request = renderRequestFor(instance, revision, kind);
  if (request.cached.every((each) => mountsOf(each).length === 0)) return undefined;
  try {
    const context = await renderOutsidePass(request, kind, { reader });
    if ("state" in context) return undefined;
    const { costs } = await findRenderConsequences(preparePass(context), context);
    const refused = costs.flatMap((each) => (each.verdict === "refused" && "mount" in each ? each.mount : []));
    if (refused.length === 0) return undefined;
    const facts = {
      claims: listSome([...new Set(refused.map(({ claim }) => claim.name))]),
      command: unmountCommand(refused),
    };
    return { revision: present, finding: { reason: "UndoDeclined", ...facts, recheckMs: unwatchedFinding.recheckMs } };
  } catch (error) {
    // The pass meets the same error and reports it. It checks the mounts too.
    if (SlipwayError.isSlipwayError(error)) return undefined;
    throw error;
  }
}
