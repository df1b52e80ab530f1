import { storedFindingsOf } from "@slipway/deploy/engine";
import type { JsonValue } from "@slipway/objects";
import { SecretValues } from "@slipway/objects/secrets";
import { expect, test } from "vitest";
import type { Finding } from "../../record/findings.ts";
import { rankFindings } from "./rank-findings.ts";
import { findingsOfNested, formatFindings, maskFinding } from "./store-findings.ts";

const child = { group: "", version: "v1", kind: "PersistentVolumeClaim", namespace: "n", name: "a" };
const store = (...findings: Finding[]) => formatFindings(rankFindings(findings));
const instanceWith = (findings: JsonValue | undefined, manager = "outer") => ({
  apiVersion: "acme.example/v1",
  kind: "Inner",
  metadata: { name: "inner", managedFields: [{ manager, apiVersion: "v1", operation: "Apply", fieldsV1: {} }] },
  status: { conditions: [{ type: "Ready", status: "True" }], reconciled: { findings } },
});

test("stored findings are bounded, and the cause comes first", () => {
  const many = Array<Finding>(1000).fill({ reason: "ChildDiffers", child, message: "x".repeat(10_000) });
  const stored = store(...many, { reason: "ChildFailed", message: "down" });
  expect(JSON.stringify(stored).length).toBeLessThan(15_000);
  expect(storedFindingsOf(instanceWith(stored))[0]).toMatchObject({ reason: "ChildFailed", effect: "stalls" });
  expect(store()).toBeUndefined();
});

const password = "k3j4h5g6f7d8s9a0";

test.for<Finding>([
  { reason: "ApplyFailed", child: { ...child, name: password }, message: `${password} is invalid` },
  { reason: "NotAllowed", child: { ...child, namespace: password }, message: "no such namespace" },
  { reason: "ChildDiffers", child, message: `it keeps ${password}` },
  { reason: "HookAwaitsChildren", child: { ...child, name: password }, event: "post-install" },
  { reason: "InstallSkipped", hooks: `Job/n/${password}`, command: "run" },
])("$reason stores no secret, even as a rendered name", (finding) => {
  const secrets = new SecretValues();
  secrets.addGenerated({ password });
  expect(JSON.stringify(store(finding))).toContain(password);
  expect(JSON.stringify(store(maskFinding(finding, secrets)))).not.toContain(password);
});

const left = store({ reason: "ClaimLeftBehind", child });

test.for([
  ["a claim that is left", instanceWith(left), ["inner"]],
  ["one from further down", instanceWith(store({ reason: "ClaimLeftBehind", child, from: child })), ["a"]],
  ["a finding without a child", instanceWith(store({ reason: "ChildrenNotHeld", message: "no" })), ["inner"]],
  ["a finding that does not rise", instanceWith(store({ reason: "Kept", child })), []],
  ["an object that only has the labels", instanceWith(left, "other"), []],
  ["a newer format", instanceWith({ ...left, format: 2 }), []],
  [
    "unknown and broken items",
    instanceWith({ format: 1, items: [1, { reason: "constructor", child }, { reason: 1 }] }),
    [],
  ],
] as const)("what a parent repeats of %s", ([, nested, sources]) => {
  const parent = { object: nested, labels: {}, fieldManager: "outer" };
  expect(findingsOfNested({ parent, cached: [nested] }).map(({ from }) => from?.name)).toEqual(sources);
});
