import type { JsonObject, JsonValue, KubernetesObject } from "@slipway/objects";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startTestCluster, type TestCluster, type TestResponse } from "./testing/testing.ts";

/** What somebody with credentials may send: each of these once took the server minutes, gigabytes, or its life. */

const integers = { type: "array", items: { type: "integer" } };
const manyNames = Array.from({ length: 10_000 }, (_, index) => `name${index}`);
const schema: JsonObject = {
  type: "object",
  properties: {
    spec: {
      type: "object",
      properties: {
        databases: { type: "object", additionalProperties: integers },
        numbers: integers,
        note: { type: "string" },
        needy: { type: "array", items: { type: "object", required: manyNames } },
        choosy: { type: "array", items: { type: "string", enum: manyNames } },
        generous: {
          type: "array",
          items: { type: "object", properties: { text: { type: "string", default: "x".repeat(100_000) } } },
        },
      },
    },
    status: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  },
};

const boats: KubernetesObject = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "boats.test.example" },
  spec: {
    group: "test.example",
    scope: "Namespaced",
    names: { kind: "Boat", plural: "boats" },
    versions: [
      { name: "v1", served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema: schema } },
    ],
  },
};

const collection = "/apis/test.example/v1/namespaces/default/boats";
const configMaps = "/api/v1/namespaces/default/configmaps";

function boat(name: string, spec: JsonObject): JsonObject {
  return { apiVersion: "test.example/v1", kind: "Boat", metadata: { name }, spec };
}

const patch = (type: string): Record<string, string> => ({ "content-type": `application/${type}+json` });

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ definitions: [boats] });
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** Refused, and told in a short answer. */
function expectShort({ text }: TestResponse): void {
  expect(text.length).toBeLessThan(300_000);
}

describe("problems are told, and the answer stays short", () => {
  test("50,000 wrong items below a key of 100,000 characters", async () => {
    const databases = { ["k".repeat(100_000)]: Array.from({ length: 50_000 }, () => "") };
    const answer = await cluster.request("POST", collection, { body: boat("long", { databases }) });
    expect(answer.status).toBe(422);
    expect(answer.text).toContain("more errors");
    expectShort(answer);
  });

  test.for(["Strict", "Warn"])("the same key above 50,000 duplicates, with fieldValidation=%s", async (validation) => {
    const duplicates = Array.from({ length: 50_000 }, (_, index) => `{"a${index}":"","a${index}":""}`).join(",");
    const body = `{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"m"},"${"k".repeat(100_000)}":[${duplicates}]}`;
    const answer = await cluster.request("POST", `${configMaps}?fieldValidation=${validation}`, { body });
    expect(answer.status).toBe(validation === "Strict" ? 400 : 201);
    expectShort(answer);
    expect(String(answer.headers.warning ?? "").length).toBeLessThan(10_000);
  });

  test("100,000 bad labels", async () => {
    const labels = Object.fromEntries(Array.from({ length: 100_000 }, (_, index) => [`-${index}`, "-"]));
    const body = { ...boat("labels", {}), metadata: { name: "labels", labels } };
    const answer = await cluster.request("POST", collection, { body });
    expect(answer.status).toBe(422);
    expectShort(answer);
  });
});

describe("a schema cannot multiply what is sent", () => {
  test.for<{ rule: string; spec: JsonObject; status: number }>([
    { rule: "required names", spec: { needy: Array.from({ length: 1_000 }, () => ({})) }, status: 422 },
    { rule: "enum", spec: { choosy: Array.from({ length: 100_000 }, () => "") }, status: 422 },
    { rule: "defaults", spec: { generous: Array.from({ length: 100_000 }, () => ({})) }, status: 413 },
  ])("$rule", async ({ spec, status }) => {
    const answer = await cluster.request("POST", collection, { body: boat("many", spec) });
    expect(answer.status).toBe(status);
    expectShort(answer);
  });
});

test("defaults that a definition gets later do not multiply what is stored", async () => {
  const withDefault = (text: string | undefined): JsonObject[] => {
    const item = { type: "object", properties: { text: { type: "string", default: text } } };
    const openAPIV3Schema = { type: "object", properties: { list: { type: "array", items: item } } };
    return [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }];
  };
  const names = { kind: "Raft", plural: "rafts" };
  const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  const rafts = "/apis/late.example/v1/namespaces/default/rafts";
  const spec = { group: "late.example", scope: "Namespaced", names, versions: withDefault(undefined) };
  const definition = { ...boats, metadata: { name: "rafts.late.example" }, spec };
  expect((await cluster.request("POST", definitions, { body: definition })).status).toBe(201);
  const raft = { apiVersion: "late.example/v1", kind: "Raft", metadata: { name: "r" }, list: Array(70).fill({}) };
  expect((await cluster.request("POST", rafts, { body: raft })).status).toBe(201);
  for (const [text, isFilled] of [
    ["small", true],
    ["x".repeat(100_000), false],
  ] as const) {
    const body = { spec: { versions: withDefault(text) } };
    const path = `${definitions}/rafts.late.example`;
    expect((await cluster.request("PATCH", path, { body, headers: patch("merge-patch") })).status).toBe(200);
    const shown = await cluster.request("GET", rafts);
    expect([shown.status, shown.text.includes(text)]).toEqual([200, isFilled]);
    expectShort(shown);
  }
});

