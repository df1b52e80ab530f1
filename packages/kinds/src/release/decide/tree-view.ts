/** What the pass over an instance needs to know about its tree. */

import type { Turn } from "../../definition/release-record.ts";
import type { TreeNote } from "../../record/revision-change.ts";
import type { Kind } from "../stored/kind.ts";
import { findBlamedMember } from "./blame.ts";
import { revisionInTree } from "./newcomers.ts";
import type { ScheduledRelease } from "./schedule.ts";
import { isDown, type Member, type Tree } from "./trees.ts";

/** What a pass over an instance of one kind can ask about its tree, as of the last step of the kind's release. */
export interface TreeView {
  /** What an instance stores about its tree when it changes its revision. `undefined` if it cannot be in a tree of several. */
  noteOf(key: string): TreeNote | undefined;
  /** The revision for a new instance with this parent. `undefined` stands for the stable one. */
  revisionOfNew(parentId: string, namespace: string): string | undefined;
}

/** The {@link TreeView} for a kind's instances. Nothing is worked out until a pass asks. */
export function treeViewOf(kind: Kind, scheduled: ScheduledRelease): TreeView {
  const { forest } = scheduled.release.snapshot;
  return {
    noteOf(key) {
      const [member] = forest.membersOf(kind, [key]);
      return member && member.ancestors.length + kind.nested.length > 0 ? noteOf(member, scheduled) : undefined;
    },
    revisionOfNew(parentId, namespace) {
      const parent = forest.parentOf(kind, { parentId, namespace });
      if (parent === undefined) return undefined;
      const isTaking = turnOf(parent.tree, scheduled)?.target.includes(kind.name);
      const revision = isTaking ? kind.latest : revisionInTree(kind, parent);
      // An instance in another namespace takes its own turn, and a held one takes none.
      const staysBehind = parent.instance.namespace !== namespace || kind.settings.hold?.includes(namespace);
      return staysBehind && !kind.completed?.includes(revision ?? "") ? undefined : revision;
    },
  };
}

function turnOf(tree: Tree, { release, step }: ScheduledRelease): Turn | undefined {
  if (step.do === "move" && step.members.some((each) => each.tree === tree)) return step.turn;
  const isMoving = step.do === "move" || (step.do === "wait" && (step.for === "wave" || step.for === "minReady"));
  return isMoving && tree.some((each) => release.wave.has(each)) ? release.turn : undefined;
}

const words = { ready: "Ready", down: "Down", broken: "Broken" } as const;

function noteOf({ kind, tree, ancestors }: Member, scheduled: ScheduledRelease): TreeNote {
  const turn = turnOf(tree, scheduled);
  const { activeKinds, kinds } = scheduled.release;
  // An undo and a skip move instances outside any turn.
  const blamed = findBlamedMember(tree)?.kind;
  const present = blamed && kinds.includes(blamed) ? "broken" : tree.some(isDown) ? "down" : "ready";
  const was = words[turn?.health ?? present];
  const others = activeKinds.filter((each) => each !== kind && turn?.target.includes(each.name));
  const note = { was, target: Object.fromEntries(others.map(({ name, latest }) => [name, latest])) };
  const root = ancestors.at(-1)?.instance;
  if (root === undefined) return note;
  // An ancestor beyond the tree may be down for the sake of another tree.
  const mustRecover = (each: Member): boolean =>
    each.tree === tree ? was !== "Down" : was === "Broken" && each === ancestors[0];
  const first = ancestors.findIndex((each) => !each.instance.isReady && !mustRecover(each));
  const broken = was === "Broken" && { stable: kind.stable, downSinceMs: root.unreadySinceMs };
  return { ...note, root: root.specId, ...(first >= 0 && { judges: first }), ...broken };
}
