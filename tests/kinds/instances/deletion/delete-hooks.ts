import { explainObject } from "@slipway/applications/explain";
import type { JsonObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { hookScene } from "../../support/hook-scene.ts";
import { kinds, type Platform, patience } from "../../support/platform.ts";
import { secondOwnerCases } from "./second-owner.ts";

const dump = { on: "pre-delete" };
const clean = { on: "post-delete" };

/** The hooks that run when an instance is deleted. */
export function deleteHookCases(platform: () => Platform) {
  secondOwnerCases(platform);

  test("nothing goes before pre-delete, and post-delete has what it names and what it has observed", async () => {
    const { admin, kind, ref, ran, resume } = await hookScene(platform());
    await kind.ready({
      hooks: { dump: { ...dump, waits: true }, clean: { ...clean, waits: true, usesSettings: true, observes: true } },
    });
    const main = await kind.child(kinds.configMap, "shop-main");
    await admin.delete(ref);
    await kind.reach(ref, "False Deleting", "pre-delete hook");
    expect(await kind.names(kinds.configMap)).toEqual(["shop-main", "shop-settings"]);
    await resume("dump");
    const [, job] = await ran("dump", "clean");
    expect(job?.spec.template.spec.containers[0].env).toEqual([{ name: "UID", value: main?.metadata.uid }]);
    expect(await kind.names(kinds.configMap)).toEqual(["shop-settings"]);
    await platform().restart();
    await resume("clean");
    await kind.gone(ref);
    expect([await kind.names(kinds.configMap), await kind.names(kinds.job)]).toEqual([[], []]);
  });

  test.for([
    { spec: { hooks: { dump: { ...dump, fails: true } } }, reason: "ApplyFailed" },
    { spec: { throws: true }, reason: "RenderFailed" },
  ])("a deletion that meets $reason keeps the children until it is told to skip", async ({ spec, reason }) => {
    const { admin, kind, ref, ask, note, warnings } = await hookScene(platform());
    await kind.ready({ hooks: { dump } });
    await kind.order(spec);
    await admin.delete(ref);
    const command = `kubectl annotate app.${kind.kind.group} shop -n ${kind.namespace} slipway/hook=skip`;
    await kind.reach(ref, `False ${reason}, stalled`, command);
    expect(await note()).toBe("1");
    await ask("skip");
    await kind.gone(ref);
    expect(await warnings()).toContain("a user has asked");
  });

  test.for([
    { propagationPolicy: "Orphan", isStopped: true, runs: [] },
    { propagationPolicy: "Orphan", isStopped: false, runs: [] },
    { propagationPolicy: "Orphan", isStopped: true, isEmpty: true, runs: [] },
    { propagationPolicy: "Background", isStopped: true, isEmpty: true, runs: ["dump", "clean"] },
    { propagationPolicy: "Foreground", isStopped: true, runs: ["dump", "clean"] },
    { propagationPolicy: "Foreground", isStopped: false, runs: ["dump", "clean"] },
    { propagationPolicy: "Foreground", isStopped: true, isEmpty: true, runs: ["dump", "clean"] },
  ] as const)("the hooks of a deletion: %j", async ({ propagationPolicy, isStopped, runs, ...spec }) => {
    const { admin, kind, ref, ran, warnings, note } = await hookScene(platform());
    await kind.ready({ ...spec, hooks: { dump, clean } });
    if (isStopped) await platform().controller[Symbol.asyncDispose]();
    await admin.delete(ref, { propagationPolicy });
    if (isStopped) {
      await expect.poll(async () => (await admin.get(ref))?.metadata.finalizers, patience).toHaveLength(2);
      await platform().restart();
    }
    await kind.gone(ref);
    await ran(...runs);
    expect(await warnings()).toBe("");
    expect((await kind.list(kinds.configMap)).flatMap(({ metadata }) => metadata.ownerReferences ?? [])).toEqual([]);
    expect(await kind.names(kinds.revision)).toEqual([]);
    expect((await note()) !== undefined).toBe(propagationPolicy === "Orphan" && !("isEmpty" in spec));
  });

  test("a backup that waits names the children that were deleted by hand", async () => {
    const { admin, kind, ref } = await hookScene(platform());
    await admin.delete(refOf(await kind.ready({ hooks: { dump: { ...dump, waits: true } } })));
    await kind.reach(ref, "False Deleting", "pre-delete hook");
    await admin.delete(kind.at(kinds.configMap, "shop-main"));
    await kind.reach(ref, "False Deleting", `during a deletion: ConfigMap/${kind.namespace}/shop-main`);
  });

  test("a failed backup takes a fix from the stable revision, but neither its children nor its lack of a backup", async () => {
    const { admin, kind, ref, ran, resume, note } = await hookScene(platform());
    const publish = async (config: JsonObject) => kind.reach(await kind.republish({ config }), "True Ready");
    await publish({ hooks: { dump: { ...dump, fails: true } } });
    await admin.delete(refOf(await kind.ready()));
    await kind.reach(ref, "False ApplyFailed, stalled");
    await publish({ hooks: {} });
    await admin.delete(kind.at(kinds.job, "shop-dump"), { propagationPolicy: "Background" });
    await ran("dump", "dump");
    const { status } = await publish({ hooks: { dump: { ...dump, waits: true } }, release: "2" });
    await ran("dump");
    await platform().restart();
    expect((await kind.reach(ref, "False Deleting", "pre-delete hook")).status.revision).toBe(status.revision);
    expect((await kind.child(kinds.configMap, "shop-main"))?.data.release).toBe("1");
    await resume("dump");
    await kind.gone(ref);
    await ran();
    expect(await note()).toBeUndefined();
  });

  test("a backup whose pod cannot start takes a fix too", async () => {
    const { admin, kind, ref, ran, warnings } = await hookScene(platform());
    await kind.reach(
      await kind.republish({ config: { hooks: { dump: { ...dump, cannotStart: true } } } }),
      "True Ready",
    );
    await admin.delete(refOf(await kind.ready()));
    await ran("dump");
    await kind.republish({ config: { hooks: { dump } } });
    await kind.gone(ref);
    await ran("dump");
    expect(await warnings()).toBe("");
  });

  test("an invalid backup is reported while the instance lives", async () => {
    const { kind } = await hookScene(platform());
    const ref = await kind.order({ hooks: { dump: { ...dump, ttl: -1 } } });
    await kind.reach(ref, "False ApplyFailed, stalled", "the pre-delete hook cannot start");
    await kind.ready({ hooks: { dump } });
  });

  test("an instance that never got a child goes without a backup", async () => {
    const { admin, kind, ref, ran, warnings } = await hookScene(platform());
    await kind.order({ hooks: { dump, clean, prepare: { on: "pre-install", waits: true } } });
    await ran("prepare");
    await admin.delete(ref);
    await kind.gone(ref);
    await ran("clean");
    expect(await warnings()).toContain("it was never installed");
  });

  test("a request to skip from before the deletion does not cost the backup", async () => {
    const { admin, kind, ref, ran, ask, set } = await hookScene(platform());
    await kind.ready({ hooks: { dump } });
    await set(ref, "/metadata/annotations/slipway~1paused", "true");
    await ask("skip");
    await admin.delete(ref, { propagationPolicy: "Foreground" });
    await kind.gone(ref);
    await ran("dump");
  });

  test("a custom backup counts only once its operator has reported on this very run", async () => {
    const group = "backups.example";
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    const versions = [{ name: "v1", served: true, storage: true, schema }];
    await platform().admin.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `apps.${group}` },
      spec: { group, scope: "Namespaced", names: { kind: "App", plural: "apps" }, versions },
    });
    const { admin, kind, ref, set, note } = await hookScene(platform(), group);
    const spec = { backup: { "helm.sh/hook": "pre-delete", "helm.sh/resource-policy": "keep" } };
    await kind.ready(spec);
    await admin.delete(ref);
    await kind.reach(ref, "False Deleting", "no operator has reported on it");
    const backup = kind.at({ group, version: "v1", kind: "App" }, "shop-backup");
    await set(backup, "/status", { conditions: [{ type: "Ready", status: "True" }] });
    await kind.gone(ref);

    await kind.ready(spec);
    await admin.delete(ref);
    await kind.reach(ref, "False ApplyFailed, stalled", "is kept from an earlier run");
    expect(await note()).toBe("1");
  });

  test.for(["Background", "Foreground"] as const)(
    "a nested backup runs before anything above it goes: %s",
    async (propagationPolicy) => {
      const inner = await hookScene(platform());
      const middle = await hookScene(platform(), inner.kind.kind.group);
      const { admin, kind, ref, ran, resume, warnings } = await hookScene(platform(), middle.kind.kind.group);
      await kind.ready({ depth: 2, hooks: { dump: { ...dump, waits: true } } });
      await admin.delete(ref, { propagationPolicy });
      await ran("inner-inner-dump");
      expect(await kind.names(kinds.configMap)).toHaveLength(6);
      await resume("inner-inner-dump");
      await kind.gone(ref);
      expect([await kind.names(kinds.configMap), await warnings()]).toEqual([[], ""]);
    },
  );

  test("the outer instance and its explanation say how to skip the failed backup of a nested one", async () => {
    const inner = await hookScene(platform());
    const { admin, kind, ref } = await hookScene(platform(), inner.kind.kind.group);
    await kind.ready({ depth: 1, hooks: { dump: { ...dump, fails: true } } });
    await admin.delete(ref);
    const outer = await kind.reach(ref, "False Waiting, stalled", "slipway/hook=skip");
    const [cause] = (await explainObject(outer, admin, new AbortController().signal)).causes;
    expect(cause?.message).toContain("slipway/hook=skip");
    await admin.patch(cause ?? ref, [{ op: "add", path: "/metadata/annotations/slipway~1hook", value: "skip" }]);
    await kind.gone(ref);
  });

  test("a terminating namespace skips the hooks, and says so outside of it", async () => {
    const { admin, kind, ref, warnings } = await hookScene(platform());
    await kind.ready({ hooks: { dump, clean } });
    await admin.delete({ group: "", version: "v1", kind: "Namespace", namespace: "", name: kind.namespace });
    await kind.gone(ref);
    const fact = `${kind.namespace}/shop, because its namespace is being deleted`;
    expect(await warnings("default")).toContain(fact);
    expect(platform().logged.join()).toContain(fact);
  });

  test("a kind that has lost its rights skips the hooks after a while", async () => {
    const { admin, kind, ref, warnings } = await hookScene(platform());
    await kind.ready({ hooks: { dump: { ...dump, waits: true } } });
    const name = `slipway:kind:${kind.ref.name}`;
    await kind.revoke({
      group: "rbac.authorization.k8s.io",
      version: "v1",
      kind: "ClusterRoleBinding",
      namespace: "",
      name,
    });
    await admin.delete(ref);
    await kind.reach(ref, "False Deleting", "forbidden");
    platform().clock.advance(31_000);
    await kind.gone(ref);
    expect(await warnings()).toContain("the kind has lost its rights");
  });
}
