/** Approving and pausing the rollout of a kind that a user has named, or its whole release. */
import { SlipwayError } from "@slipway/objects";
import { definitionStatusOf, isLatestWithdrawn } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { releaseOf } from "../release/decide/grouping.ts";
import { nameOfDefinition, nestedKinds } from "../release/stored/links.ts";
import { lastCompletedRevision } from "../release/stored/revisions.ts";
import { type WaitOptions, whileControllerRuns } from "./await-controller.ts";
import { type ApprovalRequest, approveRollout, pauseRollout } from "./change-rollout.ts";
import { whenDefinitionsSeen } from "./definitions.ts";
import { type CommandScope, changeDefinition, findRelease } from "./find-definition.ts";
import { followRollout } from "./follow-rollout.ts";
import { nextApproval } from "./next-approval.ts";
import type { RolloutChange } from "./undo-and-resume.ts";
import { historyStampOf } from "./write-decision.ts";

/**
 * Approves the next stage. The result has an entry for each revision that is covered. `stage` is the title of its stage
 * that is approved, if one needed that.
 */
export async function approveKind(
  name: string,
  { revision, now, release }: ApprovalRequest & CommandScope,
  options: WaitOptions,
): Promise<readonly (RolloutChange & { readonly stage: string | undefined })[]> {
  const { client, signal } = options;
  // Just after an apply, a status still names the revision before.
  const names = (await findRelease(name, {}, client, signal)).linked.map(nameOfDefinition);
  await whileControllerRuns(options, (waiting) => whenDefinitionsSeen(names, client, waiting));
  const { definition, linked } = await findRelease(name, {}, client, signal);
  const covered = findCovered(definition, linked, { revision, release });
  const nestsCovered = (outer: KindDefinition): boolean =>
    nestedKinds(outer, linked).some((each) => covered.includes(each));
  const declaring = release ? linked.filter((each) => covered.includes(each) || nestsCovered(each)) : [definition];
  const gate = covered
    .map((each) => definitionStatusOf(each).rollout?.gate)
    .find((each) => each?.reason === "Approval");
  if (gate && !now && declaring.every((kind) => covered.every((each) => nextApproval(kind, each) === undefined))) {
    const fact = `${definition.spec.kind} declares no stage that needs approval. The release's ${gate.message}`;
    throw new SlipwayError(`KindDefinition/${nameOfDefinition(definition)}: ${fact}`, { code: "USAGE" });
  }
  // A tree that waits for its window gets all the stable revisions that it lacks.
  const late = covered.some(isStable) ? linked.filter((each) => isOpen(each) && isStable(each)) : [];
  const approvedNow = [...new Set([...covered.flatMap((each) => releaseOf(each, linked)), ...late])];
  const [stages, origin] = [new Map<KindDefinition, string>(), historyStampOf(options)];
  for (const kind of declaring.includes(definition) ? declaring : [...declaring, definition]) {
    const below = covered.filter((each) => each === kind || nestedKinds(kind, linked).includes(each));
    const scope = linked.length === 1 ? undefined : { covered: below, approvedNow };
    const approval = {
      revision: scope ? undefined : (revision ?? definitionStatusOf(kind).revision),
      now: now && kind === definition,
    };
    const titles = await changeDefinition(nameOfDefinition(kind), client, signal, (found) =>
      approveRollout(found, client, { ...approval, scope, signal, origin }),
    );
    for (const [index, each] of below.entries()) if (titles[index] !== undefined) stages.set(each, titles[index]);
  }
  return covered.map((each) => {
    const { revision = "", rollout } = definitionStatusOf(each);
    const isOpened =
      rollout?.gate?.reason === "Approval"
        ? rollout.gate.approvals?.some((one) => declaring.map(nameOfDefinition).includes(one.definition))
        : now && rollout?.gate?.until;
    const answered = isOpened ? rollout?.gate : undefined;
    return {
      name: nameOfDefinition(each),
      kind: each.spec.kind,
      revision,
      stage: stages.get(each),
      follow: (timeoutMs) =>
        followRollout(each, { ...options, timeoutMs, revision, answered, before: each, skipsResults: now }),
    };
  });
}

/**
 * Finds the definitions that an approval covers. It looks at the kind and those that it nests, or with `release` at the kind's
 * release, and keeps the ones with an open rollout. If none has one, the approval covers the kind alone.
 */
function findCovered(
  definition: KindDefinition,
  linked: readonly KindDefinition[],
  { revision, release }: ApprovalRequest & CommandScope,
): readonly KindDefinition[] {
  const all = release
    ? releaseOf(definition, linked)
    : linked.filter((each) => each === definition || nestedKinds(definition, linked).includes(each));
  const named = all.find((each) => definitionStatusOf(each).revision === revision);
  if (revision !== undefined && named === undefined) {
    const inner = isOpen(definition) ? undefined : nestedKinds(definition, linked).find(isOpen);
    const fact = `revision ${revision} was replaced, or was never published. The latest is ${definitionStatusOf(inner ?? definition).revision}.`;
    throw new SlipwayError(`KindDefinition/${nameOfDefinition(definition)}: ${fact}`, { code: "USAGE" });
  }
  const open = all.filter((each) => isOpen(each) && (named === undefined || releaseOf(named, linked).includes(each)));
  return open.length > 0 ? open : [definition];
}

function isStable(definition: KindDefinition): boolean {
  return lastCompletedRevision(definition) === definitionStatusOf(definition).revision;
}

function isOpen(definition: KindDefinition): boolean {
  return (
    !isLatestWithdrawn(definition) &&
    (!isStable(definition) || definitionStatusOf(definition).rollout?.gate !== undefined)
  );
}

/** Pauses a kind's rollout, or its whole release. Resolves to the kinds that are paused, the named one first. */
export async function pauseKind(
  name: string,
  scope: CommandScope,
  options: Pick<WaitOptions, "client" | "signal" | "now" | "user">,
): Promise<readonly string[]> {
  const [{ client, signal }, origin] = [options, historyStampOf(options)];
  const { definition, release } = await findRelease(name, scope, client, signal);
  const paused = [definition, ...release.filter((each) => each !== definition && !isLatestWithdrawn(each))];
  for (const each of paused)
    await changeDefinition(nameOfDefinition(each), client, signal, (found) =>
      pauseRollout(found, client, { signal, origin }),
    );
  return paused.map(({ spec }) => spec.kind);
}
