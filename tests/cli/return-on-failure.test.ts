/** `rollout.returnOnFailure` through the commands, with pods and Jobs that the simulated node runs. */
import { afterAll, describe, expect, test, vi } from "vitest";
import { configMap, kindCluster } from "./kind-cluster.ts";

const { folder, clock, run, order, valueIn } = await kindCluster();
const haste = setInterval(() => clock.advance(1_000), 100);
afterAll(() => clearInterval(haste));

const head = `import { hook, verify } from "slipway/kinds";
const job = (chart, name, id, script, annotations = {}, more = {}) => new ApiObject(chart, id, { apiVersion: "batch/v1", kind: "Job", metadata: { name: name + "-" + id, annotations },
  spec: { backoffLimit: 0, ttlSecondsAfterFinished: name.startsWith("expired") && id === "migrate" ? 0 : undefined, template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox", command: ["sh", "-c", script], ...more }] } } } });
const pods = (chart, name, kind, failure, image = "postgres:16") => new ApiObject(chart, "pods", { apiVersion: "apps/v1", kind, metadata: { name },
  spec: { selector: { matchLabels: { name } }, ...(kind === "StatefulSet" && { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } }] }),
    template: { metadata: { labels: { name }, annotations: failure ? { "slipway/failure": failure } : {} },
      spec: { containers: [{ name: "main", image, ...(kind === "StatefulSet" && { volumeMounts: [{ name: "data", mountPath: "/data" }] }) }] } } } });`;

function module(kind: string, body: string, { rollout = "returnOnFailure: true", nests = [] as string[] } = {}) {
  const creates = JSON.stringify(["configmaps", "jobs.batch", "deployments.apps", "statefulsets.apps", ...nests]);
  const rules = '[{ apiGroups: [""], resources: ["pods"], verbs: ["create", "delete"] }]';
  const settings = `kind: "${kind}", creates: ${creates}, rules: ${rules}, rollout: { ${rollout} }`;
  return folder.numberedKind(kind, `${settings}, render(chart, { name }) { ${body} }`, head);
}

const value = (text: string) => configMap("name", `"${text}"`);
const request = (script = '"exit 0"') => `verify(job(chart, name, "request", ${script}));`;
const broken = request('"echo it answers 503; exit 1"');
const until = (read: () => Promise<string>, wanted: string | RegExp) =>
  vi.waitFor(async () => expect(await read()).toMatch(wanted), { timeout: 90_000, interval: 500 });

/** Publishes a kind, and orders the instances `KIND-a` and so on. */
async function platform(kind: string, modules: string[], letters = "ab") {
  const set = kind.toLowerCase();
  const names = [...letters].map((letter) => `${set}-${letter}`);
  const apply = (code: number, ...args: string[]) => run(code, "apply", ...args, "--set", set, "--yes");
  await apply(0, ...modules);
  for (const name of names) await order(kind, name);
  const values = async () => (await Promise.all(names.map((name) => valueIn(name)))).join(" ");
  return { apply, values, status: () => run(0, "kinds", "status", kind) };
}

