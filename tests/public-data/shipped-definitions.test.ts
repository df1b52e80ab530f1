import { readdirSync, readFileSync } from "node:fs";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { startDev } from "../support/dev-run.ts";
import { findTestData } from "../support/test-data.ts";

const examples = resolve(import.meta.dirname, "../../examples/platform/definitions");
const crds = resolve(import.meta.dirname, "../../packages/applications/crds");
const filesOf = (folder: string): string[] => readdirSync(folder).filter((name) => name.endsWith(".yaml"));

/** The file's object, with the schema of an ApplicationDefinition parsed. */
function read(folder: string, name: string) {
  const object = parse(readFileSync(join(folder, name), "utf8"));
  const { application } = object.spec;
  if (application !== undefined) application.openAPISchema = JSON.parse(application.openAPISchema);
  return object;
}

/** Separates what is for people from what a program can depend on. A field that is named `description` has a schema, not a text. */
function split(object: unknown) {
  const prose: string[] = [];
  const text = JSON.stringify(object, (name, value) => {
    if (typeof value !== "string" || !["description", "title", "icon"].includes(name)) return value;
    prose.push(value);
    return undefined;
  });
  return { facts: JSON.parse(text), prose };
}

describe.for(filesOf(examples))("the example %s", (name) => {
  test("has one line of description, and no icon", () => {
    const object = read(examples, name);
    const { description } = object.spec.dashboard;
    expect(description).toMatch(/^.{20,100}\.$/);
    expect(split(object).prose).toEqual([description, description]);
  });

  test("has the facts of Cozystack's, and none of its prose", (context) => {
    const original = split(read(findTestData("application-definitions", context), name));
    const ours = split(read(examples, name));
    expect(ours.facts).toEqual(original.facts);
    expect(ours.prose.filter((text) => original.prose.includes(text))).toEqual([]);
  });
});

test.for(filesOf(crds))("%s has the facts of the original, and none of its prose", (name, context) => {
  const original = split(read(findTestData("crds", context), name));
  const ours = split(read(crds, name));
  delete original.facts.metadata.annotations; // notes of the tools that generate and install it
  if (ours.facts.spec.names.kind === "ApplicationDefinition") {
    // Slipway's additions.
    const [version] = ours.facts.spec.versions;
    const { properties } = version.schema.openAPIV3Schema;
    expect(version).toMatchObject({ subresources: { status: {} }, additionalPrinterColumns: { length: 4 } });
    expect(properties).toHaveProperty("status.properties.conditions");
    delete version.subresources;
    delete version.additionalPrinterColumns;
    delete properties.status;
  }
  expect(ours.facts).toEqual(original.facts);
  expect(ours.prose.filter((text) => original.prose.includes(text))).toEqual([]);
});

test("there is an example for each of Cozystack's kinds", (context) => {
  expect(filesOf(examples)).toEqual(filesOf(findTestData("application-definitions", context)));
});

test("--definitions serves the originals with their descriptions, also after a restart", async (context) => {
  const [applications, customKinds] = [findTestData("application-definitions", context), findTestData("crds", context)];
  const folder = await mkdtemp(join(tmpdir(), "slipway-originals-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  for (const name of filesOf(applications)) await cp(join(applications, name), join(folder, "originals", name));
  for (const name of filesOf(crds)) await cp(join(customKinds, name), join(folder, "originals", name));
  const { replicas } = read(applications, "redis.yaml").spec.application.openAPISchema.properties;

  for (const name of ["first", "second"]) {
    await using run = await startDev(folder, ["--definitions", "originals"]);
    const get = async (path: string) => (await run.client.send("GET", path)).body;
    const served = filesOf(applications).map((file) =>
      expect.objectContaining({ kind: read(applications, file).spec.application.kind }),
    );
    expect(await get("/apis/apps.cozystack.io/v1alpha1")).toMatchObject({ resources: expect.arrayContaining(served) });
    expect(JSON.stringify(await get("/openapi/v3/apis/apps.cozystack.io/v1alpha1"))).toContain(replicas.description);
    for (const file of filesOf(crds)) {
      const { metadata, spec } = read(customKinds, file);
      const stored = await get(`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${metadata.name}`);
      expect(stored, `${name} start`).toMatchObject({ spec: { versions: spec.versions } });
    }
    const redis = { apiVersion: "apps.cozystack.io/v1alpha1", kind: "Redis", metadata: { name }, spec: {} };
    const created = await run.client.send("POST", "/apis/apps.cozystack.io/v1alpha1/namespaces/default/redises", redis);
    expect(created).toMatchObject({ status: 201, body: { spec: { replicas: replicas.default } } });
    expect(run.stderr()).toBe("");
  }
});
