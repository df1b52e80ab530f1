import { buildKind } from "@slipway/kinds/build";
import { publishKind, whenServed } from "@slipway/kinds/publish";
import type { KubeClient } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { beforeAll, expect, test } from "vitest";
import { moduleOf, refs } from "../../support/operator-cluster.ts";
import { type Platform, patience, stateOf } from "../../support/platform.ts";

const classOf = (name: string) => ({
  group: "scheduling.k8s.io",
  version: "v1",
  kind: "PriorityClass",
  namespace: "",
  name,
});

/** Deletions of an instance with a cluster-scoped child while no controller runs. */
export function unseenDeletionCases(platform: () => Platform) {
  beforeAll(async () => {
    const module = moduleOf(
      `const wide = add("scheduling.k8s.io/v1", "PriorityClass")(name, { value: 1 });
    if (spec.hasSettings) settings(name).addDependency(wide);`,
      'creates: ["configmaps", { resource: "priorityclasses.scheduling.k8s.io", scope: "Cluster" }],',
    );
    await publishKind(await buildKind(module), platform().admin);
    await whenServed(refs.definition.name, platform().admin, AbortSignal.timeout(patience.timeout));
  });

  async function order(name: string, hasSettings: boolean) {
    const { admin } = platform();
    const metadata = { namespace: "default", name };
    const ref = refOf(
      await admin.create({ apiVersion: "acme.example/v1", kind: "Thing", metadata, spec: { hasSettings } }),
    );
    await expect.poll(async () => stateOf(await admin.get(ref)), patience).toBe("True Ready");
    return ref;
  }

  test.for([
    { propagationPolicy: "Orphan", hasSettings: false, stays: true },
    { propagationPolicy: "Orphan", hasSettings: true, stays: true },
    { propagationPolicy: "Background", hasSettings: false, stays: false },
    { propagationPolicy: "Foreground", hasSettings: false, stays: false },
    { propagationPolicy: "Foreground", hasSettings: true, stays: false },
    { propagationPolicy: "Background", hasSettings: true, stays: false },
  ] as const)(
    "a cluster-scoped child after a deletion that no controller saw: %j",
    async ({ propagationPolicy, hasSettings, stays }) => {
      const { admin, logged } = platform();
      const ref = await order(`${propagationPolicy.toLowerCase()}-${hasSettings}`, hasSettings);
      await platform().controller[Symbol.asyncDispose]();
      await admin.delete(ref, { propagationPolicy });
      await expect
        .poll(async () => (await admin.get(ref))?.metadata.finalizers, patience)
        .toEqual(["slipway/children"]);
      await platform().restart();
      await expect.poll(() => admin.get(ref), patience).toBeUndefined();
      expect((await admin.get(classOf(ref.name))) !== undefined).toBe(stays);
      await expect.poll(() => logged.join().includes(`PriorityClass/${ref.name}`), patience).toBe(stays);
      const anchors = () =>
        admin.list({ group: "apps", version: "v1", kind: "ControllerRevision" }, { namespace: "default" });
      await expect.poll(async () => (await anchors()).items, patience).toEqual([]);
    },
  );

  test("an orphaned child survives a pass over an outdated instance whose anchor is gone", async () => {
    const { admin, site } = platform();
    const ref = await order("outdated", false);
    await platform().controller[Symbol.asyncDispose]();
    await admin.delete(ref, { propagationPolicy: "Orphan" });
    await expect.poll(async () => (await admin.get(ref))?.metadata.finalizers, patience).toEqual(["slipway/children"]);
    const client = await site.asController();
    await platform().restart({
      ...client,
      async *watch(kind, options) {
        for await (const event of client.watch(kind, options))
          if (kind.kind !== "Thing" || ["ADDED", "BOOKMARK"].includes(event.type)) yield event;
      },
    });
    const { writes } = platform().tap;
    await expect.poll(() => writes.join(), patience).toContain("delete ControllerRevision");
    writes.length = 0;
    const { tap } = platform();
    const requests = tap.requests;
    await admin.patch(classOf("outdated"), [{ op: "add", path: "/description", value: "causes a pass" }]);
    await expect.poll(() => tap.requests, patience).toBeGreaterThanOrEqual(requests + 3); // two lists, and the instance
    await order("outdated-later", false); // takes longer than the rest of that pass
    expect(writes).not.toContain("delete PriorityClass/outdated");
    await platform().restart();
  });

  test("a deleted anchor comes back with the next pass", async () => {
    const { admin } = platform();
    const ref = await order("anchored", false);
    const name = `slipway-anchor-${(await admin.get(ref))?.metadata.uid}`;
    const anchor = { group: "apps", version: "v1", kind: "ControllerRevision", namespace: "default", name };
    await admin.delete(anchor);
    await admin.patch(ref, [{ op: "add", path: "/spec/hasSettings", value: true }]);
    await expect.poll(() => admin.get(anchor), patience).toBeDefined();
  });

  test("a search for claims that fails neither holds up a deletion nor hides it", async () => {
    const { admin, site } = platform();
    const ref = await order("searched", true);
    const mark = { op: "add", path: "/metadata/annotations", value: { "slipway/prune": "true" } } as const;
    await admin.patch(refs.settings("searched"), [mark]);
    const failing = (client: KubeClient): KubeClient => {
      const list =
        (verb: "list" | "listMetadata"): KubeClient["list"] =>
        (kind, options) =>
          kind.kind === "PersistentVolumeClaim" ? Promise.reject(new Error("down")) : client[verb](kind, options);
      return {
        ...client,
        as: (user) => failing(client.as(user)),
        list: list("list"),
        listMetadata: list("listMetadata"),
      };
    };
    await platform().restart(failing(await site.asController()));
    await admin.delete(ref);
    await expect.poll(() => admin.get(ref), patience).toBeUndefined();
    const events = await admin.list({ group: "", version: "v1", kind: "Event" }, { namespace: "default" });
    expect(JSON.stringify(events)).toContain("searched, which may hold data (the search for its claims has failed)");
    await platform().restart();
  });

  test("a new controller finishes a deletion that another has begun", async () => {
    const { admin } = platform();
    const ref = await order("begun", true);
    const settings = refs.settings("begun");
    const hold = (value: string[]) => admin.patch(settings, [{ op: "add", path: "/metadata/finalizers", value }]);
    await hold(["example.com/hold"]);
    await admin.delete(ref);
    await expect.poll(async () => (await admin.get(settings))?.metadata.deletionTimestamp, patience).toBeDefined();
    await platform().controller[Symbol.asyncDispose]();
    await hold([]);
    await platform().restart();
    await expect.poll(() => admin.get(ref), patience).toBeUndefined();
    expect(await admin.get(classOf("begun"))).toBeUndefined();
  });
}
