import { SlipwayError } from "@slipway/objects";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { awaitDefinitions } from "./await-definitions.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const refusal = new SlipwayError("nothing listens there", { code: "READ_FAILED" });

function start(answers: () => boolean): { readonly told: string[]; readonly over: Promise<unknown> } {
  const told: string[] = [];
  const listMetadata = async () => {
    if (!answers()) throw refusal;
    return { items: [], resourceVersion: "1" };
  };
  const options = { tell: (line: string) => told.push(line), signal: new AbortController().signal };
  const over = awaitDefinitions({ client: { listMetadata }, host: { now: () => new Date() }, ...options });
  return { told, over: over.catch((error: unknown) => error) };
}

test("a cluster that comes later is waited for, with growing pauses that are told", async () => {
  let tries = 0;
  const { told, over } = start(() => ++tries > 3);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await over).toBeUndefined();
  expect(told).toEqual(
    ["1s", "1.5s", "2.25s"].map(
      (pause) => `Failed to list ApplicationDefinitions (retrying in ${pause}): nothing listens there`,
    ),
  );
});

test("after half an hour it is over", async () => {
  const { over } = start(() => false);
  await vi.advanceTimersByTimeAsync(33 * 60_000);
  expect(await over).toMatchObject({
    message: "failed to list ApplicationDefinitions after 30m0s: nothing listens there",
    code: "READ_FAILED",
  });
});
