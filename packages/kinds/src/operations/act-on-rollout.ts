import { type KubeClient, SlipwayError } from "@slipway/objects";
import { statusOf } from "../definition/definition-status.ts";
import { offeredActions } from "../rollout-model/gate-status.ts";
import { approveRollout, pauseRollout, resumeRollout, undoRollout } from "./change-rollout.ts";
import { changeDefinition } from "./find-definition.ts";

const writes = { approve: approveRollout, pause: pauseRollout, resume: resumeRollout, undo: undoRollout } as const;

/** What a person has chosen, and the revision and the state that they were looking at. */
type Choice = Readonly<Record<"name" | "action" | "revision" | "stage" | "reason", string>>;

/** @throws {SlipwayError} `USAGE` if the rollout has moved on, so that the action would mean something else. */
export async function actOnRollout(choice: Choice, client: KubeClient, signal: AbortSignal): Promise<void> {
  await changeDefinition(choice.name, client, signal, async (definition) => {
    const { revision, rollout } = statusOf(definition);
    const action = offeredActions(definition).find((each) => each === choice.action);
    const hasMovedOn =
      revision !== choice.revision ||
      (action === "approve" && String(rollout?.gate?.stage) !== choice.stage) ||
      (action === "resume" && (rollout?.stopped?.reason ?? "") !== choice.reason);
    if (action === undefined || hasMovedOn)
      throw new SlipwayError("The rollout has changed meanwhile, so nothing was done. Look at it again.", {
        code: "USAGE",
      });
    await writes[action](definition, client, { signal });
  });
}
