import { ApiStatusError, failure } from "@slipway/objects";
import { expect, test, vi } from "vitest";
import { tidyActions } from "./tidy-actions.ts";

test("a refused deletion of an action's Job does not fail the pass", async () => {
  const metadata = { name: "dump", annotations: { "slipway/hook-run": "action a a former" } };
  const job = { apiVersion: "batch/v1", kind: "Job", metadata };
  const objects = { at: () => job, delete: vi.fn().mockRejectedValue(new ApiStatusError(failure("Forbidden", "no"))) };
  await tidyActions(
    objects as never,
    { cached: [job], writer: { instance: { metadata: { uid: "own" } } } } as never,
    {} as never,
  );
  expect(objects.delete).toHaveBeenCalledWith(job);
});
