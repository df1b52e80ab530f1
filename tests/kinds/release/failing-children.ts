/** What a rollout learns from pods, dependencies and the conditions of an operator, which the tests play. */

import { type KindDefinition, previewKind, undoRollout } from "@slipway/kinds/controller";
import { type JsonObject, objectsAt, textAt } from "@slipway/objects";
import { beforeAll, expect, test } from "vitest";
import { kinds, type Live, type Platform, type PublishedKind, patience } from "../support/platform.ts";

const archives = { group: "operator.example", version: "v1", kind: "Archive" };
const up = { type: "Ready", status: "True" };
const down = { type: "Ready", status: "False", message: "starting" };
const failing = { type: "Uploading", status: "False", reason: "UploadFailed", message: "no such bucket" };

export function evidenceCases(platform: () => Platform): void {
  beforeAll(async () => {
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    await platform().admin.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "archives.operator.example" },
      spec: {
        group: archives.group,
        scope: "Namespaced",
        names: { kind: "Archive", plural: "archives" },
        versions: [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }],
      },
    });
  });

  const bucketOf = async (kind: PublishedKind, name: string) =>
    textAt(await kind.child(archives, name), "spec", "bucket");
  async function memoryOf(kind: PublishedKind): Promise<string> {
    const [server] = objectsAt(await kind.child(kinds.statefulSet, "a"), "spec", "template", "spec", "containers");
    return textAt(server, "resources", "limits", "memory");
  }

  /** Reports on an archive once it has the bucket. */
  async function report(kind: PublishedKind, name: string, bucket: string, ...conditions: JsonObject[]) {
    await expect.poll(() => bucketOf(kind, name), patience).toBe(bucket);
    const value = { observedGeneration: (await kind.child(archives, name))?.metadata.generation, conditions };
    return platform().admin.patch({ ...kind.at(archives, name), subresource: "status" }, [
      { op: "add", path: "/status", value },
    ]);
  }

  async function running(kind: PublishedKind, name: string, ...conditions: JsonObject[]) {
    const ref = await kind.order({}, name);
    await report(kind, name, "first", up, ...conditions);
    await kind.reach(ref, "True Ready");
    return ref;
  }

  async function preview(kind: PublishedKind, config: JsonObject) {
    return (await previewKind(kind.with({ config }) as KindDefinition, platform().admin, platform().renderer))
      .moving[0];
  }

  test("a condition that a revision has made fail holds the wave and the fix's, but one that failed before does not", async () => {
    const kind = await platform().publish("archived");
    const [, second] = [await running(kind, "a", failing), await running(kind, "b"), await running(kind, "c")];
    await kind.republish({ config: { bucket: "wrong" }, rollout: { maxWave: 1 } });
    await report(kind, "a", "wrong", up, failing);
    await report(kind, "b", "wrong", up, failing);
    await kind.reach(second, "True Ready", "reports Uploading=False: UploadFailed: no such bucket");
    await kind.reach(kind.ref, "False RollingOut", /wave 2.*no such bucket/);
    const statistics = platform()
      .controller.statistics()
      .find(({ definition }) => definition === kind.ref.name);
    expect(statistics?.problems?.named).toMatchObject([{ name: "a", reason: "UploadFailed" }, { name: "b" }]);
    platform().clock.advance(601_000);
    await platform().restart();
    await kind.reach(kind.ref, "False RolloutStopped, stalled", /\/b: ConditionFailing.*no such bucket/);

    await kind.republish({ config: { bucket: "right" } });
    await report(kind, "b", "right", up, { ...failing, message: "still none" });
    await kind.reach(kind.ref, "False RollingOut", "still none");
    expect([await bucketOf(kind, "a"), await bucketOf(kind, "c")]).toEqual(["wrong", "first"]);
    await report(kind, "b", "right", up);
    await expect.poll(() => bucketOf(kind, "a"), patience).toBe("right");
  });

  test("a dependency holds through an unchanged child, but holds up neither a fix nor an undo", async () => {
    const kind = await platform().publish("archived");
    const ref = await running(kind, "a");
    await kind.republish({ config: { bucket: "wrong", memory: "300Mi" } });
    await report(kind, "a", "wrong", down);
    await kind.reach(ref, "False Waiting", "starting");
    expect(await memoryOf(kind)).toBe("256Mi");
    await kind.republish({ config: { memory: "400Mi" } });
    await expect.poll(() => memoryOf(kind), patience).toBe("400Mi");
    await expect
      .poll(async () => undoRollout((await kind.get(kind.ref)) as Live, platform().admin), patience)
      .toBeDefined();
    await expect.poll(() => memoryOf(kind), patience).toBe("256Mi");
  });

  test("only a refusal of pods that the revision brings about rejects it", async () => {
    const kind = await platform().publish("archived");
    await kind.ready({ hasArchive: false }, "a");
    const metadata = { namespace: kind.namespace, name: "tenant" };
    const set = (type: string, spec: JsonObject) =>
      platform().admin.apply({ apiVersion: "v1", kind: type, metadata, spec }, { fieldManager: "test", force: true });
    const refusalOf = async (config: JsonObject) => (await preview(kind, config))?.failure?.message;
    await set("ResourceQuota", { hard: { pods: "1" } });
    await set("LimitRange", { limits: [{ type: "Container", max: { memory: "512Mi" } }] });
    await expect.poll(() => refusalOf({ memory: "1Gi", account: "next" }), patience).toContain("maximum memory");
    expect(await refusalOf({ memory: "384Mi", account: "next", hookAccount: "a-next" })).toBeUndefined();
    expect(await refusalOf({ memory: "384Mi", hookAccount: "nobody" })).toMatch(/^Job.*"nobody" not found/);
    await kind.reach(
      await kind.republish({ config: { memory: "1Gi" } }),
      "False RevisionRejected, stalled",
      "maximum memory",
    );
    expect(await memoryOf(kind)).toBe("256Mi");
    await set("LimitRange", { limits: [{ type: "Container", max: { memory: "128Mi" } }] });
    await expect.poll(() => refusalOf({ memory: "768Mi" }), patience).toBeUndefined();
  });

  test("the plan and the instance name pods that keep the old template", async () => {
    const kind = await platform().publish("archived");
    await kind.ready({ hasArchive: false }, "a");
    const config = { memory: "300Mi", strategy: "OnDelete" };
    expect(await preview(kind, config)).toMatchObject({
      changes: [{ restarts: false }],
      warnings: [expect.stringContaining("OnDelete")],
    });
    await kind.republish({ config });
    await kind.reach(kind.at(kind.kind, "a"), "True Ready", "1 of 1 pods keep the old template");
    await platform().admin.delete(kind.at(kinds.pod, "a-0"));
    await kind.reach(kind.at(kind.kind, "a"), "True Ready", /^All children are ready$/);
  });

  test("an instance names the trouble of a pod below an operator's Deployment", async () => {
    const kind = await platform().publish("archived");
    const ref = await kind.order({}, "a");
    const {
      apiVersion,
      metadata: { uid = "" },
    } = await report(kind, "a", "first", down);
    const metadata = { labels: { app: "uploader" }, annotations: { "slipway/failure": "ImagePullBackOff" } };
    await platform().admin.create({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: {
        namespace: kind.namespace,
        name: "uploader",
        ownerReferences: [{ apiVersion, kind: "Archive", name: "a", uid }],
      },
      spec: {
        selector: { matchLabels: metadata.labels },
        template: { metadata, spec: { containers: [{ name: "main", image: "none" }] } },
      },
    });
    await kind.reach(ref, "False Waiting", /uploader-.*ImagePull/);
    await report(kind, "a", "first", up);
    await kind.reach(ref, "True Ready", /uploader-.*ImagePull/);
  });

  test("a claim that waits for its first pod is ready for the children that depend on it too", async () => {
    const kind = await platform().publish("archived");
    const late = { provisioner: "disks.example", volumeBindingMode: "WaitForFirstConsumer" };
    await platform().admin.create({
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "late" },
      ...late,
    });
    await kind.ready({ hasArchive: false, lateClass: "late" }, "a");
    expect(await memoryOf(kind)).toBe("256Mi");
  });
}
