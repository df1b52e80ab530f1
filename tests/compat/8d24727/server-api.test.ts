/** Programs in the style of the first release. They use only what it exported. */
import {
  type AdmissionStep,
  type ApiServer,
  type ApiServerOptions,
  createApiServer,
  createLocalClient,
  createMemoryStorage,
  customResourceStrategy,
  customResources,
  mastersOnly,
  namespaceLifecycle,
  type RequestInfo,
  type Resource,
  type RestStorage,
  requestInfo,
  Store,
  scaleStorage,
  statusStrategy,
  systemHost,
} from "@slipway/apiserver";
import { startTestCluster } from "@slipway/apiserver/testing";
import { forbidden, type JsonValue, type KubernetesObject, notFound } from "@slipway/objects";
import { createYamlReader } from "@slipway/objects/yaml-reader";
import { expect, test } from "vitest";
import { isAlias, isMap, isNode, isScalar, isSeq, Lexer, parseAllDocuments, visit } from "yaml";

const host = systemHost((message, error) => {
  throw new Error(message, { cause: error });
});
const user = { name: "admin", groups: ["system:masters"] };
const context = { user, signal: new AbortController().signal, warn: () => {} };
const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
const version = (name: string) => ({
  name,
  served: true,
  storage: name === "v1",
  schema: { openAPIV3Schema: { type: "object", properties: { spec: open, status: open } } },
  subresources: { status: {}, scale },
});
const definition: KubernetesObject = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    names: { kind: "Widget", plural: "widgets", singular: "widget" },
    scope: "Namespaced",
    versions: [version("v1"), version("v2")],
  },
};
const path = "/apis/example.com/v1/namespaces/default/widgets";
const widget = (name: string) => ({
  apiVersion: "example.com/v1",
  kind: "Widget",
  metadata: { name, namespace: "default" },
  spec: { replicas: 1 },
});
const described = () => customResources(definition, { storage: createMemoryStorage(), host, garbageCollection: false });

function start(resources: readonly Resource[], options: Partial<ApiServerOptions> = {}): ApiServer {
  const server = createApiServer({
    host,
    authenticate: async () => user,
    authorize: mastersOnly(),
    version: {},
    info: { title: "Widgets", version: "v1" },
    ...options,
  });
  for (const resource of resources) server.serve(resource.group, resource.version, [resource]);
  return server;
}

async function send(server: ApiServer, method: string, url: string, body?: JsonValue) {
  const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
  async function* chunks() {
    if (body !== undefined) yield new TextEncoder().encode(JSON.stringify(body));
  }
  const request = { method, url, headers: { "content-type": type }, body: chunks(), signal: context.signal };
  const answer = await server.handle(request);
  const text = typeof answer.body === "string" ? answer.body : new TextDecoder().decode(answer.body as Uint8Array);
  return { status: answer.status, body: text.startsWith("{") ? JSON.parse(text) : text };
}

function ownStore(): Resource {
  const usual = customResourceStrategy({ kind: "Widget", statusSubresource: true, scale });
  const strategy = {
    ...usual,
    validate: ({ metadata: { name } }: KubernetesObject) =>
      name === "bad" ? [{ type: "FieldValueForbidden" as const, field: "metadata.name", detail: "no" }] : [],
  };
  const names = { group: "example.com", version: "v1", kind: "Widget", resource: "widgets", namespaced: true };
  const store = new Store({ ...names, storage: createMemoryStorage(), host, garbageCollection: false, strategy });
  return {
    ...(described()[0] as Resource),
    storage: store,
    statusStorage: store.withStrategy(statusStrategy(strategy)),
    scaleStorage: scaleStorage(store, scale),
  };
}

const ways: [string, () => Resource[]][] = [
  ["customResources", described],
  ["a copy of its result", () => described().map((resource) => ({ ...resource }))],
  ["a Store", () => [ownStore()]],
];

test.for(ways)("%s serves objects, their status and their scale", async ([, resources]) => {
  const server = start(resources());
  const created = await send(server, "POST", path, { ...widget("a"), status: { replicas: 9 } });
  expect([created.status, created.body.status]).toEqual([201, undefined]);
  await send(server, "PATCH", `${path}/a/status`, { spec: { replicas: 7 }, status: { replicas: 2 } });
  await send(server, "PATCH", `${path}/a/scale`, { spec: { replicas: 3 } });
  const both = { spec: { replicas: 3 }, status: { replicas: 2 } };
  expect((await send(server, "GET", `${path}/a/scale`)).body).toMatchObject({ kind: "Scale", ...both });
  expect((await send(server, "GET", path)).body.items).toMatchObject([{ metadata: { generation: 2 }, ...both }]);
  expect((await send(server, "PUT", `${path}/a`, created.body)).status).toBe(409);
  expect((await send(server, "PUT", `${path}/b`, widget("b"))).status).toBe(404);
  expect((await send(server, "DELETE", `${path}/a`)).status).toBe(200);
  expect((await send(server, "GET", `${path}/a`)).status).toBe(404);
});

