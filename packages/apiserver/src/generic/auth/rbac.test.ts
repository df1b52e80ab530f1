import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import type { Access } from "./authorization.ts";
import { RoleIndex } from "./rbac.ts";

const rbac = "rbac.authorization.k8s.io/v1";
const listPods = (namespace: string): Access => ({
  isResource: true,
  verb: "list",
  apiGroup: "",
  apiVersion: "v1",
  resource: "pods",
  subresource: "",
  namespace,
  name: "",
});

function role(kind: "Role" | "ClusterRole", name: string, namespace?: string): KubernetesObject {
  const rules = [{ verbs: ["list"], apiGroups: [""], resources: ["pods"] }];
  return { apiVersion: rbac, kind, metadata: { name, namespace }, rules };
}

function binding(name: string, namespace: string | undefined, to: string, ...subjects: object[]): KubernetesObject {
  const [kind, roleName] = to.split("/");
  return {
    apiVersion: rbac,
    kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
    metadata: { name, namespace },
    roleRef: { kind, name: roleName },
    subjects,
  } as KubernetesObject;
}

const jane = { name: "jane", groups: ["dev"] };
const robot = { name: "system:serviceaccount:a:robot", groups: [] };

test.for([
  {
    about: "a user",
    bound: binding("b", "a", "Role/r", { kind: "User", name: "jane" }),
    by: 'RoleBinding "b/a" of Role "r" to User "jane"',
  },
  {
    about: "a group",
    bound: binding("b", "a", "Role/r", { kind: "Group", name: "dev" }),
    by: 'RoleBinding "b/a" of Role "r" to Group "dev"',
  },
  {
    about: "a cluster role",
    bound: binding("b", undefined, "ClusterRole/r", { kind: "User", name: "jane" }),
    by: 'ClusterRoleBinding "b" of ClusterRole "r" to User "jane"',
  },
  {
    about: "a user called like a group",
    bound: binding("b", "a", "Role/r", { kind: "User", name: "dev" }),
    by: undefined,
  },
  {
    about: "another namespace",
    bound: binding("b", "b", "ClusterRole/r", { kind: "User", name: "jane" }),
    by: undefined,
  },
  {
    about: "the role of another namespace",
    bound: binding("b", "c", "Role/r", { kind: "User", name: "jane" }),
    by: undefined,
  },
])("$about", ({ bound, by }) => {
  const index = new RoleIndex();
  for (const object of [role("Role", "r", "a"), role("ClusterRole", "r"), bound]) index.put(object);
  const decision = index.decide(jane, listPods("a"));
  expect(decision).toEqual(by === undefined ? { allowed: false } : { allowed: true, reason: `RBAC: allowed by ${by}` });
  index.remove(bound);
  expect(index.decide(jane, listPods("a"))).toEqual({ allowed: false });
});

test("a service account is found in the namespace of its binding, unless another is named", () => {
  const index = new RoleIndex();
  index.put(role("Role", "r", "a"));
  index.put(binding("b", "a", "Role/r", { kind: "ServiceAccount", name: "robot" }));
  expect(index.decide(robot, listPods("a")).reason).toContain('to ServiceAccount "robot/a"');
  index.put(binding("b", "a", "Role/r", { kind: "ServiceAccount", name: "robot", namespace: "b" }));
  expect(index.decide(robot, listPods("a")).allowed).toBe(false);
});

test("a role that does not exist is told, and one that comes counts at once", () => {
  const index = new RoleIndex();
  index.put(binding("b", "a", "Role/r", { kind: "User", name: "jane" }));
  const reason = 'RBAC: role.rbac.authorization.k8s.io "r" not found';
  expect(index.decide(jane, listPods("a"))).toEqual({ allowed: false, reason });
  index.put(role("Role", "r", "a"));
  expect(index.decide(jane, listPods("a")).allowed).toBe(true);
});

test("a binding that is replaced gives nothing to those it has left", () => {
  const index = new RoleIndex();
  index.put(role("ClusterRole", "r"));
  index.put(binding("b", undefined, "ClusterRole/r", { kind: "User", name: "jane" }));
  index.put(binding("b", undefined, "ClusterRole/r", { kind: "User", name: "joe" }));
  expect(index.decide(jane, listPods("")).allowed).toBe(false);
});

test("a decision does not look at ten thousand bindings of others", () => {
  const index = new RoleIndex();
  index.put(role("ClusterRole", "r"));
  for (let count = 0; count < 10_000; count++) {
    index.put(binding(`b${count}`, undefined, "ClusterRole/r", { kind: "User", name: `u${count}` }));
  }
  const start = performance.now();
  for (let count = 0; count < 1_000; count++) index.decide(jane, listPods("a"));
  // Microseconds each; to look at all would take seconds.
  expect(performance.now() - start).toBeLessThan(500);
});
