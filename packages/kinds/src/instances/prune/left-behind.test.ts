import { expect, test } from "vitest";
import { annotated, child, fakePass, object, recordOf, type Scene } from "../../../../../tests/support/fake-pass.ts";
import { findChildrenLeftBehind } from "./left-behind.ts";

const service = object("Service/a");
const namespace = child(object("Namespace/n", {}, { namespace: undefined }));
const quota = child(object("ResourceQuota/limits"));
const left = [recordOf(service, { isLeftBehind: true, uid: "1" })];
const leftEarlier = [recordOf(service, { isLeftBehind: true, uid: undefined })];
const definition = { creates: ["services"] };

test.for<[string, Scene, string[]]>([
  ["a wanted child", { cached: [service], definition }, []],
  [
    "a dropped child that stays",
    { records: [recordOf(service, { prune: "AfterNextChange" })], definition },
    ["Unwanted"],
  ],
  [
    "a child that only looks dropped while a kind is not served",
    { records: [recordOf(service, { prune: "WhenReady" })], definition, rendered: { missingKind: "a" } },
    [],
  ],
  ["a child whose resource has left creates", { records: [recordOf(service)] }, ["Unreachable"]],
  ["that child, if an edit comes with it", { records: [recordOf(service)], by: ["tenant"] }, ["Unreachable"]],
  ["that child while a value is missing", { records: [recordOf(service)], rendered: { extent: "unfinished" } }, []],
  ["that child after another revision", { records: left, by: ["revision"] }, ["Unreachable"]],
  ["that child after the next edit", { records: left, by: ["tenant"] }, ["Unreachable"]],
  ["one that an earlier version has left, after the next edit", { records: leftEarlier, by: ["tenant"] }, []],
  ["a Namespace without a quota", { cached: [namespace] }, []],
  ["a Namespace that would outlive its quota", { cached: [namespace, quota] }, ["NamespaceOutlives"]],
  [
    "a Namespace whose quota somebody has marked to be kept",
    { cached: [namespace, annotated(quota, { "helm.sh/resource-policy": "keep" })] },
    ["Kept"],
  ],
  [
    "a Namespace that goes with the instance",
    { cached: [annotated(namespace, { "slipway/prune": "true" }), quota] },
    [],
  ],
  ["a Namespace that is no longer rendered", { cached: [namespace], records: [] }, ["NamespaceLeftBehind"]],
])("what an instance says about %s", ([, scene, reasons]) => {
  const pass = fakePass(scene);
  const children = new Map([...pass.recorded].filter(([, { kind }]) => kind !== "Service" || scene.definition));
  expect(findChildrenLeftBehind(children, pass).map(({ reason }) => reason)).toEqual(reasons);
});
