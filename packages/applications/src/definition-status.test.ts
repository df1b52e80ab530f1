import { systemHost } from "@slipway/apiserver";
import type { KubeClient } from "@slipway/objects";
import { expect, test, vi } from "vitest";
import { reportStatus } from "./definition-status.ts";

test("a definition that is fixed before it shows the refusal becomes accepted again", async () => {
  const patch = vi.fn();
  const client = { patch, create: vi.fn() } as unknown as KubeClient; // reporting calls no other method
  const reporter = { client, host: systemHost(() => {}), signal: new AbortController().signal, sent: new Map() };
  const conditions = [{ type: "Accepted", status: "True", message: "the kind is served" }];
  const stale = { apiVersion: "v1", kind: "ApplicationDefinition", metadata: { name: "a" }, status: { conditions } };
  for (const problems of [[], ["broken"], [], []]) await reportStatus(stale, { problems, warnings: [] }, reporter);
  expect(patch.mock.calls.map(([, [{ value }]]) => value.conditions[0].status)).toEqual(["False", "True"]);
});
