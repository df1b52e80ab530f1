import type { ObjectTree } from "@slipway/applications/explain";
import { expect, test } from "vitest";
import { judgeMissingChildren } from "./missing-children.ts";

function node(kind: string, state: ObjectTree["state"], ...children: ObjectTree[]): ObjectTree {
  return { group: "", version: "v1", kind, namespace: "shop", name: "web", state, message: "", children };
}

test("no ancestor of a missing object is ready", () => {
  const tree = node(
    "Site",
    "ready",
    node("WebApp", "ready", node("Service", "missing")),
    node("Database", "ready", node("Secret", "unknown")),
  );
  const waiting = { state: "waiting", message: "Service web is missing" };
  expect(judgeMissingChildren(tree, () => undefined)).toMatchObject({
    ...waiting,
    children: [waiting, { state: "ready" }],
  });
});

test.for([
  [{ isComplete: true }, "ready", 0],
  [{ prune: "Now" }, "ready", 0],
  [{}, "waiting", 1],
] as const)("a missing Job with the record %j leaves its instance %s", ([record, state, count]) => {
  const site = {
    apiVersion: "v1",
    kind: "Site",
    metadata: {},
    status: { children: [{ kind: "Job", name: "web", ...record }] },
  };
  const judged = judgeMissingChildren(node("Site", "ready", node("Job", "missing")), () => site);
  expect([judged.state, judged.children.length]).toEqual([state, count]);
});
