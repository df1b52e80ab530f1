import { type KubeClient, SlipwayError } from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { definitionStatusOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import type { RolloutInstance } from "../release/stored/instance.ts";
import { offeredActions, type RolloutAction } from "../release/view/offers.ts";
import { approveKind, pauseKind } from "./approve-and-pause.ts";
import { approveRollout, pauseRollout, resumeRollout, undoRollout } from "./change-rollout.ts";
import { changeDefinition, findRelease } from "./find-definition.ts";
import { readServedInstances } from "./read-kinds.ts";
import { resumeKind, undoKind } from "./undo-and-resume.ts";
import { historyStampOf } from "./write-decision.ts";

const writes = { approve: approveRollout, pause: pauseRollout, resume: resumeRollout, undo: undoRollout } as const;

/** What a person has chosen, and the revision and the state that they were looking at. */
type Choice = Readonly<Record<"name" | "action" | "revision" | "stage" | "reason", string>>;

/**
 * Approves, pauses, resumes or undoes a kind's rollout, or its whole release if the kind is linked to others.
 * @throws {SlipwayError} `USAGE` if the rollout has moved on, so that the action would mean something else.
 */
export async function actOnRollout(
  choice: Choice,
  client: KubeClient,
  signal: AbortSignal,
  user?: string,
): Promise<void> {
  const { name, revision } = choice;
  const options = { client, signal, user, onProgress: () => {}, now: () => new Date(), timeoutMs: 10_000 };
  const { definition, linked } = await findRelease(name, {}, client, signal);
  if (linked.length === 1) {
    const instances = choice.action === "undo" ? await tryToList(definition, client, signal) : undefined;
    const decision = { signal, instances, origin: historyStampOf(options) };
    return changeDefinition(
      name,
      client,
      signal,
      async (found) => void (await writes[confirm(choice, found)](found, client, decision)),
    );
  }
  const act = { approve: approveKind, pause: pauseKind, resume: resumeKind, undo: undoKind }[
    confirm(choice, definition)
  ];
  const scope = { release: true, revision };
  await act(name, scope, options);
}

/** Lists the instances that an undo moves, for the history. The undo can do without them, so this waits five seconds at most. */
async function tryToList(
  definition: KindDefinition,
  client: KubeClient,
  parent: AbortSignal,
): Promise<readonly RolloutInstance[] | undefined> {
  const { signal, end } = abortScope(parent, 5_000);
  const instances = await readServedInstances(definition, client, signal)
    .catch(() => [])
    .finally(end);
  return instances.length > 0 ? instances : undefined;
}

function confirm(choice: Choice, definition: KindDefinition): RolloutAction {
  const { revision, rollout } = definitionStatusOf(definition);
  const action = offeredActions(definition).find((each) => each === choice.action);
  const hasMovedOn =
    revision !== choice.revision ||
    (action === "approve" && String(rollout?.gate?.stage) !== choice.stage) ||
    (action === "resume" && (rollout?.stopped?.reason ?? "") !== choice.reason);
  if (action !== undefined && !hasMovedOn) return action;
  throw new SlipwayError("The release has changed meanwhile, so nothing was done. Look at it again.", {
    code: "USAGE",
  });
}
