/** What a person has decided about one instance holds for its tree, and so does the revision that the tree has got. */
import { idOf } from "../calendar.ts";
import { nameOf } from "../links.ts";
import { isStopped } from "./halts.ts";
import { groupReleases, isUnderWay, type LinkedKind, withStatus } from "./releases.ts";
import { SharedStages } from "./shared-stages.ts";
import type { Surroundings } from "./standing.ts";
import { type Forest, instanceIdIn, type Member } from "./trees.ts";

/** Excuses the members that have moved in the tree of an excused instance. A release of several kinds skips whole trees. */
export function spreadDecisions(kinds: readonly LinkedKind[], forest: () => Forest): readonly LinkedKind[] {
  const releases = groupReleases(kinds);
  return kinds.map((kind) => {
    const release = releases.find((each) => each.includes(kind))?.filter(isUnderWay) ?? [];
    if (!release.includes(kind)) return kind;
    const { definition, rollout } = kind;
    const spread = (field: "excused" | "skipped", from: readonly LinkedKind[]): readonly string[] | undefined => {
      const trees = from.flatMap((each) =>
        (each.rollout.status[field] ?? []).flatMap((key) => {
          const tree = forest().get(nameOf(each.definition))?.get(key)?.tree;
          return tree === undefined ? [] : [tree];
        }),
      );
      const keys = trees
        .flat()
        .filter(
          (each) =>
            each.definition === definition &&
            (field === "skipped" || each.instance.revision === rollout.status.revision),
        )
        .map(({ instance }) => instance.key);
      return keys.length === 0 ? rollout.status[field] : [...new Set([...(rollout.status[field] ?? []), ...keys])];
    };
    const others = release.filter((each) => each !== kind);
    const status = { ...rollout.status, excused: spread("excused", release), skipped: spread("skipped", others) };
    return withStatus(kind, status);
  });
}

/** Whether a new instance of `kind` gets its latest revision: its tree has moved, and the stages allow that. */
export function followsTree(
  kind: LinkedKind,
  parentId: string,
  namespace: string,
  { kinds, forest }: Surroundings,
): boolean {
  const {
    definition,
    rollout: { settings, status },
  } = kind;
  const parent =
    isUnderWay(kind) && !settings.hold?.includes(namespace) ? findMember(parentId, namespace, forest()) : undefined;
  if (parent === undefined) return false;
  const release =
    groupReleases(kinds)
      .find((each) => each.includes(kind))
      ?.filter(isUnderWay) ?? [];
  const members = parent.tree.flatMap((member) => {
    const { revision, wave, skipped } =
      release.find((each) => each.definition === member.definition)?.rollout.status ?? {};
    const { key, revision: present } = member.instance;
    if (revision === undefined || present === "") return [];
    return { member, hasIt: present === revision && !skipped?.includes(key), isInWave: wave?.includes(key) === true };
  });
  const hasMoved =
    members.some(({ isInWave }) => isInWave) || (members.length > 0 && members.every(({ hasIt }) => hasIt));
  // A revision that has stopped its release stays in the trees that have it already.
  if (release.some(isStopped))
    return hasMoved && members.some(({ member, hasIt }) => hasIt && member.definition === definition);
  const stages = new SharedStages(release, forest(), kinds);
  const added: Member = { ...parent, definition, ancestors: [parent, ...parent.ancestors] };
  const stage = stages.stageOf([...parent.tree, added]);
  const isReached = stage < (status.stage ?? 1) || status.passed?.includes(idOf(stages.stages[stage] ?? {})) === true;
  return hasMoved && isReached && stages.awaitedBy([added]).length === 0;
}

function findMember(id: string, namespace: string, forest: Forest): Member | undefined {
  for (const members of forest.values())
    for (const member of members.values())
      if (member.instance.namespace === namespace && instanceIdIn(member) === id) return member;
  return undefined;
}
