import { createTarget, orderTargets } from "@slipway/deploy/engine";
import { keyOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { annotated, object } from "../../../../../tests/support/fake-pass.ts";
import { childrenNeededByHook, isRequiredByPods, isUsedByPods } from "./hook-needs.ts";

const rbac = { apiVersion: "rbac.authorization.k8s.io/v1" };
const [secret, account, role] = [object("Secret/a"), object("ServiceAccount/a"), object("Role/a", rbac)];
const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "a" };
const binding = object("RoleBinding/a", {
  ...rbac,
  roleRef,
  subjects: [{ kind: "ServiceAccount", name: "a", namespace: "n" }],
});
const all = [secret, account, role, binding];
const withPods = (reference: string, spec: object) => object(reference, { spec: { template: { spec } } });
const reading = (optional: boolean) => ({ containers: [{ envFrom: [{ secretRef: { name: "a", optional } }] }] });
const runningAs = { serviceAccountName: "a" };

test.for([
  ["nothing", {}, []],
  ["a Secret", reading(false), [secret]],
  ["an account", runningAs, [account, role, binding]],
] as const)("the children that come before a hook that names %s", ([, pod, expected]) => {
  const children = all.map((each) => createTarget(each));
  const named = childrenNeededByHook(
    createTarget(withPods("Job/a", pod)),
    children,
    orderTargets(children, new Map(), undefined),
  );
  expect(named).toEqual(new Set(expected.map(keyOf)));
});

test.for([
  ["a Secret that pods read", secret, withPods("Deployment/a", reading(false)), { isUsed: true, isRequired: true }],
  ["an optional Secret", secret, withPods("Deployment/a", reading(true)), { isUsed: true, isRequired: false }],
  ["the pods' account", account, withPods("Deployment/a", runningAs), { isUsed: true, isRequired: true }],
  ["the role of that account", role, withPods("Deployment/a", runningAs), { isUsed: true, isRequired: false }],
  ["the role of another account", role, withPods("Deployment/a", {}), { isUsed: false, isRequired: false }],
  [
    "the account of a hook",
    account,
    annotated(withPods("Job/a", runningAs), { "helm.sh/hook": "pre-install" }),
    { isUsed: false, isRequired: false },
  ],
] as const)("what the children's pods need of a hook that is %s", ([, hook, workload, expected]) => {
  const [key, objects] = [keyOf(hook), [...all, workload]];
  expect({ isUsed: isUsedByPods(key, objects), isRequired: isRequiredByPods(key, objects) }).toEqual(expected);
});
