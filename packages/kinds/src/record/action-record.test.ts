import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import {
  type ActionRecord,
  actionRecordAnnotation,
  actionRecordOf,
  formatActionRecord,
  withActionRun,
} from "./action-record.ts";

const git = (text: string) => ({ "slipway/run-backup": text });
const sent = (id: number) => ({ [`slipway/request-${id}`]: "backup" });
const created = (annotations: JsonObject, more: JsonObject = {}) =>
  ({ apiVersion: "a.example/v1", kind: "App", metadata: { uid: "1", annotations, ...more } }) as KubernetesObject;
const running = (annotations: JsonObject, stored?: string): KubernetesObject => ({
  ...created(annotations),
  status: { conditions: [], reconciled: { actions: stored && JSON.parse(stored) } },
});
const statesOf = (instance: KubernetesObject) =>
  actionRecordOf(instance)?.runs.map(({ request, state }) => `${request} ${state}`);

/** The stored record after these annotations have followed each other, and all their runs have succeeded. */
function after(...history: JsonObject[]): string | undefined {
  return history.reduce<string | undefined>((stored, annotations) => {
    const record = actionRecordOf(running(annotations, stored)) as ActionRecord;
    return formatActionRecord(
      record.runs.reduce((each, run) => withActionRun(each, { ...run, state: "Succeeded" }), record),
      created({}),
    );
  }, undefined);
}

const [earlier, creation, later] = ["2026-01-01T00:00:00Z", "2026-02-01T00:00:00Z", "2026-02-01T00:00:01Z"];
const annotatedAt = (time: string, orderedAt = creation, others: JsonObject = {}) => ({
  creationTimestamp: creation,
  managedFields: [
    { manager: "git", time: orderedAt, fieldsV1: { "f:spec": {} } },
    {
      manager: "annotate",
      time,
      fieldsV1: { "f:metadata": { "f:annotations": { ".": {}, "f:slipway/run-backup": {}, ...others } } },
    },
  ].map((each) => ({ ...each, operation: "Update", apiVersion: "a.example/v1" })),
});
const open = formatActionRecord(actionRecordOf(running(git("a"))) as ActionRecord, created({}));
const recording = (stored: string | undefined) => ({ ...git("a"), [actionRecordAnnotation]: stored });

test.for<[string, KubernetesObject, string[] | undefined]>([
  ["a new text", running(git("a")), ["a Waiting"]],
  ["a text that is cleared", running(git(""), after(git("a"))), ["a Succeeded"]],
  ["a text that stays", running(git("a"), after(git("a"))), ["a Succeeded"]],
  ["a text that returns", running(git("a"), after(git("a"), git("b"))), ["a Succeeded", "b Succeeded"]],
  ["a replace with an old record", running(recording(open), after(git("a"))), ["a Succeeded"]],
  ["a status that lags", running(recording(after(git("a"))), open), ["a Succeeded"]],
  ["two requests at once", running({ ...sent(2), ...sent(1) }), ["1 Waiting", "2 Waiting"]],
  ["a creation", created(git("a")), ["a Skipped"]],
  ["a request just after the creation", created(git("a"), annotatedAt(creation)), ["a Waiting"]],
  ["a restore with managers", created(git("a"), annotatedAt(earlier, earlier)), ["a Skipped"]],
  ["a restore in the second of the request", created(git("a"), annotatedAt(creation, earlier)), ["a Skipped"]],
  [
    "a restore in the second of the order",
    created(
      { ...git("a"), "slipway/record": '{"format":1,"uid":"0","name":"a"}' },
      { name: "a", ...annotatedAt(creation) },
    ),
    ["a Skipped"],
  ],
  ["a request just after a restore", created(git("a"), annotatedAt(later, earlier)), ["a Waiting"]],
  [
    "a restore and another write of the requester",
    created(git("a"), annotatedAt(later, earlier, { "f:note": {} })),
    ["a Skipped"],
  ],
  ["a restore after the run", created(recording(after(git("a"))), { uid: "2" }), []],
  ["a restore before the run", created(recording(open), { uid: "2" }), ["a Skipped"]],
  ["a broken record", running(recording("{"), after(git("a"))), ["a Succeeded"]],
  ["a later format", running(recording('{"format":2}')), undefined],
])("the runs after %s", ([, instance, states]) => {
  expect(statesOf(instance)).toEqual(states);
});

test("the record stays small, and commands do not displace a text of Git", () => {
  const stored = after(git("a"), ...Array.from({ length: 300 }, (_, id) => sent(id)));
  expect(stored?.length).toBeLessThan(2_000);
  expect(statesOf(running(git("a"), stored))).not.toContain("a Waiting");
});

test("requests beyond the queue's length are taken later", () => {
  const many = Object.assign({}, ...Array.from({ length: 11 }, (_, id) => sent(10 + id)));
  expect(statesOf(running(many))).toHaveLength(10);
  expect(statesOf(running(many, after(many)))?.at(-1)).toBe("20 Waiting");
});
