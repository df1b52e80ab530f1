import { gzipSync } from "node:zlib";
import { main } from "@slipway/cli";
import { conditionOf, type JsonObject, type KubernetesObject, textAt } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

const folder = kindFolder();
const module = folder.kind(
  "thing.ts",
  `spec: { type: "object", properties: { image: { type: "string" }, app: { type: "string" }, secret: { type: "string" }, key: { type: "string" }, format: { type: "string" } } },
  creates: ["deployments.apps", "secrets", "persistentvolumeclaims"],
  render(chart, { name, spec, secret }) {
    const add = (apiVersion, kind, more) => new ApiObject(chart, kind, { apiVersion, kind, metadata: { name: "shop" }, ...more });
    const labels = { app: spec.app ?? "shop" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: spec.image ?? "web:1" }] } };
    add("apps/v1", "Deployment", { spec: { selector: { matchLabels: labels }, template } });
    add("v1", "Secret", { stringData: { [spec.secret ?? "password"]: secret(spec.key ?? "db", spec.format && { format: spec.format }) } });
    add("v1", "PersistentVolumeClaim", { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } });
  }`,
);
const clusterModule = folder.kind(
  "team.ts",
  `kind: "Team", scope: "Cluster", creates: ["secrets"],
  render(chart, { name, secret, labels, annotations }) {
    const metadata = { name: "shop", namespace: name, labels, annotations };
    new ApiObject(chart, "s", { apiVersion: "v1", kind: "Secret", metadata, stringData: { password: secret("db") } });
  }`,
);

let cluster: Awaited<ReturnType<typeof startTestCluster>>;
let server: Awaited<ReturnType<typeof serve>>;
beforeAll(async () => {
  cluster = await startTestCluster({ definitions: [module, clusterModule] });
  cluster.clock.run();
  server = await serve(cluster.server.handle);
});
afterAll(async () => {
  for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
});

const password = "correct-horse-battery";
const labels = { app: "shop" };
const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web:1" }] } };
const metadata = { name: "shop" };
const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const running: KubernetesObject[] = [
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { revisionHistoryLimit: 3, selector: { matchLabels: labels }, template },
  },
  { apiVersion: "v1", kind: "Secret", metadata, data: { password: btoa(password) } },
  { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: claim },
  { apiVersion: "v1", kind: "ConfigMap", metadata, data: { a: "1" } },
];

