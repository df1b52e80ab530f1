/** Which revisions are one release, and which earlier releases it follows. */

import type { RevisionRecord } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { publicationOf } from "../../definition/publication.ts";
import { approvalsKept } from "../stored/approvals.ts";
import { isArriving, isUnderWay, type Kind, kindsOf, unlessEmpty } from "../stored/kind.ts";
import { connect, reachable } from "../stored/links.ts";
import { firstReleaseOf } from "../stored/rollout-status.ts";
import {
  type ArrivalWait,
  arePublishedTogether,
  findArrivalWait,
  findMissing,
  findRetiring,
  isUndoneEarly,
} from "./arrival.ts";
import { Forest, isDown } from "./trees.ts";
import { hasRegressed, verifiersOf } from "./verification-results.ts";

/** In place of the revision at which a rollout was paused. */
const inheritedPause = "inherited";

type Members = readonly Kind[];

export interface Membership {
  /** With their records brought up to date. */
  readonly kinds: readonly Kind[];
  /** By the name of a kind, what keeps its release from beginning. */
  readonly waits: ReadonlyMap<string, ArrivalWait | undefined>;
  /** The names of each release's kinds. */
  readonly releases: readonly (readonly string[])[];
}

export function membershipOf(all: readonly Kind[], definitions: readonly KindDefinition[]): Membership {
  const mended = findMended(all);
  const releases = connect(all, (a, b) => belongTogether(a, b, all) || mended.get(a)?.includes(b) === true);
  // Releases that a fix has joined need new approvals, and so does a revision whose name comes back.
  const approvable = releases
    .flatMap((members) => (members.some((each) => mended.has(each)) ? [] : members))
    .flatMap(({ isWithdrawn, latest }) => (isWithdrawn ? [] : latest));
  const waits = new Map<string, ArrivalWait | undefined>();
  const kinds = all.map((kind) => {
    const members = releases.find((each) => each.includes(kind)) ?? [];
    const wait = findArrivalWait(members, all, definitions);
    waits.set(kind.name, wait);
    const record = kind.isWithdrawn
      ? undone(kind, members, definitions)
      : wait
        ? waiting(kind, members, wait)
        : begun(kind, members, releases);
    const withdrawn = all.filter(
      (each) => each.isWithdrawn && (record.release.without?.includes(each.latest) ?? !isUndoneEarly(each)),
    );
    const losesMember = kind.record.release.revisions.some((each) => !record.release.revisions.includes(each));
    const stableWith =
      losesMember && kind.stable === kind.latest ? firstReleaseOf(kind.record) : record.release.stableWith;
    const release = { ...record.release, stableWith, without: withdrawn.map(({ latest }) => latest) };
    return { ...kind, record: { ...record, ...approvalsKept(record, approvable), release } };
  });
  return { kinds, waits, releases: releases.map((members) => members.map(({ name }) => name)) };
}

/** A new revision takes the place of its predecessor in a release that is under way. A withdrawn one belongs to whoever names it. */
function belongTogether(a: Kind, b: Kind, all: readonly Kind[]): boolean {
  if (a.isWithdrawn || findRetiring(a, all) || findRetiring(b, all)) return false;
  const { revisions, without } = a.record.release;
  const isOpen = b.isWithdrawn ? without?.includes(b.latest) === false : isUnderWay(b) || b.record.isReturn === true;
  const isNamed = revisions.includes(b.latest) && (isOpen || !isArriving(a));
  return isNamed || arePublishedTogether(a, b, all);
}

/** For each kind whose revision has mended a tree, the kinds of other releases that had broken it. */
function findMended(all: readonly Kind[]): ReadonlyMap<Kind, readonly Kind[]> {
  const mended = new Map<Kind, readonly Kind[]>();
  const menders = all.filter(({ record, isWithdrawn }) => record.release.mends !== undefined && !isWithdrawn);
  for (const tree of menders.length === 0 ? [] : new Forest(all).trees) {
    if (tree.some((each) => isDown(each) || each.leftOut !== undefined) || verifiersOf(tree).some(hasRegressed))
      continue;
    const members = reachable(tree[0], ({ children }) => children);
    const runs = (kind: Kind): boolean =>
      !kind.isWithdrawn && members.some((each) => each.kind === kind && each.instance.revision === kind.latest);
    for (const mender of menders.filter(runs)) {
      const mend = mender.record.release.mends?.find(({ root }) => root === tree[0].instance.specId);
      const other = all.find(({ name }) => name === mend?.kind);
      if (other !== undefined && runs(other)) mended.set(mender, [...(mended.get(mender) ?? []), other]);
    }
  }
  return mended;
}

