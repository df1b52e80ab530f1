import { expect, test } from "vitest";
import { haveSameChildren } from "./child-fields.ts";
import { toChildRecord, toRecordEntry } from "./children.ts";

const child = { apiVersion: "batch/v1", kind: "Job", name: "migrate", uid: "1", upgrade: "first" };

test.for([
  [{ upgrade: "next" }, true],
  [{ mayKeepValues: true }, true],
  [{ fieldOfALaterRelease: true }, true],
  [{ upgrade: "next", uid: "2" }, false],
  [{ fingerprint: "other" }, false],
  [{ followedConfig: { a: "1" } }, false],
  [{ prune: "WhenReady" }, false],
] as const)("only a written child is a change that proves a revision: %o", ([more, isSame]) => {
  expect(haveSameChildren({ children: [child] }, { children: [{ ...child, ...more }] })).toBe(isSame);
});

test("a child that is not written keeps what was applied and seen, and loses what each pass decides anew", () => {
  const lasting = { ...child, values: "v", mayCrash: true, failing: { Ready: "x" }, startedConfig: { a: "1" } };
  expect(toChildRecord(toRecordEntry({ ...lasting, prune: "Now", order: 2, waits: "for a pod" }), {})).toEqual(lasting);
});
