import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { leftClaimsAmong } from "./left-claims.ts";

const object = (apiVersion: string, kind: string, name: string, spec = {}, more = {}) => ({
  apiVersion,
  kind,
  metadata: { namespace: "n", name, ...more },
  spec,
});
const claim = (more = {}) => object("v1", "PersistentVolumeClaim", "data-db-0", {}, more);
const set = (name: string) =>
  object("apps/v1", "StatefulSet", name, { volumeClaimTemplates: [{ metadata: { name: "data" } }] });
const mounting = object("apps/v1", "Deployment", "web", {
  template: { spec: { volumes: [{ persistentVolumeClaim: { claimName: "data-db-0" } }] } },
});

test.for<[string, KubernetesObject, KubernetesObject[], number]>([
  ["nothing uses", claim(), [set("other")], 1],
  ["is rendered", claim(), [claim()], 0],
  ["a workload still mounts", claim(), [mounting], 0],
  ["a StatefulSet would make", claim(), [set("db")], 0],
  ["goes with its owner", claim({ ownerReferences: [{ uid: "a" }] }), [], 0],
  ["is being deleted", claim({ deletionTimestamp: "2026-01-01T00:00:00Z" }), [], 0],
])("a claim that %s", ([, live, wanted, count]) => {
  const plan = { changes: wanted.map((body) => ({ target: { body } })), hooks: [], dropped: [] };
  expect(leftClaimsAmong([live], plan as never)).toHaveLength(count);
});
