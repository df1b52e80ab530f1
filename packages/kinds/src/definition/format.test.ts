import { memberAt, objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import {
  bundleTitle,
  findOutdatedCrd,
  format2Features,
  format3Features,
  format4Features,
  formatFor,
  formatTitle,
} from "./format.ts";
import { kindDefinitionCrd } from "./kind-definition-crd.ts";

test.each([
  [{ creates: ["secrets"], rollout: { maxWave: 2 } }, [], 1],
  [{ holdsData: ["secrets"] }, [], 2],
  [{ rollout: { minReadySeconds: 0 } }, [], 2],
  [{ rollout: { progressDeadlineSeconds: 900 } }, [], 2],
  [{}, ["need"], 2],
  [{ clusterReads: ["nodes"] }, ["need"], 3],
  [{}, ["readyWhen"], 2],
  [{ rollout: { stages: [] } }, ["hook"], 4],
])("the settings %j with the calls %j have format %i", (settings, calls, format) => {
  expect(formatFor(settings, calls)).toBe(format);
});

test.each(
  [...format2Features, ...format3Features, ...format4Features].flatMap((each) => ("field" in each ? each.field : [])),
)("the CRD keeps %s", (field) => {
  const path = ["spec", ...field.split(".")].flatMap((name) => ["properties", name]);
  expect(
    memberAt(objectsAt(kindDefinitionCrd, "spec", "versions")[0], "schema", "openAPIV3Schema", ...path),
  ).toBeDefined();
});

test("only a CRD of an earlier version is too old, and only for format 2", () => {
  const earlier = { ...kindDefinitionCrd, metadata: { name: kindDefinitionCrd.metadata.name } };
  expect(findOutdatedCrd(1, earlier)).toBeUndefined();
  expect(findOutdatedCrd(2, earlier)).toContain("Upgrade the controller");
  expect(findOutdatedCrd(2, kindDefinitionCrd)).toBeUndefined();
  expect(findOutdatedCrd(3, kindDefinitionCrd)).toBeUndefined();
  expect(findOutdatedCrd(3, { ...kindDefinitionCrd, spec: {} })).toContain("supports only format 2");
});

test.for(["clusterCreates", "clusterReads", "charts"])("a CRD without %s cannot hold format 3", (field) => {
  const crd = JSON.parse(JSON.stringify(kindDefinitionCrd, (key, value) => (key === field ? undefined : value)));
  expect(findOutdatedCrd(3, crd)).toContain("supports only format 2");
});

test("a CRD without stages cannot hold format 4", () => {
  const crd = JSON.parse(JSON.stringify(kindDefinitionCrd, (key, value) => (key === "stages" ? undefined : value)));
  expect(findOutdatedCrd(4, crd)).toContain("supports only format 3");
  expect(findOutdatedCrd(4, kindDefinitionCrd)).toBeUndefined();
});

test("a CRD that does not name format 5 cannot hold it", () => {
  const crd = JSON.parse(
    JSON.stringify(kindDefinitionCrd, (_, value) => ([formatTitle, bundleTitle].includes(value) ? undefined : value)),
  );
  expect(findOutdatedCrd(5, crd)).toContain("supports only format 4");
  expect(findOutdatedCrd(5, kindDefinitionCrd)).toBeUndefined();
});

test("a CRD that names only format 5 cannot hold format 6", () => {
  const crd = JSON.parse(JSON.stringify(kindDefinitionCrd, (_, value) => (value === bundleTitle ? undefined : value)));
  expect(findOutdatedCrd(6, crd)).toContain("supports only format 5");
  expect(findOutdatedCrd(6, kindDefinitionCrd)).toBeUndefined();
});

test("a CRD that would drop returnOnFailure cannot hold format 7", () => {
  const crd = JSON.parse(
    JSON.stringify(kindDefinitionCrd, (name, value) => (name === "returnOnFailure" ? undefined : value)),
  );
  expect(formatFor({ rollout: { returnOnFailure: true } }, ["verify"])).toBe(7);
  expect(findOutdatedCrd(7, crd)).toContain("supports only format 6");
  expect(findOutdatedCrd(7, kindDefinitionCrd)).toBeUndefined();
});
