import { createTarget } from "@slipway/deploy/engine";
import { expect, test } from "vitest";
import type { PassContext } from "../context.ts";
import { ChildReadiness } from "./child-readiness.ts";

test.each([
  [[0], 10_000],
  [[2, 7, 60], 3_000],
  [[10], undefined],
])("silent children of the ages %j are judged again in %s ms", (ages, recheckMs) => {
  const now = new Date("2030-01-01T00:00:00Z");
  const context = { parent: {}, rendered: {}, recorded: new Map(), host: { now: () => now } };
  const readiness = new ChildReadiness(context as unknown as PassContext, undefined);
  for (const age of ages) {
    const metadata = { name: `of-${age}`, creationTimestamp: new Date(now.getTime() - age * 1000).toISOString() };
    const target = createTarget({ apiVersion: "a.example/v1", kind: "Schedule", metadata });
    readiness.judge({ action: "create", target }, { ...target.body, metadata }, { ref: target.ref, uid: "" });
  }
  expect(readiness.recheckMs).toBe(recheckMs);
});
