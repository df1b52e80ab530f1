/** The two webhooks behind `cozystack/webhooks.jsonl`, as the README of the recordings describes them. */
import { objectAt, objectsAt, textAt, valueAt } from "@slipway/apiserver";
import { formatJson, type JsonObject, type JsonValue } from "@slipway/objects";
import type { RecordedCall } from "./recording.ts";

/** The requests that register them, which the recording leaves out. */
export const webhookRegistrations: readonly JsonObject[] = Object.entries({
  mutate: "Mutating",
  validate: "Validating",
}).map(([name, type]) => ({
  to: "backend",
  method: "POST",
  path: `/apis/admissionregistration.k8s.io/v1/${type.toLowerCase()}webhookconfigurations`,
  status: 201,
  body: {
    metadata: { name },
    webhooks: [
      {
        name: `${name}.example.com`,
        clientConfig: { url: `https://example.com/${name}` },
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        rules: [
          {
            apiGroups: ["apps.cozystack.io", "core.cozystack.io", "sdn.cozystack.io"],
            apiVersions: ["*"],
            operations: ["*"],
            resources: ["*"],
          },
        ],
      },
    ],
  },
}));

export function recordedReviews(line: JsonObject): RecordedCall[] {
  return objectsAt(line, "admissionReviews").map(({ webhook, request }) => ({
    path: `/${webhook}?timeout=10s`,
    review: { kind: "AdmissionReview", apiVersion: "admission.k8s.io/v1", request },
  }));
}

export function answerAsPlatformWebhook(path: string, review: JsonValue): JsonObject {
  const object = valueAt(review, "request", "object");
  if (path === "/mutate") {
    if (object === undefined) return { allowed: true };
    const value = { ...objectAt(object, "metadata", "labels"), mutated: "yes" };
    return {
      allowed: true,
      patchType: "JSONPatch",
      patch: btoa(formatJson([{ op: "add", path: "/metadata/labels", value }])),
    };
  }
  const isDenied =
    textAt(object ?? valueAt(review, "request", "oldObject"), "metadata", "annotations", "deny") === "yes";
  const warnings = ["a warning from the webhook"];
  return isDenied
    ? { allowed: false, warnings, status: { code: 418, message: "the note says deny" } }
    : { allowed: true, warnings };
}
