import { readCustomSchema } from "@slipway/apiserver/validation";
import { findBuiltInErrors } from "@slipway/apiserver/validation/built-in";
import type { JsonObject } from "@slipway/objects";
import { checkObjects } from "@slipway/objects/check";
import { expect, test } from "vitest";

function object(apiVersion: string, kind: string, spec: JsonObject = {}): JsonObject {
  return { apiVersion, kind, metadata: { name: "a" }, spec };
}

function template(container: JsonObject = { image: "a" }): JsonObject {
  return { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "a", ...container }] } };
}

const selector = { matchLabels: { a: "b" } };
const other = { matchLabels: { q: "r" } };
const deployment = (container?: JsonObject) =>
  object("apps/v1", "Deployment", { selector, template: template(container) });

const spec = { type: "object", required: ["secretName"], properties: { secretName: { type: "string" } } };
const definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", {
  group: "networks.k8s.io",
  names: { kind: "Ingress" },
  versions: [{ name: "v1", served: true, schema: { openAPIV3Schema: { type: "object", properties: { spec } } } }],
});

test.for<[string, JsonObject[], RegExp[]]>([
  ["a shortened group", [object("network.k8s.io/v1", "Ingress")], [/^error .*mean networking.k8s.io.v1/]],
  ["a misspelled group", [object("rbac.authorisation.k8s.io/v1", "Role")], [/^error UNKNOWN_KIND/]],
  ["an unlikely group", [object("apps.k8s.io/v1", "Deployment")], [/^error .*mean apps.v1/]],
  ["a group that may exist", [object("networking.k8.io/v1", "Ingress")], [/^warning UNKNOWN_KIND/]],
  ["a similar group with a definition", [object("networks.k8s.io/v1", "Ingress", { secretName: "a" })], []],
  [
    "groups of other projects",
    [
      object("serving.knative.dev/v1", "Service"),
      object("gateway.networking.k8s.io/v1", "Gateway"),
      object("authorization.openshift.io/v1", "Role"),
    ],
    [],
  ],
  ["a misspelled custom field", [object("networks.k8s.io/v1", "Ingress", { secretNme: "a" })], [/UNKNOWN_FIELD/]],
  ["a missing custom field", [object("networks.k8s.io/v1", "Ingress", { x: "a" })], [/UNKNOWN_FIELD/, /MISSING_FIELD/]],
  [
    "a mismatched selector",
    [object("apps/v1", "Deployment", { selector: other, template: template() })],
    [/^error UNMATCHED_SELECTOR/],
  ],
  [
    "a misspelled selector",
    [object("apps/v1", "Deployment", { selectr: selector, template: template() })],
    [/selectr/],
  ],
  ["a misspelled image", [deployment({ imge: "a" })], [/imge/]],
  [
    "an unknown field and a wrong value",
    [deployment({ image: "a", envv: [], imagePullPolicy: "always" })],
    [/envv/, /imagePullPolicy/],
  ],
  [
    "selectors that share no label with any pod",
    [
      deployment(),
      object("v1", "Service", { selector: other.matchLabels, ports: [{ port: 80 }] }),
      object("policy/v1", "PodDisruptionBudget", { selector: other }),
    ],
    [/^warning UNMATCHED_SELECTOR/, /^warning UNMATCHED_SELECTOR/],
  ],
  ["no restart policy", [object("batch/v1", "Job", { template: template() })], [/: it is required \(valid values/]],
  [
    "no access mode",
    [object("v1", "PersistentVolumeClaim", { resources: { requests: { storage: "1Gi" } } })],
    [/accessModes: at least 1 access mode is required\.$/],
  ],
])("each mistake is reported once: %s", ([, objects, expected]) => {
  const rules = { readSchema: readCustomSchema, findErrors: findBuiltInErrors, findDefinitions: () => [definition] };
  const found = checkObjects(objects, rules).map(
    ({ severity, code, field, fact }) => `${severity} ${code} ${field}: ${fact}`,
  );
  expect(found).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});
