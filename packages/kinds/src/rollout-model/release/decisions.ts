/** What a person has decided about one instance holds for its tree, and so does the revision that the tree has got. */
import { covers } from "../approvals.ts";
import { idOf as idOfStage, openCalendar, stagesOf } from "../calendar.ts";
import { nameOf } from "../links.ts";
import { groupReleases, isUnderWay, type LinkedKind, withStatus } from "./releases.ts";
import { type Forest, idOf, type Tree } from "./trees.ts";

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

/** Whether a new instance of `kind` gets its latest revision: its tree has moved, and its own stages allow that. */
export function followsTree(
  kind: LinkedKind,
  parentId: string,
  namespace: string,
  kinds: readonly LinkedKind[],
  forest: () => Forest,
): boolean {
  const { settings, status, calendar = openCalendar } = kind.rollout;
  if (!isUnderWay(kind) || settings.hold?.includes(namespace) || status.stopped?.reason === "RevisionRejected")
    return false;
  const index = calendar.stageOf(namespace);
  const stage = stagesOf(settings)[index] ?? {};
  const isReached = index < (status.stage ?? 1) || status.passed?.includes(idOfStage(stage));
  if (!isReached || (stage.approval && !covers(status, idOfStage(stage), status.revision))) return false;
  const release =
    groupReleases(kinds)
      .find((each) => each.includes(kind))
      ?.filter(isUnderWay) ?? [];
  return findTree(parentId, namespace, forest()).some(({ definition, instance }) => {
    const { revision, wave, skipped } = release.find((each) => each.definition === definition)?.rollout.status ?? {};
    return (instance.revision === revision || wave?.includes(instance.key)) && !skipped?.includes(instance.key);
  });
}

function findTree(id: string, namespace: string, forest: Forest): Tree | [] {
  for (const members of forest.values())
    for (const member of members.values())
      if (member.instance.namespace === namespace && idOf(member) === id) return member.tree;
  return [];
}
