import { expect, test } from "vitest";
import { lastMoveOf, recentMoves } from "./revision-moves.ts";

const at = (time: string) => `2030-01-01T${time}:00Z`;
const instanceWith = (status: object, metadata = {}) => ({
  apiVersion: "acme.example/v1",
  kind: "Store",
  metadata: { name: "a", ...metadata },
  status: { revision: "stores-2", ...status },
});
const moved = (time: string, state = "Changed") => ({ revisionChange: { state, tree: { state, movedAt: at(time) } } });

test.for([
  ["a change", instanceWith(moved("10:00")), "stores-2"],
  ["a revision that has changed nothing", instanceWith(moved("10:00", "Unchanged")), undefined],
  ["an instance outside any tree", instanceWith({ revisionChange: { state: "Changed" } }), undefined],
  ["a deleted instance", instanceWith(moved("10:00"), { deletionTimestamp: at("10:01") }), undefined],
] as const)("the last move after %s", ([, instance, revision]) => {
  expect(lastMoveOf(instance)?.revision).toBe(revision);
});

test.for([
  ["a ready root counts from now", "True", ["11:55"]],
  ["a root that is down counts from the start of its outage", "False", ["11:55", "09:55"]],
] as const)("%s", ([, status, times]) => {
  const moves = ["09:45", "09:55", "11:55"].flatMap((time) => lastMoveOf(instanceWith(moved(time))) ?? []);
  const root = instanceWith({ conditions: [{ type: "Ready", status, lastTransitionTime: at("10:00") }] });
  expect(recentMoves(moves, root, new Date(at("12:00"))).map(({ movedAt }) => movedAt)).toEqual(times.map(at));
});
