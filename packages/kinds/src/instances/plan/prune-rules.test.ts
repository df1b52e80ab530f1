import { expect, test } from "vitest";
import { type DroppedChildFacts, decideDroppedChild, hadDependents } from "./prune-rules.ts";

const object = (kind: string, annotations = {}) => ({ apiVersion: "v1", kind, metadata: { annotations } });
const marked = (kind: string) => object(kind, { "slipway/prune": "true" });
const causeBy = (...by: string[]) => ({ by: new Set(by), isFirst: false, isWholeRender: true }) as never;
const data = { fact: "it owns a claim", isCertain: true };
const usual: DroppedChildFacts = {
  live: object("Service"),
  recorded: {},
  cause: causeBy(),
  isUnlisted: false,
  readsCluster: true,
  others: "ready",
};

test.for<[Partial<DroppedChildFacts>, string]>([
  [{ cause: causeBy("tenant"), data, others: "waiting" }, "Now goes: an edit"],
  [{ cause: causeBy("tenant"), data, others: "over quota" }, "Now goes: an edit"],
  [{ cause: causeBy("tenant"), isNeeded: true }, "Now stays: another child still needs it"],
  [{ cause: causeBy("tenant"), hadDependents: true, others: "waiting" }, "Now stays: another child still needs it"],
  [{ cause: causeBy("tenant"), hadDependents: true }, "Now goes"],
  [{ isUnlisted: true, hadDependents: true, others: "waiting" }, "Now goes"],
  [{ cause: causeBy("tenant"), others: "refused" }, "Now stays: another child is refused"],
  [{ cause: causeBy("tenant"), others: "unreported" }, "Now stays: an operator's report"],
  [{ cause: causeBy("tenant"), live: object("PersistentVolumeClaim") }, "Now stays: it is never pruned"],
  [{ cause: causeBy("tenant"), data, recorded: { prune: "AfterNextChange" } }, "WhenReady stays: it holds data"],
  [{ cause: causeBy("tenant"), data, recorded: { prune: "WhenReady" } }, "WhenReady stays: it holds data"],
  [{ cause: causeBy("tenant"), data, recorded: { prune: "Now", sparesData: true } }, "Now stays: it holds data"],
  [{ cause: causeBy("tenant"), data, recorded: undefined }, "WhenReady stays: it holds data"],
  [{ cause: causeBy("tenant"), data, isUnlisted: true }, "Now stays: it holds data"],
  [{ cause: causeBy("tenant"), recorded: { prune: "AfterNextChange" } }, "WhenReady goes: it is no longer rendered"],
  [{ cause: causeBy("parent"), others: "waiting" }, "Now goes: it is no longer rendered"],
  [{ cause: causeBy("parent"), data }, "Now stays: it holds data"],
  [{ cause: causeBy("parent"), data: { ...data, isCertain: false } }, "Now stays: it may hold data"],
  [{ cause: causeBy("revision") }, "WhenReady goes: it is no longer rendered"],
  [{ cause: causeBy("revision"), others: "waiting" }, "WhenReady stays: the other children"],
  [{ cause: causeBy("revision"), others: "over quota" }, "WhenReady stays: another child is refused"],
  [{ cause: causeBy("revision"), others: "over quota", makesRoom: true }, "WhenReady goes"],
  [{ cause: causeBy("revision"), others: "over quota", makesRoom: true, data }, "WhenReady stays: it holds data"],
  [
    { cause: causeBy("revision"), data, live: marked("Service") },
    "WhenReady goes: it is no longer rendered, and is marked",
  ],
  [{}, "AfterNextChange stays: neither an edit"],
  [{ live: marked("Service") }, "AfterNextChange stays"],
  [{ recorded: { prune: "AfterNextChange" } }, "AfterNextChange stays"],
  [{ recorded: { prune: "Now" }, data }, "Now goes: an edit"],
  [{ recorded: undefined }, "AfterNextChange stays"],
  [{ recorded: undefined, readsCluster: false }, "WhenReady goes"],
  [{ isUnlisted: true, others: "refused" }, "Now goes"],
  [{ isUnlisted: true, live: marked("Namespace") }, "Now goes"],
  [{ live: marked("Namespace"), recorded: { prune: "Now" } }, "AfterNextChange stays"],
  [{ live: marked("Namespace"), recorded: { prune: "Now", awaitsEmpty: true } }, "Now goes"],
  [{ live: marked("Namespace"), recorded: { prune: "AfterNextChange" }, cause: causeBy("tenant") }, "WhenReady goes"],
])("%o: %s", ([facts, expected]) => {
  const { prune, goes, why } = decideDroppedChild({ ...usual, ...facts });
  expect(`${prune} ${goes ? "goes" : "stays"}: ${why}`).toContain(expected);
});

test.for([
  [{}, 1, false],
  [{ isAwaited: true }, 1, true],
  [{ isAwaited: true, order: 1 }, 1, false],
  [{ isAwaited: true, prune: "Now" }, 0, true],
] as const)("a child with the record %j has had a dependent in one of order %i: %s", ([record, order, expected]) => {
  const child = { apiVersion: "v1", kind: "Service", name: "a" };
  expect(hadDependents({ ...child, ...record }, [undefined, { ...child, order }])).toBe(expected);
});
