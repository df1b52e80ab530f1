import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { reportInstance } from "./instance-status.ts";

test("the status of a paused instance stays as it is while another revision awaits it", async () => {
  let nowMs = 0;
  let stored: KubernetesObject = { apiVersion: "a/v1", kind: "App", metadata: {}, status: { revision: "old" } };
  const patch = async (_ref: unknown, [, change]: { path: string; value: never }[]) =>
    change?.path === "/status" ? { ...stored, status: change.value } : stored;
  const kind = {
    options: { client: { patch }, host: { now: () => new Date(nowMs) } },
    instances: { wrote() {} },
    protectors: { forget() {} },
    state: { definition: { metadata: {}, spec: { schema: {} } } },
  };
  const report = { outcome: { state: "paused", reason: "Paused", message: "" }, polls: false } as const;
  const assigned = { revision: { name: "new", code: { bundle: "" } }, latest: "new", isNew: true };
  stored = await reportInstance(stored, report, assigned, kind as never);
  nowMs += 60_000;
  expect(stored.status).toMatchObject({ revision: "old", conditions: expect.any(Array) });
  expect(await reportInstance(stored, report, assigned, kind as never)).toEqual(stored);
});
