import { keyOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { isTenantsChange, recordPending } from "./child-cause.ts";
import type { PassCause } from "./pass-cause.ts";

function pass(cause: PassCause, record = {}, { uid = "1", generation = 1, stores = 2, edit = 1, name = "a" } = {}) {
  const body = { apiVersion: "example.com/v1", kind: "Vault", metadata: { name: "a" }, spec: { stores } };
  const object = { ...body, kind: "App", metadata: { generation: edit } };
  return [
    { live: { ...body, metadata: { uid, generation } }, target: { key: keyOf(body), body } },
    { cause, parent: { object }, revision: { name }, recorded: new Map([[keyOf(body), record]]) },
  ] as const;
}
const delayed = recordPending(...pass("edit"));

test("only an edit begins a tenant's change", () => {
  expect(isTenantsChange(...pass("edit"))).toBe(true);
  for (const cause of ["indirect edit", "revision", "other"] as const)
    expect(isTenantsChange(...pass(cause))).toBe(false);
});

test("a change that was pending before an edit is not the tenant's", () => {
  expect(isTenantsChange(...pass("edit", recordPending(...pass("revision"))))).toBe(false);
});

test("a delayed edit stays the tenant's in later passes", () => {
  expect(isTenantsChange(...pass("other", recordPending(...pass("other", delayed))))).toBe(true);
});

test.for([
  ["its render differs", "other", { stores: 1 }],
  ["somebody has changed the child", "other", { generation: 2 }],
  ["the child is another object", "other", { uid: "2" }],
  ["another edit may have taken it back", "edit", { edit: 2 }],
  ["the revision is another", "revision", { name: "b" }],
] as const)("a delayed edit is no longer the tenant's once %s", ([, cause, difference]) => {
  expect(isTenantsChange(...pass(cause, delayed, difference))).toBe(false);
  expect(recordPending(...pass(cause, delayed, difference))).toEqual({ sparesData: true });
});
