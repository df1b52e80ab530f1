import type { GroupVersionKind, JsonObject, KubernetesObject } from "@slipway/objects";
import { objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { createMemoryStorage } from "../../generic/storage/memory-storage.ts";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";

const definitionKind: GroupVersionKind = {
  group: "apiextensions.k8s.io",
  version: "v1",
  kind: "CustomResourceDefinition",
};

function toolDefinition(plural: string, names: JsonObject = {}): KubernetesObject {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.test.example` },
    spec: {
      group: "test.example",
      scope: "Cluster",
      names: { plural, singular: "tool", kind: "Tool", ...names },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  };
}

async function statusOf(cluster: TestCluster, name: string, type: string): Promise<unknown> {
  const definition = await cluster.client.get({ ...definitionKind, namespace: "", name });
  return objectsAt(definition, "status", "conditions").find((condition) => condition.type === type)?.status;
}

const codeOf = async (cluster: TestCluster, path: string): Promise<number> =>
  (await cluster.request("GET", path)).status;

test("of two that ask for a name the first has it, and the other one when the first is gone", async () => {
  await using cluster = await startTestCluster();
  await cluster.client.create(toolDefinition("tools"));
  await cluster.client.create(toolDefinition("spanners"));
  const [tools, spanners] = ["tools", "spanners"].map((plural) => `/apis/test.example/v1/${plural}`) as [
    string,
    string,
  ];
  await expect.poll(() => statusOf(cluster, "spanners.test.example", "Established")).toBe("False");
  expect([await codeOf(cluster, tools), await codeOf(cluster, spanners)]).toEqual([200, 404]);
  await cluster.client.delete({ ...definitionKind, namespace: "", name: "tools.test.example" });
  await expect.poll(() => statusOf(cluster, "spanners.test.example", "Established")).toBe("True");
  expect([await codeOf(cluster, tools), await codeOf(cluster, spanners)]).toEqual([404, 200]);
});

test("what was accepted once keeps its names over a restart", async () => {
  const storage = createMemoryStorage();
  await using before = await startTestCluster({ storage });
  await before.client.create(toolDefinition("wrenches"));
  await before.client.create(toolDefinition("hammers"));
  await expect.poll(() => statusOf(before, "wrenches.test.example", "Established")).toBe("True");
  await expect.poll(() => statusOf(before, "hammers.test.example", "Established")).toBe("False");
  await using cluster = await startTestCluster({ storage, namespaces: [] });
  await cluster.ready;
  expect(await codeOf(cluster, "/apis/test.example/v1/wrenches")).toBe(200);
  expect(await codeOf(cluster, "/apis/test.example/v1/hammers")).toBe(404);
});

test("a deleted definition takes its objects with it, and waits for those that something holds", async () => {
  await using cluster = await startTestCluster();
  await cluster.client.create(toolDefinition("tools"));
  const tool = { apiVersion: "test.example/v1", kind: "Tool" };
  await cluster.client.create({ ...tool, metadata: { name: "a" } });
  await cluster.client.create({ ...tool, metadata: { name: "b", finalizers: ["test.example/hold"] } });
  const ref = { ...definitionKind, namespace: "", name: "tools.test.example" };
  expect(await cluster.client.delete(ref)).toMatchObject({
    metadata: { finalizers: ["customresourcecleanup.apiextensions.k8s.io"] },
  });
  await expect.poll(() => codeOf(cluster, "/apis/test.example/v1/tools/a")).toBe(404);
  await expect(cluster.client.create({ ...tool, metadata: { name: "c" } })).rejects.toThrow(/is terminating/);
  const held = { group: "test.example", version: "v1", kind: "Tool", namespace: "", name: "b" };
  await cluster.client.patch(held, [{ op: "remove", path: "/metadata/finalizers" }]);
  await expect.poll(() => cluster.client.get(ref), { timeout: 5_000 }).toBeUndefined();
  expect(await codeOf(cluster, "/apis/test.example/v1/tools")).toBe(404);
});

const toolsRef = { ...definitionKind, namespace: "", name: "tools.test.example" };
const toolsPath = "/apis/test.example/v1/tools";
const hammer = { apiVersion: "test.example/v1", kind: "Tool", metadata: { name: "hammer" } };

async function remove(cluster: TestCluster, ref: typeof toolsRef): Promise<void> {
  await cluster.client.delete(ref);
  await expect.poll(() => cluster.client.get(ref)).toBeUndefined();
}

test("an established definition gets a taken name when it is released, not at a restart", async () => {
  const storage = createMemoryStorage();
  const axes = { ...toolsRef, name: "axes.test.example" };
  await using before = await startTestCluster({ storage });
  await before.client.create(toolDefinition("tools"));
  await before.client.create(toolDefinition("axes", { singular: "axe", kind: "Axe" }));
  await expect.poll(() => statusOf(before, axes.name, "Established")).toBe("True");
  await before.client.patch(axes, [{ op: "add", path: "/spec/names/shortNames", value: ["tools"] }]);
  await expect.poll(() => statusOf(before, axes.name, "NamesAccepted")).toBe("False");
  await using cluster = await startTestCluster({ storage, namespaces: [] });
  await cluster.ready;
  expect(await codeOf(cluster, toolsPath)).toBe(200);
  await remove(cluster, toolsRef);
  await expect.poll(() => statusOf(cluster, axes.name, "NamesAccepted")).toBe("True");
});

test("a stored definition cannot take away a kind that the server was started with", async () => {
  await using cluster = await startTestCluster({ definitions: [toolDefinition("tools")] });
  await expect(cluster.client.create(toolDefinition("tools", { kind: "Other" }))).rejects.toThrow(
    "this server depends on Tool v1 with scope Cluster",
  );
  await cluster.client.create(toolDefinition("tools", { shortNames: ["t"] }));
  await remove(cluster, toolsRef);
  expect(await codeOf(cluster, toolsPath)).toBe(200);
});

test("a definition that serves no version still takes its objects with it", async () => {
  await using cluster = await startTestCluster();
  await cluster.client.create(toolDefinition("tools"));
  await cluster.client.create(hammer);
  await cluster.client.patch(toolsRef, [{ op: "replace", path: "/spec/versions/0/served", value: false }]);
  await remove(cluster, toolsRef);
  await cluster.client.create(toolDefinition("tools"));
  expect((await cluster.request("GET", toolsPath)).json()).toMatchObject({ items: [] });
});

test("earlier states of a definition stop following the storage", async () => {
  const storage = createMemoryStorage();
  const follow = storage.follow.bind(storage);
  let deliveries = 0;
  storage.follow = (prefix, listener) =>
    follow(prefix, (event) => {
      if (event.key.includes("/tools/")) deliveries++;
      listener(event);
    });
  await using cluster = await startTestCluster({ storage });
  await cluster.client.create(toolDefinition("tools"));
  for (const category of ["a", "b", "c"]) {
    await cluster.client.patch(toolsRef, [{ op: "add", path: "/spec/names/categories", value: [category] }]);
    expect(await codeOf(cluster, toolsPath)).toBe(200);
  }
  const countCaches = async (): Promise<number> => {
    deliveries = 0;
    await cluster.client.create({ ...hammer, metadata: { generateName: "hammer-" } });
    return deliveries;
  };
  await expect.poll(countCaches).toBe(1);
});

test.for([
  { holder: toolsRef, object: hammer },
  {
    holder: { group: "", version: "v1", kind: "Namespace", namespace: "", name: "shed" },
    object: { apiVersion: "v1", kind: "Secret", metadata: { namespace: "shed", name: "hammer" } },
  },
])("an object is not created when its $holder.kind is deleted during admission", async ({ holder, object }) => {
  await using cluster: TestCluster = await startTestCluster({
    namespaces: ["shed"],
    admission: [{ validate: async (_caller, { name }) => (name === "hammer" ? remove(cluster, holder) : undefined) }],
  });
  await cluster.client.create(toolDefinition("tools"));
  await expect(cluster.client.create(object)).rejects.toMatchObject({ status: { code: 404 } });
});
