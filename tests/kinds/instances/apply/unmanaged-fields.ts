/** Fields without a manager: replicas that were scaled to zero, and what a restore has brought back. */
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { backUp, restore } from "../../../support/restore.ts";
import { listedScene, listing, settings, web } from "../../support/listed-scene.ts";
import { kinds, type Live, messageOf, type Platform, patience } from "../../support/platform.ts";

export function unmanagedFieldCases(platform: () => Platform) {
  test.for([
    ["give-up", 0, 0],
    ["an autoscaler", 0, 0],
    ["give-up", 3, 3],
    ["neither", 0, 2],
  ] as const)(
    "under %s, the kind's own zero follows the input, and replicas scaled to %i end at %i",
    async ([under, value, expected]) => {
      const { admin, kind, create } = await listedScene(platform());
      const annotations = under === "give-up" ? { "slipway/give-up": ".spec.replicas" } : {};
      const order = (replicas: number, image = "web:1") =>
        kind.ready(listing(web({ image }, { annotations, replicas })));
      const replicas = async () => (await kind.child(kinds.deployment, "web"))?.spec.replicas;
      const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
      if (under === "an autoscaler")
        await create("autoscaling/v2", "HorizontalPodAutoscaler", { scaleTargetRef, maxReplicas: 4 });
      await order(0);
      await order(2);
      expect(await replicas()).toBe(2);
      const scale = { ...kind.at(kinds.deployment, "web"), subresource: "scale" };
      await admin.patch(scale, [{ op: "add", path: "/spec/replicas", value }], { fieldManager: "kubectl" });
      await expect.poll(replicas, patience).toBe(expected);
      await order(2, "web:2");
      expect(await replicas()).toBe(expected);
    },
  );

  test("a zero stays in whichever field a custom resource scales, but a default of zero follows the input", async () => {
    const { admin } = platform();
    const spec = { type: "object", properties: { size: { type: "integer" }, spares: { type: "integer", default: 0 } } };
    const schema = { openAPIV3Schema: { type: "object", properties: { spec } } };
    const subresources = { scale: { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" } };
    const versions = [{ name: "v1", served: true, storage: true, schema, subresources }];
    const pool = { group: "pool.example", version: "v1", kind: "App" };
    await admin.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "apps.pool.example" },
      spec: { group: pool.group, scope: "Namespaced", names: { kind: "App", plural: "apps" }, versions },
    });
    const { kind } = await listedScene(platform(), undefined, (text) => text.replaceAll("inner.example", pool.group));
    const metadata = { name: "shop", annotations: { "slipway/give-up": ".spec" } };
    const order = (spec: object) => kind.order(listing({ apiVersion: "pool.example/v1", kind: "App", metadata, spec }));
    const live = async () => (await kind.child(pool))?.spec;
    await order({ size: 2 });
    await expect.poll(live, patience).toEqual({ size: 2, spares: 0 });
    await admin.patch({ ...kind.at(pool, "shop"), subresource: "scale" }, [
      { op: "add", path: "/spec/replicas", value: 0 },
    ]);
    await order({ size: 2, spares: 1 });
    await expect.poll(live, patience).toEqual({ size: 0, spares: 1 });
  });

  test("the fields that stay after a restore without managers are named until they are gone, and defaults are not", async () => {
    const { admin, kind } = await listedScene(platform());
    const same = [
      { apiVersion: "v1", kind: "Secret", metadata: { name: "login" }, stringData: { key: "a-long-password" } },
      { apiVersion: "v1", kind: "Service", metadata: { name: "door" }, spec: { ports: [{ port: 80 }] } },
    ];
    const env = [{ name: "PORT", value: "80" }];
    const debugging = web({ env: [...env, { name: "DEBUG", value: "1" }] }, { annotations: { team: "a" } });
    await kind.ready(listing(...same, debugging, settings("notes", { data: { note: "old" } })));
    const types = [kinds.secret, kinds.service, kinds.configMap, kinds.deployment, kind.kind];
    const backup = await backUp(admin, types, { namespace: kind.namespace });
    const edited = { ...(backup.pop() as Live), spec: listing(...same, web({ env }), settings("notes")) };
    const namespace = await platform().namespace();
    await platform().controller[Symbol.asyncDispose]();
    await restore(admin, [...backup, edited], { namespaces: { [kind.namespace]: namespace } });
    await platform().restart();

    const ref = { ...refOf(edited), namespace };
    await kind.reach(ref, "True Ready", "a restore has lost its manager");
    const named = async () =>
      messageOf(await kind.get(ref))
        .match(/\S+(?= is not rendered)/g)
        ?.sort();
    const ofWeb = ["metadata.annotations.team", 'spec.template.spec.containers[name="web"].env[name="DEBUG"]'];
    expect(await named()).toEqual(["data.note", ...ofWeb]);
    await admin.patch({ ...kinds.configMap, namespace, name: "notes" }, [{ op: "remove", path: "/data/note" }]);
    await expect.poll(named, patience).toEqual(ofWeb);
  });
}
