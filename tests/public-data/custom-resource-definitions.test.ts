import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { startTestCluster } from "@slipway/apiserver/testing";
import { type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { readYaml } from "@slipway/objects/yaml";
import { expect, test } from "vitest";
import { findTestData, listPublicDefinitions } from "../support/test-data.ts";

const files = listPublicDefinitions()
  .map((path) => ({ path, name: basename(path) }))
  .filter(({ name }) => !name.includes("_vap_"));

test("there are definitions of other projects", (context) => {
  for (const folder of ["crds", "crds-public"]) findTestData(folder, context);
  expect(files.length).toBeGreaterThan(15);
});

test.for(files)("$name is accepted, and its kind is there with the next request", async ({ path, name }) => {
  const definition = readYaml(readFileSync(path, "utf8"), { source: name }) as KubernetesObject;
  await using cluster = await startTestCluster();
  const created = await cluster.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    body: definition,
  });
  expect(created).toMatchObject({ status: 201 });
  expect(created.headers.warning).toBeUndefined();
  const plural = textAt(definition, "spec", "names", "plural");
  const stored = objectsAt(definition, "spec", "versions").find(({ storage }) => storage === true);
  const collection = `/apis/${textAt(definition, "spec", "group")}/${textAt(stored, "name")}/${plural}`;
  expect((await cluster.request("GET", collection)).status).toBe(200);
});
