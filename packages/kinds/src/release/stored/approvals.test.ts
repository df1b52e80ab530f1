import { expect, test } from "vitest";
import {
  approvalsLimitedToRevisions,
  approvalsOfOtherRevisions,
  approveNowFlag,
  isApproved,
  withApproval,
} from "./approvals.ts";
import { approvalsForRelease } from "./compat/before-0-3.ts";

const own = { revision: "shop-2" };
const stage = "tier in (a, b)";

test.for([
  { title: "a kind alone", revisions: [], asked: "shop-2", expected: true },
  { title: "its own revision among others", revisions: ["shop-2", "store-2"], asked: "shop-2", expected: true },
  { title: "a nested kind's revision", revisions: ["store-2"], asked: "store-2", expected: true },
  { title: "not its own unless it is named", revisions: ["store-2"], asked: "shop-2", expected: false },
  { title: "no later revision", revisions: ["shop-2", "store-2"], asked: "store-3", expected: false },
] as const)("an approval and --now cover $title", ({ revisions, asked, expected }) => {
  for (const given of [stage, approveNowFlag])
    expect(isApproved(withApproval(own, given, revisions), given, asked)).toBe(expected);
});

test("an approval of an earlier release covers the revisions that went out with its own, and no successor", () => {
  const first = { ...own, approved: approvalsForRelease({ ...own, approved: [stage] }, ["store-2"]) };
  expect(isApproved(first, stage, "store-2")).toBe(true);
  const read = { ...own, approved: approvalsForRelease(first, ["store-3"]) };
  const second = { ...own, ...approvalsLimitedToRevisions(read, ["shop-2", "store-3"]) };
  expect(["shop-2", "store-2", "store-3"].map((each) => isApproved(second, stage, each))).toEqual([true, false, false]);
});

test("only the entries for other kinds outlast a revision", () => {
  expect(approvalsOfOtherRevisions(withApproval(own, "*", ["shop-2", "store-2"]))).toEqual(["* for store-2"]);
});
