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