let count = 0;
async function open() {
  const namespace = `shop-${++count}`;
  const { client } = cluster;
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  const groups: Record<string, string> = { Deployment: "apps", Thing: "acme.example" };
  const ref = (kind: string, name = "shop") => ({ group: groups[kind] ?? "", version: "v1", kind, namespace, name });
  const get = (kind: string, name?: string) => client.get(ref(kind, name));
  const run = async (args: string[], more = {}) => {
    const { host, stdout, stderr } = streams(folder.path);
    const code = await main([...args, "-n", namespace, "--kubeconfig", server.kubeconfig], { ...host, ...more });
    const output = stdout() + stderr();
    for (const text of [password, btoa(password)]) expect(output).not.toContain(text);
    return { code, output };
  };
  const thing = (spec = {}, name = "shop") => ({
    apiVersion: "acme.example/v1",
    kind: "Thing",
    metadata: { name, namespace },
    spec,
  });
  const write = async (
    how: "create" | "apply",
    fieldManager: string,
    more = (_: KubernetesObject): JsonObject => ({}),
  ) => {
    for (const each of running)
      await client[how]({ ...each, metadata: { ...metadata, namespace, ...more(each) } }, { fieldManager });
  };
  /** Stores one revision of a Helm release. */
  const store = (name: string, labels: Record<string, string>, objects: object[], hooks: object[] = []) => {
    const manifest = objects.map((each) => JSON.stringify(each)).join("\n---\n");
    const content = {
      version: 1,
      config: { a: 1 },
      manifest,
      hooks: hooks.map((each) => ({ manifest: JSON.stringify(each) })),
    };
    const release = gzipSync(JSON.stringify(content)).toString("base64");
    const record = {
      namespace,
      name,
      labels: { owner: "helm", name: "shop", version: "1", status: "deployed", ...labels },
    };
    return client.create({ apiVersion: "v1", kind: "Secret", metadata: record, stringData: { release } });
  };
  const helm = async (how: "create" | "apply" = "apply", annotations = {}, hooks: object[] = []) => {
    await write(how, "helm", () => ({
      annotations: { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": namespace, ...annotations },
    }));
    await store("release", {}, running, hooks);
  };
  return {
    namespace,
    ref,
    get,
    run,
    thing,
    write,
    store,
    helm,
    adopt: (spec = {}, flags: string[] = [], more = {}) =>
      run(
        ["kinds", "adopt", folder.write("thing.json", JSON.stringify(thing(spec))), "--timeout", "20", ...flags],
        more,
      ),
    set: (objects: KubernetesObject[]) =>
      run([
        "apply",
        folder.write("old.json", objects.map((each) => JSON.stringify(each)).join("\n")),
        "--no-wait",
        "--set",
        "old",
      ]),
    /** Whether nothing has been written. */
    isUntouched: async () =>
      (await get("Thing")) === undefined && !JSON.stringify(await get("Secret")).includes("slipway"),
  };
}
type Shop = Awaited<ReturnType<typeof open>>;

const lastApplied = (each: KubernetesObject) => ({
  annotations: { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(each) },
});
test.for<[string, (shop: Shop) => Promise<unknown>]>([
  ["Helm 3", (shop) => shop.helm("create")],
  ["Helm 4", (shop) => shop.helm()],
  [
    "a program that embeds Helm",
    (shop) => shop.write("create", "installer_v2.1", () => ({ annotations: { "meta.helm.sh/release-name": "shop" } })),
  ],
  ["kubectl apply", (shop) => shop.write("create", "kubectl-client-side-apply", lastApplied)],
  ["kubectl apply --server-side", (shop) => shop.write("apply", "kubectl")],
  ["kubectl create", (shop) => shop.write("create", "kubectl-create")],
  ["a set", (shop) => shop.set(running)],
])("objects from %s are adopted without a restart, and the former manager's fields go", async ([, install]) => {
  const shop = await open();
  await install(shop);
  const [deployment, volume, other] = await Promise.all(
    ["Deployment", "PersistentVolumeClaim", "ConfigMap"].map((kind) => shop.get(kind)),
  );
  const { code, output } = await shop.adopt();
  expect(code, output).toBe(0);
  expect(output).toMatch(/revisionHistoryLimit: 3 → 10[\s\S]*3 to adopt. No pod is replaced./);
  expect(output).not.toContain("warning");
  const after = await shop.get("Deployment");
  expect(after?.spec).toEqual({ ...(deployment?.spec as object), revisionHistoryLimit: 10 });
  expect(after?.metadata).toMatchObject({ uid: deployment?.metadata.uid, ownerReferences: [{ kind: "Thing" }] });
  expect(JSON.stringify(after?.metadata)).not.toMatch(/helm|kubectl|adopt|slipway\/shop/);
  expect((await shop.get("Secret"))?.data).toEqual({ password: btoa(password) });
  const { uid, ownerReferences } = (await shop.get("PersistentVolumeClaim"))?.metadata ?? {};
  expect([uid, ownerReferences]).toEqual([volume?.metadata.uid, undefined]);
  expect(await shop.get("ConfigMap")).toEqual(other);
  expect(await shop.adopt()).toMatchObject({ code: 0, output: expect.stringContaining("0 to adopt") });
});

test("a port and a probe go whole, with the defaults that nobody holds", async () => {
  const shop = await open();
  await shop.helm();
  const more = { ports: [{ containerPort: 80 }], livenessProbe: { httpGet: { port: 80 } } };
  const containers = [
    { name: "web", image: "web:1", ...more },
    { name: "sidecar", image: "side:1" },
  ];
  const spec = { selector: { matchLabels: labels }, template: { ...template, spec: { containers } } };
  const place = { ...metadata, namespace: shop.namespace };
  await cluster.client.apply(
    { apiVersion: "apps/v1", kind: "Deployment", metadata: place, spec },
    { fieldManager: "helm" },
  );
  expect(await shop.adopt()).toMatchObject({
    code: 0,
    output: expect.stringMatching(/livenessProbe: removed[\s\S]*its pods restart/),
  });
  expect(JSON.stringify(await shop.get("Deployment"))).not.toMatch(/sidecar|Probe|containerPort/);
});

test("after the way out, the objects can be adopted again with the password that is then in use", async () => {
  const shop = await open();
  await shop.write("apply", "kubectl");
  await shop.adopt({}, ["--secret", "db=shop/password"]);
  await cluster.client.delete(shop.ref("Thing"), { propagationPolicy: "Orphan" });
  await expect.poll(() => shop.get("Thing"), { timeout: 30_000 }).toBeUndefined();
  const data = { password: btoa("a-later-password") };
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { ...metadata, namespace: shop.namespace }, data };
  await cluster.client.apply(secret, { fieldManager: "kubectl", force: true });
  expect(await shop.adopt()).toMatchObject({ code: 0 });
  expect((await shop.get("Secret"))?.data).toEqual(data);
});

