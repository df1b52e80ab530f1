import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import { applicationRoles, type TenantKinds, tenantKinds } from "@slipway/applications";
import { readCustomResourceDefinitions } from "@slipway/applications/node";
import type { JsonObject, JsonValue, KubernetesObject } from "@slipway/objects";
import { afterEach, beforeEach, expect, test } from "vitest";

let cluster: TestCluster;
let tenants: TenantKinds;

beforeEach(async () => {
  cluster = await startTestCluster({
    definitions: await readCustomResourceDefinitions(),
    namespaces: ["default", "tenant-a", "tenant-b", "other"],
    roles: true,
  });
  for (const role of applicationRoles) await cluster.client.create(role);
  tenants = tenantKinds({
    client: cluster.client,
    host: { now: cluster.clock.now, nameSuffix: () => "abcde", logError: () => {} },
  });
  cluster.server.catalog.offer("tenants", tenants.kinds);
});
afterEach(async () => {
  tenants[Symbol.dispose]();
  await cluster[Symbol.asyncDispose]();
});

const all = "/apis/core.cozystack.io/v1alpha1";
const secrets = `${all}/namespaces/tenant-a/tenantsecrets`;
const as = (user: string) => ({ headers: { "impersonate-user": user } });

async function names(path: string, options = {}): Promise<(string | undefined)[]> {
  const { items } = (await cluster.request("GET", path, options)).json() as unknown as { items: KubernetesObject[] };
  return items.map(({ metadata }) => metadata.name);
}

/** Binds a role of the whole cluster: in a namespace, or everywhere. */
async function bind(user: string, role: string, namespace?: string): Promise<void> {
  const rbac = "rbac.authorization.k8s.io";
  await cluster.client.create({
    apiVersion: `${rbac}/v1`,
    kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
    metadata: { name: `${user}-${role}`, ...(namespace === undefined ? {} : { namespace }) },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: role },
    subjects: [{ apiGroup: rbac, kind: "User", name: user }],
  });
}

test("everybody sees the tenants in which they have a role, and who may read everywhere sees all", async () => {
  await bind("alice", "view", "tenant-a");
  await bind("carol", "view");
  const path = `${all}/tenantnamespaces`;
  expect(await names(path, as("alice"))).toEqual(["tenant-a"]);
  expect(await names(path, as("bob"))).toEqual([]);
  expect(await names(path, as("carol"))).toEqual(["tenant-a", "tenant-b"]);
  expect(await names(path)).toEqual(["tenant-a", "tenant-b"]);
  const get = async (name: string) => (await cluster.request("GET", `${path}/${name}`, as("alice"))).status;
  expect([await get("tenant-a"), await get("tenant-b"), await get("tenant-x"), await get("other")]).toEqual([
    200, 403, 403, 404,
  ]);
});

test("roles that read nothing inside a namespace reveal no tenant (L11)", async () => {
  for (const role of ["tenantnamespaces-read", "system:discovery"]) await bind("bob", role, "tenant-a");
  const rules = [
    { apiGroups: ["", "absent.example.org"], resources: ["nodes", "nodes/status", "gizmos"], verbs: ["get"] },
  ];
  await cluster.client.create({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRole",
    metadata: { name: "outside" },
    rules,
  });
  await bind("bob", "outside");
  expect(await names(`${all}/tenantnamespaces`, as("bob"))).toEqual([]);
});

test("a watch of tenants ends when its user gains one, and tells of nobody else's", async () => {
  await bind("alice", "view", "tenant-a");
  const stream = cluster.stream(`${all}/tenantnamespaces?watch=true`, as("alice"))[Symbol.asyncIterator]();
  const next = async () => {
    const { type, object } = (await stream.next()).value as unknown as { type: string; object: KubernetesObject };
    return `${type} ${object.metadata.name ?? (object as unknown as JsonObject).reason}`;
  };
  expect(await next()).toBe("ADDED tenant-a");
  await cluster.client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "tenant-c" } });
  await bind("bob", "view", "tenant-b");
  await bind("alice", "view", "tenant-b");
  expect(await next()).toBe("ERROR Expired");
  expect(await names(`${all}/tenantnamespaces`, as("alice"))).toEqual(["tenant-a", "tenant-b"]);
});

const secret = (name: string, values: JsonObject, metadata: JsonObject = {}): JsonObject => ({
  metadata: { name, ...metadata },
  ...values,
});

async function stored(name: string): Promise<JsonValue | undefined> {
  const found = await cluster.client.get({ group: "", version: "v1", kind: "Secret", namespace: "tenant-a", name });
  return found?.data;
}

