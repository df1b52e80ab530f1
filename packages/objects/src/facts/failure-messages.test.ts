import { expect, test } from "vitest";
import { causesAndSteps, splitOrigin, withOrigin } from "./failure-messages.ts";

test.for([
  ["lib/a.ts:4:2: no such plan", "no such plan. The kind's code for this is at lib/a.ts:4:2."],
  [
    "a.ts:4 (job): Job/a: bad; a.ts:4 (job): Job/b: worse",
    "Job/a: bad; Job/b: worse. The kind's code for this is at a.ts:4 (job).",
  ],
  ["Job/a: exit code 1: server.js:7: no database", "Job/a: exit code 1: server.js:7: no database"],
] as const)("only the kind's own line goes last, and once: %s", ([message, wanted]) => {
  for (const each of [message, wanted]) expect(withOrigin(splitOrigin(each))).toBe(wanted);
});

test("the commands of a message become steps", () => {
  expect(
    causesAndSteps(["a.ts:1: Job/a failed. To retry: kubectl delete job.batch a. To look: slipway doctor"]),
  ).toEqual({
    causes: ["Job/a failed."],
    steps: [
      { label: "To retry", text: "kubectl delete job.batch a" },
      { label: "To look", text: "slipway doctor" },
      { label: "The kind's code", text: "a.ts:1" },
    ],
  });
});
