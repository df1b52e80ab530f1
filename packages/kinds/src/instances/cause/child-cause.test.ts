import { keyOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { causeOfChild, recordDeferredChange } from "./child-cause.ts";

const by = (...changes: string[]) => ({ by: new Set(changes), isWholeRender: true, direction: "forward" });

function pass(cause: object, record = {}, { uid = "1", generation = 1, stores = 2, edit = 1, name = "a" } = {}) {
  const body = { apiVersion: "example.com/v1", kind: "Vault", metadata: { name: "a" }, spec: { stores } };
  const object = { ...body, kind: "App", metadata: { generation: edit } };
  return [
    { live: { ...body, metadata: { uid, generation } }, target: { key: keyOf(body), body } },
    { cause: cause as never, parent: { object }, revision: { name }, recorded: new Map([[keyOf(body), record]]) },
  ] as const;
}
const delayed = recordDeferredChange(...pass(by("tenant")));

test.for<[string, object, object, boolean]>([
  ["an edit", by("tenant"), {}, true],
  ["an edit beside another change", by("tenant", "reads"), {}, false],
  ["an edit by the parent", by("parent"), {}, false],
  ["a revision", by("revision"), {}, false],
  ["a repair", by(), {}, false],
  ["a change that was pending before an edit", by("tenant"), recordDeferredChange(...pass(by("revision"))), false],
  ["a child that an edit brings back", by("tenant"), { prune: "WhenReady" }, false],
  ["an edit that was put off twice", by(), recordDeferredChange(...pass(by(), delayed)), true],
])("%s is the tenant's: $3", ([, cause, record, isTenants]) => {
  expect(causeOfChild(...pass(cause, record)).isTenants).toBe(isTenants);
});

test.for([
  ["its render differs", by(), { stores: 1 }],
  ["somebody has changed the child", by(), { generation: 2 }],
  ["the child is another object", by(), { uid: "2" }],
  ["another edit may have taken it back", by("tenant"), { edit: 2 }],
  ["the revision is another", by("revision"), { name: "b" }],
] as const)("a delayed edit is no longer the tenant's once %s", ([, cause, difference]) => {
  expect(causeOfChild(...pass(cause, delayed, difference)).isTenants).toBe(false);
  const record = recordDeferredChange(...pass(cause, delayed, difference));
  expect([record.sparesData, record.pendingEdit]).toEqual([true, undefined]);
});

test("only the children that an undo has put off keep its direction", () => {
  const [move, later] = [true, false].map((isMove) => ({ ...by(), direction: "undo", isMove })) as [object, object];
  expect(causeOfChild(...pass(move)).direction).toBe("undo");
  expect(causeOfChild(...pass(later, recordDeferredChange(...pass(move)))).direction).toBe("undo");
  expect(causeOfChild(...pass(later)).direction).toBe("forward");
});

test("the record of a child that has yet to be created keeps only the direction", () => {
  const [{ target }, facts] = pass({ ...by("revision"), direction: "rollback", isMove: true });
  expect(recordDeferredChange({ target }, facts)).toEqual({ awaitsUndo: true });
});

test.for<[string, object, object, boolean]>([
  ["a stall from before the controller's upgrade", { ...by(), wasRefused: true }, {}, false],
  ["the next revision", { ...by("revision"), wasRefused: true }, {}, true],
  ["a stall beside kept values", { ...by(), wasRefused: true }, { mayKeepValues: true }, true],
  ["a changed read", by("reads"), {}, true],
])("live values of immutable fields in %s", ([, cause, record, mayKeepValues]) => {
  expect(causeOfChild(...pass(cause, record)).mayKeepValues).toBe(mayKeepValues);
});
