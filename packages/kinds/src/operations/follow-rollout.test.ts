import { pause } from "@slipway/objects/cluster";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { followRollout } from "./follow-rollout.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each([
  [10_000, ["Site: waiting for the controller to check 10000 instances"]],
  [3, []],
])("what is said while a revision is checked against %i instances", async (instances, wanted) => {
  const definition = {
    metadata: { name: "sites.example.com", generation: 2 },
    spec: { kind: "Site" },
    status: { instances, conditions: [{ type: "Ready", status: "True", observedGeneration: 1 }] },
  };
  const client = {
    get: async () => ({ metadata: {}, spec: { holderIdentity: "a", leaseDurationSeconds: 15 } }),
    async *watch(_: unknown, { signal }: { signal: AbortSignal }) {
      yield { type: "ADDED", object: definition };
      yield { type: "BOOKMARK", resourceVersion: "1", initialEventsEnd: true };
      await pause(1e6, signal);
    },
  };
  const lines: string[] = [];
  const options = { client, signal: new AbortController().signal, now: () => new Date(), timeoutMs: 60_000 };
  const ended = followRollout(
    definition as never,
    { ...options, onProgress: (line: string) => lines.push(line) } as never,
  );
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await ended).toContain("timed out");
  expect(lines).toEqual(wanted);
});
