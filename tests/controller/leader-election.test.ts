import { runAsLeader } from "@slipway/controller";
import { expect, test } from "vitest";
import { startTestCluster } from "../../packages/apiserver/src/testing/testing.ts";

test("a leader that is cut off stops before another starts; one that leaves hands over at once", async () => {
  await using cluster = await startTestCluster();
  const log: string[] = [];
  const cutOff = new Set<string>();
  const pass = async (seconds: number): Promise<string[]> => {
    for (let second = 0; second < seconds; second++) {
      cluster.clock.advance(1000);
      await new Promise((resolve) => setTimeout(resolve, 0));
    }
    return log.splice(0);
  };
  const candidate = (identity: string) => {
    const start = () => {
      log.push(`${identity} starts`);
      return { [Symbol.asyncDispose]: async () => void log.push(`${identity} stops`) };
    };
    return runAsLeader(start, {
      identity,
      lease: { namespace: "default", name: "work" },
      host: { ...cluster.clock, logError: () => {} },
      client: {
        ...cluster.client,
        get: (ref) => (cutOff.has(identity) ? Promise.reject(new Error("down")) : cluster.client.get(ref)),
      },
    });
  };
  await using _a = candidate("a");
  await expect.poll(() => log).toEqual(["a starts"]);
  const b = candidate("b");
  expect(await pass(30)).toEqual(["a starts"]);
  cutOff.add("a");
  expect(await pass(11)).toEqual(["a stops"]);
  expect(await pass(10)).toEqual(["b starts"]);
  cutOff.clear();
  expect(await pass(30)).toEqual([]);
  await b[Symbol.asyncDispose]();
  expect(await pass(3)).toEqual(["b stops", "a starts"]);
});

test("a Lease lasts as long as its holder says", async () => {
  await using cluster = await startTestCluster();
  const lease = { namespace: "default", name: "work" };
  const spec = { holderIdentity: "other", leaseDurationSeconds: 137 };
  await cluster.client.create({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: lease, spec });
  let seconds = 0;
  let startedAt: number | undefined;
  const start = () => {
    startedAt = seconds;
    return { [Symbol.asyncDispose]: async () => {} };
  };
  const host = { ...cluster.clock, logError: () => {} };
  await using _ = runAsLeader(start, { identity: "a", lease, host, client: cluster.client });
  for (; seconds < 145; seconds++) {
    await new Promise((resolve) => setTimeout(resolve, 0));
    cluster.clock.advance(1000);
  }
  expect(startedAt).toBeGreaterThanOrEqual(137);
});

test("a slow leader asks for a longer Lease and keeps it, and returns to 15 seconds once it is fast", async () => {
  await using cluster = await startTestCluster();
  const lease = { namespace: "default", name: "work" };
  const log: string[] = [];
  let delayMs = 5_000;
  const candidate = (identity: string, get: typeof cluster.client.get) => {
    const start = () => {
      log.push(`${identity} starts`);
      return { [Symbol.asyncDispose]: async () => void log.push(`${identity} stops`) };
    };
    const host = { ...cluster.clock, logError: () => {} };
    return runAsLeader(start, { identity, lease, host, client: { ...cluster.client, get } });
  };
  const pass = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      cluster.clock.advance(1000);
      await new Promise((resolve) => setTimeout(resolve, 0));
    }
    return (await cluster.client.get({ group: "coordination.k8s.io", version: "v1", kind: "Lease", ...lease }))?.spec;
  };
  await using _a = candidate("a", async (ref) => {
    if (delayMs > 0) await new Promise<void>((resolve) => cluster.clock.after(delayMs, resolve));
    return cluster.client.get(ref);
  });
  await pass(20);
  await using _b = candidate("b", cluster.client.get);
  delayMs = 18_000;
  const slow = await pass(100);
  delayMs = 0;
  expect(await pass(350)).toMatchObject({ leaseDurationSeconds: 15 });
  expect(slow).toMatchObject({ leaseDurationSeconds: 120 });
  expect(log).toEqual(["a starts"]);
});
