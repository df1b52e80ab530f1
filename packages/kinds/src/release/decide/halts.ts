/** What keeps a whole release from moving until a person acts. The troubles of its own kinds count, and of those that it nests. */

import { isKindPaused, isKindStopped, isUnderWay, type Kind } from "../stored/kind.ts";
import type { Release } from "./release.ts";
import { lags } from "./trees.ts";

export interface Halt {
  readonly do: "wait";
  readonly for: "halt";
  /** The kind on which a person has to act. */
  readonly by: Kind;
  readonly state: "stopped" | "refused" | "withdrawn" | "stopped by an undo";
}

export interface Pause {
  readonly do: "wait";
  readonly for: "pause";
  readonly by: Kind;
}

function concerning({ kinds, activeKinds, snapshot }: Release): readonly Kind[] {
  return snapshot.kinds.filter(
    (each) => kinds.includes(each) || activeKinds.some(({ nested }) => nested.includes(each.name)),
  );
}

export function findHalt(release: Release): Halt | undefined {
  // Stages that cannot be read might have held a nested instance back.
  const refused =
    concerning(release).find(({ refusal }) => refusal === "other") ??
    release.snapshot.kinds.find(({ hasValidStages }) => !hasValidStages);
  if (refused !== undefined) return { do: "wait", for: "halt", by: refused, state: "refused" };
  const stopped = concerning(release).find(isKindStopped);
  if (stopped !== undefined) return { do: "wait", for: "halt", by: stopped, state: "stopped" };
  const halted = release.activeKinds.find((each) => findUndoneKinds(each, release).length > 0);
  return halted && { do: "wait", for: "halt", by: halted, state: "stopped by an undo" };
}

/** The kinds whose undo halts `kind`, which then needs its own `resume`. */
export function findUndoneKinds({ state }: Kind, release: Release): readonly Kind[] {
  return concerning(release).filter(({ isWithdrawn, latest }) => isWithdrawn && !state.without?.includes(latest));
}

/** Finds the pause that holds up a release. The pause of a nested kind counts only while that has something to roll out. */
export function findPause(release: Release): Pause | undefined {
  const { kinds, snapshot } = release;
  const hasLagging = (kind: Kind): boolean => isUnderWay(kind) && snapshot.forest.membersOf(kind).some(lags);
  const by = concerning(release).find((each) => isKindPaused(each) && (kinds.includes(each) || hasLagging(each)));
  return by && { do: "wait", for: "pause", by };
}
