import { expect, test } from "vitest";
import { isTenantsChange, recordPending } from "./tenants-change.ts";

const changeOf = ({ uid = "1", generation = 1, stores = 2 } = {}) => {
  const vault = { apiVersion: "example.com/v1", kind: "Vault" };
  return {
    live: { ...vault, metadata: { name: "a", uid, generation } },
    target: { body: { ...vault, metadata: { name: "a" }, spec: { stores } } },
  };
};
const change = changeOf();
const delayed = recordPending(change, "edit");

test("only an edit begins a tenant's change", () => {
  expect(isTenantsChange(change, "edit", {})).toBe(true);
  for (const cause of ["indirect edit", "revision", "other"] as const)
    expect(isTenantsChange(change, cause, {})).toBe(false);
});

test("a change that was pending before an edit is not the tenant's", () => {
  expect(isTenantsChange(change, "edit", recordPending(change, "revision"))).toBe(false);
});

test("a delayed edit stays the tenant's in later passes", () => {
  expect(isTenantsChange(change, "other", recordPending(change, "other", delayed))).toBe(true);
});

test.for([
  ["its render differs", { stores: 1 }],
  ["somebody has changed the child", { generation: 2 }],
  ["the child is another object", { uid: "2" }],
] as const)("a delayed edit is no longer the tenant's once %s", ([, difference]) => {
  expect(isTenantsChange(changeOf(difference), "other", delayed)).toBe(false);
  expect(isTenantsChange(change, "edit", recordPending(changeOf(difference), "other", delayed))).toBe(false);
});
