/** Which revisions are one release, and which earlier releases it follows. */

import type { KindDefinition } from "../../definition/kind-definition.ts";
import { publicationOf } from "../../definition/publication.ts";
import { approvalsLimitedToRevisions } from "../stored/approvals.ts";
import { isArriving, isUnderWay, type Kind, kindsOf } from "../stored/kind.ts";
import { connectedGroups, reachable } from "../stored/links.ts";
import type { ReleaseState } from "../stored/release-state.ts";
import { unlessEmpty } from "../stored/release-state.ts";
import {
  type ArrivalWait,
  arePublishedTogether,
  findArrivalWait,
  findKindsRetiringFields,
  findMissingDefinition,
  isUndoneEarly,
} from "./arrival.ts";
import { Forest, isDown } from "./trees.ts";
import { hasRegressed, verificationsIn } from "./verification-results.ts";

/** The value of `paused` that stands in place of the revision at which a rollout was paused. */
const inheritedPause = "inherited";

type Kinds = readonly Kind[];

export interface ReleaseGrouping {
  /** All kinds, with their states brought up to date. */
  readonly kinds: readonly Kind[];
  /** By the name of a kind, what keeps its release from beginning. */
  readonly waits: ReadonlyMap<string, ArrivalWait | undefined>;
  /** The names of each release's kinds. */
  readonly releases: readonly (readonly string[])[];
}

export function groupIntoReleases(all: readonly Kind[], definitions: readonly KindDefinition[]): ReleaseGrouping {
  const fixed = findFixed(all);
  const releases = connectedGroups(all, (a, b) => belongTogether(a, b, all) || fixed.get(a)?.includes(b) === true);
  // Releases that a fix has joined need new approvals, and so does a revision whose name comes back.
  const approvable = releases
    .flatMap((release) => (release.some((each) => fixed.has(each)) ? [] : release))
    .flatMap(({ isWithdrawn, latest }) => (isWithdrawn ? [] : latest));
  const waits = new Map<string, ArrivalWait | undefined>();
  const kinds = all.map((kind) => {
    const release = releases.find((each) => each.includes(kind)) ?? [];
    const wait = findArrivalWait(release, all, definitions);
    waits.set(kind.name, wait);
    const state = kind.isWithdrawn
      ? undone(kind, release, definitions)
      : wait
        ? waiting(kind, release, wait)
        : begun(kind, release, releases);
    const withdrawn = all.filter(
      (each) => each.isWithdrawn && (state.without?.includes(each.latest) ?? !isUndoneEarly(each)),
    );
    const losesKind = kind.state.revisions.some((each) => !state.revisions.includes(each));
    const stableWith = losesKind && kind.stable === kind.latest ? kind.firstRelease : state.stableWith;
    const without = withdrawn.map(({ latest }) => latest);
    return { ...kind, state: { ...state, ...approvalsLimitedToRevisions(state, approvable), stableWith, without } };
  });
  return { kinds, waits, releases: releases.map((release) => release.map(({ name }) => name)) };
}

/**
 * Whether the latest revisions of two kinds are in one release. A new revision takes the place of its predecessor in a release that
 * is under way. A withdrawn one belongs to whoever names it.
 */
function belongTogether(a: Kind, b: Kind, all: readonly Kind[]): boolean {
  if (a.isWithdrawn || findKindsRetiringFields(a, all) || findKindsRetiringFields(b, all)) return false;
  const { revisions, without } = a.state;
  const isOpen = b.isWithdrawn ? without?.includes(b.latest) === false : isUnderWay(b) || b.state.isReturn === true;
  const isNamed = revisions.includes(b.latest) && (isOpen || !isArriving(a));
  return isNamed || arePublishedTogether(a, b, all);
}

/** For each kind whose revision has fixed a tree, the kinds of other releases that had broken it. */
function findFixed(all: readonly Kind[]): ReadonlyMap<Kind, readonly Kind[]> {
  const fixed = new Map<Kind, readonly Kind[]>();
  const fixers = all.filter(({ state, isWithdrawn }) => state.triedAsFix !== undefined && !isWithdrawn);
  for (const tree of fixers.length === 0 ? [] : new Forest(all).trees) {
    if (tree.some((each) => isDown(each) || each.leftOut !== undefined) || verificationsIn(tree).some(hasRegressed))
      continue;
    const members = reachable(tree[0], ({ children }) => children);
    const runs = (kind: Kind): boolean =>
      !kind.isWithdrawn && members.some((each) => each.kind === kind && each.instance.revision === kind.latest);
    for (const fixer of fixers.filter(runs)) {
      const fix = fixer.state.triedAsFix?.find(({ root }) => root === tree[0].instance.specId);
      const other = all.find(({ name }) => name === fix?.kind);
      if (other !== undefined && runs(other)) fixed.set(fixer, [...(fixed.get(fixer) ?? []), other]);
    }
  }
  return fixed;
}

