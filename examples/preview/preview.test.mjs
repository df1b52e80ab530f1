import assert from "node:assert/strict";
import { test } from "node:test";
import { renderKind } from "slipway/testing";

const preview = { metadata: { name: "pr-42" }, spec: { image: "registry.example.com/shop:pr-42", hours: 48 } };
const metadata = { name: "preview-pr-42", creationTimestamp: "2030-01-31T09:00:00Z" };
const observed = [{ apiVersion: "v1", kind: "Namespace", metadata }];
const { children, status } = await renderKind(new URL("preview.ts", import.meta.url), preview, { observed });
const child = (kind) => children.find((each) => each.kind === kind);

test("the hours count from the creation of the Namespace", () => {
  const [{ env }] = child("CronJob").spec.jobTemplate.spec.template.spec.containers;
  assert.equal(status.expires, "2030-02-02T09:00:00.000Z");
  assert.equal(env.find(({ name }) => name === "EXPIRES").value * 1000, Date.parse(status.expires));
});

test("the CronJob may delete only its own Preview, and the pull request's code may not", () => {
  assert.deepEqual(child("ClusterRole").rules, [
    { apiGroups: ["acme.example"], resources: ["previews"], resourceNames: ["pr-42"], verbs: ["delete"] },
  ]);
  assert.equal(child("Deployment").spec.template.spec.serviceAccountName, undefined);
});
