import { objectsAt, systemHost, textAt } from "@slipway/apiserver";
import { tenantKinds } from "@slipway/applications";
import type { KubeClient } from "@slipway/objects";
import { expect, onTestFinished, test, vi } from "vitest";
import { applicationPath, readObjects, startPlatform } from "./platform.ts";

const options = "/apis/core.cozystack.io/v1alpha1/namespaces/tenant-a/options";
const clients = {
  embedded: (client: KubeClient): KubeClient => client,
  remote: ({ follow: _, ...client }: KubeClient): KubeClient => client,
};

async function start(mode: keyof typeof clients) {
  const platform = await startPlatform({ namespaces: ["tenant-a", "tenant-b"] });
  for (const definition of readObjects("packages/cli/examples/platform/definitions")) {
    if (definition.metadata.name === "vm-disk") await platform.client.create(definition);
  }
  const list = vi.fn(platform.client.list);
  const clock = { ms: 1 };
  const host = { ...systemHost(() => {}), now: () => new Date(clock.ms) };
  const tenants = tenantKinds({ client: { ...clients[mode](platform.client), list }, host });
  platform.server.catalog.offer("tenants", tenants.kinds);
  onTestFinished(async () => {
    tenants[Symbol.dispose]();
    await platform[Symbol.asyncDispose]();
  });
  const watch = (query: string) => {
    const events = platform.stream(`${options}?watch=true&${query}`)[Symbol.asyncIterator]();
    return async () => (await events.next()).value;
  };
  return { platform, list, clock, watch };
}

test.for(["embedded", "remote"] as const)(
  "%s: a watch reports changed choices of its own tenant (L31)",
  async (mode) => {
    const { platform, watch } = await start(mode);
    const next = watch("resourceVersion=0&fieldSelector=metadata.name%3Dvmdisk");
    const added = await next();
    expect(added).toHaveProperty("type", "ADDED");
    for (const name of ["b", "a"]) {
      await platform.request("POST", applicationPath("vmdisks", `tenant-${name}`), { body: { metadata: { name } } });
    }
    const modified = await next();
    expect(modified).toMatchObject({
      type: "MODIFIED",
      object: { spec: { items: [{ value: "a", label: "a (5Gi)" }] } },
    });
    const [first = 0, second] = [added, modified].map((event) =>
      Number(textAt(event, "object", "metadata", "resourceVersion")),
    );
    expect(second).toBeGreaterThan(first);
    await platform.request("DELETE", applicationPath("vmdisks", "tenant-a", "a"));
    expect(await next()).toHaveProperty("object.spec", {});
    await platform.request("DELETE", "/apis/cozystack.io/v1alpha1/applicationdefinitions/vm-disk");
    expect(await next()).toHaveProperty("type", "DELETED");
    expect(await watch(`resourceVersion=${second}`)()).toMatchObject({ type: "ERROR", object: { code: 410 } });
  },
);

test("the watches of a namespace share their Options, also after one of them has ended", async () => {
  const { platform, watch } = await start("embedded");
  const query = "fieldSelector=metadata.name%3Dvmdisk";
  const first = platform.stream(`${options}?watch=true&${query}`)[Symbol.asyncIterator]();
  const added = await first.next();
  const next = watch(query);
  expect(await next()).toEqual(added.value); // computing it again would give another resourceVersion
  await first.return?.(undefined);
  await platform.request("POST", applicationPath("vmdisks", "tenant-a"), { body: { metadata: { name: "a" } } });
  expect(await next()).toHaveProperty("type", "MODIFIED");
});

test("only the first read reaches the cluster, whichever tenant reads next", async () => {
  const { platform, list, watch } = await start("remote");
  await platform.request("GET", options);
  list.mockClear();
  expect(
    objectsAt((await platform.request("GET", options.replace("tenant-a", "tenant-b"))).json(), "items"),
  ).toHaveLength(5);
  expect((await platform.request("GET", `${options}/storageclass`)).status).toBe(200);
  expect(await watch("")()).toHaveProperty("type", "ADDED");
  expect(list).not.toHaveBeenCalled();
});

test("a list warns about a source that fails, and a later one retries it", async () => {
  const { platform, list, clock } = await start("remote");
  list.mockImplementation((kind, selection) =>
    kind.kind === "StorageClass" ? Promise.reject(new Error("timeout")) : platform.client.list(kind, selection),
  );
  expect((await platform.request("GET", options)).headers.warning).toEqual([
    expect.stringMatching(/storageclass.* is unavailable: timeout/),
  ]);
  list.mockImplementation(platform.client.list);
  clock.ms += 10_000;
  expect((await platform.request("GET", options)).text).toContain('"storageclass"');
});

test("a source appears and disappears with its CustomResourceDefinition", async () => {
  const { platform, watch } = await start("embedded");
  const status = async () => (await platform.request("GET", `${options}/plan`)).status;
  expect(await status()).toBe(500);
  const crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  const name = "plans.backups.cozystack.io";
  const versions = [{ name: "v1alpha1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = {
    group: "backups.cozystack.io",
    scope: "Namespaced",
    names: { kind: "Plan", plural: "plans" },
    versions,
  };
  await platform.request("POST", crds, { body: { metadata: { name }, spec } });
  await expect.poll(status, { timeout: 20_000 }).toBe(200);
  const next = watch("fieldSelector=metadata.name%3Dplan");
  expect(await next()).toHaveProperty("type", "ADDED");
  await platform.request("DELETE", `${crds}/${name}`);
  expect(await next()).toHaveProperty("type", "DELETED");
});
