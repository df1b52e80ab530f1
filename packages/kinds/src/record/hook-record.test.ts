import type { HookEvent } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { type HookFacts, type HookRecord, hookPhaseOwing, hookRecordFor } from "./hook-record.ts";

const facts = {
  input: "b",
  isEdited: true,
  hasInherited: false,
  changesChildren: true,
  childUids: [],
  foreignUids: [],
};
const install = ["pre-install", "post-install"] as const;
const upgrade = ["pre-upgrade", "post-upgrade"];

type Stored = Partial<HookRecord> & { owed?: readonly HookEvent[]; taken?: string[] };

test.for<[string, Stored | undefined, Partial<HookFacts>, readonly string[], number]>([
  ["a new parent", undefined, {}, install, 0],
  ["a new parent over orphans", undefined, { hasInherited: true, changesChildren: false }, [], 0],
  ["a repair", { input: "b" }, {}, [], 0],
  ["a change without an edit", {}, { isEdited: false }, upgrade, 1],
  ["a partial input", {}, { input: undefined }, [], 0],
  ["children that appear during the install", { owed: install }, { isEdited: false }, install, 0],
  ["an edit before the children were ready", { owed: install }, {}, install, 1],
  ["an edit after that", { owed: ["post-install"] }, {}, ["pre-upgrade", "post-install", "post-upgrade"], 1],
  ["a name that was freed", { owed: install, input: "b", taken: ["x"] }, { childUids: ["y"] }, install, 0],
  ["an adoption that changes children", { owed: install, taken: ["x"] }, { childUids: ["x"] }, upgrade, 1],
  ["the first input after a restore", { input: undefined, inherited: { isSettling: true } }, {}, [], 0],
  ["a restore onto the same code", { input: undefined, revision: "1" }, { revision: "1" }, [], 0],
  ["a restore onto other code", { input: undefined, revision: "1" }, { revision: "2" }, upgrade, 1],
  ["children that appear after a restore", { inherited: { isSettling: true } }, { isEdited: false }, [], 0],
])("what is owed after %s", ([, stored, changed, owed, run]) => {
  const record = stored && {
    run: 0,
    phase: hookPhaseOwing(stored.owed ?? [], stored.taken),
    done: [],
    input: "a",
    ...stored,
  };
  expect(hookRecordFor(record, { ...facts, ...changed })).toMatchObject({ phase: { owed }, run });
});

test.each([
  ["with the same hooks owes nothing", [], { forms: ["a", "b"] }, { run: 1, phase: { is: "resting" } }],
  ["runs the hook that it changes", [], {}, { run: 2, exempt: ["a"] }],
  ["excuses nothing of an unfinished upgrade", ["post-upgrade"], {}, { run: 1, exempt: undefined }],
  ["with anything else is an upgrade", [], { isScaleOnly: false }, { run: 2, exempt: undefined }],
] as const)("scaling %s", (_, owed, more, expected) => {
  const stored = { run: 1, phase: hookPhaseOwing(owed), done: [], input: "one", settings: "old", forms: ["a", "b"] };
  const edit = {
    input: "two",
    isEdited: true,
    hasInherited: false,
    changesChildren: true,
    childUids: [],
    foreignUids: [],
  };
  expect(
    hookRecordFor(stored, { ...edit, isScaleOnly: true, settings: "old", forms: ["a", "c"], ...more }),
  ).toMatchObject(expected);
});
