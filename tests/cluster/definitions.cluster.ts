import { readdir, readFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { findTestData, listPublicDefinitions } from "../support/test-data.ts";

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await startRealCluster();
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
});

interface Condition {
  readonly type: string;
  readonly status: string;
}

async function definitionNames(path: string): Promise<string[]> {
  const documents = parseAllDocuments(await readFile(path, "utf8")).map((document) => document.toJS());
  return documents
    .filter((object) => object?.kind === "CustomResourceDefinition")
    .map((object) => object.metadata.name as string);
}

const shipped = resolve(import.meta.dirname, "../../packages/applications/crds");
const paths = [
  ...(await readdir(shipped)).filter((name) => name.endsWith(".yaml")).map((name) => join(shipped, name)),
  ...listPublicDefinitions(),
];

describe("the real server accepts", () => {
  test.for(paths.map((path) => ({ name: basename(path), path })))("$name", async ({ path }) => {
    await cluster.run(["create", "-f", path]);
    for (const name of await definitionNames(path)) {
      await cluster.run(["wait", "--for=condition=Established", "--timeout=30s", `crd/${name}`]);
      const { status } = JSON.parse(await cluster.run(["get", "crd", name, "-o", "json"]));
      const states = status.conditions.map(({ type, status }: Condition) => `${type}=${status}`);
      expect(states).toEqual(expect.arrayContaining(["Established=True", "NamesAccepted=True"]));
      expect(states).not.toContain("NonStructuralSchema=True");
    }
  });
});

const resources = async () => (await cluster.run(["api-resources", "--no-headers", "-o", "name"])).split("\n");

test("kubectl knows the kinds that we ship", async () => {
  expect(await resources()).toEqual(
    expect.arrayContaining(["applicationdefinitions.cozystack.io", "helmreleases.helm.toolkit.fluxcd.io"]),
  );
});

test("kubectl knows the kinds of other projects", async (context) => {
  for (const folder of ["crds", "crds-public"]) findTestData(folder, context);
  expect(paths.length).toBeGreaterThan(20);
  expect(await resources()).toEqual(
    expect.arrayContaining([
      "certificates.cert-manager.io",
      "helmrepositories.source.toolkit.fluxcd.io",
      "httproutes.gateway.networking.k8s.io",
      "prometheuses.monitoring.coreos.com",
    ]),
  );
});
