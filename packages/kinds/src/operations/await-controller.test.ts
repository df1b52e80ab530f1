import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { isControllerRunning, whileControllerRuns } from "./await-controller.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each([
  ["restarts for a minute", (second: number) => second < 8 || second > 68, 600, "done"],
  ["stops for good", (second: number) => second < 8, 200, "NO_CONTROLLER"],
  ["has not run at all", () => false, 10, "NO_CONTROLLER"],
])("a wait for a controller that %s", async (_, runs, seconds, wanted) => {
  const startMs = Date.now();
  const get = async () => ({
    metadata: { resourceVersion: "1" },
    spec: { holderIdentity: runs((Date.now() - startMs) / 1000) ? "a" : "", leaseDurationSeconds: 15 },
  });
  const options = { signal: new AbortController().signal, now: () => new Date(), onProgress() {}, timeoutMs: 1e6 };
  let result: unknown;
  const wait = (signal: AbortSignal) =>
    new Promise((resolve, reject) => {
      setTimeout(resolve, 590_000, "done");
      signal.addEventListener("abort", () => reject(signal.reason));
    });
  void whileControllerRuns({ ...options, client: { get } as never }, wait)
    .catch((error) => error.code)
    .then((ended) => {
      result = ended;
    });
  await vi.advanceTimersByTimeAsync(seconds * 1000);
  expect(result).toBe(wanted);
});

test.each([
  ["runs if it renews its Lease", () => Math.floor(Date.now() / 2_000) * 2_000, true],
  ["does not run if its Lease stands still", () => 1_000, false],
])("by a clock that is an hour ahead, a controller %s", async (_, renewedMs, wanted) => {
  const get = async () => ({
    spec: { holderIdentity: "a", leaseDurationSeconds: 15, renewTime: new Date(renewedMs()).toISOString() },
  });
  const answer = isControllerRunning({ get } as never, new Date(Date.now() + 3_600_000), new AbortController().signal);
  await vi.advanceTimersByTimeAsync(6_000);
  expect(await answer).toBe(wanted);
});
