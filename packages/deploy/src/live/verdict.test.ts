import { ApiStatusError, SlipwayError, type Status } from "@slipway/objects";
import { expect, test } from "vitest";
import { cutValues, judge } from "./verdict.ts";

function refusal(code: number, message: string, rest: Partial<Status> = {}): ApiStatusError {
  return new ApiStatusError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    code,
    message,
    ...rest,
  });
}

test.for<[string, unknown, string]>([
  [
    "another manager holds a field",
    refusal(409, "Apply failed", { details: { causes: [{ reason: "FieldManagerConflict" }] } }),
    "conflicts",
  ],
  ["somebody was faster", refusal(409, "the object has been modified", { reason: "Conflict" }), "retry"],
  ["an object that cannot be typed", refusal(500, "failed to create typed patch object (a/b; /v1, Kind=X)"), "final"],
  ["an object too large for etcd", refusal(500, "etcdserver: request is too large"), "final"],
  ["etcd without a leader", refusal(500, "etcdserver: leader changed"), "retry"],
  [
    "a webhook that does not answer",
    refusal(500, 'Internal error occurred: failed calling webhook "w": connection refused', {
      reason: "InternalError",
    }),
    "retry",
  ],
  [
    "a namespace that is being deleted",
    refusal(403, "forbidden", { reason: "Forbidden", details: { causes: [{ reason: "NamespaceTerminating" }] } }),
    "final",
  ],
  ["a quota", refusal(403, "exceeded quota: q", { reason: "Forbidden" }), "final"],
  ["too many requests", refusal(429, "later", { reason: "TooManyRequests" }), "retry"],
  ["an add-on API that is down", refusal(503, "service unavailable"), "retry"],
  [
    "a kind that is not served",
    refusal(404, "the server could not find the requested resource", { details: {} }),
    "unknown kind",
  ],
  ["a namespace that is not there", refusal(404, 'namespaces "a" not found', { details: { name: "a" } }), "final"],
  ["a wrong object", refusal(422, "invalid", { reason: "Invalid" }), "final"],
  ["a connection that was cut", new SlipwayError("no answer", { code: "READ_FAILED" }), "retry"],
])("%s", ([, error, verdict]) => {
  expect(judge(error)).toBe(verdict);
});

test.for([
  [
    'spec.template.metadata.labels: Invalid value: {"app":"web"}: `selector` does not match template `labels`',
    "spec.template.metadata.labels: Invalid value: …: `selector` does not match template `labels`",
  ],
  [
    "spec.template: Invalid value: core.PodTemplateSpec{ObjectMeta:{a}}: field is immutable",
    "spec.template: Invalid value: …: field is immutable",
  ],
  ["expected string, got &value.valueUnstructured{Value:1}", "expected string, got …"],
  [
    "failed to create typed patch object: errors:\n  .data.a: expected string, got &value.valueUnstructured{Value:1}\n  .data.b: field not declared in schema\npassword: hunter2",
    "failed to create typed patch object: errors: .data.a: expected string, got …; .data.b: field not declared in schema",
  ],
  ["spec: Forbidden: updates are forbidden\n@@ -1 +1 @@ password", "spec: Forbidden: updates are forbidden"],
])("objects and what follows the first line are cut: %s", ([message = "", shown]) => {
  expect(cutValues(message)).toBe(shown);
});
