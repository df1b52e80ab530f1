/** What the pass over an instance needs to know about its tree. */
import type { TreeNote } from "../../record/revision-change.ts";
import { nameOf } from "../links.ts";
import { followsTree } from "./decisions.ts";
import type { LinkedKind } from "./releases.ts";
import { Standings, type Surroundings } from "./standing.ts";
import { releasesOf, takesPart } from "./survey.ts";

/** For one kind, as of the last step of its release. */
export interface TreeView {
  /** `undefined` for an instance that neither nests others nor is nested. */
  noteOf(key: string): TreeNote | undefined;
  /** Whether a new instance with this parent gets the latest revision. */
  follows(parentId: string, namespace: string): boolean;
}

/** Returns the view of a definition by its name. Nothing is worked out until a pass asks. */
export function treesOf(around: Surroundings): (name: string) => TreeView {
  const { kinds, forest } = around;
  return (name) => {
    const kind = kinds.find(({ definition }) => nameOf(definition) === name) as LinkedKind; // the caller has only their names
    let standings: Standings | undefined;
    return {
      noteOf(key) {
        const member = forest().get(name)?.get(key);
        if (member === undefined || member.ancestors.length + member.children.length === 0) return undefined;
        if (standings === undefined) {
          const release = releasesOf(around).find((each) => each.includes(kind)) ?? [];
          standings = new Standings(
            release,
            release.filter((each) => takesPart(each, around)),
            around,
          );
        }
        return standings.noteOf(member);
      },
      follows: (parentId, namespace) => followsTree(kind, parentId, namespace, around),
    };
  };
}
