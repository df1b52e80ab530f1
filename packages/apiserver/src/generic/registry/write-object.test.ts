import { Budget, type KubernetesObject } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { customKinds } from "../../kubernetes/crd/custom-kinds.ts";
import { startTestCluster } from "../../testing/testing.ts";
import type { Caller } from "../kinds/objects.ts";
import { createMemoryStorage } from "../storage/memory-storage.ts";
import { writeObject } from "./write-object.ts";

const caller: Caller = {
  user: { name: "admin", groups: [] },
  signal: new AbortController().signal,
  warn: (text) => {
    throw new Error(`unexpected warning: ${text}`);
  },
  budget: new Budget(),
  authorize: async () => {},
};

/** A kind whose generated names end in `suffixes`, one after the other. */
function kindWith(suffixes: readonly string[]): {
  readonly create: (object: KubernetesObject, dryRun?: boolean) => Promise<KubernetesObject>;
  readonly used: () => number;
} {
  let used = 0;
  const [kind] = customKinds(widgets, {
    storage: createMemoryStorage(),
    host: {
      now: () => new Date("2026-01-02T03:04:05Z"),
      uuid: () => crypto.randomUUID(),
      random: () => 0,
      nameSuffix: () => suffixes[used++] ?? "spare",
      logError: () => {},
    },
    garbageCollection: false,
  });
  if (kind === undefined) throw new Error("no kind");
  return {
    used: () => used,
    async create(object, dryRun = false) {
      const write = { key: { namespace: "default", name: "" }, creates: "always", wanted: () => object } as const;
      const how = { dryRun, fieldManager: "test" };
      return (await writeObject(caller, { kind, admission: [] }, { ...write, how })).object;
    },
  };
}

const widgets: KubernetesObject = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.test.example" },
  spec: {
    group: "test.example",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
};

function widget(metadata: KubernetesObject["metadata"]): KubernetesObject {
  return { apiVersion: "test.example/v1", kind: "Widget", metadata: { namespace: "default", ...metadata } };
}

describe("generateName", () => {
  test("tries eight names", async () => {
    const { create, used } = kindWith([..."aaaaaaa"].map((letter) => letter.repeat(5)).concat("bbbbb"));
    await create(widget({ name: "run-aaaaa" }));
    const created = await create(widget({ generateName: "run-" }));
    expect([created.metadata.name, used()]).toEqual(["run-bbbbb", 8]);
  });

  test("gives up after the eighth and tells the client to come back", async () => {
    const { create, used } = kindWith("aaaaaaaaaa".split("").map((letter) => letter.repeat(5)));
    await create(widget({ name: "run-aaaaa" }));
    await expect(create(widget({ generateName: "run-" }))).rejects.toMatchObject({
      status: {
        code: 409,
        reason: "AlreadyExists",
        message:
          'widgets.test.example "run-aaaaa" already exists, the server was not able to generate a unique name for the object',
        details: { name: "run-aaaaa", group: "test.example", kind: "widgets", retryAfterSeconds: 1 },
      },
    });
    expect(used()).toBe(8);
  });

  test("does not try again for another mistake", async () => {
    const { create, used } = kindWith([]);
    await expect(create(widget({ generateName: "Run-" }))).rejects.toMatchObject({
      status: { code: 422 },
    });
    expect(used()).toBe(1);
  });

  test("keeps 58 characters of a long prefix, also in a dry run", async () => {
    const { create } = kindWith(["aaaaa", "bbbbb"]);
    const metadata = { generateName: "a".repeat(80) };
    const tried = await create(widget(metadata), true);
    expect(tried.metadata.name).toBe(`${"a".repeat(58)}aaaaa`);
    const created = await create(widget(metadata));
    expect(created.metadata.name).toBe(`${"a".repeat(58)}bbbbb`);
  });

  test("counts for nothing beside a name", async () => {
    const { create, used } = kindWith([]);
    const created = await create(widget({ name: "a", generateName: "run-" }));
    expect([created.metadata.name, used()]).toEqual(["a", 0]);
  });
});

describe("PUT and PATCH of what is not there", () => {
  const maps = "/api/v1/namespaces/default/configmaps/a";
  const services = "/api/v1/namespaces/default/services/a";
  const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } };
  const service = { apiVersion: "v1", kind: "Service", metadata: { name: "a" }, spec: { ports: [{ port: 80 }] } };

  test.for([
    ["PUT", "application/json"],
    ["PATCH", "application/merge-patch+json"],
  ] as const)("%s creates nothing", async ([method, type]) => {
    await using cluster = await startTestCluster();
    const answer = await cluster.request(method, maps, { body: map, headers: { "content-type": type } });
    expect(answer.json()).toMatchObject({ code: 404, message: 'configmaps "a" not found' });
    expect((await cluster.request("GET", maps)).status).toBe(404);
  });

  test("but PUT creates an object of a kind that allows it, whatever version it names", async () => {
    await using cluster = await startTestCluster();
    const body = { ...service, metadata: { name: "a", resourceVersion: "77" } };
    const created = await cluster.request("PUT", services, { body });
    expect([created.status, created.json()]).toEqual([
      201,
      expect.objectContaining({ metadata: expect.objectContaining({ name: "a", namespace: "default" }) }),
    ]);
    expect((await cluster.request("PUT", services, { body: service })).status).toBe(200);
  });

  test("which a dry run only tries, and PATCH never does", async () => {
    await using cluster = await startTestCluster();
    expect((await cluster.request("PUT", `${services}?dryRun=All`, { body: service })).status).toBe(201);
    const headers = { "content-type": "application/merge-patch+json" };
    expect((await cluster.request("PATCH", services, { body: service, headers })).status).toBe(404);
  });

  test.for([
    [
      "another uid",
      services,
      { ...service, metadata: { name: "a", uid: "u" } },
      409,
      'Operation cannot be fulfilled on services "a": Precondition failed: UID in precondition: u, UID in object meta: ',
    ],
    [
      "another name",
      services,
      { ...service, metadata: { name: "b" } },
      400,
      "the name of the object (b) does not match the name on the URL (a)",
    ],
    [
      "a namespace that is not there",
      services.replace("default", "nowhere"),
      service,
      404,
      'namespaces "nowhere" not found',
    ],
    [
      "what is invalid",
      services.replace(/a$/, "A_"),
      { ...service, metadata: { name: "A_" } },
      422,
      /metadata.name: Invalid value/,
    ],
  ] as const)("and not %s", async ([, path, body, code, message]) => {
    await using cluster = await startTestCluster();
    const answer = (await cluster.request("PUT", path, { body })).json() as { code: number; message: string };
    expect(answer.code).toBe(code);
    expect(answer.message).toMatch(message);
  });

  test("and only for who may create", async () => {
    await using cluster = await startTestCluster({ allows: ({ verb }) => verb !== "create" });
    const answer = await cluster.request("PUT", services, { body: service });
    expect(answer.json()).toMatchObject({
      code: 403,
      message:
        'services "a" is forbidden: User "admin" cannot create resource "services" in API group "" in the namespace "default"',
    });
    expect((await cluster.request("GET", services)).status).toBe(404);
  });
});
