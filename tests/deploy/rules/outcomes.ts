import { deploy, readStatus } from "@slipway/deploy";
import type { KubeClient } from "@slipway/objects";
import { expect } from "vitest";
import { compiled, configMap } from "../deploy-contract.ts";
import { fastHost } from "../fast-host.ts";
import { brokenImage, job, type ShopTest, workload } from "./shop.ts";

const brief = { ttlSecondsAfterFinished: 0 };
const soon = { timeout: 60_000 };
const again = { recreates: () => true };

export function outcomes(test: ShopTest): void {
  test.for([
    ["exit 1", 1],
    ["exit 0", 0],
  ] as const)(
    "the outcome of `%s` is known although the Job is gone before it is watched",
    async ([script, failed], { shop }) => {
      const migrate = job("migrate", script, brief);
      const list: KubeClient["list"] = async (kind, options) => {
        if (kind.kind === "Job") await expect.poll(() => shop.read(migrate), soon).toBeUndefined();
        return shop.client.list(kind, options);
      };
      const { failures } = await shop.launch([migrate], { host: undefined }, { ...shop.client, list });
      expect(failures).toEqual(Array(failed).fill(expect.stringContaining("Job Failed")));
    },
  );

  test("a Job that is deleted while it runs fails the run", async ({ shop }) => {
    const failures: string[] = [];
    for await (const event of deploy([compiled(job("slow", "sleep 9999", brief))], shop.client, { set: shop.set })) {
      if (event.type === "applied") await shop.client.delete(event.ref, { propagationPolicy: "Background" });
      if (event.type === "failed") failures.push(event.message);
    }
    expect(failures.join()).toContain("deleted before it completed");
  });

  test("a completed Job that has expired stays done, until it changes or is asked for", async ({ shop }) => {
    const seed = job("seed", "exit 0", { ttlSecondsAfterFinished: 1 });
    await shop.launch([seed]);
    await expect.poll(() => shop.read(seed), soon).toBeUndefined();
    expect(await readStatus(shop.client, shop.set)).toMatchObject([{ state: "ready" }]);
    expect((await shop.launch([seed])).summary).toMatchObject({ unchanged: 1, failed: 0 });
    expect(shop.writes).toEqual([]);
    for (const plan of [await shop.plan([seed], again), await shop.plan([job("seed", "true", brief)])]) {
      expect(plan.stages).toMatchObject([{ items: [{ action: "create" }] }]);
    }
  });

  test("going back from a broken StatefulSet names the pod that is in the way", async ({ shop }) => {
    const good = workload("db", { kind: "StatefulSet" });
    const status = async (): Promise<string> => JSON.stringify(await readStatus(shop.client, shop.set));
    await shop.launch([good]);
    await shop.apply([workload("db", { kind: "StatefulSet", annotations: brokenImage })]);
    await expect.poll(status, soon).toMatch(/ImagePull/);
    expect(await status()).not.toContain("kubectl delete");
    await shop.apply([good]);
    await expect.poll(status, soon).toContain(`kubectl delete pod db-0 -n ${shop.namespace}`);
    await shop.client.delete(shop.ref("v1", "Pod", "db-0"));
    expect((await shop.launch([good])).failures).toEqual([]);
  });

  test("a failed Job keeps failing the run, and can be run again", async ({ shop }) => {
    const failing = job("migrate", "exit 1");
    await shop.launch([failing]);
    const uid = await shop.read(failing, "metadata", "uid");
    expect((await shop.launch([failing])).failures.join()).toContain("--recreate Job/migrate");
    expect((await shop.launch([failing], { waits: false })).failures.join()).toContain("--recreate Job/migrate");
    expect((await shop.launch([failing], again)).summary).toMatchObject({ changed: 1, failed: 1 });
    expect(await shop.read(failing, "metadata", "uid")).not.toBe(uid);
  });

  test("a rollback is not failed by the deadline of the rollout before it", async ({ shop }) => {
    const release = (annotations = {}) => workload("web", { annotations, spec: { progressDeadlineSeconds: 10 } });
    await shop.launch([configMap("one"), release()], { host: undefined });
    expect(
      (await shop.launch([configMap("two"), release(brokenImage)], { host: undefined })).failures.join(),
    ).toContain("Progress deadline exceeded");
    expect((await shop.launch([configMap("one"), release()], { host: undefined })).summary).toMatchObject({
      changed: 1,
      deleted: 1,
      failed: 0,
    });
  });

  test("a StatefulSet that is updated on delete needs ready pods, but not new ones", async ({ shop }) => {
    const db = (name: string, annotations = {}) =>
      workload(name, {
        kind: "StatefulSet",
        annotations,
        spec: { serviceName: name, updateStrategy: { type: "OnDelete" } },
      });
    await shop.launch([db("good")]);
    expect((await shop.launch([db("good", brokenImage)])).failures).toEqual([]);
    expect((await shop.launch([db("bad", brokenImage)], { timeoutMs: 60_000 })).failures.join()).toContain(
      "bad: timed out",
    );
  });

  test("an explicit time limit holds for a Job that shows no progress", async ({ shop }) => {
    const { now, ...host } = fastHost();
    const startMs = now().getTime();
    const faster = { ...host, now: () => new Date(startMs + (now().getTime() - startMs) * 10) };
    const { summary } = await shop.launch([job("slow", "sleep 9999")], { host: faster, timeoutMs: 1_800_000 });
    expect(summary?.failed).toBe(1);
    expect(summary?.durationMs).toBeGreaterThanOrEqual(1_800_000);
  });
}