test("a secret that is read and written back, whole or in part, keeps its values (L10)", async () => {
  const created = await cluster.request("POST", secrets, { body: secret("db", { stringData: { password: "é" } }) });
  expect(created.json()).toMatchObject({
    type: "Opaque",
    data: { password: "w6k=" },
    stringData: { password: "w6k=" },
  });
  const read = (await cluster.request("GET", `${secrets}/db`)).json() as unknown as KubernetesObject;
  const { data, stringData = {}, ...whole } = read;
  const { resourceVersion: _, managedFields: __, ...metadata } = whole.metadata;
  const rest = { ...whole, metadata };
  for (const body of [read, { ...rest, data }, { ...rest, stringData }, rest] as JsonObject[]) {
    expect((await cluster.request("PUT", `${secrets}/db`, { body })).status).toBe(200);
    expect(await stored("db")).toEqual({ password: "w6k=" });
  }
  const patch = (body: JsonValue) =>
    cluster.request("PATCH", `${secrets}/db`, { headers: { "content-type": "application/merge-patch+json" }, body });
  expect((await patch({ stringData: { password: "new" } })).status).toBe(200);
  expect(await stored("db")).toEqual({ password: "bmV3" });
  expect((await patch({ data: { password: null, user: "dQ==" } })).status).toBe(200);
  expect(await stored("db")).toEqual({ user: "dQ==" });
});

test("only marked secrets are there, and no tenant takes the mark away", async () => {
  const marker = "internal.cozystack.io/tenantresource";
  const metadata = { name: "plain", namespace: "tenant-a" };
  await cluster.client.create({ apiVersion: "v1", kind: "Secret", metadata });
  for (const [method, body] of [["GET"], ["PUT", secret("plain", {})], ["DELETE"]] as const) {
    expect((await cluster.request(method, `${secrets}/plain`, { body })).status, method).toBe(404);
  }
  const hidden = secret("mine", { data: {} }, { labels: { [marker]: "false" } });
  expect((await cluster.request("POST", secrets, { body: hidden })).status).toBe(201);
  expect((await cluster.request("PUT", `${secrets}/mine`, { body: hidden })).status).toBe(200);
  expect(await names(`${secrets}?labelSelector=${marker}%3Dtrue`)).toEqual(["mine"]);
  const table = await cluster.request("GET", secrets, {
    headers: { accept: "application/json;as=Table;g=meta.k8s.io;v=v1" },
  });
  expect(table.json()).toMatchObject({ rows: [{ cells: ["mine", "Opaque", "0s"] }] });
  expect((await cluster.request("DELETE", `${secrets}/mine`)).status).toBe(200);
  expect(await names(secrets)).toEqual([]);
});

test("modules are the marked releases of a namespace, with their conditions", async () => {
  const release = { group: "helm.toolkit.fluxcd.io", version: "v2", kind: "HelmRelease" };
  const labels = { "internal.cozystack.io/tenantmodule": "true" };
  for (const name of ["etcd", "other"]) {
    await cluster.client.create({
      apiVersion: `${release.group}/${release.version}`,
      kind: release.kind,
      metadata: { name, namespace: "tenant-a", ...(name === "etcd" ? { labels } : {}) },
      spec: { interval: "5m", chartRef: { kind: "HelmChart", name: "x" } },
    });
  }
  const path = `${all}/namespaces/tenant-a/tenantmodules`;
  expect(await names(path)).toEqual(["etcd"]);
  const ready = {
    type: "Ready",
    status: "True",
    reason: "R",
    message: "m",
    lastTransitionTime: "2026-01-01T00:00:00Z",
  };
  await cluster.client.patch({ ...release, namespace: "tenant-a", name: "etcd", subresource: "status" }, [
    { op: "add", path: "/status", value: { lastAttemptedRevision: "1.2.3", conditions: [ready] } },
  ]);
  expect((await cluster.request("GET", `${path}/etcd`)).json()).toMatchObject({
    kind: "TenantModule",
    status: { version: "1.2.3", conditions: [{ type: "Ready", status: "True" }] },
  });
});

test("options are computed from the cluster, and only those that can be are listed (L31)", async () => {
  const path = `${all}/namespaces/tenant-a/options`;
  const metadata = { name: "fast", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } };
  await cluster.client.create({ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, provisioner: "x" });
  expect((await cluster.request("GET", `${path}/storageclass`)).json()).toMatchObject({
    metadata: { name: "storageclass", resourceVersion: "0" },
    spec: { items: [{ value: "fast", label: "fast (default)", default: true }] },
  });
  expect(await names(path)).toEqual(["appkind", "image", "storageclass", "storagepool"]);
  expect((await cluster.request("GET", `${path}/network`)).status).toBe(500);
  expect((await cluster.request("GET", `${path}/toString`)).status).toBe(404);
});

const groups = "/apis/sdn.cozystack.io/v1alpha1/namespaces/tenant-a/securitygroups";
const policy = { group: "cilium.io", version: "v2", kind: "CiliumNetworkPolicy", namespace: "tenant-a" };

async function apply(path: string, manager: string, body: JsonObject): Promise<JsonObject> {
  const headers = { "content-type": "application/apply-patch+yaml" };
  return (await cluster.request("PATCH", `${path}?fieldManager=${manager}`, { headers, body })).json() as JsonObject;
}