test.for(ways)("with %s, an admission function sees every write and can refuse it", async ([, resources]) => {
  const seen: string[] = [];
  let refuses = false;
  const step: AdmissionStep = async (asker, { operation, resource, subresource, name }) => {
    seen.push(`${asker.user.name} ${operation} ${resource.names.plural}/${subresource} ${name}`);
    if (refuses) throw forbidden({ group: resource.group, resource: resource.names.plural }, name, "frozen");
  };
  const server = start(resources(), { admission: [step] });
  const before = (await send(server, "POST", path, widget("a"))).body;
  refuses = true;
  const change = { spec: { replicas: 5 } };
  const answers = [
    await send(server, "POST", path, widget("b")),
    await send(server, "PUT", `${path}/a`, { ...before, ...change }),
    await send(server, "PATCH", `${path}/a/status`, { status: { replicas: 1 } }),
    await send(server, "PATCH", `${path}/a/scale`, change),
    await send(server, "DELETE", `${path}/a`),
    await send(server, "DELETE", path),
  ];
  expect(answers.map(({ status }) => status)).toEqual([403, 403, 403, 403, 403, 403]);
  await expect(createLocalClient(server, user).create(widget("c"))).rejects.toThrow("frozen");
  expect(seen).toEqual(
    [
      "CREATE widgets/ a",
      "CREATE widgets/ b",
      "UPDATE widgets/ a",
      "UPDATE widgets/status a",
      "UPDATE widgets/scale a",
      "DELETE widgets/ a",
      "DELETE widgets/ a",
      "CREATE widgets/ c",
    ].map((line) => `admin ${line}`),
  );
  expect((await send(server, "GET", path)).body.items).toEqual([before]);
});

test("a Store applies its strategy, also when it is called directly", async () => {
  const { storage } = ownStore();
  const request = { dryRun: false, fieldManager: "test" };
  await expect(storage.create?.(context, widget("bad"), request)).rejects.toThrow("metadata.name: Forbidden: no");
  await storage.create?.(context, widget("a"), request);
  const stale = { ...request, patch: true, preconditions: { uid: "other" } };
  const key = { namespace: "default", name: "a" };
  await expect(storage.update?.(context, key, (same) => same, stale)).rejects.toMatchObject({ status: { code: 409 } });
  expect(await storage.count?.()).toBe(1);
});

test("namespaceLifecycle can be called from another function", async () => {
  const inner = namespaceLifecycle(async () => undefined);
  const server = start(described(), { admission: [(asker, attributes) => inner(asker, attributes)] });
  expect((await send(server, "POST", path, widget("a"))).body.message).toBe('namespaces "default" not found');
});

test("a storage offers the verbs that it has methods for, and checks its own versions", async () => {
  let stored: KubernetesObject = { ...widget("a"), metadata: { ...widget("a").metadata, resourceVersion: "etag" } };
  const storage: RestStorage = {
    async get(_context, { name }) {
      if (name !== "a") throw notFound({ group: "example.com", resource: "widgets" }, name);
      return stored;
    },
    async update(_context, _key, change) {
      stored = await change(stored);
      return stored;
    },
  };
  const { statusStorage: _s, scaleStorage: _c, ...rest } = described()[0] as Resource;
  const resource: Resource = { ...rest, storage, subresources: [{ name: "peek", storage, verbs: ["get"] }] };
  const server = start([resource]);
  expect((await send(server, "GET", "/apis/example.com/v1")).body.resources).toMatchObject([
    { name: "widgets", verbs: ["get", "patch", "update"] },
    { name: "widgets/peek", verbs: ["get"] },
  ]);
  await send(server, "PATCH", `${path}/a`, { spec: { replicas: 2 } });
  expect((await send(server, "GET", `${path}/a/peek`)).body.spec).toEqual({ replicas: 2 });
  expect((await send(server, "POST", path, widget("b"))).status).toBe(405);
  expect(server.find("example.com", "v1", "widgets")).toBe(resource);
  server.serve("example.com", "v1", []);
  expect(server.resources()).toEqual([]);
});

test("serve replaces a kind of a cluster, and leaves its other versions", async () => {
  await using cluster = await startTestCluster({ definitions: [definition] });
  await cluster.client.create(widget("a"));
  const { storage, ...found } = cluster.server.find("example.com", "v1", "widgets") as Resource;
  cluster.server.serve("example.com", "v1", [{ ...found, storage: { get: (...asked) => storage.get(...asked) } }]);
  expect((await cluster.request("GET", `${path}/a`)).status).toBe(200);
  expect((await cluster.request("DELETE", `${path}/a`)).status).toBe(405);
  expect((await cluster.request("DELETE", `${path.replace("v1", "v2")}/a`)).status).toBe(200);
});

test("an authorizer reads the path and the query of the request", async () => {
  const allows = (info: RequestInfo): boolean => info.path.endsWith("s") && info.query.has("limit");
  const server = start(described(), { authorize: async (_user, info: RequestInfo) => allows(info) });
  expect((await send(server, "GET", path)).status).toBe(403);
  expect((await send(server, "GET", `${path}?limit=1`)).status).toBe(200);
  await using cluster = await startTestCluster({ allows });
  expect((await cluster.request("GET", "/api/v1/secrets")).status).toBe(403);
  expect((await cluster.request("GET", "/api/v1/secrets?limit=1")).status).toBe(200);
  expect(await mastersOnly()(user, requestInfo("GET", path)).then(String)).toBe("true");
});

test("a YAML reader works with the parts of the library that it first asked for", () => {
  const library = { isAlias, isMap, isNode, isScalar, isSeq, Lexer, parseAllDocuments, visit };
  expect(createYamlReader(() => library).readYaml("a: &x [1]\nb: *x\n", { source: "a.yaml" })).toEqual({
    a: [1],
    b: [1],
  });
});