describe("an object has a size, however it has grown", () => {
  const half = "<".repeat(800_000);
  const tooLarge = { status: "Failure", message: "etcdserver: request is too large", code: 500 };

  test("created", async () => {
    const answer = await cluster.request("POST", collection, { body: boat("large", { note: half + half }) });
    expect(answer.json()).toMatchObject(tooLarge);
  });

  test("grown by updates and patches of every type", async () => {
    const spec = { note: half };
    const made = await cluster.request("POST", collection, { body: boat("grown", spec) });
    const path = `${collection}/grown`;
    const growing: readonly (readonly [method: string, path: string, body: JsonValue, type: string])[] = [
      ["PUT", path, { ...(made.json() as JsonObject), spec: { note: half + half } }, "application/json"],
      ["PATCH", path, { metadata: { annotations: {}, labels: {} }, spec: { note: half + half } }, "merge-patch"],
      ["PATCH", path, [{ op: "add", path: "/spec/note", value: half + half }], "json-patch"],
      ["PATCH", `${path}/status`, { status: { copy: half } }, "merge-patch"],
    ];
    for (const [method, at, body, type] of growing) {
      const headers = method === "PATCH" ? patch(type) : {};
      expect((await cluster.request(method, at, { body, headers })).json()).toMatchObject(tooLarge);
    }
    expect((await cluster.request("GET", path)).json()).toMatchObject({ spec });
  });

  test("a text that is escaped counts once", async () => {
    const body = {
      kind: "ConfigMap",
      apiVersion: "v1",
      metadata: { name: "lines" },
      data: { a: "\n".repeat(1_000_000) },
    };
    expect((await cluster.request("POST", configMaps, { body })).status).toBe(201);
  });

  test("one that was stored before there was a limit is shown, watched, changed and deleted", async () => {
    const metadata = {
      name: "old",
      namespace: "default",
      uid: "00000000-0000-4000-8000-0000000000ff",
      creationTimestamp: "2026-01-01T00:00:00Z",
      finalizers: ["test.example/held"],
    };
    const spec = { note: "<".repeat(5_000_000) };
    const old = { ...boat("old", spec), metadata };
    await cluster.storage.create("/test.example/boats/default/old", new TextEncoder().encode(JSON.stringify(old)));
    const [only, path] = ["fieldSelector=metadata.name%3Dold", `${collection}/old`];
    for (const accept of ["application/json", "application/yaml", "application/json;as=Table;v=v1;g=meta.k8s.io"]) {
      const shown = await cluster.request("GET", `${collection}?${only}`, { headers: { accept } });
      expect([shown.status, shown.text.includes('"old"')]).toEqual([200, true]);
    }
    expect((await cluster.request("GET", path)).json()).toMatchObject({ spec });
    for await (const event of cluster.stream(`${collection}?watch=true&${only}`)) {
      expect(event).toMatchObject({ type: "ADDED", object: { spec } });
      break;
    }
    expect((await cluster.request("DELETE", path)).json()).toMatchObject({
      metadata: { deletionGracePeriodSeconds: 0 },
    });
    const released = { body: { metadata: { finalizers: null } }, headers: patch("merge-patch") };
    expect((await cluster.request("PATCH", path, released)).status).toBe(200);
    expect((await cluster.request("GET", path)).status).toBe(404);
  });
});

describe("patches pay for what they do", () => {
  test("10,000 copies and inserts in turn into a long list", async () => {
    const numbers = Array.from({ length: 700_000 }, () => 0);
    expect((await cluster.request("POST", collection, { body: boat("list", { numbers }) })).status).toBe(201);
    const body = Array.from({ length: 10_000 }, (_, index) =>
      index % 2 === 0
        ? { op: "copy", from: "/kind", path: "/spec/note" }
        : { op: "add", path: "/spec/numbers/0", value: 1 },
    );
    const answer = await cluster.request("PATCH", `${collection}/list`, { body, headers: patch("json-patch") });
    expect([200, 413]).toContain(answer.status);
  });

  test("copies of copies", async () => {
    await cluster.request("POST", collection, { body: boat("deep", {}) });
    const body = Array.from({ length: 40 }, (_, index) => ({
      op: "copy",
      from: "/status",
      path: `/status${"/x".repeat(2 ** Math.min(index, 12))}`,
    }));
    const start = { op: "add", path: "/status", value: {} };
    const answer = await cluster.request("PATCH", `${collection}/deep`, {
      body: [start, ...body],
      headers: patch("json-patch"),
    });
    expect([200, 413, 422]).toContain(answer.status);
  });
});

test("3 MiB of broken YAML", async () => {
  const headers = { "content-type": "application/yaml" };
  const answer = await cluster.request("POST", collection, { body: "a: }\n".repeat(600_000), headers });
  expect(answer.status).toBe(400);
  expectShort(answer);
});

describe("a page of another site cannot use the browser's certificate", () => {
  const host = "localhost:6443";
  test.for<{ sent: Record<string, string>; method?: string; isRefused: boolean }>([
    { sent: { origin: "https://evil.example" }, isRefused: true },
    { sent: { origin: "null" }, isRefused: true },
    { sent: { origin: "http://localhost:3000", "sec-fetch-site": "same-site" }, isRefused: true },
    { sent: { "sec-fetch-site": "cross-site" }, method: "GET", isRefused: true },
    { sent: {}, isRefused: false },
    { sent: { origin: `https://${host}`, "sec-fetch-site": "same-origin" }, isRefused: false },
    { sent: { "sec-fetch-site": "none" }, method: "GET", isRefused: false },
    { sent: { origin: "http://localhost:8001", "x-forwarded-for": "127.0.0.1" }, isRefused: false },
  ])("$sent", async ({ sent, method = "POST", isRefused }) => {
    const body = { ...boat("", {}), metadata: { generateName: "page-" } };
    const answer = await cluster.request(method, collection, {
      headers: { host, ...sent },
      ...(method === "POST" ? { body } : {}),
    });
    expect(answer.status).toBe(isRefused ? 403 : method === "POST" ? 201 : 200);
  });
});
