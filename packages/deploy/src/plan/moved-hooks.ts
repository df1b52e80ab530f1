/** Keeps the delete hooks of a set away from an application that lives on under another owner. */
import { formatObjectKey, formatReference, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { isBefore, isNamespace, remedy } from "@slipway/objects/facts";
import { otherParentOf, otherSetOf } from "../inventory/owners.ts";
import { survey } from "../live/survey.ts";
import type { Note, Removal } from "../model/change.ts";
import type { HookStep } from "../model/hook.ts";
import { findingMoves, type Move } from "./moved-members.ts";
import type { PruneReader } from "./prune.ts";
import { holdsData } from "./prune-rules.ts";

interface Deletion {
  readonly removals: readonly Removal[];
  readonly hooks: readonly HookStep[];
  /** One warning for each hook that is left out. */
  readonly skipped: readonly Note[];
}

/** Nothing says which members a hook acts on, so one member that has moved calls off all hooks. */
export async function withoutHooksOnMoved(
  removals: readonly Removal[],
  hooks: readonly HookStep[],
  reader: PruneReader,
): Promise<Deletion> {
  const move = hooks.length === 0 ? undefined : await findFirstMove(removals, reader);
  if (move === undefined) return { removals, hooks, skipped: [] };
  const fact = `${formatReference(move.ref)} ${move.doubt === undefined ? "has" : "may have"} moved to ${move.owner}`;
  const skipped = hooks.map(({ target, event }) => ({
    object: formatReference(target.ref),
    text: `this ${event} hook does not run, because ${fact}`,
    isWarning: true,
  }));
  const maySaveData = hooks.some(({ event }) => isBefore(event));
  const refusals = removals.map(({ action, ref }) => {
    if (ref === move.ref) return move.doubt;
    if (action !== "delete" || !maySaveData || !(holdsData(ref) || ref.kind === "StatefulSet")) return undefined;
    return (
      "a pre-delete hook may have to save its data. To run the hooks, first apply the set without what has moved. " +
      `To go on without them, pass ${remedy("NoHooks")}.`
    );
  });
  if (!refusals.some(Boolean)) return { removals, hooks: [], skipped };
  const blocked = removals.map((removal, index): Removal => {
    const reason = refusals[index] ?? (removal.action === "delete" ? "it waits for the delete hooks" : undefined);
    return reason === undefined ? removal : { action: "blocked", ref: removal.ref, reason, isForProtection: true };
  });
  return { removals: blocked, hooks: [], skipped };
}

/** Members with a keep mark count too. A namespace does not, because several tools often apply the same one. */
async function findFirstMove(
  removals: readonly Removal[],
  reader: PruneReader,
): Promise<(Move & { readonly ref: ObjectRef }) | undefined> {
  const { client, kinds, manager, signal } = reader;
  const refs = removals.map(({ ref }) => ref).filter((ref) => !isNamespace(ref));
  const present = await survey(refs, client, kinds, signal);
  const findMove = findingMoves(reader);
  for (const ref of refs) {
    const live = present.live.get(formatObjectKey(ref));
    const move = live && (moveWithinSlipway(live, manager) ?? (await findMove(ref, live)));
    if (move !== undefined) return { ...move, ref };
  }
  return undefined;
}

function moveWithinSlipway(live: KubernetesObject, manager: string): Move | undefined {
  const set = otherSetOf(live, manager);
  if (set !== undefined) return { owner: `set ${set.namespace}/${set.name}` };
  return otherParentOf(live, manager) === undefined ? undefined : { owner: "an instance" };
}
