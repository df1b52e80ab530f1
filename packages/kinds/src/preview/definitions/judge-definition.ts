/** The rule that a definition has to serve the code that still runs. The commands and the controller both go by it. */
import { refOfChild } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject, textAt } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import { definitionStatusOf, savedAnnotation } from "../../definition/definition-status.ts";
import { formatKey, listSome } from "../../definition/names.ts";
import type { Revision } from "../../definition/revision.ts";
import { droppedRights, formatRight, hasRight, type KindRight } from "../../definition/rights.ts";
import { resourceName, resourceOf } from "../../instances/cache/resources.ts";
import type { KindState, RunningKind } from "../../instances/cache/running-kind.ts";
import { isForgettableChild } from "../../instances/prune/left-behind.ts";
import { renderInstance } from "../../instances/render/render-instance.ts";
import { renderRequestFor } from "../../instances/render/render-request.ts";
import { recordedChildren } from "../../record/children.ts";
import { assignedRevisionOf } from "../../release/decide/assignment.ts";
import { isInstancePaused } from "../../release/stored/instance.ts";
import { revisionAssignmentOf } from "../../release/stored/revisions.ts";
import { forEachInstance } from "../instances/preview-instances.ts";

/** An entry of `creates` or `reads` that an instance needs, and that the definition lacks. */
export interface NeededRight {
  readonly right: KindRight;
  readonly by: "child" | "leftChild" | "code" | "pausedCode";
  /** Who needs the right: a child, or else the instance. */
  readonly subject: string;
  /** The revision that the instance runs. */
  readonly revision: string;
}

export interface DefinitionJudgement {
  /** The needed rights that forbid publishing the definition. */
  readonly refused: readonly NeededRight[];
  readonly tolerated: readonly NeededRight[];
  /** The instances that could not be rendered, each with the cause. */
  readonly unchecked: readonly string[];
}

interface JudgeOptions {
  /** The revision of the definition's code. */
  readonly revision: string;
  /** The definition that the cluster has. */
  readonly present: KubernetesObject;
  readonly revisions: ReadonlyMap<string, Revision>;
  /** By cached instance, what earlier calls have found for the same definition. @default nothing is remembered */
  readonly known?: WeakMap<KubernetesObject, readonly NeededRight[]>;
}

/**
 * Judges a definition against the revisions in use, by their recorded children and by rendering them.
 *
 * @param kind has the definition to judge in its state, and has read all instances
 */
export async function judgeDefinition(
  kind: RunningKind,
  { revision, present, revisions, known = new WeakMap() }: JudgeOptions,
): Promise<DefinitionJudgement> {
  const names = [...revisions.keys()];
  const assignment = revisionAssignmentOf(present, names);
  const [needs, unchecked]: [NeededRight[], string[]] = [[], []];
  const keys = kind.instances.summaries().map(({ key }) => key);
  await forEachInstance(keys, 3, kind, async (key) => {
    const packed = kind.instances.packed(key);
    if (packed === undefined) return;
    const instance = known.has(packed) ? undefined : kind.instances.get(key);
    if (instance === undefined) return void needs.push(...(known.get(packed) ?? []));
    const runs = textAt(instance, "status", "revision") || assignedRevisionOf(instance, assignment, names);
    const recorded = rightsNeededByChildren(instance, kind.state);
    needs.push(...recorded);
    try {
      const rendered = await needsOfCode(instance, revisions.get(runs), kind);
      needs.push(...rendered);
      if (revisions.has(runs)) known.set(packed, [...recorded, ...rendered]);
    } catch (error) {
      kind.options.signal.throwIfAborted();
      unchecked.push(`${key}: ${error instanceof Error ? error.message : error}`);
    }
  });

  const { revision: accepted, completedRevisions = [] } = definitionStatusOf(present);
  const isReturnOrSave =
    completedRevisions.includes(revision) || present.metadata.annotations?.[savedAnnotation] === revision;
  // Once a revision is accepted, moving on to it is what helps an instance that is unpaused, edited or ordered meanwhile.
  const isRefused = ({ by, right }: NeededRight): boolean =>
    by === "child" || (by === "code" && revision !== accepted && !(right.setting === "reads" && isReturnOrSave));
  return { refused: needs.filter(isRefused), tolerated: needs.filter((each) => !isRefused(each)), unchecked };
}

/** The missing rights that an instance's children need. Without its resource in `creates`, the kind can neither see nor delete a child. */
export function rightsNeededByChildren(
  instance: KubernetesObject,
  { definition: { spec }, kinds }: Pick<KindState, "definition" | "kinds">,
): readonly NeededRight[] {
  const revision = textAt(instance, "status", "revision");
  return recordedChildren(instance).flatMap((child) => {
    const ref = refOfChild(child);
    const resource = resourceOf(ref, kinds);
    if (resource === undefined || isForgettableChild(child)) return [];
    const scope = spec.scope === "Namespaced" && !resource.namespaced ? "Cluster" : undefined;
    const right: KindRight = { setting: "creates", resource: resourceName(resource), scope };
    if (hasRight(spec, right)) return [];
    return { right, by: child.isLeftBehind ? "leftChild" : "child", subject: formatReference(ref), revision };
  });
}

async function needsOfCode(
  instance: KubernetesObject,
  revision: Revision | undefined,
  kind: RunningKind,
): Promise<readonly NeededRight[]> {
  if (revision?.rights === undefined || droppedRights(revision.rights, kind.state.definition.spec).length === 0)
    return [];
  const result = await renderInstance(renderRequestFor(instance, revision, kind), kind);
  return ("dropped" in result ? result.dropped : []).map((right) => ({
    right,
    by: right.setting === "reads" && isInstancePaused(instance) ? "pausedCode" : "code",
    subject: formatKey(instance.metadata),
    revision: revision.name,
  }));
}

/** The words for who needs an entry. The first that applies is said. */
const facts: Readonly<Record<NeededRight["by"], string>> = {
  child: "such children exist",
  code: "the code of these instances needs it",
  leftChild: "these children are left behind",
  pausedCode: "the code of these paused instances needs it",
};

interface DescribedNeed {
  readonly entry: string;
  readonly setting: KindRight["setting"];
  /** Who needs the entry, as a clause. */
  readonly fact: string;
}

/** Describes each needed entry once. The order of the needs makes no difference. */
export function describeNeededRights(needs: readonly NeededRight[]): readonly DescribedNeed[] {
  const byEntry = groupBy(needs, ({ right }) => `${right.setting} ${formatRight(right)}`);
  return [...byEntry]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, some]) => {
      const [fact = ""] = Object.entries(facts).flatMap(([by, words]) => {
        const subjects = some.flatMap((each) => (each.by === by ? each.subject : []));
        return subjects.length === 0 ? [] : `${words}: ${listSome(subjects.sort())}`;
      });
      return { entry: formatRight(some[0].right), setting: some[0].right.setting, fact };
    });
}