describe.concurrent("returnOnFailure", { timeout: 240_000 }, () => {
  test("a tenant whose verification fails returns, goes first again, and can be skipped", async () => {
    const code = (text: string) =>
      module(
        "Front",
        value(text) +
          (text === "old" ? request() : request('name === "front-b" ? "echo it answers 503; exit 1" : "exit 0"')),
        { rollout: "returnOnFailure: true, maxWave: 1" },
      );
    const { apply, values, status } = await platform("Front", [code("old")], "abc");
    expect(await apply(1, code("new"))).toMatch(
      /stopped at default\/front-b \(RolloutStopped\).*it answers 503.*front-b (is returning|has returned)/s,
    );
    await until(
      status,
      /it answers 503.*front-b has returned to the previous revision, and works again.* returned .* recovered /s,
    );
    expect(await values()).toBe("new old old");

    await run(1, "kinds", "resume", "Front");
    await apply(1, code("newer"));
    await until(values, "new old old");
    await run(0, "kinds", "resume", "Front", "--skip", "default/front-b");
    expect(await values()).toBe("newer old newer");
  });

  test("the parent's setting returns a nested database that crashes, long before the deadline", async () => {
    const store = (text: string, failure = "") =>
      module("Store", `${value(text)} pods(chart, name, "StatefulSet", "${failure}");`, {
        rollout: "progressDeadlineSeconds: 90000",
      });
    const site = module(
      "Site",
      'new ApiObject(chart, "store", { apiVersion: "acme.example/v1", kind: "Store", metadata: { name }, spec: {} });',
      { rollout: "returnOnFailure: true, progressDeadlineSeconds: 90000", nests: ["stores.acme.example"] },
    );
    const { apply, values, status } = await platform("Site", [site, store("old")]);
    expect(await apply(1, site, store("new", "CrashLoopBackOff"))).toMatch(
      /stopped at default\/site-a.*CrashLoopBackOff/s,
    );
    await until(status, /CrashLoopBackOff.*and works again/s);
    expect(await values()).toBe("old old");
    await apply(0, site, store("fixed"));
    expect(await values()).toBe("fixed fixed");
  });

  test("a pod that is only pending waits for the deadline", async () => {
    const code = (text: string, failure = "") =>
      module("Slow", `${value(text)} pods(chart, name, "Deployment", "${failure}");`, {
        rollout: "returnOnFailure: true, progressDeadlineSeconds: 200",
      });
    const { apply, values } = await platform("Slow", [code("old")]);
    const startMs = clock.now().getTime();
    await apply(1, code("new", "Unschedulable"));
    expect(clock.now().getTime() - startMs).toBeGreaterThan(199_000);
    await until(values, "old old");
  });

  test("a way back to another major version is not taken, and a skip shows its cost", async () => {
    const code = (text: string, rest: string) =>
      module("Major", `${value(text)} pods(chart, name, "StatefulSet", ${rest});`);
    const { apply, values } = await platform("Major", [code("old", '""')]);
    expect(await apply(1, code("new", '"CrashLoopBackOff", "postgres:17"'))).toMatch(
      /major-a stays on the new revision, because .*Data: .*postgres:17 becomes postgres:16/,
    );
    expect(await run(0, "kinds", "resume", "Major", "--skip", "default/major-a", "--dry-run")).toMatch(
      /for default\/major-a.*Data.*postgres:17 becomes postgres:16/s,
    );
    expect(await values()).toBe("new old");
  });

  const child = (script: string) =>
    `job(chart, name, "migrate", "${script}", { "slipway/replace-on-change": "true" });`;
  const upgrade = (script: string, more = "{}") =>
    `hook(job(chart, name, "migrate", "${script}", { "helm.sh/hook-delete-policy": "hook-succeeded" }, ${more}), "post-upgrade");`;
  const scripted = upgrade("echo 1", "{ envFrom: [{ configMapRef: { name } }] }");
  test.for([
    { kind: "Child", title: "a changed Job", from: child("echo 1"), to: child("echo 2"), stays: true },
    {
      kind: "Expired",
      title: "a changed Job whose time to live has ended",
      from: child("echo 1"),
      to: child("echo 2"),
      stays: true,
    },
    { kind: "Added", title: "a new Job", from: "", to: child("echo 2"), stays: true },
    {
      kind: "Hooked",
      title: "a changed hook that is gone",
      from: upgrade("echo 1"),
      to: upgrade("echo 2"),
      stays: true,
    },
    { kind: "Script", title: "a hook with a changed ConfigMap", from: scripted, to: scripted, stays: true },
    { kind: "Same", title: "an unchanged hook", from: upgrade("echo 1"), to: upgrade("echo 1"), stays: false },
    { kind: "Failed", title: "a Job that has failed", from: child("echo 1"), to: child("exit 1"), stays: false },
  ])("after $title, the tenant stays: $stays", async ({ kind, from, to, stays }) => {
    const { apply, values, status } = await platform(kind, [module(kind, value("old") + from + request())], "a");
    await apply(1, module(kind, value("new") + to + broken));
    await until(status, stays ? /stays on the new revision, because Job\S+-migrate has run/ : /and works again/);
    expect(await values()).toBe(stays ? "new" : "old");
    if (kind !== "Child") return;
    expect(await status()).toContain("slipway kinds run Child/child-a verify -n default");
    expect(await run(0, "kinds", "undo", kind, "--dry-run")).toMatch(/Not taken back.*Job\S+-migrate has run/s);
  });

  test("--rollback-on-failure takes back the whole release, and names each harmed tenant of the wave", async () => {
    const { apply, values, status } = await platform("Whole", [module("Whole", value("old") + request())], "abc");
    const bad = module("Whole", value("new") + request('name === "whole-a" ? "exit 0" : "exit 1"'));
    expect(await apply(1, bad, "--rollback-on-failure")).toContain("stopped at default/whole-b, default/whole-c");
    expect(await values()).toBe("old old old");
    await until(status, /Phase: +Complete/);
  });
});
