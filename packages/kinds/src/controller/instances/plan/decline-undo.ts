import { mountsOf, type Reader } from "@slipway/deploy/engine";
import { type KubernetesObject, SlipwayError } from "@slipway/objects";
import { SecretValues } from "@slipway/objects/secrets";
import { listSome } from "../../../definition/names.ts";
import type { Revision } from "../../../definition/revision.ts";
import type { Finding } from "../../../record/findings.ts";
import { parentOf } from "../../../record/parent.ts";
import { type KindRevisions, revisionFor } from "../../../rollout-model/assignment.ts";
import { isPaused } from "../../../rollout-model/instance.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { appliedRevisionOf } from "../cause/undo.ts";
import { examineMounts, releaseCommand } from "../consequences/mounts.ts";
import { createContext } from "../context.ts";
import { renderInstance } from "../render/render-instance.ts";
import { preparePass } from "../targets.ts";
import { unwatched } from "../timing.ts";

export interface DeclinedUndo {
  /** The withdrawn revision, with which the instance's edits and repairs go on. */
  readonly revision: Revision;
  readonly finding: Finding;
}

/** Returns `undefined` unless an instance is due to leave a withdrawn revision, and the stable one would unmount its data. */
export async function declineUndo(
  instance: KubernetesObject | undefined,
  assigned: KindRevisions,
  kind: RunningKind,
  reader: Reader,
): Promise<DeclinedUndo | undefined> {
  if (instance === undefined || instance.metadata.deletionTimestamp || isPaused(instance)) return undefined;
  const { revisions, withdrawn, stable } = assigned;
  const [present, revision] = [revisions.get(appliedRevisionOf(instance)), revisions.get(stable)];
  if (!present || !revision || !withdrawn.includes(present.name)) return undefined;
  if (revisionFor(instance, assigned, [...revisions.keys()]) !== stable) return undefined;
  const parent = parentOf(instance, kind.name);
  const request = { parent, revision, secrets: new SecretValues(), cached: kind.children.of(parent) };
  if (request.cached.every((each) => mountsOf(each).length === 0)) return undefined;
  try {
    const rendered = await renderInstance(request, kind);
    if ("state" in rendered) return undefined;
    const context = createContext(request, rendered, kind, { reader });
    const { refused } = await examineMounts(preparePass(context), context);
    if (refused.length === 0) return undefined;
    const facts = { claims: listSome(refused.map(({ claim }) => claim.name)), command: releaseCommand(refused) };
    return { revision: present, finding: { reason: "UndoDeclined", ...facts, recheckMs: unwatched.recheckMs } };
  } catch (error) {
    // The pass meets the same error and reports it. It checks the mounts too.
    if (SlipwayError.isSlipwayError(error)) return undefined;
    throw error;
  }
}
