import { startTestCluster } from "@slipway/apiserver/testing";
import type { ChildRecord } from "@slipway/deploy/engine";
import {
  type ApiResource,
  type Compiled,
  createValue,
  formatTime,
  type KubeClient,
  type KubernetesObject,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { SecretValues } from "@slipway/objects/secrets";
import { describe, expect, test } from "vitest";
import { createPassContext, type PassContext } from "../../../../packages/kinds/src/instances/context.ts";
import { findingOfRefusal } from "../../../../packages/kinds/src/instances/status/refusals.ts";
import { runPassSteps } from "../../../../packages/kinds/src/instances/steps.ts";
import { indexChildren } from "../../../../packages/kinds/src/record/children.ts";

interface Given extends Pick<PassContext, "parent" | "cached" | "reader"> {
  /** @default nothing has changed */
  readonly by?: "tenant" | "revision";
  readonly concurrency?: number;
  readonly recorded: readonly ChildRecord[];
  readonly kinds: readonly ApiResource[];
  readonly host?: PassContext["host"];
  readonly onWritten?: (child: KubernetesObject) => void;
}

/** Runs the steps of one pass, with the cache and the record that the test gives in place of a running kind's. */
async function runPass(children: readonly Compiled[], client: KubeClient, { kinds, onWritten, by, ...given }: Given) {
  const kind = {
    options: { client, childClient: client, host: { now: () => new Date() }, signal: new AbortController().signal },
    state: { kinds, definition: { metadata: {}, spec: { creates: [], rollout: { pruneLimit: 1 } } } },
    children: { of: () => given.cached, packedOf: () => given.cached, wrote: onWritten ?? (() => {}) },
  };
  const request = { ...given, secrets: new SecretValues(), revision: { name: "first", code: {} } };
  const rendered = { children, reads: [], extent: "whole" };
  const context = createPassContext(request as never, rendered as never, kind as never, given);
  const cause = { ...context.cause, by: new Set(by && [by]), isFirst: false };
  const { done } = await runPassSteps({ ...context, ...given, cause, recorded: indexChildren(given.recorded) });
  const refusal = findingOfRefusal({ problems: done?.problems ?? [] }, context);
  return { ...done, refusal, children: done?.record.children as ChildRecord[] | undefined };
}

test("a deadline that was missed before the last write does not fail that write", async () => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const metadata = { namespace: "default", name: "web" };
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web" }] } };
  const spec = { progressDeadlineSeconds: 60, selector: { matchLabels: labels }, template };
  const value = createValue({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec });
  const object = await client.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
  const options = { parent: { object, labels, fieldManager: "test" }, recorded: [], cached: [], reader: client };
  const pass = async (nowMs: number) => {
    const host = { now: () => new Date(nowMs), random: () => 0, sleep: async () => {} };
    const compiled = [{ value, instance: "", component: "", transformer: "" }];
    const { waitingFor } = await runPass(compiled, client, {
      ...options,
      kinds: await client.kinds(),
      host,
    });
    return waitingFor?.hasFailed;
  };
  await pass(0);
  const ref = { group: "apps", version: "v1", kind: "Deployment", ...metadata };
  const writtenMs = Date.parse(((await client.get(ref)) as KubernetesObject).metadata.creationTimestamp ?? "");
  const failAt = (ms: number) => {
    const lastUpdateTime = formatTime(new Date(ms));
    const conditions = [{ type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded", lastUpdateTime }];
    return client.patch({ ...ref, subresource: "status" }, [
      { op: "add", path: "/status", value: { observedGeneration: 1, conditions } },
    ]);
  };

  await failAt(writtenMs - 5_000);
  expect(await pass(writtenMs + 10_000)).toBe(false);
  expect(await pass(writtenMs + 70_000)).toBe(true);
  await failAt(writtenMs + 5_000);
  expect(await pass(writtenMs + 10_000)).toBe(true);
});

test.for([
  { volumeBindingMode: "WaitForFirstConsumer", waits: false },
  { volumeBindingMode: "Immediate", waits: true },
])("a ready instance waits for an unused claim with $volumeBindingMode: $waits", async ({ waits, ...mode }) => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const disks = { metadata: { name: "disks" }, provisioner: "acme.example/disks", ...mode };
  await client.create({ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", ...disks });
  const metadata = { namespace: "default", name: "dumps" };
  const status = { conditions: [{ type: "Ready", status: "True" }] };
  const object = { ...(await client.create({ apiVersion: "v1", kind: "ConfigMap", metadata })), status };
  const parent = { object, labels: { app: "web" }, fieldManager: "test" };
  const resources = { requests: { storage: "1Gi" } };
  const spec = { storageClassName: "disks", accessModes: ["ReadWriteOnce"], resources };
  const value = createValue({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec });
  const compiled = [{ value, instance: "", component: "", transformer: "" }];
  const options = { parent, recorded: [], cached: [], reader: client, kinds: await client.kinds() };
  const { waitingFor } = await runPass(compiled, client, options);
  expect(waitingFor?.message).toEqual(waits ? expect.stringContaining("not Bound") : undefined);
});

test("a Job that has completed and is gone gets no new run while another child's name is taken", async () => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const metadata = { namespace: "default", name: "web" };
  const taken = { apiVersion: "v1", kind: "ConfigMap", metadata };
  const parent = { object: await client.create(taken), labels: { app: "web" }, fieldManager: "test" };
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "migrate", image: "migrate:2" }] } };
  const job = { apiVersion: "batch/v1", kind: "Job", metadata, spec: { template } };
  const compiled = [taken, job].map((each) => ({
    value: createValue(each),
    instance: "",
    component: "",
    transformer: "",
  }));
  const recorded = [{ apiVersion: "batch/v1", kind: "Job", ...metadata, jobSpec: "of migrate:1", isComplete: true }];
  const options = { parent, recorded, cached: [], reader: client, kinds: await client.kinds() };
  expect((await runPass(compiled, client, { ...options, by: "revision" })).refusal?.reason).toBe("NotOwned");
  expect((await client.list({ group: "batch", version: "v1", kind: "Job" })).items).toEqual([]);
});

