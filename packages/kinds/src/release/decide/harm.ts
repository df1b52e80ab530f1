/** Which trees a release has broken. Blame ends with a skip, an excuse or the release itself, so a harm is remembered until its tree works. */

import type { HarmedTree } from "../../definition/release-record.ts";
import type { VerificationRequest } from "../../record/verifications.ts";
import type { Kind } from "../stored/kind.ts";
import { isKindStopped } from "../stored/kind.ts";
import { isUnproven } from "../stored/revisions.ts";
import { findBlamedMember, isSettling, mustBeReadyAfter } from "./blame.ts";
import { runsStable } from "./recovery.ts";
import type { Release, SchedulerSnapshot } from "./release.ts";
import type { Step } from "./step-types.ts";
import { isDown, type Member, type Tree } from "./trees.ts";
import {
  hasFailedLastRun,
  type MemberVerification,
  regressionsOf,
  verificationNamed,
  verifiedTreeStateOf,
} from "./verification-results.ts";

/** The most trees that one status lists, each of which is a time series too. */
const maxHarmed = 200;

/**
 * The trees with a root of this kind that a release has broken, and that do not work again yet.
 * @param all the releases of the linked kinds
 */
export function harmedTreesOf(
  kind: Kind,
  snapshot: SchedulerSnapshot,
  all: readonly { readonly release: Release; readonly step: Step }[],
): readonly HarmedTree[] {
  const [known, steps] = [knownHarmsOf(kind, snapshot), all.map(({ step }) => step)];
  const unrecovered = new Map(
    all.flatMap(({ release }) =>
      [...release.returns].filter(([tree, { state }]) => state === "unrecovered" && tree.every(runsStable)),
    ),
  );
  const found = snapshot.forest.trees.filter(
    (tree) => tree[0].kind === kind && (unrecovered.has(tree) || isNewlyHarmed(tree, snapshot, steps)),
  );
  return [...new Set([...known.keys(), ...found])]
    .flatMap((tree): HarmedTree[] => {
      const [{ instance, leftOut }] = tree;
      const failing = [known.get(tree), unrecovered.get(tree)].flatMap((each) => stillFailing(tree, each));
      const verifications = [...new Set([...failing, ...regressionsOf(tree)].map(({ id }) => id))];
      const works =
        verifications.length === 0 && tree.every((each) => each.instance.isReady || each.instance.isDeleted);
      return works || leftOut === "deleted" ? [] : [{ key: instance.key, uid: uidOf(tree), verifications }];
    })
    .slice(0, maxHarmed);
}

/** A release is to blame for every restart that it causes, so a tree that may just be restarting is not harmed yet. */
function isNewlyHarmed(tree: Tree, { taken, nowMs }: SchedulerSnapshot, steps: readonly Step[]): boolean {
  const blamed = findBlamedMember(tree);
  if (blamed === undefined) return false;
  // A member that was stalled before the move says nothing about the release.
  const isStalled = mustBeReadyAfter(blamed).some(({ instance }) => instance.stall !== undefined);
  if (isStalled || regressionsOf(tree).length > 0) return true;
  const hasStopped = ({ kind, instance }: Member): boolean =>
    isKindStopped(kind) && kind.state.down?.includes(instance.key) === true;
  const stopsNow = (step: Step): boolean =>
    step.do === "stop" && "trees" in step && step.trees.some((each) => each.tree === tree);
  return (
    tree.some(hasStopped) ||
    steps.some(stopsNow) ||
    (!taken.has(blamed.tree) && !isSettling([blamed, ...mustBeReadyAfter(blamed)], nowMs))
  );
}

/**
 * Asks the harmed trees that have left the bad code to repeat their failed verifications. No release owes them a round after an
 * undo or a skip, so they would otherwise count as harmed for ever.
 */
export function recoveryRequestsOf(snapshot: SchedulerSnapshot): readonly (readonly [Member, VerificationRequest])[] {
  const isSteady = ({ instance, tree }: Member): boolean =>
    tree.every(
      ({ kind: { settings } }) =>
        !settings.minReadySeconds || (instance.readySinceMs ?? 0) + settings.minReadySeconds * 1000 <= snapshot.nowMs,
    );
  const isAtRest = (each: Member): boolean =>
    !isDown(each) && isSteady(each) && !each.instance.action && !isUnproven(each.instance.revision, each.kind);
  return snapshot.kinds
    .flatMap((kind) => [...knownHarmsOf(kind, snapshot)])
    .filter(([tree]) => tree.every(isAtRest) && !snapshot.taken.has(tree))
    .flatMap(([tree, harm]) => {
      const [failing, subject] = [stillFailing(tree, harm), verifiedTreeStateOf(tree)];
      const outdated = failing.filter(({ after }) => after !== undefined && after.revisions !== subject.revisions);
      return outdated.map(({ member }) => {
        const names = outdated.flatMap((each) => (each.member === member ? each.name : []));
        return [member, { when: "after", subject, names, sinceMs: 0 }] as const;
      });
    });
}

function knownHarmsOf(kind: Kind, { forest }: SchedulerSnapshot): ReadonlyMap<Tree, HarmedTree> {
  return new Map(
    kind.state.harmed?.flatMap((harm) =>
      forest
        .membersOf(kind, [harm.key])
        .flatMap(({ tree }) => (uidOf(tree) === harm.uid ? [[tree, harm] as const] : [])),
    ),
  );
}

function stillFailing(tree: Tree, harm: Pick<HarmedTree, "verifications"> | undefined): readonly MemberVerification[] {
  // Those of a paused member count too, because a pause mends nothing.
  return tree
    .flatMap((member) => member.instance.verifications?.map(({ name }) => verificationNamed(member, name)) ?? [])
    .filter((each) => each.form !== undefined && harm?.verifications.includes(each.id) && hasFailedLastRun(each));
}

function uidOf([{ instance }]: Tree): string {
  return instance.specId?.split("/")[0] ?? "";
}