test("the former set neither prunes nor reclaims what was adopted", async () => {
  const shop = await open();
  await shop.set(running);
  expect((await shop.adopt()).output).toContain(`left in the set: ConfigMap/${shop.namespace}/shop`);
  expect(await shop.set(running.slice(2))).toMatchObject({
    code: 1,
    output: expect.stringContaining("an instance of thing"),
  });
  const before = await shop.get("Deployment");
  expect(await shop.set(running.slice(3))).toMatchObject({
    code: 0,
    output: expect.stringContaining("has taken it over"),
  });
  expect((await shop.get("Deployment"))?.metadata.uid).toBe(before?.metadata.uid);
});

test("a dry run and a refused question change nothing, and the plan names restarts and what is left alone", async () => {
  const shop = await open();
  await shop.helm();
  const { code, output } = await shop.adopt({ image: "web:2" }, ["--dry-run"]);
  expect(code).toBe(0);
  expect(output).toMatch(/"web:1" → "web:2"[\s\S]*its pods restart[\s\S]*no longer managed by anyone: ConfigMap/);
  expect(await shop.adopt({}, [], { canAsk: true, ask: async () => "n" })).toMatchObject({ code: 1 });
  expect(await shop.isUntouched()).toBe(true);
  expect(await shop.get("Secret", "release")).toBeDefined();
});

test.for<[string, JsonObject, JsonObject, string]>([
  ["an immutable field", {}, { app: "other" }, "spec.selector cannot change"],
  ["Flux", { labels: { "kustomize.toolkit.fluxcd.io/name": "apps" } }, {}, "Flux (apps) tracks it"],
  ["Argo CD", { annotations: { "argocd.argoproj.io/tracking-id": "apps" } }, {}, "Argo CD (apps) tracks it"],
])("%s stops the adoption", async ([, marks, spec, text]) => {
  const shop = await open();
  await shop.write("apply", "kubectl", () => marks);
  expect(await shop.adopt(spec)).toMatchObject({ code: 1, output: expect.stringContaining(text) });
  expect(await shop.isUntouched()).toBe(true);
});

test("the children of another instance are refused, its claim too", async () => {
  const shop = await open();
  await cluster.client.create(shop.thing({}, "first"));
  await cluster.reach(shop.ref("Thing", "first"), (each) => conditionOf(each, "Ready")?.status === "True");
  const { code, output } = await shop.adopt();
  expect(code).toBe(1);
  expect(output).toMatch(/PersistentVolumeClaim\S+ it is a child of Thing [\s\S]*belongs to Thing\/first/);
});

test("a waiting instance warns of a password that it would replace, and takes it with --secret", async () => {
  const shop = await open();
  await shop.write("apply", "kubectl");
  const spec = { secret: "moved" };
  await cluster.client.create(shop.thing(spec));
  await cluster.reach(shop.ref("Thing"), (each) => conditionOf(each, "Ready")?.reason === "NotOwned");
  expect((await shop.adopt(spec, ["--dry-run"])).output).toMatch(
    /warning: .*data.password would be replaced[\s\S]*--secret db=/,
  );
  expect(await shop.adopt(spec, [])).toMatchObject({ code: 1, output: expect.stringContaining("or pass --yes") });
  for (const wrong of [`db=${password}`, "typo=shop/password", "db=shop/typo"])
    expect(await shop.adopt(spec, ["--secret", wrong])).toMatchObject({ code: 2 });
  for (const _ of ["once", "again"])
    expect(await shop.adopt(spec, ["--secret", "db=shop/password"])).toMatchObject({ code: 0 });
  expect((await shop.get("Secret"))?.data).toEqual({ moved: btoa(password) });
});

test("a key of any text is shown as it is written, and takes the password that --secret names", async () => {
  const shop = await open();
  await shop.write("apply", "kubectl");
  const spec = { secret: "moved", key: "jane=a,b@example.com" };
  expect((await shop.adopt(spec, ["--dry-run"])).output).toContain("--secret 'jane=a,b@example.com'=SECRET/KEY");
  expect(await shop.adopt(spec, ["--secret", `${spec.key}=shop/password`])).toEqual({
    code: 0,
    output: expect.stringContaining('secret("jane=a,b@example.com") keeps the value of password'),
  });
  expect((await shop.get("Secret"))?.data).toEqual({ moved: btoa(password) });
});

