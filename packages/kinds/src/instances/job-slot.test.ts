import { expect, test } from "vitest";
import { fakePass, object, ownedBy } from "../../../../tests/support/fake-pass.ts";
import { emptyHookRecord, hookPhaseOwing } from "../record/hook-record.ts";
import { type ActionFacts, jobSlotForActions, mayBeginAction } from "./job-slot.ts";

const changing = { isHookBusy: false, pending: [], isTaken: false, isChanging: true, isStuck: false, isNested: false };

test.each<[string, Partial<ActionFacts>, boolean]>([
  ["at rest", { isChanging: false }, true],
  ["during a change", {}, false],
  ["after a failed change", { isStuck: true }, true],
  ["after a failed upgrade hook", { isStuck: true, pending: ["pre-upgrade"] }, true],
  ["after a failed install hook", { isStuck: true, pending: ["post-install"] }, false],
  ["beside an overdue hook", { isStuck: true, isHookBusy: true }, false],
  ["among another's objects", { isStuck: true, isTaken: true }, false],
  ["below a parent that changes", { isNested: true }, true],
  ["below a parent whose hook is still to come", { isNested: true, pending: ["post-upgrade"] }, false],
])("whether an action begins %s", (_, facts, expected) => {
  expect(mayBeginAction({ ...changing, ...facts })).toBe(expected);
});

const db = object("StatefulSet/db");
const containerStatuses = [{ state: { waiting: { reason: "ImagePullBackOff" } } }];
const cluster = [ownedBy(db, object("Pod/db-0", { status: { containerStatuses } }))];
const upgrading = { phase: hookPhaseOwing(["pre-upgrade", "post-upgrade"]) };

test.for<[string, object, object, number, boolean]>([
  ["is at rest", {}, {}, 0, true],
  ["is being upgraded", upgrading, {}, 599, false],
  ["has yet to be ready after a restore", { inherited: { isSettling: true } }, {}, 0, false],
  ["has passed the deadline of its upgrade", upgrading, {}, 600, true],
  ["has a refused child in its upgrade", upgrading, { problems: [{ is: "refused" }] }, 0, true],
  ["has a failed child in its upgrade", upgrading, { waitingFor: { hasFailed: true } }, 0, true],
  ["has just got a pod that cannot start", upgrading, { waitingFor: { live: db } }, 1, false],
  ["has had that pod for a while", upgrading, { waitingFor: { live: db } }, 60, true],
  ["wants a name that is taken", {}, { problems: [{ is: "foreign" }] }, 0, false],
  ["wants a value that is taken", {}, { problems: [{ is: "value taken" }] }, 0, false],
])("whether it is an action's turn if the instance %s", async ([, record, found, waitedSeconds, expected]) => {
  const hooks = { store: { record: { ...emptyHookRecord, ...record } }, runner: { state: "idle", pending: () => [] } };
  const judged = { problems: [], ...found, context: { ...fakePass({ cluster }), waitedMs: waitedSeconds * 1000 } };
  expect(await jobSlotForActions(hooks as never, judged as never)(false)).toBe(expected);
});
