import { expect, onTestFinished, test, vi } from "vitest";
import { SlipwayError } from "../meta/errors.ts";
import { forbidden } from "../meta/status.ts";
import type { WatchEvent } from "./kube-client.ts";
import { presentObjects } from "./present-objects.ts";

const policy = { apiVersion: "test/v1", kind: "Policy", metadata: { name: "a" } };

test.for([
  {
    rule: "a kind that the cluster lacks has no objects",
    error: new SlipwayError("no such kind", { code: "INVALID_OBJECT" }),
    objects: [],
  },
  {
    rule: "a forbidden kind is waited for, so no policy is skipped",
    error: forbidden({ group: "test", resource: "policies" }, "", "no"),
    objects: [policy],
  },
])("$rule", async ({ error, objects }) => {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const open = vi.fn().mockRejectedValueOnce(error);
  async function* watch(): AsyncGenerator<WatchEvent> {
    await open();
    yield { type: "ADDED", object: policy };
    yield { type: "BOOKMARK", resourceVersion: "1", initialEventsEnd: true };
  }
  const options = { signal: stop.signal, onError: () => {}, retryMs: 1 };
  expect(await presentObjects({ watch }, { group: "test", version: "v1", kind: "Policy" }, options)()).toEqual(objects);
});