test("a password in use that does not fit the options is refused, and kept without them", async () => {
  const shop = await open();
  await shop.write("apply", "kubectl");
  expect(await shop.adopt({ format: "hex" })).toEqual({
    code: 1,
    output: expect.stringMatching(
      /is not hex\. To keep that value, write secret\("db"\)\..* password in Secret\/shop/s,
    ),
  });
  expect(await shop.isUntouched()).toBe(true);
  expect(await shop.adopt()).toMatchObject({ code: 0 });
  expect((await shop.get("Secret"))?.data).toEqual({ password: btoa(password) });
});

test.for([1, 4, 6, 7, 9])("a run that is cut off after %d writes can be repeated", async (writes) => {
  const shop = await open();
  await shop.helm();
  let left = writes;
  const interrupt = new AbortController();
  await using cutting = await serve((request, ...rest) => {
    if (request.method !== "GET" && !request.url.includes("dryRun") && --left === 0) interrupt.abort();
    return cluster.server.handle(request, ...rest);
  });
  const file = folder.write("thing.json", JSON.stringify(shop.thing()));
  const { host } = streams(folder.path);
  expect(
    await main(["kinds", "adopt", file, "--kubeconfig", cutting.kubeconfig], {
      ...host,
      interrupted: interrupt.signal,
    }),
  ).not.toBe(0);
  expect(await shop.adopt()).toMatchObject({ code: 0 });
  expect(await shop.get("Secret", "release")).toBeUndefined();
  expect(atob(textAt(await shop.get("Secret", "slipway.helm-values.shop"), "data", "values.yaml"))).toBe("a: 1\n");
  const secret = await shop.get("Secret");
  expect([secret?.data, secret?.metadata.annotations]).toEqual([{ password: btoa(password) }, undefined]);
});

test("an instance without existing objects is not created", async () => {
  const shop = await open();
  expect(await shop.adopt()).toMatchObject({ code: 1, output: expect.stringContaining("Check the namespace") });
});

test("another release that lists an adopted object is named, unless it is uninstalled", async () => {
  const shop = await open();
  await shop.helm();
  await shop.store("old.v1", { name: "old" }, running.slice(0, 1));
  await shop.store("old.v2", { name: "old", version: "2", status: "failed" }, running.slice(1, 2));
  await shop.store("gone.v1", { name: "gone", status: "uninstalled" }, running);
  await shop.store("apart.v1", { name: "apart" }, running.slice(3));
  const { code, output } = await shop.adopt({}, ["--dry-run"]);
  expect(code, output).toBe(0);
  expect(output.match(/warning: .*/g)).toEqual([
    expect.stringMatching(
      /\/old also lists Secret\S+, Deployment\S+, which .* -l owner=helm,name=old --kubeconfig \S+$/,
    ),
  ]);
});

test.for(["pending-upgrade", "pending-rollback", "uninstalling"])("a release that is %s is refused", async (status) => {
  const shop = await open();
  await shop.helm();
  await shop.store("next", { version: "2", status }, running);
  const { code, output } = await shop.adopt();
  expect(code).toBe(1);
  expect(output).toMatch(new RegExp(`is ${status}. .* helm rollback shop 1 -n ${shop.namespace}`));
  expect(await shop.isUntouched()).toBe(true);
});

test("what a hook has left is listed, and a hook that is gone is not", async () => {
  const shop = await open();
  const hook = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });
  await shop.helm("apply", {}, [hook("stays"), hook("gone"), { ...hook("unserved"), kind: "Unserved" }]);
  await cluster.client.create({ ...hook("stays"), metadata: { name: "stays", namespace: shop.namespace } });
  const { output } = await shop.adopt({}, ["--dry-run"]);
  expect(output).toMatch(/managed by anyone: ConfigMap\S+shop, ConfigMap\S+stays\n/);
});

test.for(["create", "apply"] as const)(
  "Helm's keep mark stays after its %s, and the object has no owner",
  async (how) => {
    const shop = await open();
    const annotations = { "helm.sh/resource-policy": "keep" };
    await shop.helm(how, annotations);
    const { code, output } = await shop.adopt();
    expect(code, output).toBe(0);
    expect(output).not.toMatch(/resource-policy|warning/);
    const after = (await shop.get("Secret"))?.metadata;
    expect([after?.annotations, after?.ownerReferences]).toEqual([annotations, undefined]);
  },
);

