import { storedFindingsOf } from "@slipway/deploy/engine";
import type { JsonValue } from "@slipway/objects";
import { SecretValues } from "@slipway/objects/secrets";
import { expect, test } from "vitest";
import type { Finding } from "../../../record/findings.ts";
import { rankFindings } from "./rank-findings.ts";
import { findNested, formatFindings, maskFinding } from "./store-findings.ts";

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

test("no secret is stored, even as the name of a refused child", () => {
  const [secrets, password] = [new SecretValues(), "k3j4h5g6f7d8s9a0"];
  secrets.addGenerated({ password });
  const findings: Finding[] = [
    { reason: "ApplyFailed", child: { ...child, name: password }, message: `${password} is invalid` },
    { reason: "ChildDiffers", child, message: `it keeps ${password}` },
  ];
  expect(JSON.stringify(store(...findings))).toContain(password);
  expect(JSON.stringify(store(...findings.map((each) => maskFinding(each, secrets))))).not.toContain(password);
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
  expect(findNested({ parent, cached: [nested] }).map(({ from }) => from?.name)).toEqual(sources);
});
