import { buildKind } from "@slipway/kinds/build";
import { publishKind, whenServed } from "@slipway/kinds/publish";
import { refOf } from "@slipway/objects/cluster";
import { beforeAll, expect, test } from "vitest";
import { moduleOf, refs } from "./operator-cluster.ts";
import { type Platform, patience, stateOf } from "./platform.ts";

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
