/** Programs in the style of the first release. They use only what it exported. */
import { systemHost } from "@slipway/apiserver";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import {
  applicationResources,
  buildDefinitionSet,
  type DefinitionSet,
  defaultReleaseFlags as flags,
  fluxDuration,
  formatDuration,
  parseDuration,
  serveDefinitions,
} from "@slipway/applications";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";

const errors: unknown[] = [];
const host = systemHost((message, error) => errors.push(message, error));

function crd(apiVersion: string, kind: string, scope: string): KubernetesObject {
  const [group = "", name = ""] = apiVersion.split("/");
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: { kind, plural },
      scope,
      versions: [{ name, served: true, storage: true, schema, subresources: { status: {} } }],
    },
  };
}

const definitions = [
  crd("cozystack.io/v1alpha1", "ApplicationDefinition", "Cluster"),
  crd("cozystack.io/v1alpha1", "WorkloadMonitor", "Namespaced"),
  crd("helm.toolkit.fluxcd.io/v2", "HelmRelease", "Namespaced"),
];

const definition = (name: string): KubernetesObject => ({
  apiVersion: "cozystack.io/v1alpha1",
  kind: "ApplicationDefinition",
  metadata: { name },
  spec: {
    application: { kind: "Cache", plural: "caches", singular: "cache", openAPISchema: "" },
    release: { prefix: `${name}-`, chartRef: { kind: "HelmChart", name: "x" } },
  },
});

/** A client that somebody wrote, with the six methods that the interface had. */
function sixMethods({ client: { get, list, watch, create, update, delete: remove } }: TestCluster) {
  return { get, list, watch, create, update, delete: remove };
}

async function expectServed({ client, request }: TestCluster): Promise<void> {
  const path = "/apis/apps.cozystack.io/v1alpha1/namespaces/default/caches";
  expect((await request("POST", path, { body: { metadata: { name: "a" }, spec: { size: 1 } } })).status).toBe(201);
  const headers = { "content-type": "application/merge-patch+json" };
  expect((await request("PATCH", `${path}/a`, { headers, body: { spec: { size: 2 } } })).status).toBe(200);
  const releases = { group: "helm.toolkit.fluxcd.io", version: "v2", kind: "HelmRelease" };
  expect((await client.list(releases)).items).toMatchObject([
    { metadata: { name: "cache-a" }, spec: { values: { size: 2 } } },
  ]);
  expect((await request("GET", path)).json()).toMatchObject({ items: [{ spec: { size: 2 } }] });
  for await (const event of client.watch({ group: "apps.cozystack.io", version: "v1alpha1", kind: "Cache" })) {
    expect(event).toMatchObject({ type: "ADDED", object: { metadata: { name: "a" } } });
    break;
  }
  expect((await request("DELETE", `${path}/a`)).status).toBe(200);
  expect((await client.list(releases)).items).toEqual([]);
  expect(errors).toEqual([]);
}

test("a set of definitions is served through resources", async () => {
  await using cluster = await startTestCluster({ definitions });
  const set = buildDefinitionSet([definition("twin"), definition("cache")], flags);
  expect(set).toMatchObject({ kinds: [{ name: "cache" }], degraded: [{ name: "twin" }] });
  cluster.server.serve("apps.cozystack.io", "v1alpha1", applicationResources(set, sixMethods(cluster), { host }));
  await expectServed(cluster);
});

test.for<[string, (cluster: TestCluster) => Pick<Parameters<typeof serveDefinitions>[0], "client" | "server">]>([
  ["the cluster's own client and server", (cluster) => cluster],
  [
    "six methods and serve alone",
    (cluster) => ({ client: sixMethods(cluster), server: { serve: cluster.server.serve } }),
  ],
])("serveDefinitions reports its changes, given %s", async ([, parts]) => {
  await using cluster = await startTestCluster({ definitions });
  const sets: DefinitionSet[] = [];
  await using live = await serveDefinitions({ ...parts(cluster), flags, host, onChange: (set) => sets.push(set) });
  for (const name of ["cache", "twin"]) await cluster.client.create(definition(name));
  await expect.poll(() => sets.at(-1)).toMatchObject({ kinds: [{ name: "cache" }], degraded: [{ name: "twin" }] });
  expect(live.current).toEqual(sets.at(-1));
  await expectServed(cluster);
});

test("durations are read and printed as in Go", () => {
  expect([fluxDuration.test("1.5m"), fluxDuration.test("1d")]).toEqual([true, false]);
  expect(formatDuration(parseDuration("1.5m") ?? 0n)).toBe("1m30s");
  expect(parseDuration("9999999h")).toBeUndefined();
});
