/** The kinds that the scheduler moves together, with their trees and their present turn. */

import type { Turn } from "../../definition/release-record.ts";
import { isArriving, isUnderWay, type Kind } from "../stored/kind.ts";
import { connect } from "../stored/links.ts";
import type { ArrivalWait } from "./arrival.ts";
import { isFailing } from "./blame.ts";
import type { Membership } from "./grouping.ts";
import { isUnproven } from "./revision-change.ts";
import { type Settings, settingsOf } from "./settings.ts";
import { type Forest, lags, type Member, type Tree } from "./trees.ts";

/** What a leader can tell beside the stored objects. Times are in milliseconds since 1970. */
export interface Leader {
  readonly nowMs: number;
  /** Until then, the statuses of the instances may be those that an earlier leader has left. @default 0 */
  readonly informedMs?: number | undefined;
  /** Since when its watches have worked. No earlier time counts against a wave. @default 0 */
  readonly watchingSinceMs?: number | undefined;
  /** Whether a member's status takes into account its children, and what it reads of the rest of its tree. @default it does */
  readonly hasSeen?: ((member: Member) => boolean) | undefined;
}

/** Some linked kinds with all their instances. */
export interface Fleet extends Leader {
  readonly kinds: readonly Kind[];
  readonly forest: Forest;
  /** The trees that are taking a turn, each with a kind that moves in it. */
  readonly taken: ReadonlyMap<Tree, Kind>;
}

export interface Release {
  readonly fleet: Fleet;
  readonly members: readonly Kind[];
  /** The members that have something to roll out. */
  readonly kinds: readonly Kind[];
  /** The trees with an instance of those. */
  readonly trees: readonly Tree[];
  readonly settings: Settings;
  readonly arrival: ArrivalWait | undefined;
  readonly turn: Turn | undefined;
  /** The instances that have been told to move in that turn. */
  readonly wave: ReadonlySet<Member>;
}

export function releasesOf({ releases, waits }: Membership, fleet: Fleet): readonly Release[] {
  const busy = fleet.kinds.filter((kind) => hasWork(kind, fleet.forest));
  const moveTogether = (a: Kind, b: Kind): boolean =>
    releases.some((names) => names.includes(a.name) && names.includes(b.name)) ||
    (busy.includes(a) && a !== b && catchesUpWith(a, b, fleet.forest));
  return connect(fleet.kinds, moveTogether).map((members) => {
    const kinds = members.filter((each) => busy.includes(each));
    const trees = fleet.forest.trees.filter((tree) => tree.some(({ kind }) => kinds.includes(kind)));
    const [turn] = kinds
      .flatMap(({ record }) => record.release.turn ?? [])
      .sort((a, b) => b.number - a.number || (b.sinceMs ?? 0) - (a.sinceMs ?? 0));
    const wave = kinds
      .flatMap((kind) => fleet.forest.membersOf(kind, waveOf(kind, turn)))
      // An action may have begun just as the wave took the instance.
      .filter(({ leftOut, instance, kind }) => !leftOut && (!instance.action || instance.revision === kind.latest));
    const arrival = members.map(({ name }) => waits.get(name)).find(Boolean);
    return {
      fleet,
      members,
      kinds,
      trees,
      settings: settingsOf(kinds, trees, fleet.kinds),
      arrival,
      turn,
      wave: new Set(wave),
    };
  });
}

/** The keys that a kind has stored for this turn. */
export function waveOf({ record }: Kind, turn: Turn | undefined): readonly string[] {
  return turn !== undefined && record.release.turn?.number === turn.number ? (record.wave ?? []) : [];
}

/** A stable revision has work too, for example when a window opens or a pause ends. */
function hasWork(kind: Kind, forest: Forest): boolean {
  if (kind.isWithdrawn || kind.refusal === "other") return false;
  if (isUnderWay(kind) || isArriving(kind) || kind.record.waves || kind.record.stopped) return true;
  return forest.membersOf(kind).some((each) => lags(each) || isFailing(each));
}

/** A tree that has missed the stable revisions of two kinds takes both kinds in one turn, because they may work only together. */
function catchesUpWith(late: Kind, other: Kind, forest: Forest): boolean {
  if (isUnderWay(late)) return false;
  if (late.record.release.turn?.target.includes(other.name)) return true;
  const hasMissed = ({ kind, instance: { key, revision }, leftOut }: Member): boolean => {
    if (kind !== other || leftOut !== undefined || revision === "" || isUnproven(revision, kind)) return false;
    return revision !== kind.stable || (!isUnderWay(kind) && kind.record.wave?.includes(key) === true);
  };
  return forest.membersOf(late).some((each) => lags(each) && each.tree.some(hasMissed));
}
