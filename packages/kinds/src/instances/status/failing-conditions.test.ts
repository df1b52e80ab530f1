import { expect, test } from "vitest";
import { renewFailingNotes } from "./failing-conditions.ts";

const facts = {
  revision: "new",
  now: "now",
  isChanged: true,
  isInOpenRelease: true,
  isUnproven: (name: string) => name === "abandoned",
};
const by = (revision: string, since = "then") => ({ revision, since });

test.each([
  ["a failure after a change is blamed", undefined, "failing", {}, by("new", "now")],
  ["one without a change is not", undefined, "failing", { isChanged: false }, {}],
  ["one after the rollout is not", undefined, "failing", { isInOpenRelease: false }, {}],
  ["an earlier one stays excused", {}, "failing", {}, {}],
  ["a retry keeps the excuse", {}, "open", {}, {}],
  ["a recovery ends it", {}, "fine", {}, undefined],
  ["the deadline keeps running", by("new"), "failing", {}, by("new")],
  ["a fix inherits the blame", by("abandoned"), "failing", {}, by("new", "now")],
  ["an undo keeps it for the next fix", by("abandoned"), "failing", { isInOpenRelease: false }, by("abandoned")],
  ["a completed revision passes none on", by("stable"), "failing", {}, {}],
] as const)("%s", (_, before, health, more, after) => {
  expect(
    renewFailingNotes(before && { Backup: before }, [{ id: "Backup", health }], { ...facts, ...more }).Backup,
  ).toEqual(after);
});

const [early, movedAt, late] = ["2026-01-01T01:00:00Z", "2026-01-01T02:00:00Z", "2026-01-01T03:00:00Z"] as const;

test.each([
  ["a run that began after the move is blamed", undefined, late, by("new", "now")],
  ["one that began before it is not", undefined, early, {}],
  ["one that follows a failure is not", { began: early }, late, {}],
  ["a further run keeps the deadline running", by("new"), late, by("new")],
  ["a fix waits for no run", by("abandoned"), early, {}],
  ["nor does a revision that is published again", by("new"), early, {}],
] as const)("%s", (_, before, began, blame) => {
  const notes = renewFailingNotes(before && { Run: before }, [{ id: "Run", health: "failing", began }], {
    ...facts,
    movedAt,
  });
  expect(notes.Run).toEqual({ ...blame, began });
});