/** An undo that has come before the rest of its release halts that rest, and no later revision. */
function undone(kind: Kind, members: Members, definitions: readonly KindDefinition[]): RevisionRecord {
  const { record, definition } = kind;
  if (!isUndoneEarly(kind) || findMissing([definition], definitions) !== undefined) return record;
  const revisions = members.map(({ latest }) => latest);
  return { ...record, release: { ...record.release, revisions, digest: publicationOf(definition)?.digest } };
}

function waiting(kind: Kind, members: Members, wait: ArrivalWait): RevisionRecord {
  const { record } = kind;
  // A member that has begun notes the newcomers only once they begin, because that is what makes it start again.
  const revisions = members
    .map(({ latest }) => latest)
    .filter((each) => isArriving(kind) || record.release.revisions.includes(each));
  const missing = wait.for === "definition" ? wait.missing.metadata.name : undefined;
  const retiring = wait.for === "retiring" ? wait.kind.name : undefined;
  return { ...record, release: { ...record.release, revisions, missing, retiring } };
}

function begun(kind: Kind, members: Members, releases: readonly Members[]): RevisionRecord {
  const hasGrown = members.some((each) => !each.isWithdrawn && !kind.record.release.revisions.includes(each.latest));
  const record = hasGrown && !isArriving(kind) ? startedAgain(kind.record) : kind.record;
  const { isArriving: _, missing: __, retiring: ___, isForced, digest, mends, ...release } = record.release;
  return {
    ...record,
    release: {
      ...release,
      revisions: members.map(({ latest }) => latest),
      // The annotation of a refused definition is about code that has yet to become a revision.
      digest: kind.refusal === undefined ? publicationOf(kind.definition)?.digest : digest,
      isForced: members.some(isArriving) ? isForced : undefined,
      follows: unlessEmpty(findFollowed(kind, members, releases).map(({ name }) => name)),
      mends: unlessEmpty(mends?.filter((mend) => !members.some(({ name }) => name === mend.kind))),
    },
  };
}

/** A release that gains a revision ends its stop, and takes every stage again. It inherits its pause, which a fix passes. */
function startedAgain(record: RevisionRecord): RevisionRecord {
  return {
    ...record,
    stopped: record.stopped?.reason === "RevisionRejected" ? record.stopped : undefined,
    wave: undefined,
    excused: undefined,
    paused: record.paused && inheritedPause,
    stage: undefined,
    passed: undefined,
    watched: undefined,
    release: { ...record.release, turn: undefined, tried: undefined, verified: undefined },
  };
}

/** The nested kinds whose releases are under way, and began before this revision. Two releases never wait for each other. */
function findFollowed(kind: Kind, own: Members, releases: readonly Members[]): readonly Kind[] {
  const follows = ({ record }: Kind, { name }: Kind): boolean => record.release.follows?.includes(name) === true;
  const followedBy = (from: Members): readonly Members[] =>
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
    a.definition === definition && a.isWithdrawn && a.record.release.revisions.includes(b.latest);
  const own = all.filter((each) => each.definition === definition);
  const members = connect(all, (a, b) => belongTogether(a, b, all) || isNamed(a, b)).find((each) =>
    each.some((kind) => own.includes(kind)),
  );
  // A revision that was published again has gone out with its first release, and not with the one that it has returned in.
  const found = unlessEmpty(members?.filter(({ record }) => !record.release.isReturn)) ?? own;
  const wentWith = ({ record: { release } }: Kind, other: Kind): boolean =>
    release.isReturn === true && release.stableWith?.includes(other.latest) === true;
  return all
    .filter((each) => found.some((other) => each === other || wentWith(each, other) || wentWith(other, each)))
    .map((each) => each.definition);
}