test("refused children are named in the same order, whichever answer comes first", async () => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const settings = (name: string) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace: "default", name },
  });
  const parent = { object: await client.create(settings("parent")), labels: { app: "web" }, fieldManager: "test" };
  const options = { parent, recorded: [], cached: [], reader: client, kinds: await client.kinds() };
  const compiled = ["a", "b"].map((name) => ({
    value: createValue({ ...settings(name), data: { "no key": "" } }),
    instance: "",
    component: "",
    transformer: "",
  }));
  const messageIfFirst = async (name: string) => {
    let answered = () => {};
    const first = new Promise<void>((resolve) => (answered = resolve));
    const apply: typeof client.apply = async (object, how) => {
      if (object.metadata.name !== name) await first;
      return client.apply(object, how).finally(answered);
    };
    return (await runPass(compiled, { ...client, apply }, options)).refusal?.message;
  };
  expect(await messageIfFirst("a")).toMatch(/default\/a.*default\/b/s);
  expect(await messageIfFirst("b")).toBe(await messageIfFirst("a"));
});

test.for([
  { apiVersion: "v1", kind: "ConfigMap", path: "data" },
  { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", path: "annotations" },
])("$path of a $kind return after a pass whose record was lost", async ({ path, ...type }) => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const metadata = { namespace: "default", name: "web" };
  const object = await client.create({ apiVersion: "v1", kind: "Secret", metadata });
  const parent = { object, labels: { app: "web" }, fieldManager: "test" };
  const options = { parent, reader: client, kinds: await client.kinds(), by: "tenant" } as const;
  let cached: KubernetesObject[] = [];
  const pass = async (release: string, recorded: readonly ChildRecord[] = []) => {
    const rest =
      path === "data"
        ? { metadata, data: { release } }
        : { metadata: { ...metadata, annotations: { release } }, spec: { podSelector: {} } };
    const compiled = [{ value: createValue({ ...type, ...rest }), instance: "", component: "", transformer: "" }];
    const onWritten = (written: KubernetesObject) => (cached = [written]);
    return (await runPass(compiled, client, { ...options, recorded, cached, onWritten })).children;
  };
  const recorded = await pass("one");
  await pass("two", recorded);
  await pass("one", recorded);
  expect(JSON.stringify(cached)).toContain('"release":"one"');
});

