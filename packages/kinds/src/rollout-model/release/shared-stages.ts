/** The stages of a release. They come from its own kinds, and from the kinds whose instances nest theirs. */
import { progressDeadlineSecondsOf, type RolloutStage } from "../../definition/kind-definition.ts";
import { type AwaitedApproval, covers, haste } from "../approvals.ts";
import { idOf, openCalendar, stagesOf } from "../calendar.ts";
import { nameOf } from "../links.ts";
import type { KindRollout } from "../phase.ts";
import { maxWaveOf } from "../waves.ts";
import type { LinkedKind } from "./releases.ts";
import type { Forest, Member, Tree } from "./trees.ts";

export class SharedStages {
  /** The longest list, in which each stage is watched as long as any kind of its trees asks. */
  readonly stages: readonly RolloutStage[];
  /** The most trees that take their turn together. */
  readonly maxTrees: number;
  readonly #count: number;
  readonly #moving: readonly LinkedKind[];
  readonly #all: readonly LinkedKind[];
  /** By moving kind, itself and the kinds of its instances' ancestors. */
  readonly #above: ReadonlyMap<LinkedKind, readonly LinkedKind[]>;
  readonly #declares: boolean;

  constructor(moving: readonly LinkedKind[], forest: Forest, all: readonly LinkedKind[]) {
    [this.#moving, this.#all] = [moving, all];
    const membersOf = ({ definition }: LinkedKind): Member[] => [...(forest.get(nameOf(definition))?.values() ?? [])];
    this.#above = new Map(
      moving.map((kind) => {
        const outer = new Set(
          membersOf(kind).flatMap(({ ancestors }) => ancestors.map(({ definition }) => definition)),
        );
        return [kind, all.filter((each) => each === kind || outer.has(each.definition))];
      }),
    );
    const governing = all.filter((each) => [...this.#above.values()].some((kinds) => kinds.includes(each)));
    const lists = governing.map(({ rollout }) => stagesOf(rollout.settings));
    const longest = lists.reduce((found, list) => (list.length >= found.length ? list : found), [{}]);
    this.#declares = governing.some(({ rollout }) => rollout.settings.stages?.length);
    this.maxTrees = Math.min(...governing.map(({ rollout }) => maxWaveOf(rollout.settings)));
    this.#count = longest.length;
    const waits = longest.map(() => 0);
    const members = lists.flat().some(({ waitSeconds }) => waitSeconds) ? moving.flatMap(membersOf) : [];
    for (const member of members) {
      const index = this.stageOf(member.tree);
      const inTree = { ...member, ancestors: member.ancestors.filter(({ tree }) => tree === member.tree) };
      const own = this.#governing(inTree).map((kind) => stageIn(kind, member.instance.namespace).waitSeconds ?? 0);
      waits[index] = Math.max(waits[index] ?? 0, ...own);
    }
    this.stages = longest.map((stage, index) => ({ ...stage, waitSeconds: waits[index] }));
  }

  /** A tree is in the latest stage that any of its kinds gives it. Cluster-scoped instances come last. */
  stageOf(tree: Tree): number {
    const { namespace } = tree[0].instance;
    if (namespace === "" || this.#count === 1) return this.#count - 1;
    const moving = tree.filter(({ definition }) => this.#moving.some((each) => each.definition === definition));
    return Math.max(0, ...moving.flatMap((each) => this.#governing(each)).map((kind) => indexIn(kind, namespace)));
  }

  /** The approvals that these members lack: those of their own kinds, and those of their ancestors. */
  awaitedBy(lagging: readonly Member[]): readonly AwaitedApproval[] {
    if (!this.#declares) return [];
    const awaited = new Map<LinkedKind, AwaitedApproval>();
    for (const member of lagging) {
      const kinds = this.#governing(member);
      for (const kind of kinds) {
        const [{ status }, stage] = [kind.rollout, stageIn(kind, member.instance.namespace)];
        if (stage.approval && !covers(status, idOf(stage), kinds[0]?.rollout.status.revision ?? ""))
          awaited.set(kind, { definition: nameOf(kind.definition), kind: kind.rollout.kind, stage: idOf(stage) });
      }
    }
    return [...awaited.values()];
  }

  /** @param judgesTree whether the wave is the last of its trees, which then have to stay ready as long as their roots would */
  settingsOf(kind: LinkedKind, judgesTree: boolean): Pick<KindRollout, "settings" | "isHurried"> {
    const { settings: own } = kind.rollout;
    const all = (this.#above.get(kind) ?? [kind]).map(({ rollout }) => rollout.settings);
    const settings = {
      ...own,
      stages: this.#declares ? this.stages : undefined,
      minReadySeconds: Math.max(
        ...(judgesTree && !kind.rollout.isSaved ? all : [own]).map(({ minReadySeconds = 0 }) => minReadySeconds),
      ),
      progressDeadlineSeconds: Math.max(...all.map(progressDeadlineSecondsOf)),
    };
    const isCovered = ({ rollout: { status } }: LinkedKind): boolean =>
      this.#all.some(({ rollout }) => covers(rollout.status, haste, status.revision));
    return { settings, isHurried: this.#moving.every(isCovered) };
  }

  /** The member's own kind comes first. */
  #governing(member: Member): readonly LinkedKind[] {
    return [member, ...member.ancestors].flatMap(({ definition }) =>
      this.#all.filter((each) => each.definition === definition),
    );
  }
}

function indexIn({ rollout: { calendar = openCalendar } }: LinkedKind, namespace: string): number {
  return calendar.stageOf(namespace);
}

function stageIn(kind: LinkedKind, namespace: string): RolloutStage {
  return stagesOf(kind.rollout.settings)[indexIn(kind, namespace)] ?? {};
}
