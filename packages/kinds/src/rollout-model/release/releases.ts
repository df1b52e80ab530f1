/** Which revisions of linked kinds went out together. */
import { type ReleaseNote, type RolloutStatus, statusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { reviseApprovals } from "../approvals.ts";
import { connect, nameOf, nests, reachable } from "../links.ts";
import { type KindRollout, rolloutOf } from "../phase.ts";

/** A GitOps tool writes the definitions of one commit within this time, and a server takes up a new schema, in milliseconds. */
export const sameReleaseMs = 5_000;

/** One of some kinds that are linked by nesting. Lists of them have each kind after those that it nests. */
export interface LinkedKind {
  readonly definition: KindDefinition;
  /** Its instances are as they report themselves, whatever their trees do. */
  readonly rollout: KindRollout;
  /** The instances whose children the revision changes, if its check is remembered. */
  readonly affected?: ReadonlySet<string> | undefined;
  /** Why the definition is not accepted: it removes a `field` that instances still set, or for any `other` reason. */
  readonly refusal?: "field" | "other" | undefined;
  /** Is the same for revisions that this leader has seen arrive together. */
  readonly arrival?: Arrival | undefined;
}

export interface Arrival {
  /** The number of its revisions whose time for others to follow is not over. */
  open: number;
}

/** The kinds among `all` that `kind` nests, at any depth. */
export function nestedIn(kind: LinkedKind, all: readonly LinkedKind[]): readonly LinkedKind[] {
  return reachable(kind, (from) => all.filter((each) => nests(from.definition, each.definition))).slice(1);
}

/** Whether more revisions may yet arrive for a release. A save waits for none. */
export function isGathering(release: readonly LinkedKind[], all: readonly LinkedKind[]): boolean {
  const isWhole = all.every(({ arrival }) => arrival === all[0]?.arrival);
  return !isWhole && release.some(({ arrival }) => arrival?.open) && !release.some(({ rollout }) => rollout.isSaved);
}

/** Whether a failed check has to be repeated later, because the server may not have taken up the schema of a nested kind yet. */
export function isRejectedEarly(kind: LinkedKind, { stopped }: RolloutStatus, all: readonly LinkedKind[]): boolean {
  const isOpen = nestedIn(kind, all).length > 0 && [kind, ...nestedIn(kind, all)].some(({ arrival }) => arrival?.open);
  return stopped?.reason === "RevisionRejected" && isOpen && !kind.rollout.isSaved;
}

export function withStatus(kind: LinkedKind, status: RolloutStatus): LinkedKind {
  return { ...kind, rollout: { ...kind.rollout, status } };
}

/** Whether the latest revision has yet to become the stable one, and still may. */
export function isUnderWay({ rollout: { stable, status, isWithdrawn } }: LinkedKind): boolean {
  return stable !== status.revision && !isWithdrawn;
}

/** Whether no step has been stored for the latest revision. */
export function isFresh({ definition, rollout }: LinkedKind): boolean {
  return statusOf(definition).rollout?.revision !== rollout.status.revision;
}

/** Parts the kinds by release. A withdrawn revision belongs to the release that still names it. */
export function groupReleases(kinds: readonly LinkedKind[]): readonly (readonly LinkedKind[])[] {
  // An earlier release of Slipway has noted nothing, and its CRD drops the note.
  const lacksNote = (kind: LinkedKind): boolean =>
    kind.rollout.status.release === undefined && isUnderWay(kind) && !isFresh(kind);
  return connect(kinds, (a, b) => {
    if (a.rollout.isWithdrawn || findRetiring(a, kinds) || findRetiring(b, kinds)) return false;
    if ((a.arrival !== undefined && a.arrival === b.arrival) || mayMend(a, b, kinds)) return true;
    return (lacksNote(a) && lacksNote(b)) || (names(a, b) && !(isFresh(a) && isStable(b)));
  });
}

/** Whether a new outer revision may be what a stopped inner one lacks: its instances are ready, and only their ancestors are down. */
function mayMend(outer: LinkedKind, inner: LinkedKind, all: readonly LinkedKind[]): boolean {
  const { status, instances } = inner.rollout;
  if (!isFresh(outer) || !isUnderWay(outer) || !isUnderWay(inner) || status.stopped === undefined) return false;
  const down = instances.filter(({ key }) => status.down?.includes(key));
  return down.length > 0 && down.every(({ isReady }) => isReady) && nestedIn(outer, all).includes(inner);
}

function names({ rollout: { status } }: LinkedKind, other: LinkedKind): boolean {
  return status.release?.revisions.includes(other.rollout.status.revision) === true;
}

function isStable({ rollout: { stable, status } }: LinkedKind): boolean {
  return stable === status.revision;
}

/** The definitions whose latest revisions went out with that of `kind`, which is one of `linked`. */
export function releaseOf(kind: KindDefinition, linked: readonly KindDefinition[]): readonly KindDefinition[] {
  const kinds = linked.map((definition): LinkedKind => ({ definition, rollout: rolloutOf(definition, []) }));
  const own = groupReleases(kinds).find((release) => release.some(({ definition }) => definition === kind)) ?? [];
  const named = own.filter(({ definition, rollout }) => definition === kind && rollout.isWithdrawn);
  const found = kinds.filter(
    (each) => (own.includes(each) || named.some((one) => names(one, each))) && !isReturn(each),
  );
  return found.length === 0 ? [kind] : found.map(({ definition }) => definition);
}

/**
 * A schema changes for all instances at once. So a release that retires a field is two: first the kinds that set the field,
 * and then the rest. Returns the kind with that field, if `kind` belongs to the rest.
 */
export function findRetiring(kind: LinkedKind, kinds: readonly LinkedKind[]): LinkedKind | undefined {
  const { definition, rollout, arrival } = kind;
  if (!isUnderWay(kind) || rollout.status.waves) return undefined;
  const retiring = kinds.filter(({ refusal }) => refusal === "field");
  if (retiring.some((each) => each === kind || nests(definition, each.definition))) return undefined;
  return retiring.find(
    (inner) =>
      (rollout.status.gate?.kind === nameOf(inner.definition) && rollout.status.release === undefined) ||
      (arrival !== undefined &&
        kinds.some((each) => each.arrival === arrival && nests(each.definition, inner.definition))),
  );
}

/** The kinds with their statuses brought up to date: what went out with each, what it follows, and what its approvals cover. */
export function noteReleases(kinds: readonly LinkedKind[]): readonly LinkedKind[] {
  const releases = groupReleases(kinds);
  const latest = kinds.flatMap(({ rollout }) => (rollout.isWithdrawn ? [] : rollout.status.revision));
  return kinds.map((kind) => {
    const release = releases.find((each) => each.includes(kind)) ?? [];
    const { rollout } = kind;
    const hasBegun = isUnderWay(kind) || rollout.status.gate !== undefined;
    const together = release.flatMap((each) => (hasBegun && !isFresh(each) ? each.rollout.status.revision : []));
    let status = reviseApprovals(rollout.status, latest, together);
    if (findRetiring(kind, kinds)) status = { ...status, release: undefined };
    else if (!rollout.isWithdrawn) status = { ...status, release: noteOf(kind, release, releases) };
    // As with one kind, another revision ends a stop and starts the waves again.
    if (!isFresh(kind) && release.some((each) => isFresh(each) && !each.rollout.isWithdrawn)) {
      const isRejected = status.stopped?.reason === "RevisionRejected";
      status = {
        ...status,
        wave: status.wave && [],
        down: undefined,
        stopped: isRejected ? status.stopped : undefined,
      };
    }
    return withStatus(kind, status);
  });
}

function noteOf(
  kind: LinkedKind,
  release: readonly LinkedKind[],
  all: readonly (readonly LinkedKind[])[],
): ReleaseNote | undefined {
  const { release: stored } = kind.rollout.status;
  if (stored === undefined && !isUnderWay(kind) && kind.arrival === undefined && release.length === 1) return undefined;
  const follows = (from: readonly LinkedKind[]): readonly (readonly LinkedKind[])[] =>
    all.filter((other) => other.some(({ definition }) => from.some((each) => isAfter(each, definition))));
  const nested = nestedIn(kind, all.flat());
  const after = all
    // Two releases must not wait for each other.
    .filter((other) => !reachable(other, follows).includes(release))
    .flat()
    .filter((each) => isUnderWay(each) && !findRetiring(each, all.flat()))
    .filter((each) => (isFresh(kind) ? nested.includes(each) : isAfter(kind, each.definition)))
    .map(({ definition }) => nameOf(definition));
  const isFix = isFresh(kind) || stored?.isFix === true;
  return {
    format: 1,
    revisions: release.flatMap((each) => (each === kind || !isReturn(each) ? each.rollout.status.revision : [])),
    ...(isReturn(kind) && { isReturn: true }),
    ...(after.length > 0 && { after }),
    ...(isFix && { isFix }),
  };
}

function isReturn(kind: LinkedKind): boolean {
  const { isReturn, release } = kind.rollout.status;
  return (isFresh(kind) ? isReturn : release?.isReturn) === true;
}

/** Whether a release of `inner` was under way when the revision of `kind` arrived. */
export function isAfter({ rollout: { status } }: LinkedKind, inner: KindDefinition): boolean {
  return status.release?.after?.includes(nameOf(inner)) === true;
}