describe("with a cache that lags", () => {
  const metadata = { namespace: "default", name: "web" };
  const labels = { app: "web" };
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata };

  /** Applies `first`. The passes that follow see the children as they were then, unless they are given others. */
  async function start(client: KubeClient, first: object) {
    const object = await client.create({ ...settings, metadata: { ...metadata, name: "parent" } });
    const options = { parent: { object, labels, fieldManager: "test" }, reader: client, kinds: await client.kinds() };
    const compile = (bodies: object[]) =>
      bodies.map((body) => ({ value: createValue(body as never), instance: "", component: "", transformer: "" }));
    const written: KubernetesObject[] = [];
    const onWritten = (child: KubernetesObject) => void written.push(child);
    const initial = { ...options, by: "tenant", recorded: [], cached: [], onWritten } as const;
    const { children: recorded = [] } = await runPass(compile([first]), client, initial);
    const pass = (bodies: object[], cached = written) =>
      runPass(compile(bodies), client, { ...options, by: "tenant", recorded, cached });
    return { pass, ref: refOf(written[0] as KubernetesObject) };
  }

  test("a child whose change has landed unnoticed is not judged by its former state", async () => {
    await using cluster = await startTestCluster({ namespaces: ["default"] });
    const { client } = cluster;
    const deployment = (image: string) => {
      const template = { metadata: { labels }, spec: { containers: [{ name: "web", image }] } };
      const spec = { selector: { matchLabels: labels }, template };
      return { apiVersion: "apps/v1", kind: "Deployment", metadata, spec };
    };
    const { pass, ref } = await start(client, deployment("web:1"));
    const conditions = [
      { type: "Available", status: "True" },
      { type: "Progressing", status: "True", reason: "NewReplicaSetAvailable" },
    ];
    const counts = { replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1 };
    const ready = await client.patch({ ...ref, subresource: "status" }, [
      { op: "add", path: "/status", value: { observedGeneration: 1, ...counts, conditions } },
    ]);
    expect((await pass([deployment("web:1")], [ready])).waitingFor).toBeUndefined();
    await pass([deployment("web:2")], [ready]);
    expect((await pass([deployment("web:2")], [ready])).waitingFor?.message).toContain("generation is 2");
  });

  test.for([
    ["has just been marked to be kept", {}, { "helm.sh/resource-policy": "keep" }, true],
    ["has just lost the consent to prune it", { "slipway/prune": "true" }, {}, true],
    ["has changed in another way", {}, { note: "edited" }, false],
  ] as const)("a dropped child that %s", async ([, before, after, stays]) => {
    await using cluster = await startTestCluster({ namespaces: ["default"] });
    const { client } = cluster;
    const { pass, ref } = await start(client, { ...settings, metadata: { ...metadata, annotations: before } });
    await client.patch(ref, [{ op: "add", path: "/metadata/annotations", value: after }]);
    await pass([]);
    expect((await client.get(ref)) !== undefined).toBe(stays);
  });

  test("dropped children are read again with no more requests at once than the pass may make", async () => {
    await using cluster = await startTestCluster({ namespaces: ["default"] });
    const { client } = cluster;
    const parent = { object: await client.create(settings), labels, fieldManager: "test" };
    const options = { parent, reader: client, kinds: await client.kinds(), by: "tenant", concurrency: 2 } as const;
    const compiled = ["a", "b", "c", "d"].map((name) => ({
      value: createValue({ ...settings, metadata: { ...metadata, name } }),
      instance: "",
      component: "",
      transformer: "",
    }));
    const cached: KubernetesObject[] = [];
    const onWritten = (child: KubernetesObject) => void cached.push(child);
    const first = await runPass(compiled, client, { ...options, recorded: [], cached: [], onWritten });
    let [open, most] = [0, 0];
    const get: KubeClient["get"] = (ref, how) => {
      most = Math.max(most, ++open);
      return client.get(ref, how).finally(() => open--);
    };
    const last = await runPass([], { ...client, get }, { ...options, recorded: first.children ?? [], cached });
    expect([last.children, most]).toEqual([[], 2]);
  });

  test("a recreation spares somebody else's object that has taken the child's place", async () => {
    await using cluster = await startTestCluster({ namespaces: ["default"] });
    const { client } = cluster;
    const annotations = { "slipway/replace-on-change": "true" };
    const job = (image: string) => {
      const template = { spec: { restartPolicy: "Never", containers: [{ name: "migrate", image }] } };
      return { apiVersion: "batch/v1", kind: "Job", metadata, spec: { template } };
    };
    const own = (image: string) => ({ ...job(image), metadata: { ...metadata, annotations } });
    const { pass, ref } = await start(client, own("first"));
    await client.delete(ref, { propagationPolicy: "Background" });
    const theirs = await client.create(job("theirs"));
    await expect(pass([own("second")])).rejects.toThrow("has been replaced");
    expect((await client.get(ref))?.metadata).toMatchObject({ uid: theirs.metadata.uid });
    expect((await client.get(ref))?.metadata.deletionTimestamp).toBeUndefined();
    expect((await pass([own("second")], [])).refusal?.reason).toBe("NotOwned");
  });
});