/** An undo that has come before the rest of its release halts that rest, and no later revision. */
function undone(kind: Kind, release: Kinds, definitions: readonly KindDefinition[]): ReleaseState {
  const { state, definition } = kind;
  if (!isUndoneEarly(kind) || findMissingDefinition([definition], definitions) !== undefined) return state;
  const revisions = release.map(({ latest }) => latest);
  return { ...state, revisions, digest: publicationOf(definition)?.digest };
}

function waiting(kind: Kind, release: Kinds, wait: ArrivalWait): ReleaseState {
  const { state } = kind;
  // A kind that has begun notes the newcomers only once they begin, because that is what makes it start again.
  const revisions = release
    .map(({ latest }) => latest)
    .filter((each) => isArriving(kind) || state.revisions.includes(each));
  const missing = wait.for === "definition" ? wait.missing.metadata.name : undefined;
  const retiring = wait.for === "retiring" ? wait.kind.name : undefined;
  return { ...state, revisions, missing, retiring };
}

function begun(kind: Kind, release: Kinds, releases: readonly Kinds[]): ReleaseState {
  const hasGrown = release.some((each) => !each.isWithdrawn && !kind.state.revisions.includes(each.latest));
  const state = hasGrown && !isArriving(kind) ? startedAgain(kind.state) : kind.state;
  const { isArriving: _, missing: __, retiring: ___, ...kept } = state;
  return {
    ...kept,
    revisions: release.map(({ latest }) => latest),
    // The annotation of a refused definition is about code that has yet to become a revision.
    digest: kind.refusal === undefined ? publicationOf(kind.definition)?.digest : state.digest,
    isForced: release.some(isArriving) ? state.isForced : undefined,
    follows: unlessEmpty(findFollowed(kind, release, releases).map(({ name }) => name)),
    triedAsFix: unlessEmpty(state.triedAsFix?.filter((fix) => !release.some(({ name }) => name === fix.kind))),
  };
}

/**
 * The state of a release that has gained a revision: its stop ends, and it takes every stage again. It inherits its pause, which a
 * fix passes.
 */
function startedAgain(state: ReleaseState): ReleaseState {
  return {
    ...state,
    stopped: state.stopped?.reason === "RevisionRejected" ? state.stopped : undefined,
    wave: undefined,
    excused: undefined,
    paused: state.paused && inheritedPause,
    stage: undefined,
    passed: undefined,
    watched: undefined,
    turn: undefined,
    triedChanges: undefined,
    verified: undefined,
  };
}

/** The nested kinds whose releases are under way, and began before this revision. Two releases never wait for each other. */
function findFollowed(kind: Kind, own: Kinds, releases: readonly Kinds[]): readonly Kind[] {
  const follows = ({ state }: Kind, { name }: Kind): boolean => state.follows?.includes(name) === true;
  const followedBy = (from: Kinds): readonly Kinds[] =>
    releases.filter((other) => other.some((inner) => from.some((each) => follows(each, inner))));
  return releases
    .flatMap((other) => (reachable(other, followedBy).includes(own) ? [] : other))
    .filter(isUnderWay)
    .filter((each) => (isArriving(kind) ? kind.nested.includes(each.name) && !isArriving(each) : follows(kind, each)));
}

/** For a command: the definitions whose latest revisions went out with that of `definition`, which is one of `linked`. */
export function releaseOf(definition: KindDefinition, linked: readonly KindDefinition[]): readonly KindDefinition[] {
  const all = kindsOf(linked.map((each) => ({ definition: each, instances: [] })));
  const isNamed = (a: Kind, b: Kind): boolean =>
    a.definition === definition && a.isWithdrawn && a.state.revisions.includes(b.latest);
  const own = all.filter((each) => each.definition === definition);
  const release = connectedGroups(all, (a, b) => belongTogether(a, b, all) || isNamed(a, b)).find((each) =>
    each.some((kind) => own.includes(kind)),
  );
  // A revision that was published again has gone out with its first release, and not with the one that it has returned in.
  const found = unlessEmpty(release?.filter(({ state }) => !state.isRepublished)) ?? own;
  const wentWith = ({ state }: Kind, other: Kind): boolean =>
    state.isRepublished === true && state.stableWith?.includes(other.latest) === true;
  return all
    .filter((each) => found.some((other) => each === other || wentWith(each, other) || wentWith(other, each)))
    .map((each) => each.definition);
}