test("the loss of another tool's keep mark is announced, except for a claim", async () => {
  const shop = await open();
  await shop.write("apply", "kubectl", () => ({ annotations: { "argocd.argoproj.io/sync-options": "Delete=false" } }));
  const { output } = await shop.adopt({}, ["--dry-run"]);
  expect(output.match(/(?<=warning: )\w+(?=\S+ loses the mark)/g)?.sort()).toEqual(["Deployment", "Secret"]);
});

test.for<[string, number]>([
  ["apps:/Secret:HERE/shop", 1],
  ["apps:/Secret:HERE/other", 0],
  ["apps:/Secret:elsewhere/shop", 0],
  ["apps:/ConfigMap:HERE/shop", 0],
  ["apps:acme.example/Secret:HERE/shop", 0],
])("with the tracking id %s on the Secret, the exit code is %d", async ([id, code]) => {
  const shop = await open();
  const annotations = { "argocd.argoproj.io/tracking-id": id.replace("HERE", shop.namespace) };
  await shop.write("apply", "kubectl", ({ kind }) => (kind === "Secret" ? { annotations } : {}));
  expect(await shop.adopt({}, ["--dry-run"])).toMatchObject({ code });
});

test("a line that is deleted from the instance's file leaves, and an unknown one is refused", async () => {
  const shop = await open();
  await shop.helm();
  expect(await shop.adopt({ imgae: "web:1" })).toMatchObject({ code: 1, output: expect.stringContaining("imgae") });
  await shop.adopt({ image: "web:1", app: "shop" });
  await shop.adopt({ image: "web:1" });
  const instance = await shop.get("Thing");
  expect(instance?.spec).toEqual({ image: "web:1" });
  expect(JSON.stringify(instance?.metadata)).toMatch(/kubectl-client-side-apply/);
  await shop.set([shop.thing()]);
  expect((await shop.get("Thing"))?.spec ?? {}).toEqual({});
});

test("the summary names a workload that is scaled down", async () => {
  const shop = await open();
  const spec = { replicas: 3, selector: { matchLabels: labels }, template };
  const place = { ...metadata, namespace: shop.namespace };
  await cluster.client.apply(
    { apiVersion: "apps/v1", kind: "Deployment", metadata: place, spec },
    { fieldManager: "helm" },
  );
  const { output } = await shop.adopt({}, ["--dry-run"]);
  expect(output).toContain(`No pod is replaced. Deployment/${shop.namespace}/shop is scaled down from 3 to 1.`);
});

test("a cluster-scoped instance needs the namespace of a password, and passes on no tool's marks", async () => {
  const shop = await open();
  await shop.write("apply", "kubectl");
  const own = {
    name: shop.namespace,
    labels: { team: "a", "kustomize.toolkit.fluxcd.io/name": "apps", "helm.toolkit.fluxcd.io/name": "apps" },
    annotations: {
      note: "b",
      "argocd.argoproj.io/sync-options": "Prune=false",
      "meta.helm.sh/release-name": "x",
      "helm.sh/resource-policy": "keep",
    },
  };
  const file = folder.write(
    "team.json",
    JSON.stringify({ apiVersion: "acme.example/v1", kind: "Team", metadata: own }),
  );
  const adopt = async (...flags: string[]) => {
    const { host, stdout, stderr } = streams(folder.path);
    const code = await main(["kinds", "adopt", file, "--kubeconfig", server.kubeconfig, "--secret", ...flags], host);
    return { code, output: stdout() + stderr() };
  };
  const shown = { code: 0, output: expect.stringContaining(`password in Secret/${shop.namespace}/shop`) };
  expect(await adopt("db=shop/password")).toEqual({
    code: 2,
    output: expect.stringContaining("db=NAMESPACE/SECRET/KEY"),
  });
  expect(await adopt("db=shop/password", "-n", shop.namespace, "--dry-run")).toEqual(shown);
  expect(await adopt(`db=${shop.namespace}/shop/password`, "--timeout", "20")).toEqual(shown);
  const secret = await shop.get("Secret");
  expect([secret?.data, secret?.metadata.annotations]).toEqual([{ password: btoa(password) }, { note: "b" }]);
  expect(Object.keys(secret?.metadata.labels ?? {}).filter((key) => /team|flux/.test(key))).toEqual(["team"]);
});
