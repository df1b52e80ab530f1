import { expect, onTestFinished, test, vi } from "vitest";
import type { ApiRequest } from "../generic/request/request.ts";
import { withDisturbances } from "./disturbances.ts";

test("a slow watch starts late, and each event is late again", async () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  async function* events() {
    yield* ["a", "b"];
  }
  const { handle, disturb } = withDisturbances(async () => ({ status: 200, headers: {}, body: events() }));
  disturb({ fault: "slow", url: "watch", delayMs: 100 });
  const arrivals = async (url: string): Promise<number[]> => {
    const { body = "" } = await handle({ method: "GET", url, signal: new AbortController().signal } as ApiRequest);
    const times = [Date.now()];
    for await (const _ of body) times.push(Date.now());
    return times;
  };
  expect(await arrivals("/pods")).toEqual([0, 0, 0]);
  const slow = arrivals("/pods?watch=1");
  await vi.runAllTimersAsync();
  expect(await slow).toEqual([100, 200, 300]);
});
