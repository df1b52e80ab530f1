import type { JsonObject } from "@slipway/objects";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type Platform, startPlatform } from "./platform.ts";

/** What the recorded answers do not show, or show to be wrong. */
let platform: Platform;
beforeAll(async () => {
  const numbers = Array.from({ length: 11 }, (_, index) => `tenant-t${index}`);
  platform = await startPlatform({ namespaces: ["tenant-root", ...numbers.flatMap((name) => [name, `${name}-mid`])] });
});
afterAll(() => platform[Symbol.asyncDispose]());

/** Each test has a tenant of its own below the root. */
let count = 0;
let name: string;
beforeEach(() => {
  name = `t${count++}`;
});

type Quotas = JsonObject | undefined;

async function order(namespace: string, tenant: string, resourceQuotas: Quotas, method = "POST"): Promise<string> {
  const path = `/apis/apps.cozystack.io/v1alpha1/namespaces/${namespace}/tenants${method === "POST" ? "" : `/${tenant}`}`;
  const body = { metadata: { name: tenant }, spec: resourceQuotas === undefined ? {} : { resourceQuotas } };
  const response = await platform.request(method, path, { body });
  const { message } = response.json() as { message?: string };
  return message?.match(/remaining "[^"]*" quota of [^ ]*|must be [^,]*/)?.[0] ?? String(response.status);
}

test("two that come at once are not given the same", async () => {
  await order("tenant-root", name, { cpu: 10 });
  const answers = await Promise.all(["a", "b", "c"].map((child) => order(`tenant-${name}`, child, { cpu: 6 })));
  expect(answers.sort()).toEqual(["201", 'remaining "cpu" quota of 4', 'remaining "cpu" quota of 4']);
});

test.for(["vendor.example/gpu", "hugepages-2Mi"])(
  "what a parent uses of %s is not given to a child",
  async (resource) => {
    const namespace = `tenant-${name}`;
    await order("tenant-root", name, { [resource]: 3 });
    const hard = { [`requests.${resource}`]: "3" };
    const quota = { apiVersion: "v1", kind: "ResourceQuota", metadata: { namespace, name: "quota" }, spec: { hard } };
    const body = {
      ...(await platform.client.create(quota)),
      status: { hard, used: { [`requests.${resource}`]: "2" } },
    };
    await platform.request("PUT", `/api/v1/namespaces/${namespace}/resourcequotas/quota/status`, { body });
    expect(await order(namespace, "a", { [resource]: 2 })).toBe(`remaining "${resource}" quota of 1`);
    expect(await order(namespace, "a", { [resource]: 1 })).toBe("201");
  },
);

test("a quota holds below tenants without one (L22)", async () => {
  await order("tenant-root", name, { cpu: 10 });
  await order(`tenant-${name}`, "mid", { memory: "1Gi" });
  expect(await order(`tenant-${name}-mid`, "a", { cpu: 11 })).toBe('remaining "cpu" quota of 10');
  expect(await order(`tenant-${name}-mid`, "b", { cpu: 7, memory: "2Gi" })).toBe('remaining "memory" quota of 1Gi');
  expect(await order(`tenant-${name}-mid`, "c", { cpu: 7 })).toBe("201");
  expect(await order(`tenant-${name}`, "d", { cpu: 4 })).toBe('remaining "cpu" quota of 3');
});

test("what a tenant has it may keep and lower, also when its parent has less by now", async () => {
  await order("tenant-root", name, { cpu: 10 });
  await order(`tenant-${name}`, "a", { cpu: 8 });
  expect(await order("tenant-root", name, { cpu: 2 }, "PUT")).toBe("200");
  expect(await order(`tenant-${name}`, "a", { cpu: 8, memory: "1Gi" }, "PUT")).toBe("200");
  expect(await order(`tenant-${name}`, "a", { cpu: 7 }, "PUT")).toBe("200");
  expect(await order(`tenant-${name}`, "a", { cpu: 8 }, "PUT")).toBe('remaining "cpu" quota of 2');
});

test("a quota that makes no sense frees nothing and stops nobody", async () => {
  await order("tenant-root", name, { cpu: 10 });
  expect(await order(`tenant-${name}`, "a", { cpu: -5 })).toBe("must be greater than or equal to 0");
  expect(await order(`tenant-${name}`, "a", { cpu: "1e999999999" })).toBe("must be no more than 9E");
  expect(await order(`tenant-${name}`, "a", { cpu: 11 })).toBe('remaining "cpu" quota of 10');
});

test("lowering a tenant does not free what it has handed down", async () => {
  await order("tenant-root", name, { cpu: 10 });
  await order(`tenant-${name}`, "mid", { cpu: 10 });
  await order(`tenant-${name}-mid`, "a", { cpu: 8 });
  expect(await order(`tenant-${name}`, "mid", { cpu: 0 }, "PUT")).toBe("200");
  expect(await order(`tenant-${name}`, "other", { cpu: 3 })).toBe('remaining "cpu" quota of 2');
});

test("a tenant that outlives its parent still counts against the quota above", async () => {
  await order("tenant-root", name, { cpu: 10 });
  await order(`tenant-${name}`, "mid", { cpu: 10 });
  await order(`tenant-${name}-mid`, "a", { cpu: 8 });
  const mid = `/apis/apps.cozystack.io/v1alpha1/namespaces/tenant-${name}/tenants/mid`;
  expect((await platform.request("DELETE", mid)).status).toBe(200);
  expect(await order(`tenant-${name}`, "other", { cpu: 3 })).toBe('remaining "cpu" quota of 2');
  expect(await order(`tenant-${name}-mid`, "a", { cpu: 11 }, "PUT")).toBe('remaining "cpu" quota of 10');
});

test("a quota that the chart turns into no limit gets a warning, when it is set", async () => {
  const path = "/apis/apps.cozystack.io/v1alpha1/namespaces/tenant-root/tenants";
  const working = { cpu: 1, storage: "1Gi", services: 1, "nvidia.com/gpu": 1 };
  const ofClass = "gold.storageclass.storage.k8s.io/requests.storage";
  const resourceQuotas = { ...working, "count/deployments.apps": 0, "count/pods": 1, "limits.cpu": 1, [ofClass]: 1 };
  const body = { metadata: { name }, spec: { resourceQuotas } };
  const warning = String((await platform.request("POST", path, { body })).headers.warning);
  const named = Array.from(warning.matchAll(/resourceQuotas\[(.*?)\]/g), ([, each]) => each);
  expect(new Set(named)).toEqual(new Set(["count/deployments.apps", "count/pods", ofClass, "limits.cpu"]));
  expect(warning).toMatch(/\[count\/pods\]: this limits nothing, .*? Write \\"pods/);
  expect(warning).toMatch(/limits\.limits\.cpu\\", which Kubernetes refuses together with/);
  const raised = { ...body, spec: { resourceQuotas: { ...resourceQuotas, cpu: 2 } } };
  const update = await platform.request("PUT", `${path}/${name}`, { body: raised });
  expect([update.status, update.headers.warning]).toEqual([200, undefined]);
});
