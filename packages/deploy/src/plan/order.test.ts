import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { createTarget, type Target } from "../model/target.ts";
import { orderDeletions, orderTargets } from "./order.ts";

const target = (apiVersion: string, kind: string, name: string, annotations = {}, spec: JsonObject = {}): Target =>
  createTarget({ apiVersion, kind, metadata: { name, annotations }, spec });
const node = (name: string, annotations = {}): Target => target("v1", "Node", name, annotations);
const dependsOn = (text: string) => ({ "config.kubernetes.io/depends-on": text });
const namesOf = (targets: readonly Target[]): string => targets.map(({ ref }) => ref.name).join();
const order = (...targets: Target[]) => orderTargets(targets, new Map(), undefined);

test("an object of an aggregated API waits for its APIService", () => {
  const object = target("x.io/v1", "Widget", "widget");
  const service = target("apiregistration.k8s.io/v1", "APIService", "api", {}, { group: "x.io", version: "v1" });
  const { stages, awaits } = order(object, service);
  expect(stages.map(({ items }) => namesOf(items))).toEqual(["api", "widget"]);
  expect(awaits(object.key)).toEqual([service.key]);
});

test("a custom kind called Namespace is not applied with the namespaces", () => {
  const { stages } = order(target("x.io/v1", "Namespace", "custom"), target("v1", "Namespace", "core"));
  expect(stages.map(({ items }) => namesOf(items))).toEqual(["core", "custom"]);
});

test("a cycle cannot be applied, but it can be deleted", () => {
  const cycle = [node("a", dependsOn("/Node/b")), node("b", dependsOn("/Node/a"))];
  expect(() => order(...cycle)).toThrow("dependency cycle: Node/a → Node/b → Node/a");
  expect(orderDeletions(cycle).map(namesOf)).toEqual(["a,b"]);
});

test("a malformed dependency is refused", () => {
  expect(() => order(node("a", dependsOn("b")))).toThrow('"b" is malformed');
});

test.for([
  ["before", ["a", "b"]],
  ["after", ["b", "a"]],
] as const)("delete %s deleting", ([when, rounds]) => {
  const a = node("a", { "kapp.k14s.io/change-rule": `delete ${when} deleting g` });
  expect(orderDeletions([a, node("b", { "kapp.k14s.io/change-group": "g" })]).map(namesOf)).toEqual(rounds);
});

const after = (dependent: Target, ...others: Target[]): Target => ({
  ...dependent,
  dependsOn: others.map(({ key }) => key),
});
const workload = (name: string, spec: JsonObject = {}): Target =>
  target("apps/v1", "Deployment", name, {}, { template: { metadata: { labels: { app: name } }, spec } });
const claim = target("v1", "PersistentVolumeClaim", "claim");
const mounts = { volumes: [{ persistentVolumeClaim: { claimName: "claim" } }] };
const job = target("batch/v1", "Job", "job");

test("addDependency overrides the weights", () => {
  const web = after(workload("web"), job);
  const { stages, awaits } = order(web, job);
  expect(stages.map(({ items }) => namesOf(items))).toEqual(["job", "web"]);
  expect(awaits(web.key)).toEqual([job.key]);
});

test("a workload needs its own claim and load balancer only to exist", () => {
  const balancer = target("v1", "Service", "balancer", {}, { type: "LoadBalancer", selector: { app: "web" } });
  const web = after(workload("web", mounts), claim, balancer, job);
  const { stages, awaits, uses } = order(web, claim, balancer, job);
  expect(stages.map(({ items }) => namesOf(items))).toEqual(["balancer", "claim,job", "web"]);
  expect(awaits(web.key)).toEqual([job.key]);
  expect(uses(web.key)).toContain(balancer.key);
  const client = after(workload("client"), balancer);
  expect(order(client, workload("web"), balancer).awaits(client.key)).toEqual([balancer.key]);
});

test("an object that depends on its own user gives way, and other dependencies stay", () => {
  const migration = target("batch/v1", "Job", "job", {}, { template: { spec: { serviceAccountName: "account" } } });
  const web = after(workload("web"), migration);
  const { stages, notes } = order(web, migration, after(target("v1", "ServiceAccount", "account"), web));
  expect(stages.map(({ items }) => namesOf(items))).toEqual(["account", "job", "web"]);
  expect(notes).toEqual([
    { object: "ServiceAccount/account", text: "does not wait for Deployment/web, which needs it" },
  ]);
});

test("objects that share their dependencies still share them afterwards", () => {
  const first = Array.from({ length: 3000 }, (_, index) => node(`a${index}`));
  const dependsOn = first.map(({ key }) => key);
  const second = first.map((_, index) => ({ ...node(`b${index}`), dependsOn }));
  const { stages, awaits } = order(...second, ...first);
  expect(stages).toHaveLength(2);
  expect(new Set(second.map(({ key }) => awaits(key))).size).toBe(1);
  expect(orderDeletions([...first, ...second]).map(([some]) => some?.ref.name)).toEqual(["b0", "a0"]);
});

test("users are deleted before what they use, and an operator after its objects", () => {
  const [database, certificate] = [
    target("x.io/v1", "Database", "database"),
    target("x.io/v1", "Certificate", "certificate"),
  ];
  expect(orderDeletions([claim, workload("web", mounts)]).map(namesOf)).toEqual(["web", "claim"]);
  expect(orderDeletions([workload("operator"), database, after(workload("web"), database)]).map(namesOf)).toEqual([
    "web",
    "database",
    "operator",
  ]);
  expect(orderDeletions([after(workload("operator"), certificate), database, certificate]).map(namesOf)).toEqual([
    "database",
    "operator",
    "certificate",
  ]);
});
