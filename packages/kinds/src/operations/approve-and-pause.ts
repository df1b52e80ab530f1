/** Approving and pausing the rollout of a kind that a user has named, or its whole release. */
import { SlipwayError } from "@slipway/objects";
import { isLatestWithdrawn, statusOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { releaseOf } from "../release/decide/grouping.ts";
import { nameOf, nestedKinds } from "../release/stored/links.ts";
import { lastCompleted } from "../release/stored/revisions.ts";
import { type WaitOptions, whileControllerRuns } from "./await-controller.ts";
import { type Approval, approveRollout, pauseRollout } from "./change-rollout.ts";
import { whenDefinitionsSeen } from "./definitions.ts";
import { type CommandScope, changeDefinition, findRelease } from "./find-definition.ts";
import { followRollout } from "./follow-rollout.ts";
import { nextApproval } from "./next-approval.ts";
import type { RolloutChange } from "./undo-and-resume.ts";
import { originOf } from "./write-decision.ts";

/**
 * Approves the next stage. The result has an entry for each revision that is covered. `stage` is the title of its stage
 * that is approved, if one needed that.
 */
export async function approveKind(
  name: string,
  { revision, now, release }: Approval & CommandScope,
  options: WaitOptions,
): Promise<readonly (RolloutChange & { readonly stage: string | undefined })[]> {
  const { client, signal } = options;
  // Just after an apply, a status still names the revision before.
  const names = (await findRelease(name, {}, client, signal)).linked.map(nameOf);
  await whileControllerRuns(options, (waiting) => whenDefinitionsSeen(names, client, waiting));
  const { definition, linked } = await findRelease(name, {}, client, signal);
  const covered = findCovered(definition, linked, { revision, release });
  const nestsCovered = (outer: KindDefinition): boolean =>
    nestedKinds(outer, linked).some((each) => covered.includes(each));
  const declaring = release ? linked.filter((each) => covered.includes(each) || nestsCovered(each)) : [definition];
  const gate = covered.map((each) => statusOf(each).rollout?.gate).find((each) => each?.reason === "Approval");
  if (gate && !now && declaring.every((kind) => covered.every((each) => nextApproval(kind, each) === undefined))) {
    const fact = `${definition.spec.kind} declares no stage that needs approval. The rollout's ${gate.message}`;
    throw new SlipwayError(`KindDefinition/${nameOf(definition)}: ${fact}`, { code: "USAGE" });
  }
  // A tree that waits for its window gets all the stable revisions that it lacks.
  const late = covered.some(isStable) ? linked.filter((each) => isOpen(each) && isStable(each)) : [];
  const approvedNow = [...new Set([...covered.flatMap((each) => releaseOf(each, linked)), ...late])];
  const [stages, origin] = [new Map<KindDefinition, string>(), originOf(options)];
  for (const kind of declaring.includes(definition) ? declaring : [...declaring, definition]) {
    const below = covered.filter((each) => each === kind || nestedKinds(kind, linked).includes(each));
    const scope = linked.length === 1 ? undefined : { covered: below, approvedNow };
    const approval = {
      revision: scope ? undefined : (revision ?? statusOf(kind).revision),
      now: now && kind === definition,
    };
    const titles = await changeDefinition(nameOf(kind), client, signal, (found) =>
      approveRollout(found, client, { ...approval, scope, signal, origin }),
    );
    for (const [index, each] of below.entries()) if (titles[index] !== undefined) stages.set(each, titles[index]);
  }
  return covered.map((each) => {
    const { revision = "", rollout } = statusOf(each);
    const isOpened =
      rollout?.gate?.reason === "Approval"
        ? rollout.gate.approvals?.some((one) => declaring.map(nameOf).includes(one.definition))
        : now && rollout?.gate?.until;
    const answered = isOpened ? rollout?.gate : undefined;
    return {
      name: nameOf(each),
      kind: each.spec.kind,
      revision,
      stage: stages.get(each),
      follow: (timeoutMs) => followRollout(each, { ...options, timeoutMs, revision, answered }),
    };
  });
}

/** The definitions whose latest revisions an approval is about: those under way in the kind and in what it nests, or in its release. */
function findCovered(
  definition: KindDefinition,
  linked: readonly KindDefinition[],
  { revision, release }: Approval & CommandScope,
): readonly KindDefinition[] {
  const all = release
    ? releaseOf(definition, linked)
    : linked.filter((each) => each === definition || nestedKinds(definition, linked).includes(each));
  const named = all.find((each) => statusOf(each).revision === revision);
  if (revision !== undefined && named === undefined) {
    const inner = isOpen(definition) ? undefined : nestedKinds(definition, linked).find(isOpen);
    const fact = `revision ${revision} was replaced, or was never published. The latest is ${statusOf(inner ?? definition).revision}.`;
    throw new SlipwayError(`KindDefinition/${nameOf(definition)}: ${fact}`, { code: "USAGE" });
  }
  const open = all.filter((each) => isOpen(each) && (named === undefined || releaseOf(named, linked).includes(each)));
  return open.length > 0 ? open : [definition];
}

function isStable(definition: KindDefinition): boolean {
  return lastCompleted(definition) === statusOf(definition).revision;
}

function isOpen(definition: KindDefinition): boolean {
  return !isLatestWithdrawn(definition) && (!isStable(definition) || statusOf(definition).rollout?.gate !== undefined);
}

/** Pauses a kind's rollout, or its whole release. Resolves to the kinds that are paused, the named one first. */
export async function pauseKind(
  name: string,
  scope: CommandScope,
  options: Pick<WaitOptions, "client" | "signal" | "now" | "user">,
): Promise<readonly string[]> {
  const [{ client, signal }, origin] = [options, originOf(options)];
  const { definition, release } = await findRelease(name, scope, client, signal);
  const paused = [definition, ...release.filter((each) => each !== definition && !isLatestWithdrawn(each))];
  for (const each of paused)
    await changeDefinition(nameOf(each), client, signal, (found) => pauseRollout(found, client, { signal, origin }));
  return paused.map(({ spec }) => spec.kind);
}
