/** What will try a release, and what will not, in the words of a plan. */

import { foldTexts, groupBy } from "@slipway/objects/facts";
import { countInstances, listSome } from "../../definition/names.ts";
import { isAffected } from "../../release/decide/blame.ts";
import { idleChangesIn, triableChangesIn } from "../../release/decide/changes.ts";
import type { ScheduledRelease } from "../../release/decide/schedule.ts";
import type { BehindStanding } from "../../release/decide/standing.ts";
import type { Member } from "../../release/decide/trees.ts";
import { hasRegressed, verificationsIn } from "../../release/decide/verification-results.ts";
import { verificationsAfterMove } from "../../release/decide/verification-rounds.ts";
import type { InstancePreview } from "../instances/preview.ts";

type FindPreview = (member: Member) => InstancePreview | undefined;

export function describeProof({ standings }: ScheduledRelease, findPreview: FindPreview): readonly string[] {
  const behind = standings.filter((each) => each.is === "behind");
  const changed = behind.filter(({ target, round }) => target.lagging.some(isAffected) || (round && !round.onlyFor));
  const unrun = behind.flatMap(({ target }) =>
    target.lagging.flatMap((member) => findPreview(member)?.unrun?.map((text) => about(member, text)) ?? []),
  );
  const skipped = changed.flatMap((each) => findSkippedHooks(each, findPreview));
  return [
    ...describeVerifications(behind, changed),
    ...findUntried(behind),
    ...foldTexts([...behind.flatMap(findRemoved), ...behind.flatMap(findNewStatuses), ...unrun, ...skipped]).map(
      ({ text, items }) => `${text} (${count(items)})`,
    ),
  ];
}

function describeVerifications(
  behind: readonly BehindStanding[],
  changed: readonly BehindStanding[],
): readonly string[] {
  const all = changed.map(({ tree, target }) => verificationsAfterMove(tree, target.lagging));
  const used = groupBy(all.flat(), ({ id }) => id);
  const alone = behind.flatMap(
    ({ round }) => round?.verifications.filter(({ id }) => round.onlyFor?.includes(id) && !used.has(id)) ?? [],
  );
  const bare = all.filter(({ length }) => length === 0);
  const lines = [
    ...Array.from(
      used.values(),
      (some) => `${titleOf(some[0].member)}: ${some[0].name} has to pass after each move (${count(some)})`,
    ),
    ...new Set(
      alone.map(({ member, name }) => `${titleOf(member)}: ${name} has changed, and is tried in one instance`),
    ),
  ];
  if (bare.length === 0) return lines;
  if (used.size > 0) return [...lines, `Only readiness verifies the others (${count(bare)})`];
  return [
    ...lines,
    "Only readiness verifies this release. A kind can add a Job that tries each instance, with verify(job)",
  ];
}

function findUntried(behind: readonly BehindStanding[]): readonly string[] {
  const triable = new Set(behind.flatMap((each) => (each.health === "down" ? [] : triableChangesIn(each))));
  const idle = behind.flatMap(idleChangesIn).filter(({ change }) => !triable.has(change));
  const down = behind.filter(
    (each) =>
      each.health === "down" && triable.size > 0 && triableChangesIn(each).some((change) => !triable.has(change)),
  );
  const keys = listSome(down.map(({ tree }) => tree[0].instance.key));
  return [
    ...new Set(
      idle.map(
        ({ workload }) =>
          `The new pod template of ${workload} is not tried, because no instance that gets it runs a pod`,
      ),
    ),
    ...(down.length > 0
      ? [`Some changes are not tried, because only instances that are not ready get them: ${keys}`]
      : []),
  ];
}

function findRemoved({ tree, target }: BehindStanding): readonly Line[] {
  const kept = verificationsAfterMove(tree, target.lagging).map(({ id }) => id);
  return verificationsIn(tree)
    .filter((each) => hasRegressed(each) && !kept.includes(each.id))
    .map(({ member, name }) => about(member, `${name} is removed although it fails, so that fault can reach everybody`))
    .map((line) => ({ ...line, text: `Warning: ${line.text}` }));
}

/**
 * Names the nested instances whose statuses change. A preview cannot show the effect, because it renders a parent with
 * the present ones.
 */
function findNewStatuses({ target }: BehindStanding): readonly Line[] {
  return target.lagging
    .filter(({ kind, instance, ancestors }) => ancestors.length > 0 && kind.effects?.get(instance.key)?.changesStatus)
    .map((member) => about(member, "its status changes, and this plan does not show what its parent makes of that"));
}

/**
 * Names the `post-upgrade` hooks of a tree that will not run. Each runs only if its own instance is upgraded, and so
 * tests no change beside it.
 */
function findSkippedHooks({ tree, target }: BehindStanding, findPreview: FindPreview): readonly Line[] {
  const running = target.lagging
    .flatMap((each) => findPreview(each)?.hooks ?? [])
    .map(({ ref }) => `${ref.kind}/${ref.name}`);
  const fact =
    "will not run, because the release changes another of the nested instances. A Job with verify(job) would";
  return tree
    .filter((member) => !(target.lagging.includes(member) && isAffected(member)))
    .flatMap((member) =>
      (member.instance.postUpgradeHooks ?? [])
        .filter((name) => !running.includes(name))
        .map((name) => about(member, `the post-upgrade hook ${name} ${fact}`)),
    );
}

type Line = Readonly<Record<"instance" | "text", string>>;

function about(member: Member, text: string): Line {
  return { instance: member.instance.key, text: `${titleOf(member)}: ${text}` };
}

function titleOf({ kind }: Member): string {
  return kind.definition.spec.kind;
}

function count({ length }: readonly unknown[]): string {
  return countInstances(length);
}
