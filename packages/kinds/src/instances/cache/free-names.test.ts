import { expect, test } from "vitest";
import { FreeChildNames } from "./free-names.ts";
import { InstanceCache, packInstance } from "./instance-cache.ts";

const child = { group: "", version: "v1", kind: "ConfigMap", namespace: "shop", name: "settings" };

function namespaceWith(fresh: number, ready: number) {
  const cached = new Map<string, unknown>();
  const store = {
    get: (_: string, name: string) => cached.get(name),
    in: () => [...cached.values()],
    onChange() {},
  } as never;
  const put = (name: string, conditions: object[] = []) => {
    const metadata = { namespace: "shop", name };
    const instance = { apiVersion: "a.example/v1", kind: "App", metadata, status: { conditions } } as never;
    cached.set(name, packInstance(instance));
    return instance;
  };
  const instances = Array.from({ length: fresh }, (_, index) => put(`new-${index}`));
  for (let index = 0; index < ready; index++) put(`old-${index}`, [{ type: "Ready", reason: "Ready" }]);
  const options = { childClient: { listMetadata: async () => ({ items: [] }) } };
  const names = new FreeChildNames({
    instances: new InstanceCache(store),
    children: { lacks: () => true },
    options,
  } as never);
  return { put, instances: instances as [never, never, never], names };
}

test.each([
  [2, 0, false],
  [3, 0, true],
  [4, 96, false],
  [5, 95, true],
])("whether %i new instances beside %i others share lists", (fresh, ready, shares) => {
  const { names, instances } = namespaceWith(fresh, ready);
  expect(names.take(instances[0]) !== undefined).toBe(shares);
});

test("a list serves one pass, in its namespace, of the instances as they were before it", async () => {
  const { names, instances, put } = namespaceWith(3, 0);
  const wasFree = names.take(instances[0]);
  expect(await wasFree?.(child)).toBe(true);
  expect(await wasFree?.({ ...child, namespace: "other" })).toBe(false);
  expect(names.take(instances[1])).toBe(wasFree);
  expect(names.take(instances[1])).toBeUndefined();
  expect(names.take(put("new-2"))).toBeUndefined();
  expect(names.take(put("later"))).toBeUndefined();
});
