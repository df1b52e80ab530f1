/** What the plan says of the changes that tests/pods/releases.pods.ts releases. docs/reference/what-a-release-catches.md lists that too. */
import { join } from "node:path";
import { main } from "@slipway/cli";
import { conditionOf, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { afterAll, describe, expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../../packages/cli/src/testing.ts";
import { isOnPath } from "../../../testbed/src/index.ts";
import { serve } from "../../kube-client/test-server.ts";
import type { Change } from "../../pods/releases/changes.ts";
import { Project, warningsIn } from "../../pods/releases/project.ts";
import { badRows, blindRows, canaryRows, timedRows } from "../../pods/releases/rows.ts";
import {
  canaryAndTenants,
  differentTenants,
  objectsOf,
  similarTenants,
  type Tenant,
} from "../../pods/releases/tenants.ts";
import { streams } from "../../support/dev-run.ts";
import { kindFolder } from "../../support/kind-folder.ts";

const folder = kindFolder();
const prometheusUrl = "http://prometheus";

async function open(project: Project, tenants: readonly Tenant[], { spec }: Change): Promise<TestCluster> {
  const config = { databaseMemory: "128Mi", prometheus: { url: prometheusUrl } };
  const cluster = await startTestCluster({ definitions: [join(project.path, "kinds")], config });
  for (const tenant of tenants) {
    const objects = objectsOf(tenant, "trial", { migrate: ["true"], host: `${tenant.name}.example.com`, ...spec });
    for (const each of objects) await cluster.client.create(each as KubernetesObject);
    await cluster.reach(refOf(objects[1] as KubernetesObject), (site) => conditionOf(site, "Ready")?.status === "True");
  }
  return cluster;
}

describe.skipIf(!isOnPath("helm")).for([
  ["a canary", canaryAndTenants, canaryRows.filter(([id]) => !id.includes("lossy"))],
  ["different tenants", differentTenants, timedRows.filter(([id]) => id.startsWith("harmful"))],
  // A change of settings has no plan.
  ["similar tenants", similarTenants, [...badRows, ...blindRows].filter(([, { settings }]) => !settings)],
] as const)("with %s (needs helm)", ([sort, tenants, rows]) => {
  const project = new Project("trial", { folder: join(folder.path, sort), tenants, prometheusUrl });
  let shared: TestCluster | undefined;
  afterAll(() => shared?.stop());

  test.for<readonly [string, Change]>(rows)("%s", async ([, change]) => {
    project.write(change, "slipway");
    await using own = (change.before ?? change.spec) && (await open(project, tenants, change));
    shared ??= own ? undefined : await open(project, tenants, change);
    const cluster = (own ?? shared) as TestCluster;
    await using server = await serve((request) => cluster.server.handle(request));
    project.change(change);

    const { host, stdout, stderr } = streams(project.path);
    const flags = [
      "--env=production",
      "--adopt",
      "--force-conflicts",
      `--kubeconfig=${server.kubeconfig}`,
      ...(change.flags ?? []),
    ];
    const code = await main(["plan", "kinds", ...flags], { ...host, env: { PATH: process.env.PATH } });
    const [output, warnings] = [stdout() + stderr(), warningsIn(stdout()).join("\n")];
    expect(code !== 0, output).toBe(change.isRefused ?? false);
    if (change.isRefused) expect(output).toMatch(change.says ?? /^$/);
    else expect(warnings, output).toMatch(change.warns ?? /^$/);
  });
});