test("a security group keeps what others have added to its policy, until its own rules change", async () => {
  const ingress = [{ fromSG: ["web"], toPorts: [{ ports: [{ port: "5432", protocol: "tcp" }] }] }];
  await cluster.request("POST", groups, { body: { metadata: { name: "db" }, spec: { ingress } } });
  const ref = { ...policy, name: "db" };
  await cluster.client.patch(ref, [
    { op: "add", path: "/spec/description", value: "ours" },
    { op: "add", path: "/spec/ingress/0/fromEntities", value: ["world"] },
  ]);
  const spec = async (): Promise<JsonValue | undefined> => (await cluster.client.get(ref))?.spec;
  const relabelled = { metadata: { name: "db", labels: { team: "blue" } }, spec: { ingress } };
  expect((await cluster.request("PUT", `${groups}/db`, { body: relabelled })).status).toBe(200);
  expect(await spec()).toMatchObject({ description: "ours", ingress: [{ fromEntities: ["world"] }] });
  await cluster.request("PUT", `${groups}/db`, { body: { metadata: { name: "db" }, spec: { ingress: [{}] } } });
  expect(await spec()).toEqual({
    description: "ours",
    endpointSelector: { matchLabels: { "securitygroup.sdn.cozystack.io/db": "" } },
    ingress: [{}],
  });
});

// Cilium's agent answers empty lists with "rule must have at least one of Ingress, IngressDeny, Egress, EgressDeny".
test("a security group without rules has a valid policy, which neither allows nor denies", async () => {
  const endpointSelector = { matchLabels: { "securitygroup.sdn.cozystack.io/members": "" } };
  const inert = { ingress: [{}], enableDefaultDeny: { ingress: false } };
  const egress = [{ toCIDR: ["192.0.2.0/24"] }];
  const metadata = { name: "members" };
  const policySpec = async (): Promise<unknown> => (await cluster.client.get({ ...policy, ...metadata }))?.spec;
  await cluster.request("POST", groups, { body: { metadata, spec: {} } });
  expect(await policySpec()).toEqual({ endpointSelector, ...inert });
  for (const [spec, rules] of [
    [{ ingress: [{}] }, { ingress: [{}] }],
    [{}, inert],
    [{ egress }, { ingress: [], egress }],
  ]) {
    const answer = await cluster.request("PUT", `${groups}/members`, { body: { metadata, spec } });
    expect(answer.json()).toHaveProperty("spec", spec);
    expect(await policySpec()).toEqual({ endpointSelector, ...rules });
  }
});

const network = ["192.0.2.0/24"];
test.for([
  [{ ingress: [{ fromSG: ["web"], fromCIDR: network }] }, /ingress\[0\]: .* fromSG and fromCIDR. Write one rule/],
  [{ egress: [{}, { toCIDR: network, toFQDNs: [{ matchName: "a.example" }] }] }, /egress\[1\]: .* toCIDR and toFQDNs/],
  [{ egress: [{ toFQDNs: [{ matchName: "a.example", matchPattern: "*.example" }] }] }, /Write one entry for each/],
  [{ ingress: [{ toPorts: [{ ports: [{ protocol: "TCP" }] }] }] }, /ports\[0\]: .* Name a port/],
  [{ egress: [{ toSG: ["web"], toApp: [{ kind: "Redis", name: "a" }], toCIDR: [] }, { toCIDR: network }] }, /^$/],
] as const)("a security group with %j is stored, with a warning if Cilium rejects it", async ([spec, warning]) => {
  const body = { metadata: { name: "warned" }, spec };
  const answers = [
    await cluster.request("POST", groups, { body }),
    await cluster.request("PUT", `${groups}/warned`, { body }),
  ];
  await cluster.request("DELETE", `${groups}/warned`);
  expect(answers.map(({ status }) => status)).toEqual([201, 200]);
  for (const { headers } of answers) expect(String(headers.warning ?? "")).toMatch(warning);
});

test("security groups and tenant secrets are applied by several managers, each with its own fields", async () => {
  const inbound = { spec: { ingress: [{ fromCIDR: ["192.0.2.0/24"] }] } };
  const identity = (kind: string, of: string) => ({ apiVersion: `${of}/v1alpha1`, kind, metadata: { name: "x" } });
  const group = identity("SecurityGroup", "sdn.cozystack.io");
  await apply(`${groups}/x`, "one", { ...group, ...inbound });
  await apply(`${groups}/x`, "two", { ...group, spec: { egress: [{ toSG: ["y"] }] } });
  expect(await apply(`${groups}/x`, "two", group)).toMatchObject(inbound);
  expect(await apply(`${groups}/x`, "two", { ...group, spec: { ingress: [] } })).toMatchObject({
    message: 'Apply failed with 1 conflict: conflict with "one": .spec.ingress',
  });
  const tenantSecret = identity("TenantSecret", "core.cozystack.io");
  await apply(`${secrets}/x`, "one", { ...tenantSecret, stringData: { user: "a" } });
  await apply(`${secrets}/x`, "two", { ...tenantSecret, stringData: { password: "b" } });
  expect(await stored("x")).toEqual({ user: "YQ==", password: "Yg==" });
});
