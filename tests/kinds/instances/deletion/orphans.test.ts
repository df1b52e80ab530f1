import { startTestCluster } from "@slipway/apiserver/testing";
import { controllerRef } from "@slipway/controller";
import type { KubeClient } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { orphanSparingClient } from "../../../../packages/kinds/src/instances/cluster/spare-orphans.ts";
import { isRestoredWith, reclaimPatch } from "../../../../packages/kinds/src/instances/restore/field-managers.ts";
import { saveGeneratedSecret } from "../../../../packages/kinds/src/instances/secrets/generated-secret.ts";
import { instanceRecordAnnotation } from "../../../../packages/kinds/src/record/instance-record.ts";

const settings = (name: string, metadata = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { namespace: "default", name, ...metadata },
});
const kindWith = (client: KubeClient) =>
  ({ options: { client, childClient: client }, state: { kinds: [], definition: { spec: { creates: [] } } } }) as never;

test("a child that changes before every apply is written all the same", async () => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const instance = await client.create(settings("instance"));
  const body = settings("child", { ownerReferences: [controllerRef(instance)] });
  const child = await client.create(body);
  let count = 0;
  const apply: KubeClient["apply"] = async (object, how) => {
    await client.patch(refOf(child), [{ op: "add", path: "/metadata/labels", value: { count: `${++count}` } }]);
    return client.apply(object, how);
  };
  const writer = orphanSparingClient({ ...client, apply }, child, instance, kindWith(client));
  const written = await writer.apply({ ...body, data: { a: "b" } }, { fieldManager: "test" });
  expect(written.data).toEqual({ a: "b" });
  expect(count).toBe(4); // three conflicts, and then a write without a precondition
});

test("a generated Secret gets its owner back only while its instance exists", async () => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const parent = { object: await client.create(settings("instance")), labels: {}, fieldManager: "test" };
  const ref = refOf(await client.create({ ...settings("values"), kind: "Secret" }));
  const save = async () => saveGeneratedSecret(parent, await client.get(ref), {}, kindWith(client));
  expect((await save())?.metadata.ownerReferences).toHaveLength(1);

  await client.patch(ref, [{ op: "remove", path: "/metadata/ownerReferences" }]);
  await client.delete(refOf(parent.object));
  await expect(save()).rejects.toThrow("has been deleted");
});

test("a nested instance that was reclaimed still knows the children that were restored with it", async () => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const labels = { app: "web" };
  const restore = (name: string, annotations = {}) =>
    client.create(settings(name, { labels, annotations }), { fieldManager: "restorer" });
  const outer = { object: await restore("outer"), labels, fieldManager: "outer" };
  const inner = await restore("inner", { [instanceRecordAnnotation]: "{}" });
  const object = await client.patch(refOf(inner), reclaimPatch(inner, outer, []) ?? []);
  expect(reclaimPatch(object, outer, [])).toBeUndefined();
  expect(isRestoredWith(await restore("child"), { object, labels, fieldManager: "inner" })).toBe(true);
});
