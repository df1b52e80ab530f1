/** What the controller does about a definition that has dropped an entry of `creates` or `reads` too early, as a sync can. */
import type { CachedClient } from "@slipway/controller";
import type { KubernetesObject } from "@slipway/objects";
import { declarationOfRevision } from "../../definition/declared.ts";
import { type DefinitionStatus, definitionStatusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { reconciling, stalled } from "../../definition/outcome.ts";
import { droppedRights } from "../../definition/rights.ts";
import type { RunningKind } from "../../instances/cache/running-kind.ts";
import { describeNeededRights, judgeDefinition, type NeededRight } from "../../preview/definitions/judge-definition.ts";
import { nameOfDefinition, nests } from "../../release/stored/links.ts";
import { loadRevisions, storedRevisions } from "../revisions.ts";
import type { DefinitionOutcome } from "./report-definition.ts";

/** Ends the message about a dropped right. The `undo` of version 0.3 looks for this text, so it must not change. */
const codeWaits = "New code waits until then.";

interface Verdict {
  readonly needs: readonly NeededRight[];
  /** Why the definition's code has to wait, if it has to. */
  readonly blocker?: DefinitionOutcome | undefined;
}

/** The rights that each instance was found to need, so that it is rendered again only if it or the definition has changed. */
const memories = new WeakMap<
  RunningKind,
  { readonly generation: number | undefined; readonly known: WeakMap<KubernetesObject, readonly NeededRight[]> }
>();

/**
 * Finds the rights that a definition has dropped and instances still need. Returns `undefined` while that cannot be
 * told.
 * @param revision the revision of the definition's code
 * @param open called only if a stored revision may have had an entry that the definition lacks
 */
export async function findDroppedRights(
  present: KindDefinition,
  revision: string,
  cluster: CachedClient,
  open: () => Promise<RunningKind | undefined>,
): Promise<Verdict | undefined> {
  const mayLack = storedRevisions(nameOfDefinition(present), cluster)
    .map(declarationOfRevision)
    .some((declared) => declared === undefined || droppedRights(declared.rights, present.spec).length > 0);
  const kind = mayLack ? await open() : undefined;
  if (kind === undefined) return { needs: [] };
  if (!kind.isComplete || kind.failure !== undefined) return undefined;

  const [{ generation }, memory] = [present.metadata, memories.get(kind)];
  const known = memory !== undefined && memory.generation === generation ? memory.known : new WeakMap();
  memories.set(kind, { generation, known });
  const { revisions, latest } = loadRevisions(present, cluster);
  const { refused, tolerated, unchecked } = await judgeDefinition(kind, { revision, present, revisions, known });
  const needs = [...refused, ...tolerated].filter(({ by }) => by !== "pausedCode");

  // A revert goes on: to a completed revision, or to one that was accepted before the code that needs the entry.
  if (definitionStatusOf(present).completedRevisions?.includes(revision)) return { needs };
  const names = [...revisions.keys()];
  const later = names.includes(revision) ? names.slice(names.indexOf(revision) + 1) : [];
  if (refused.some((each) => !later.includes(each.revision)))
    return { needs, blocker: stalled("NotAllowed", `${describe(needs)} ${codeWaits}`) };
  if (unchecked.length === 0 || revision === latest) return { needs };
  const fact = `checking whether a dropped entry of \`creates\` or \`reads\` is still needed: ${unchecked.toSorted()[0]}`;
  return { needs, blocker: reconciling("Waiting", fact) };
}

/** Adds the missing rights to a definition's outcome, unless a rollout is moving, after which nobody may need them. */
export function withNeededRights(outcome: DefinitionOutcome, needs: readonly NeededRight[] = []): DefinitionOutcome {
  if (needs.length === 0 || outcome.state === "reconciling") return outcome;
  const message = `${describe(needs)} The rollout: ${outcome.message}`;
  return outcome.state === "stalled" ? { ...outcome, message } : stalled("NotAllowed", message);
}

function describe(needs: readonly NeededRight[]): string {
  const sentences = describeNeededRights(needs).map(
    ({ entry, setting, fact }) => `Put ${entry} back into \`${setting}\`, because ${fact}.`,
  );
  return `${sentences.join(" ")} Drop ${sentences.length === 1 ? "it" : "them"} in a later release.`;
}

/**
 * Records which kinds a definition nests, so that the link outlasts its entry in `creates` for as long as such children exist.
 *
 * @param needs absent if they are not known
 */
export function withNestedKinds(
  status: DefinitionStatus,
  definition: KindDefinition,
  all: readonly KindDefinition[],
  needs: readonly NeededRight[] | undefined,
): DefinitionStatus {
  const { rollout } = status;
  if (rollout?.release === undefined) return status;
  const isNeeded = (inner: KindDefinition): boolean =>
    needs?.some(({ right }) => right.setting === "creates" && right.resource === nameOfDefinition(inner)) ??
    nests(definition, inner);
  const names = all
    .filter((each) => definition.spec.creates.includes(nameOfDefinition(each)) || isNeeded(each))
    .map(nameOfDefinition);
  const release = { ...rollout.release, nests: names.length > 0 ? names.sort() : undefined };
  return { ...status, rollout: { ...rollout, release } };
}
