import { expect, test } from "vitest";
import { definitionOf } from "../../../../tests/support/one-kind.ts";
import { resumeRollout } from "./change-rollout.ts";

test.for([
  { version: "0.2", release: undefined },
  { version: "0.3", release: { format: 2, revisions: ["new"] } },
])("resume names the kind whose stop has halted a release of $version", async ({ release }) => {
  const conditions = [{ type: "Ready", status: "False", reason: "RolloutStopped", observedGeneration: 1 }];
  const stopped = definitionOf({ conditions, rollout: { stopped: { reason: "RolloutStopped" } } });
  const halted = {
    ...definitionOf({ rollout: { waitsFor: "others", release } }),
    apiVersion: "kinds.slipway/v1alpha1",
  };
  await expect(resumeRollout(halted, { get: async () => stopped } as never)).rejects.toThrow(
    "Fix, resume or undo that first",
  );
});
