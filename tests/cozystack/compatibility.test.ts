import { systemHost } from "@slipway/apiserver";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import { defaultReleaseFlags, releaseKind, serveDefinitions } from "@slipway/applications";
import { readCustomResourceDefinitions } from "@slipway/applications/node";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { beforeAll, describe, expect, test } from "vitest";
import { applicationPath } from "./platform.ts";

function definition(kind: string, schema: JsonObject): KubernetesObject {
  const name = kind.toLowerCase();
  const openAPISchema = JSON.stringify({ type: "object", properties: { size: { type: "integer" } }, ...schema });
  return {
    apiVersion: "cozystack.io/v1alpha1",
    kind: "ApplicationDefinition",
    metadata: { name, annotations: { "release.cozystack.io/helm-retry-interval": "2m" } },
    spec: {
      application: { kind, plural: `${name}s`, singular: name, openAPISchema },
      release: { prefix: `${name}-`, chartRef: { kind: "HelmChart", name, namespace: "default" } },
    },
  };
}

describe.for([false, true])("with cozystackCompatibility=%s", (cozystackCompatibility) => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startTestCluster({
      definitions: await readCustomResourceDefinitions(),
      namespaces: ["default", "tenant-a", "tenant-b"],
    });
    await cluster.client.create(definition("Open", {}));
    await cluster.client.create(definition("Closed", { additionalProperties: false }));
    const host = systemHost(() => {});
    const served = await serveDefinitions({ ...cluster, flags: defaultReleaseFlags, host, cozystackCompatibility });
    return async () => {
      for (const each of [served, cluster]) await each[Symbol.asyncDispose]();
    };
  });

  function write(method: "POST" | "PUT", kind: string, name: string, spec: JsonObject, validation: string) {
    const path = applicationPath(`${kind.toLowerCase()}s`, "default", method === "PUT" ? name : undefined);
    const body = { apiVersion: "apps.cozystack.io/v1alpha1", kind, metadata: { name }, spec };
    return cluster.request(method, `${path}?fieldValidation=${validation}`, { body });
  }

  test("an unknown field under strict validation", async () => {
    const { status, headers } = await write("POST", "Open", "a", { isolated: true }, "Strict");
    expect([status, headers.warning]).toEqual(
      cozystackCompatibility ? [201, ['299 - "unknown field \\"spec.isolated\\""']] : [400, undefined],
    );
  });

  test("a label selector in a list of tenant namespaces", async () => {
    const path = "/apis/core.cozystack.io/v1alpha1/tenantnamespaces?labelSelector=tenant.cozystack.io/tenant-a";
    const response = await cluster.request("GET", path);
    expect([(response.json() as JsonObject).items, response.headers.warning]).toMatchObject(
      cozystackCompatibility ? [[{}, {}], [expect.stringContaining("selector is ignored")]] : [[], undefined],
    );
  });

  test("a closed schema refuses undeclared values, and changes to those that are stored", async () => {
    const privileged = { securityContext: { privileged: true } };
    expect((await write("POST", "Closed", "a", privileged, "Ignore")).status).toBe(422);
    await write("POST", "Closed", "a", {}, "Ignore");
    const stored = { securityContext: { runAsUser: 1 } };
    await cluster.client.patch({ ...releaseKind, namespace: "default", name: "closed-a" }, [
      { op: "add", path: "/spec/values", value: stored },
    ]);
    expect((await write("PUT", "Closed", "a", { ...stored, size: 2 }, "Strict")).status).toBe(200);
    expect((await write("PUT", "Closed", "a", privileged, "Ignore")).text).toContain("spec.securityContext: Forbidden");
    expect((await write("PUT", "Closed", "a", {}, "Strict")).status).toBe(200);
  });

  test("a release has the retry interval of its definition", async () => {
    await write("POST", "Open", "b", {}, "Strict");
    const action = { strategy: { retryInterval: "2m0s" } };
    expect(await cluster.client.get({ ...releaseKind, namespace: "default", name: "open-b" })).toMatchObject({
      spec: { install: action, upgrade: action },
    });
  });
});
