import { objectsAt, systemHost } from "@slipway/apiserver";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import {
  applicationGroup,
  applicationRoles,
  applicationVersion,
  defaultReleaseFlags,
  serveDefinitions,
  tenantChart,
  tenantHosts,
} from "@slipway/applications";
import { readCustomResourceDefinitions } from "@slipway/applications/node";
import type { JsonObject } from "@slipway/objects";
import { readObjects } from "./platform.ts";

/** The platform as `npm start` runs it, with a test clock. */
export async function startTenancy(): Promise<TestCluster> {
  const cluster: TestCluster = await startTestCluster({
    definitions: await readCustomResourceDefinitions(),
    namespaces: ["default", "tenant-root"],
    roles: true,
    controllers: "simulated",
    chart: tenantChart,
    admission: [tenantHosts(() => cluster.client)],
  });
  for (const object of [...applicationRoles, ...readObjects("packages/cli/examples/platform/definitions")])
    await cluster.client.create(object);
  const host = { ...systemHost(() => {}), now: cluster.clock.now };
  const served = await serveDefinitions({ ...cluster, flags: defaultReleaseFlags, host });
  return {
    ...cluster,
    async [Symbol.asyncDispose]() {
      await served[Symbol.asyncDispose]();
      await cluster[Symbol.asyncDispose]();
    },
  };
}

/** Creates a Tenant and waits until its namespace is set up. */
export async function openTenant(
  cluster: TestCluster,
  namespace: string,
  name: string,
  spec: JsonObject = {},
): Promise<void> {
  const [group, version, kind] = [applicationGroup, applicationVersion, "Tenant"];
  await cluster.client.create({ apiVersion: `${group}/${version}`, kind, metadata: { namespace, name }, spec });
  await cluster.reach({ group, version, kind, namespace, name }, (tenant) =>
    objectsAt(tenant, "status", "conditions").some(({ type, status }) => type === "Ready" && status === "True"),
  );
}
