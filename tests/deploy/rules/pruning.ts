import { deleteSet } from "@slipway/deploy";
import type { JsonObject, KubeClient } from "@slipway/objects";
import { expect } from "vitest";
import { collect, compiled, configMap } from "../deploy-contract.ts";
import { annotated, patched, type ShopTest, secret, workload } from "./shop.ts";

const idle = (name: string): JsonObject => workload(name, { spec: { replicas: 0 } });
const inferred = { isNameImplicit: true };

export function pruning(test: ShopTest): void {
  test.for<[string, JsonObject[], JsonObject[]]>([
    ["a Secret", [secret("registry"), idle("shop")], [secret("registry"), idle("wiki")]],
    ["a cache", [idle("cache"), idle("shop")], [idle("cache"), idle("wiki")]],
  ])("an inferred name does not prune a project with which it shares %s", async ([, first, second], { shop }) => {
    await shop.apply(first, inferred);
    await expect(shop.apply(second, inferred)).rejects.toThrow(/Deployment\/\S+\/shop.*--set shop/);
    expect(shop.writes).toEqual([]);
    expect((await shop.apply(second)).summary).toMatchObject({ created: 1, deleted: 1 });
  });

  test("an inferred name does not prune another environment", async ({ shop }) => {
    const role = {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: shop.namespace },
    };
    await shop.apply([role, secret("db")], inferred);
    const staging = patched(secret("db"), { metadata: { namespace: "default" } });
    await expect(shop.apply([role, staging], inferred)).rejects.toThrow(
      `different objects in namespace ${shop.namespace}`,
    );
  });

  test("an empty input does not empty a set whose name was inferred", async ({ shop }) => {
    await shop.apply([configMap("a")], inferred);
    await expect(shop.apply([], { ...inferred, allowEmpty: true })).rejects.toThrow("--set shop");
  });

  test("an inferred name still prunes in its own project", async ({ shop }) => {
    await shop.apply([idle("web"), idle("worker"), configMap("settings-1")], inferred);
    expect((await shop.apply([idle("web"), idle("worker"), configMap("settings-2")], inferred)).summary).toMatchObject({
      deleted: 1,
    });
    expect((await shop.apply([idle("web"), configMap("settings-2")], inferred)).summary).toMatchObject({ deleted: 1 });
  });

  test("a member that becomes a hook stays, in a manifest and in a program", async ({ shop }) => {
    const hook = annotated(secret("db"), { "helm.sh/hook": "pre-upgrade" });
    await shop.launch([configMap("a"), secret("db")]);
    expect((await shop.launch([configMap("a"), hook])).plan).toEqual(["keep Secret/db"]);
    expect((await shop.launch([{ ...compiled(configMap("a")), hooks: [compiled(hook)] }])).plan).toEqual([
      "keep Secret/db",
    ]);
    expect((await shop.launch([configMap("a")])).plan).toEqual(["delete Secret/db"]);
  });

  test.for([
    configMap("slipway-shop"),
    { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name: "slipway-shop" } },
  ])("a $kind with the name of the set's own is refused", async (object, { shop }) => {
    await expect(shop.apply([object])).rejects.toThrow(`needs this name for its own ${object.kind}`);
  });

  test.for([
    ["Retain", "delete", "its claims (data-db-*) stay"],
    ["Delete", "blocked", "its claims (data-db-*) would be deleted with it"],
  ] as const)("renaming a StatefulSet whose policy is %s", async ([whenDeleted, action, reason], { shop }) => {
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const spec = {
      replicas: 0,
      persistentVolumeClaimRetentionPolicy: { whenDeleted },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
    };
    const named = (name: string): JsonObject[] => [workload(name, { kind: "StatefulSet", spec })];
    await shop.apply(named("db"));
    expect((await shop.plan(named("pg"))).removals).toMatchObject([
      { action, reason: expect.stringContaining(reason) },
    ]);
    const { summary } = await shop.apply(named("pg"), { mayDelete: () => true });
    expect(summary).toMatchObject({ created: 1, deleted: 1, failed: 0 });
  });

  test("a namespace stays while an aggregated API does not answer", async ({ shop }) => {
    const name = `${shop.namespace}-inner`;
    await shop.apply([{ apiVersion: "v1", kind: "Namespace", metadata: { name } }]);
    const kinds: KubeClient["kinds"] = (options) => {
      options?.onUnavailable?.("down.example.com/v1");
      return shop.client.kinds(options);
    };
    const { failures } = await collect(deleteSet({ ...shop.client, kinds }, { set: shop.set }));
    expect(failures.join()).toContain("APIService/v1.down.example.com is unavailable");
    expect(shop.writes).not.toContain(`delete Namespace/${name}`);
  });
}
