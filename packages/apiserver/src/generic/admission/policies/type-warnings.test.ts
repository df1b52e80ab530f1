import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../../testing/testing.ts";
import { findTypeWarnings } from "./type-warnings.ts";

function policyAbout(rule: JsonObject, expression: string, spec: JsonObject = {}): KubernetesObject {
  const resourceRules = [{ apiGroups: ["apps"], apiVersions: ["v1"], operations: ["*"], ...rule }];
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingAdmissionPolicy",
    metadata: { name: "p" },
    spec: { matchConstraints: { resourceRules }, validations: [{ expression }], ...spec },
  };
}

test("an expression is held against each kind that the policy names", async () => {
  await using cluster = await startTestCluster();
  const warningsOf = (...policy: Parameters<typeof policyAbout>): readonly string[] =>
    findTypeWarnings(policyAbout(...policy), cluster.server.catalog.kinds).flatMap(({ warning }) =>
      warning.split("\n").filter((line) => line.includes("ERROR")),
    );
  expect(warningsOf({ resources: ["deployments", "daemonsets", "statefulsets"] }, "object.spec.replicas < 5")).toEqual([
    "apps/v1, Kind=DaemonSet: ERROR: <input>:1:12: undefined field 'replicas'",
  ]);
  const pods = { apiGroups: [""], resources: ["pods"] };
  const fitting = [
    "object.metadata.creationTimestamp < timestamp('2030-01-01T00:00:00Z')",
    "object.spec.containers.all(c, !has(c.livenessProbe) || c.livenessProbe.httpGet.port == 80)",
    "oldObject == null || oldObject.metadata.labels['a'] == object.metadata.labels['a']",
  ];
  for (const expression of fitting) expect(warningsOf(pods, expression), expression).toEqual([]);
  const variables = [{ name: "first", expression: "object.spec.containers[0]" }];
  expect(warningsOf(pods, "variables.first.nothing == 1", { variables })).toEqual([]);
  expect(warningsOf({ resources: ["*"] }, "object.nothing")).toEqual([]);
});
