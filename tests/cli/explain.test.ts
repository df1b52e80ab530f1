import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import { type JsonObject, type KubernetesObject, parseApiVersion } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { releaseKind } from "../cozystack/platform.ts";
import { type DevRun, startDev, streams } from "../support/dev-run.ts";

const namespace = "tenant-root";
let folder: string;
let dev: DevRun;

async function run(...args: string[]) {
  const { host, stdout, stderr } = streams(folder);
  const code = await main(args, { ...host, env: { KUBECONFIG: join(folder, ".slipway/kubeconfig") } });
  return { code, text: stdout() + stderr() };
}

/** An installed Redis whose Pod cannot pull its image, and whose ConfigMap was deleted. */
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-explain-"));
  await cp(
    join(import.meta.dirname, "../../examples/platform/definitions/redis.yaml"),
    join(folder, "kinds/redis.yaml"),
  );
  dev = await startDev(folder, ["--definitions", "kinds"]);
  await using client = await connect({ env: {}, kubeconfig: join(folder, ".slipway/kubeconfig") });
  const create = (apiVersion: string, kind: string, metadata: JsonObject, rest: JsonObject = {}) =>
    client.create({ apiVersion, kind, metadata: { namespace, ...metadata }, ...rest });
  const setStatus = ({ apiVersion, kind, metadata: { name = "" } }: KubernetesObject, value: JsonObject) =>
    client.patch({ ...parseApiVersion(apiVersion), kind, namespace, name, subresource: "status" }, [
      { op: "add", path: "/status", value },
    ]);

  await create("apps.cozystack.io/v1alpha1", "Redis", { name: "db" });
  const entries = ["db_apps_ReplicaSet", "login__Secret", "settings__ConfigMap"].map((id) => ({
    id: `${namespace}_${id}`,
    v: "v1",
  }));
  const ready = {
    type: "Ready",
    status: "True",
    reason: "Done",
    message: "",
    lastTransitionTime: "2026-01-01T00:00:00Z",
  };
  for (const release of (await client.list(releaseKind)).items) {
    await setStatus(release, { observedGeneration: 1, conditions: [ready], inventory: { entries } });
  }
  await create("v1", "Secret", { name: "login" }, { stringData: { password: "hunter2" } });
  await create("v1", "ServiceAccount", { name: "default" });
  const labels = { "apps.cozystack.io/application.kind": "Redis", "apps.cozystack.io/application.name": "db" };
  const spec = { containers: [{ name: "redis", image: "nowhere" }] };
  const set = await create(
    "apps/v1",
    "ReplicaSet",
    { name: "db" },
    { spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } },
  );
  await setStatus(set, { observedGeneration: 1, replicas: 1, fullyLabeledReplicas: 1 });
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "db", uid: set.metadata.uid }];
  const pod = await create("v1", "Pod", { name: "db-0", labels, ownerReferences }, { spec });
  const waiting = { reason: "ErrImagePull", message: "no such\u001b\nimage" };
  await setStatus(pod, { phase: "Pending", containerStatuses: [{ name: "redis", state: { waiting } }] });
  await create(
    "rbac.authorization.k8s.io/v1",
    "RoleBinding",
    { name: "jane" },
    { roleRef: { kind: "ClusterRole", name: "cozy:tenant:view:base" }, subjects: [{ kind: "User", name: "jane" }] },
  );
});

afterAll(async () => {
  await dev[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

test("shows the release, its children and the root causes as one tree", async () => {
  expect((await run("explain", "redis/db", "-n", namespace)).text).toMatchInlineSnapshot(`
    "Redis/db                  ready
    └─ HelmRelease/redis-db   ready
       ├─ ConfigMap/settings  missing  not found in the cluster
       ├─ ReplicaSet/db       waiting  Available: 0/1
       │  └─ Pod/db-0         waiting  Pod is in the Pending phase; ErrImagePull: no such image. …
       └─ Secret/login        ready

    Derived names:
      Helm release "redis-db" (8 of 53 characters)

    Not ready because:
      ConfigMap/settings: not found in the cluster
      Pod/db-0: Pod is in the Pending phase; ErrImagePull: no such image. Check the image's name and tag, and the pull secret
    "
  `);
});

test("a tenant who may not read releases still gets the reason", async () => {
  await run("kubeconfig", "--user", "jane", "--namespace", namespace, "--out", "jane");
  const { text } = await run("explain", "redises.apps.cozystack.io/db", "--kubeconfig", join(folder, "jane"));
  expect(text).toMatch(
    /^Redis\/db .*\n└─ Pod\/db-0 .*because:\n {2}Pod\/db-0: .*ErrImagePull.*cannot list helmreleases/s,
  );
});

test("explains any object, also for programs to read", async () => {
  expect(await run("explain", `rs/${namespace}/db`, "-o", "name")).toEqual({
    code: 0,
    text: "replicaset.apps/db\npod/db-0\n",
  });
});

test("an instance's own failure is named before those of its children", async () => {
  await using client = await connect({ env: {}, kubeconfig: join(folder, ".slipway/kubeconfig") });
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  await client.create({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "wikis.acme.example" },
    spec: {
      group: "acme.example",
      scope: "Namespaced",
      names: { kind: "Wiki", plural: "wikis" },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  });
  const status = {
    conditions: [{ type: "Stalled", status: "True", reason: "RenderFailed", message: "wiki.ts:9: boom" }],
    children: [{ apiVersion: "apps/v1", kind: "ReplicaSet", namespace, name: "db" }],
  };
  const wiki = { apiVersion: "acme.example/v1", kind: "Wiki", metadata: { namespace, name: "docs" }, status };
  await expect.poll(() => client.create(wiki)).toBeDefined();
  const { text } = await run("explain", "wiki/docs", "-n", namespace);
  expect(text).toMatch(/because:\n {2}Wiki\/docs: .*boom\n {2}Pod\/db-0: /);
});

test("-f finds the file and line that define an object", async () => {
  const configMap = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;
  await writeFile(join(folder, "app.yaml"), `${configMap("a")}---\n${configMap("b")}`);
  const { text } = await run("explain", "cm", "b", "-f", "app.yaml", "-o", "json");
  expect(JSON.parse(text)).toMatchObject([{ kind: "ConfigMap", name: "b", location: { file: "app.yaml", line: 5 } }]);
});

test.for([
  ["redis", 2, "Write KIND/NAME"],
  ["reddis/db", 1, 'Did you mean "redis"?'],
  ["redis/default/db", 1, "Redis/default/db: not found"],
] as const)("explain %s exits with %i", async ([target, code, message]) => {
  expect(await run("explain", target)).toEqual({ code, text: expect.stringContaining(message) });
});