test("a Job that admission has rewritten takes a label in place, and is replaced only for another spec", async () => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const apply: KubeClient["apply"] = async (object, how) => {
    const mirrored = JSON.parse(JSON.stringify(object).replace('"image":"', '"image":"mirror/'));
    return cluster.client.apply((await cluster.client.get(refOf(object))) ? object : mirrored, how);
  };
  const client = { ...cluster.client, apply };
  const place = { namespace: "default", name: "web" };
  const object = await client.create({ apiVersion: "v1", kind: "Secret", metadata: place });
  const options = {
    parent: { object, labels: { app: "web" }, fieldManager: "test" },
    recorded: [],
    cached: [],
    reader: client,
    kinds: await client.kinds(),
  };
  const pass = async (team: string, image: string) => {
    const metadata = { ...place, labels: { team }, annotations: { "slipway/replace-on-change": "true" } };
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "a", image }] } };
    const job = { apiVersion: "batch/v1", kind: "Job", metadata, spec: { template } };
    const compiled = [{ value: createValue(job), instance: "", component: "", transformer: "" }];
    const { waitingFor } = await runPass(compiled, client, { ...options, by: "tenant" });
    return { ...(await client.get(refOf(job)))?.metadata, message: waitingFor?.message };
  };
  const { uid } = await pass("a", "job:1");
  for (const team of ["b", "c"]) expect(await pass(team, "job:1")).toMatchObject({ uid, labels: { team } });
  expect((await pass("c", "job:2")).message).toContain("the old one is being deleted");
});

test("a child is not replaced once its instance is gone, because it may be an orphan", async () => {
  await using cluster = await startTestCluster({ namespaces: ["default"] });
  const { client } = cluster;
  const metadata = { namespace: "default", name: "web", annotations: { "slipway/replace-on-change": "true" } };
  const object = await client.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
  const parent = { object, labels: { app: "web" }, fieldManager: "test" };
  const options = { parent, recorded: [], cached: [], reader: client, kinds: await client.kinds() };
  const secret = { apiVersion: "v1", kind: "Secret", metadata };
  const pass = (type: string) => {
    const compiled = [{ value: createValue({ ...secret, type }), instance: "", component: "", transformer: "" }];
    return runPass(compiled, client, { ...options, by: "revision" });
  };
  await pass("first");
  await client.delete(refOf(object));
  await expect(pass("second")).rejects.toThrow("has been deleted");
  expect((await client.get(refOf(secret)))?.type).toBe("first");
});
