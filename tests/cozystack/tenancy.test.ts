import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { openTenant as open, startTenancy } from "./tenancy.ts";

const applications = (namespace: string, plural: string) =>
  `/apis/apps.cozystack.io/v1alpha1/namespaces/${namespace}/${plural}`;

test("people of a tenant order a database, and see what is theirs and nothing else", async () => {
  await using cluster = await startTenancy();
  await open(cluster, "tenant-root", "shop");
  await open(cluster, "tenant-root", "bank");
  await open(cluster, "tenant-shop", "dev");
  const as = (group: string) => ({ headers: { "impersonate-user": "jane", "impersonate-group": group } });
  const admin = as("tenant-shop-admin");
  const status = async (method: string, path: string, body?: JsonObject) =>
    (await cluster.request(method, path, { ...admin, body })).status;
  const database = { metadata: { name: "db" }, spec: {} };

  expect(await status("POST", applications("tenant-shop", "postgreses"), database)).toBe(201);
  expect(await status("POST", applications("tenant-shop-dev", "postgreses"), database)).toBe(201);
  expect(await status("POST", applications("tenant-bank", "postgreses"), database)).toBe(403);
  expect(await status("GET", applications("tenant-bank", "postgreses"))).toBe(403);
  expect(await status("GET", applications("tenant-root", "tenants"))).toBe(403);
  expect(await status("GET", "/apis/apps.cozystack.io/v1alpha1/postgreses")).toBe(403);
  expect(await status("POST", applications("tenant-shop", "tenants"), { metadata: { name: "more" } })).toBe(403);
  expect(await status("GET", "/apis/helm.toolkit.fluxcd.io/v2/namespaces/tenant-shop/helmreleases")).toBe(403);

  const seen = async (group: string, path: string) => {
    const { items } = (await cluster.request("GET", path, as(group))).json() as unknown as {
      items: KubernetesObject[];
    };
    return items.map(({ metadata }) => metadata.name);
  };
  const namespaces = "/apis/core.cozystack.io/v1alpha1/tenantnamespaces";
  expect(await seen("tenant-shop-admin", namespaces)).toEqual(["tenant-shop", "tenant-shop-dev"]);
  expect(await seen("tenant-shop-dev-view", namespaces)).toEqual(["tenant-shop-dev"]);
  expect(await seen("tenant-bank-view", applications("tenant-bank", "infos"))).toEqual(["info"]);
});

test("a tenant's namespace has the labels, the quota and the account that Cozystack gives it", async () => {
  await using cluster = await startTenancy();
  await open(cluster, "tenant-root", "team", { resourceQuotas: { cpu: "10", memory: "20Gi", storage: "100Gi" } });
  const inside = (kind: string, name: string) =>
    cluster.client.get({ group: "", version: "v1", kind, namespace: "tenant-team", name });
  const find = () =>
    cluster.client.get({ namespace: "", name: "tenant-team", group: "", version: "v1", kind: "Namespace" });
  const namespace = await find();
  expect(namespace?.metadata.labels).toMatchObject({
    "tenant.cozystack.io/tenant-root": "",
    "tenant.cozystack.io/tenant-team": "",
    "namespace.cozystack.io/etcd": "tenant-root",
    "namespace.cozystack.io/host": "team.example.org",
  });
  expect(await inside("ResourceQuota", "tenant-quota")).toMatchObject({
    spec: {
      hard: {
        "limits.cpu": "10",
        "limits.memory": "20Gi",
        "requests.cpu": "1",
        "requests.memory": "20Gi",
        "requests.storage": "100Gi",
      },
    },
  });
  expect(await inside("ServiceAccount", "tenant-team")).toBeDefined();

  const path = `${applications("tenant-root", "tenants")}/team`;
  const later = (find: () => Promise<KubernetesObject | undefined>) => () => {
    cluster.clock.advance(1_000);
    return find();
  };
  await cluster.request("PUT", path, { body: { metadata: { name: "team" }, spec: {} } });
  await expect.poll(later(() => inside("ResourceQuota", "tenant-quota"))).toBeUndefined();
  expect((await cluster.request("DELETE", path)).status).toBe(200);
  await expect.poll(later(find)).toBeUndefined();
});
