import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { instanceCrd } from "../definition/instance-crd.ts";
import { reportInstance } from "./report-instance.ts";
import { rankFindings } from "./status/rank-findings.ts";

test("the status of a paused instance stays as it is while another revision awaits it", async () => {
  let nowMs = 0;
  let stored: KubernetesObject = { apiVersion: "a/v1", kind: "App", metadata: {}, status: { revision: "old" } };
  const patch = async (_ref: unknown, [, change]: { path: string; value: never }[]) =>
    change?.path === "/status" ? { ...stored, status: change.value } : stored;
  const kind = {
    options: { client: { patch }, host: { now: () => new Date(nowMs) } },
    name: "apps.a",
    instances: { wrote() {} },
    children: { packedOf: () => [] },
    protectors: { forget() {} },
    state: { definition: { metadata: {}, spec: { schema: {} } }, crd: { metadata: {} } },
  };
  const report = { outcome: { state: "paused", reason: "Paused", message: "" }, polls: false } as const;
  const pass = { revision: { name: "new", code: { bundle: "" } }, latest: "new", isNew: true, kind };
  stored = await reportInstance(stored, report, pass as never);
  nowMs += 60_000;
  expect(stored.status).toMatchObject({ revision: "old", conditions: expect.any(Array) });
  expect(await reportInstance(stored, report, pass as never)).toEqual(stored);
});

test.for([true, false])("findings are sent once, and only if the CRD holds them: %s", async (holds) => {
  const spec = { schema: { spec: { type: "object" } } };
  const text = JSON.stringify(instanceCrd(spec as never));
  const sent: unknown[] = [];
  let stored: KubernetesObject = { apiVersion: "a/v1", kind: "App", metadata: {} };
  const patch = async (_ref: unknown, [, change]: { path: string; value: never }[]) => {
    if (change?.path !== "/status") return stored;
    sent.push(change.value);
    return { ...stored, status: change.value };
  };
  const kind = {
    options: { client: { patch }, host: { now: () => new Date(0) } },
    name: "apps.a",
    instances: { wrote() {} },
    children: { packedOf: () => [] },
    protectors: { forget() {} },
    state: { definition: { metadata: {}, spec }, crd: JSON.parse(holds ? text : text.replace("findings", "other")) },
  };
  for (const _ of [1, 2])
    stored = await reportInstance(stored, rankFindings([{ reason: "Paused" }]), { latest: "", kind } as never);
  expect(sent.map((status) => JSON.stringify(status).includes("findings"))).toEqual([holds]);
});
