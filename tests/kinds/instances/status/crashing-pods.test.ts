import { main } from "@slipway/cli";
import { readTerminations } from "@slipway/deploy/internal";
import { connect } from "@slipway/deploy/node";
import { conditionOf, type JsonObject, type KubernetesObject, numberAt, objectsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { streams } from "../../../support/dev-run.ts";
import { folder, isReady, messageOf, refs, startWith } from "../../support/operator-cluster.ts";

const module = folder.kind(
  "crashing.ts",
  `spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  creates: ["deployments.apps", "statefulsets.apps"], rollout: { progressDeadlineSeconds: 70 },
  render(chart, { name, spec: { kind = "Deployment", replicas = 1, ...container } }) {
    const metadata = { name, labels: { app: name } };
    const containers = [{ name: "web", image: "web", ...container }, { name: "idle", image: "idle", command: ["sleep", "infinity"] }];
    const spec = { replicas, selector: { matchLabels: metadata.labels }, template: { metadata, spec: { containers } } };
    new ApiObject(chart, "pods", { apiVersion: "apps/v1", kind, metadata, spec });
  }`,
);
const pods = { group: "", version: "v1", kind: "Pod" };
const script = (text: string) => ({ command: ["sh", "-c", text] });
const probe = { tcpSocket: { port: 8080 }, periodSeconds: 1 };
const metadata = { namespace: "default", name: "extra" };
const isStalled = (each: KubernetesObject) => conditionOf(each, "Stalled")?.status === "True";

async function slipway({ kubeconfig }: { kubeconfig: string }, ...args: string[]) {
  const { host, stdout, stderr } = streams(folder.path);
  await main(args, { ...host, env: { KUBECONFIG: folder.write("kubeconfig", kubeconfig) } });
  return stdout() + stderr();
}

test.for<[JsonObject, string]>([
  [{ ...script("exit 1"), readinessProbe: probe, kind: "StatefulSet" }, "exit code 1"],
  [script("echo no queue > /dev/termination-log; exit 3"), "exit code 3): no queue"],
  [{ ...script("sleep 999"), livenessProbe: probe }, "Liveness probe failed"],
  [{ ...script("sleep 999"), readinessProbe: probe }, "Readiness probe failed"],
])("an instance with %j says %s", async ([spec, cause]) => {
  await using cluster = await startWith([module], spec);
  expect(isReady(await cluster.says(cause))).toBe(false);
});

test.for(["Deployment", "StatefulSet"])("an instance names the quota that refuses the pods of a %s", async (kind) => {
  await using cluster = await startWith([module], { kind });
  const quota = await cluster.client.create({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata,
    spec: { hard: { pods: "1" } },
  });
  await cluster.reach(refOf(quota), ({ status }) => JSON.stringify(status).includes('"used":{"pods":"1"}'));
  await cluster.edit(refs.thing, { spec: { replicas: 2 } });
  expect(messageOf(await cluster.says("exceeded quota"))).toContain("exceeded quota: extra");
});

test("pods that are ready for 20 seconds at a time stall an instance, until a fix replaces them", async () => {
  await using cluster = await startWith([module], script("sleep 20; exit 1"));
  await cluster.reach(refs.thing, isReady);
  await cluster.says("exit code 1");
  expect(messageOf(await cluster.says("must stay up"))).toContain("exit code 1");
  expect(isStalled(await cluster.reach(refs.thing, (each) => isReady(each) || isStalled(each)))).toBe(true);
  await cluster.edit(refs.thing, { spec: script("serve") });
  const [child] = objectsAt(await cluster.reach(refs.thing, isReady), "status", "children");
  expect(child).not.toHaveProperty("mayCrash");
});

test("an instance recovers when its restarted pod stays up", async () => {
  await using cluster = await startWith([module], { kind: "StatefulSet" });
  await cluster.reach(refs.thing, isReady);
  const pod = { ...pods, namespace: "default", name: "shop-0" };
  await cluster.edit(pod, { metadata: { annotations: { "slipway/failure": "CrashLoopBackOff" } } });
  await cluster.says("CrashLoopBackOff");
  await cluster.edit(pod, { metadata: { annotations: {} } });
  await cluster.says("must stay up");
  await cluster.reach(refs.thing, isReady);
  const [status] = objectsAt(await cluster.client.get(pod), "status", "containerStatuses");
  expect(numberAt(status, "restartCount")).toBeGreaterThan(0);
});

test.for<JsonObject>([
  { ...script("echo last words; exit 1"), terminationMessagePolicy: "FallbackToLogsOnError" },
  {
    ...script("echo last words > /dev/termination-log; exit 1"),
    envFrom: [{ secretRef: { name: "a", optional: true } }],
  },
])("the output of %j is shown, but is in no status or Event", async (spec) => {
  await using cluster = await startWith([module], spec);
  await cluster.says("exit code 1");
  cluster.clock.advance(70_000);
  const { status } = await cluster.reach(refs.thing, isStalled);
  expect(JSON.stringify([status, await cluster.client.list({ ...pods, kind: "Event" })])).not.toContain("last words");
  expect((await slipway(cluster, "explain", "thing/shop")).match(/\| .*last words/g)).toHaveLength(1);
});

test("logs are masked, printed as text, and read with the viewer's rights", async () => {
  await using cluster = await startWith([module], {
    ...script("echo open sesame-42 or literal-7 at db://u:hunter2@db \u001b]0 \u001b[31mred; exit 1"),
    envFrom: [{ secretRef: { name: "extra" } }],
    env: [{ name: "API_TOKEN", value: "literal-7" }],
  });
  await cluster.client.create({ apiVersion: "v1", kind: "Secret", metadata, stringData: { word: "sesame-42" } });
  await cluster.says("exit code 1");
  for (const args of [
    ["explain", "thing/shop"],
    ["kinds", "status", "Thing"],
  ]) {
    const text = await slipway(cluster, ...args);
    expect(text).toMatch(/\| \[simulated\] open \*+ or \*+ at db:\/\/u:\*+@db .*red/);
    expect(text).not.toContain("\u001b");
    expect(await slipway(cluster, ...args, "-o", "json")).toContain("open ***");
  }
  await using admin = await connect({ env: {}, kubeconfig: folder.write("kubeconfig", cluster.kubeconfig) });
  const viewer = admin.as({ name: "viewer", groups: ["system:authenticated"] });
  expect(await readTerminations((await admin.list(pods)).items, viewer)).toMatchObject([
    { container: "web", log: [], note: "To see its log, ask for the right to get pods/log in default." },
  ]);
});

test("apply shows the log of a Job that fails", async () => {
  await using cluster = await startWith([module]);
  using _ = cluster.clock.run();
  const containers = [{ name: "migrate", image: "a", ...script("echo no such table; exit 1") }];
  const spec = { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers } } };
  const file = folder.write("job.json", JSON.stringify({ apiVersion: "batch/v1", kind: "Job", metadata, spec }));
  expect(await slipway(cluster, "apply", file, "--set", "job", "--yes")).toMatch(
    /error: Job.*\| \[simulated\] no such table/s,
  );
});
