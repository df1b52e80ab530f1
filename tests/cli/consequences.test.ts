/** What the commands say and refuse about three nested kinds. A Shop passes its spec down to a Backend, and that to a Store. */
import { main } from "@slipway/cli";
import { buildKind } from "@slipway/kinds/build";
import { publishKind } from "@slipway/kinds/publish";
import { conditionOf, type JsonObject, type KubernetesObject, numberAt, textAt } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

const folder = kindFolder();
const spec = 'spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true }';
let count = 0;

/** `own` overrides what the kind is given, so each value of it is a revision. */
const passing = (kind: string, inner: string, own: object = {}) =>
  folder.numberedKind(
    kind,
    `kind: "${kind}", ${spec}, creates: ["${inner.toLowerCase()}s.acme.example", "configmaps"], rollout: { pruneLimit: 1 },
    render(chart, { name, spec }) {
      const all = { ...spec, ...${JSON.stringify(own)} };
      const add = (apiVersion, kind, name, more) => new ApiObject(chart, kind + name, { apiVersion, kind, metadata: { name }, ...more });
      add("v1", "ConfigMap", name + "-${kind.toLowerCase()}", { data: all.offers ? { offers: "yes" } : {} });
      if (all.without !== "${inner}") add("acme.example/v1", "${inner}", name, { spec: all });
      if (all.second === "${inner}") add("acme.example/v1", "${inner}", name + "-2", { spec: { broken: true } });
    }`,
  );

const store = (own: object = {}) =>
  folder.numberedKind(
    "store",
    `kind: "Store", ${spec}, creates: ["statefulsets.apps", "persistentvolumeclaims", "secrets"], reads: ["configmaps"],
    render(chart, { name, spec, secret, lookup }) {
      const { replicas = 1, cover, password = "plain", broken, needsOffers, prune, unmount, path = "/data/1", consent, storageClassName, image = "store:1" } = { ...spec, ...${JSON.stringify(own)} };
      if (broken) throw new Error("this spec is broken");
      if (needsOffers && !lookup("configmaps", name + "-shop")?.data?.offers) throw new Error("there are no offers");
      const add = (apiVersion, kind, metadata, more) => new ApiObject(chart, kind, { apiVersion, kind, metadata, ...more });
      const key = password === "none" ? "" : secret("admin");
      add("v1", "Secret", { name }, { stringData: { key: { plain: key, reversed: [...key].reverse().join("") }[password] ?? "" } });
      const disk = { accessModes: ["ReadWriteMany"], resources: { requests: { storage: "1Gi" } } };
      if (cover) add("v1", "PersistentVolumeClaim", { name: name + "-new" }, { spec: { ...disk, storageClassName } });
      const volumes = cover ? [{ name: "new", persistentVolumeClaim: { claimName: name + "-new" } }] : [];
      const volumeMounts = [{ name: "data", mountPath: "/data" }, ...(cover ? [{ name: "new", mountPath: cover }] : [])];
      const labels = { app: name };
      const annotations = { ...(prune && { "slipway/prune": "true" }), ...(unmount && { "slipway/unmount": unmount }), ...(consent && { "slipway/data-path": consent }) };
      add("apps/v1", "StatefulSet", { name, annotations }, { spec: {
        replicas, serviceName: name, selector: { matchLabels: labels }, persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" },
        template: { metadata: { labels }, spec: { volumes, containers: [{ name: "db", image, volumeMounts, env: [{ name: "PGDATA", value: path }] }] } },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: disk }],
      } });
    }`,
  );

const shop = (own?: object) => passing("Shop", "Backend", own);
const groups: Record<string, string> = { StatefulSet: "apps", PersistentVolumeClaim: "", Secret: "" };
const ref = (kind: string, name = "a") => ({
  group: groups[kind] ?? "acme.example",
  version: "v1",
  kind,
  namespace: "default",
  name,
});
const isReady = (each: KubernetesObject) =>
  conditionOf(each, "Ready")?.status === "True" &&
  conditionOf(each, "Ready")?.observedGeneration === each.metadata.generation;

async function open(root: string, first: JsonObject = {}) {
  const cluster = await startTestCluster({ definitions: [store(), passing("Backend", "Store"), shop()] });
  cluster.clock.run();
  let user: string | undefined;
  const server = await serve((request) =>
    cluster.server.handle(
      user
        ? { ...request, headerLines: undefined, headers: { ...request.headers, "impersonate-user": user } }
        : request,
    ),
  );
  const run = async (...args: string[]) => {
    const { host, stdout, stderr } = streams(folder.path);
    const code = await main([...args, "--kubeconfig", server.kubeconfig], host);
    return { code, stdout: stdout(), output: stdout() + stderr() };
  };
  const file = (given: JsonObject) =>
    folder.write(
      `a-${count++}.json`,
      JSON.stringify({ apiVersion: "acme.example/v1", kind: root, metadata: { name: "a" }, spec: given }),
    );
  const edit = (verb: string, given: JsonObject, ...more: string[]) => run(verb, file(given), "--set", "a", ...more);
  expect((await edit("apply", first, "--yes")).code).toBe(0);
  const { client } = cluster;
  return {
    ...cluster,
    run,
    edit,
    plan: (...modules: string[]) => run("plan", ...modules, "--set", "kinds", "--adopt", "--force-conflicts"),
    apply: (module: string) => run("apply", module, "--set", "kinds", "--adopt", "--force-conflicts", "--yes"),
    replicas: async () => numberAt(await client.get(ref("StatefulSet")), "spec", "replicas"),
    /** Publishes without a plan, as Flux does, and resolves to the definition's message. */
    async publish(module: string) {
      const kind = await buildKind(module);
      await publishKind(kind, client);
      const at = {
        group: "kinds.slipway",
        version: "v1alpha1",
        kind: "KindDefinition",
        namespace: "",
        name: kind.definition.metadata.name ?? "",
      };
      const hasEnded = (each: KubernetesObject) =>
        isReady(each) ||
        (conditionOf(each, "Stalled")?.status === "True" &&
          conditionOf(each, "Stalled")?.observedGeneration === each.metadata.generation);
      const ready = conditionOf(await cluster.reach(at, hasEnded), "Ready");
      return `${ready?.reason}: ${ready?.message}`;
    },
    /** Further commands have only the rights to manage a set of instances, and these. */
    async actAs(...rules: JsonObject[]) {
      user = `user-${count++}`;
      const [apiVersion, metadata] = ["rbac.authorization.k8s.io/v1", { name: user }];
      const own = [
        { apiGroups: ["acme.example"], resources: [`${root.toLowerCase()}s`], verbs: ["*"] },
        { apiGroups: [""], resources: ["configmaps"], verbs: ["get", "list"] },
      ];
      await client.create({ apiVersion, kind: "ClusterRole", metadata, rules: [...own, ...rules] });
      const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: user };
      await client.create({
        apiVersion,
        kind: "ClusterRoleBinding",
        metadata,
        roleRef,
        subjects: [{ kind: "User", name: user }],
      });
    },
    async [Symbol.asyncDispose]() {
      for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
    },
  };
}

const summaryOf = ({ stdout }: { stdout: string }) => /^Summary of .*?\n\n/ms.exec(stdout)?.[0] ?? "";

describe("new code", () => {
  test("is refused if another claim covers the data, until the author consents", async () => {
    await using scene = await open("Store");
    const refused = await scene.plan(store({ cover: "/data/db/" }));
    expect(refused.code).toBe(1);
    expect(summaryOf(refused)).toMatch(
      /Data: +refused: PersistentVolumeClaim\/data-a-0: .* claim a-new at \/data\/db,/,
    );
    expect(refused.stdout).toContain('annotate("StatefulSet", { "slipway/unmount": "data-{name}-*" });');
    expect(await scene.publish(store({ cover: "/data/db" }))).toMatch(
      /^RevisionRejected: .*the claim a-new at \/data\/db/,
    );
    expect((await scene.plan(store({ cover: "/cache" }))).stdout).not.toContain("Data:");
    const allowed = await scene.apply(store({ cover: "/data/db", unmount: "data-{name}-*" }));
    expect([allowed.code, summaryOf(allowed)]).toEqual([
      0,
      expect.stringMatching(/Data: +PersistentVolumeClaim\/data-a-0/),
    ]);
  });

  test("is refused if PGDATA names another folder, until the author names it, and an undo needs no consent", async () => {
    await using scene = await open("Store");
    const path = "/data/2";
    const refused = await scene.plan(store({ path, unmount: "*", consent: "true,/data/*,/data/1" }));
    expect(refused.code).toBe(1);
    expect(refused.stdout).toContain('annotate("StatefulSet", { "slipway/data-path": "/data/2" });');
    expect(await scene.publish(store({ path }))).toMatch(/^RevisionRejected: .*PGDATA/);
    expect((await scene.plan(store({ path, consent: path, cover: path }))).code).toBe(1);
    expect((await scene.apply(store({ path, consent: path }))).code).toBe(0);
    expect((await scene.run("kinds", "undo", "Store")).code).toBe(0);
    expect(JSON.stringify(await scene.client.get(ref("StatefulSet")))).toContain("/data/1");
  });

  test("of an outer kind moves PGDATA only with consent, and is undone without", async () => {
    await using scene = await open("Shop");
    expect((await scene.plan(shop({ path: "/data/2" }))).stdout).toContain("slipway/data-path=/data/2");
    expect((await scene.apply(shop({ path: "/data/2", consent: "/data/2" }))).code).toBe(0);
    expect((await scene.run("kinds", "undo", "Shop")).code).toBe(0);
    expect(JSON.stringify(await scene.client.get(ref("StatefulSet")))).toContain("/data/1");
  });

  test("is warned of a class that neither the cluster nor the input has, which --strict refuses", async () => {
    await using scene = await open("Shop");
    const module = shop({ cover: "/cache", storageClassName: "fast" });
    const warned = await scene.plan(module);
    expect([warned.code, summaryOf(warned)]).toEqual([0, expect.stringContaining("StorageClass fast does not exist")]);
    expect((await scene.plan(module, "--strict")).code).toBe(1);
    const fast =
      "{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: fast }, provisioner: a.example/b }";
    expect(await scene.plan(module, folder.write("fast.yaml", fast), "--strict")).toMatchObject({ code: 0 });
  });

  test("is refused if its retention policy deletes a claim, until the author consents", async () => {
    await using scene = await open("Store", { replicas: 2 });
    const refused = await scene.plan(store({ replicas: 1 }));
    expect([refused.code, summaryOf(refused)]).toEqual([
      1,
      expect.stringMatching(/Data: +refused: .* deletes the claim data-a-1/),
    ]);
    expect(await scene.publish(store({ replicas: 1 }))).toMatch(/^RevisionRejected: .*would delete the claim data-a-1/);
    expect((await scene.apply(store({ replicas: 1, prune: true }))).code).toBe(0);
    expect(await scene.replicas()).toBe(1);
  });

  test("that was rejected says how to have it checked again, and then goes through with a consent on the claim", async () => {
    await using scene = await open("Shop", { replicas: 2 });
    const [, command = ""] = /checked again: slipway (.*)$/.exec(await scene.publish(shop({ replicas: 1 }))) ?? [];
    const resume = () => scene.run(...command.split(" "));
    expect(await resume()).toMatchObject({
      code: 1,
      output: expect.stringContaining("would delete the claim data-a-1"),
    });
    expect(await scene.replicas()).toBe(2);
    const consent = { op: "add", path: "/metadata/annotations/slipway~1prune", value: "true" } as const;
    await scene.client.patch(ref("PersistentVolumeClaim", "data-a-1"), [consent]);
    expect((await resume()).code).toBe(0);
    expect(await scene.replicas()).toBe(1);
  });

  test("is refused if it asks for a secret that no longer reaches a child", async () => {
    await using scene = await open("Store");
    const ignored = await scene.plan(store({ password: "ignored" }));
    expect([ignored.code, summaryOf(ignored)]).toEqual([
      1,
      expect.stringMatching(/Credentials: +refused: Secret\/a .*secret\("admin"\)/),
    ]);
    expect(await scene.publish(store({ password: "ignored" }))).toMatch(
      /^RevisionRejected: .*still asks for secret\("admin"\)/,
    );
    const dropped = await scene.plan(store({ password: "none" }));
    expect([dropped.code, summaryOf(dropped)]).toEqual([
      0,
      expect.stringMatching(/Credentials: +Secret\/a .*reaches no child/),
    ]);
    const derived = await scene.plan(store({ password: "reversed" }));
    expect([derived.code, summaryOf(derived)]).toEqual([0, ""]);
  });
});

test("an undo keeps the replicas whose claims would go, and only a lower number from the tenant gives them up", async () => {
  await using scene = await open("Store", { replicas: 2 });
  expect((await scene.apply(store({ replicas: 4, image: "store:2" }))).code).toBe(0);
  const undone = await scene.run("kinds", "undo", "Store");
  expect([undone.code, undone.output]).toEqual([0, expect.stringMatching(/keeps its 4 replicas.*data-a-2, data-a-3/)]);
  expect(JSON.stringify(await scene.client.get(ref("StatefulSet")))).toContain("store:1");
  for (const edit of [{ replicas: 2, image: "store:3" }, { replicas: 3 }]) {
    expect((await scene.edit("apply", edit, "--yes")).code).toBe(0);
    expect(await scene.replicas()).toBe(4);
  }
  expect((await scene.apply(store({ image: "store:4" }))).code).toBe(0);
  const lowered = await scene.edit("apply", { replicas: 1 }, "--yes");
  expect(summaryOf(lowered)).toContain("deletes the claim data-a-1, data-a-2, data-a-3");
  expect(await scene.replicas()).toBe(1);
  expect(textAt(conditionOf(await scene.reach(ref("Store"), isReady), "Ready"), "message")).toBe(
    "All children are ready",
  );
});

describe("the code of an outer kind", () => {
  test("is refused for what it would cost two levels down", async () => {
    await using scene = await open("Shop", { replicas: 2 });
    for (const [own, fact] of [
      [{ replicas: 1 }, /Backend\/a: Store\/a: .*would delete the claim data-a-1/],
      [{ cover: "/data/db" }, /Backend\/a: Store\/a: .*the claim a-new at \/data/],
      [{ password: "ignored" }, /Backend\/a: Store\/a: .*secret\("admin"\)/],
      [{ broken: true }, /RenderFailed:? +Backend\/a: Store\/a: .*this spec is broken/],
    ] as const) {
      const refused = await scene.plan(shop(own));
      expect([refused.code, refused.stdout]).toEqual([1, expect.stringMatching(fact)]);
      expect(summaryOf(refused)).toMatch(/refused: Backend\/a: Store\/a: |Failures: +RenderFailed/);
      expect(await scene.publish(shop(own))).toMatch(fact);
      expect(await scene.client.get(ref("Backend"))).toMatchObject({ metadata: { generation: 1 } });
    }
  });

  test("shows the children below, with the revision that each instance will run", async () => {
    await using scene = await open("Shop");
    const planned = await scene.plan(shop({ image: "store:2" }));
    expect(summaryOf(planned)).toMatch(/Restarts: +Backend\/a: Store\/a: StatefulSet\/a/);
    expect(planned.stdout).toMatch(/~ StatefulSet\/a of Store\/a +spec.*"store:1" → "store:2"/);
    expect((await scene.plan(shop({ broken: true }), store({ broken: false }))).code).toBe(0);
  });

  test("only warns of an instance that does not exist yet, or that reads what the same change writes", async () => {
    await using scene = await open("Shop");
    const added = await scene.plan(shop({ second: "Backend" }));
    expect([added.code, added.stdout]).toEqual([0, expect.stringMatching(/Store\/a-2 may stall with RenderFailed/)]);
    expect((await scene.plan(shop({ needsOffers: true }))).code).toBe(1);
    expect((await scene.apply(shop({ needsOffers: true, offers: true }))).code).toBe(0);
  });
});

describe("the plan of an edit", () => {
  const everything = (...resources: string[]) => ({ apiGroups: ["*"], resources, verbs: ["get", "list"] });

  test("shows what restarts and which data goes, down the tree, and writes nothing", async () => {
    await using scene = await open("Shop", { replicas: 2 });
    const before = await scene.client.list(ref("StatefulSet"));
    const planned = await scene.edit("plan", { replicas: 1, image: "store:2" });
    expect(planned.code).toBe(0);
    expect(summaryOf(planned)).toMatch(
      /Data: +Backend\/a: Store\/a: StatefulSet\/a: .*data-a-1.*\n.*store:1 becomes store:2.*\n +Restarts: +.*StatefulSet\/a/,
    );
    expect(summaryOf(await scene.edit("plan", { without: "Store" }))).toMatch(
      /Data: +Backend\/a: Store\/a is deleted, and its data is left behind .*\n +Deletions: +Backend\/a: Store\/a/,
    );
    const { edits } = JSON.parse((await scene.edit("plan", { replicas: 1 }, "-o", "json")).stdout);
    expect(edits[0].instances[0].consequences).toMatchObject([{ topic: "Data", reason: "ClaimsScaledAway" }]);
    expect((await scene.edit("plan", { replicas: 1 }, "-o", "markdown")).stdout).toContain("data-a-1");
    const failing = await scene.edit("plan", { replicas: 2, broken: true });
    expect([failing.code, failing.stdout]).toEqual([0, expect.stringContaining("this spec is broken")]);
    expect((await scene.client.list(ref("StatefulSet"))).items).toEqual(before.items);
  });

  test("needs no right to write the children, and without the right to read them names those that hold data", async () => {
    await using scene = await open("Shop", { replicas: 2 });
    await scene.actAs(everything("*"));
    const estimated = await scene.edit("plan", { replicas: 1 });
    expect([estimated.code, summaryOf(estimated)]).toEqual([0, expect.stringContaining("deletes the claim data-a-1")]);
    expect(estimated.stdout).toContain("the server has not checked their changes");
    for (const [readable, holders] of [
      [["backends", "stores", "statefulsets"], "StatefulSet/a"],
      [["backends", "stores", "kinddefinitions", "controllerrevisions"], "perhaps StatefulSet/a"],
      [["pods"], "perhaps Backend/a"],
    ] as const) {
      await scene.actAs(everything(...readable));
      const blind = await scene.edit("plan", { replicas: 1 });
      expect([blind.code, summaryOf(blind)]).toEqual([
        0,
        expect.stringMatching(`is not known, because .*forbidden.* hold data: ${holders} `),
      ]);
    }
  });
});

test("a plan that prunes, recreates or deletes an instance says what becomes of its data", async () => {
  await using scene = await open("Shop");
  const text = "its deletion leaves behind the data of StatefulSet/a";
  const note = `note: Shop/default/a: ${text}\n`;
  const other = folder.write(
    "other.json",
    '{ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "other" } }',
  );
  expect((await scene.run("plan", other, "--set", "a")).stdout).toContain(note);
  expect((await scene.edit("plan", {}, "--recreate", "Shop/a")).stdout).toContain(note);
  expect((await scene.edit("plan", {})).stdout).not.toContain("note:");
  const { notes } = JSON.parse((await scene.run("plan", other, "--set", "a", "-o", "json")).stdout);
  expect(notes).toEqual([{ object: "Shop/default/a", text, topic: "Data" }]);
  expect(await scene.run("delete", "--set", "a", "--yes")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(note),
  });
});

test("the plan of a set says what its change costs, and refuses none of it", async () => {
  await using scene = await open("Store");
  const disk = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const run = (verb: string[], replicas: number, paths: Record<string, string>, verbs: string[]) => {
    const names = Object.keys(paths);
    const volumes = names.map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
    const volumeMounts = names.map((name) => ({ name, mountPath: paths[name] }));
    const labels = { app: "web" };
    const template = {
      metadata: { labels },
      spec: { volumes, containers: [{ name: "web", image: "web:1", volumeMounts }] },
    };
    const spec = { replicas, strategy: { type: "Recreate" }, selector: { matchLabels: labels }, template };
    const rules = [{ apiGroups: [""], resources: ["secrets"], verbs }];
    const items = [
      ...names.map((name) => ({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec: disk })),
      { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec },
      { apiVersion: "rbac.authorization.k8s.io/v1", kind: "Role", metadata: { name: "web" }, rules },
    ];
    return scene.run(
      ...verb,
      folder.write("set.json", JSON.stringify({ apiVersion: "v1", kind: "List", items })),
      "--set",
      "web",
    );
  };
  expect((await run(["apply", "--yes"], 1, { old: "/data" }, ["get"])).stdout).not.toContain("note:");
  const { code, stdout } = await run(["plan", "-o", "json"], 2, { old: "/old", new: "/data" }, ["get", "list"]);
  expect(code).toBe(0);
  expect(JSON.parse(stdout).notes).toMatchObject([
    {
      topic: "Data",
      object: "PersistentVolumeClaim/default/old",
      text: expect.stringContaining("the claim new at /data"),
    },
    { topic: "Interruptions", object: "PersistentVolumeClaim/default/old" },
    { topic: "Interruptions", object: "PersistentVolumeClaim/default/new" },
    { topic: "Rights", object: "Role/default/web", text: "it now allows list secrets" },
  ]);
});

test("new code abandons a Namespace with claims only with the consent that its refusal offers", async () => {
  const team = (prefix: string, annotations = {}) =>
    folder.numberedKind(
      "team",
      `kind: "Team", scope: "Cluster", ${spec}, creates: ["namespaces"],
      render(chart, { name }) {
        new ApiObject(chart, "home", { apiVersion: "v1", kind: "Namespace", metadata: { name: "${prefix}-" + name, annotations: ${JSON.stringify(annotations)} } });
      }`,
    );
  await using cluster = await open("Store");
  const { client } = cluster;
  await cluster.publish(team("old"));
  await client.create({ apiVersion: "acme.example/v1", kind: "Team", metadata: { name: "a" }, spec: {} });
  await cluster.reach({ ...ref("Team"), namespace: "" }, isReady);
  expect((await cluster.plan(team("new"))).code).toBe(0);

  const disk = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  await client.create({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "ledger", namespace: "old-a" },
    spec: disk,
  });
  expect(await cluster.publish(team("new"))).toMatch(
    /^RevisionRejected: .*abandon Namespace\/old-a, which holds the claim ledger.*"slipway\/unmount": "old-\{name\}"/s,
  );
  expect((await cluster.plan(team("new", { "slipway/unmount": "other" }))).code).toBe(1);
  expect(await cluster.plan(team("new", { "slipway/unmount": "ledger" }))).toMatchObject({
    code: 0,
    output: expect.stringContaining("is left behind with the claim ledger"),
  });
  expect(await cluster.publish(team("new", { "slipway/unmount": "old-{name}" }))).toMatch(/^Ready/);
  expect(await cluster.publish(team("new"))).toMatch(/^Ready/);
});

const returns = "rollout: { returnOnFailure: true },";

test.for([
  { has: "the setting", inner: returns, outer: "", warns: true },
  { has: "an outer kind with the setting", inner: "", outer: returns, warns: true },
  { has: "no setting", inner: "", outer: "", warns: false },
  {
    has: "the right",
    inner: 'rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["delete"] }],',
    outer: returns,
    warns: false,
  },
])("whether check warns that a StatefulSet cannot return if its kind has $has", async ({ inner, outer, warns }) => {
  const modules = [
    folder.numberedKind("inner", `kind: "Store", creates: ["statefulsets.apps"], ${inner}`),
    folder.numberedKind("outer", `kind: "Shop", creates: ["stores.acme.example"], ${outer}`),
  ];
  const { host, stdout, stderr } = streams(folder.path);
  expect(await main(["check", ...modules], host)).toBe(0);
  expect(/warning: Store may not delete pods/.test(stdout() + stderr())).toBe(warns);
});

test("a set is warned of a lost probe and of lost replicas, unless an autoscaler takes over, and still rolls back", async () => {
  await using scene = await open("Store");
  const [metadata, labels] = [{ name: "web" }, { app: "web" }];
  const run = (verb: string[], spec: object, container: object, ...more: object[]) => {
    const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web:1", ...container }] } };
    const items = [
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata,
        spec: { ...spec, selector: { matchLabels: labels }, template },
      },
      { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
      ...more,
    ];
    const file = folder.write("web.json", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    return scene.run(...verb, file, "--set", "web");
  };
  const probed = { readinessProbe: { tcpSocket: { port: 80 } } };
  expect((await run(["apply", "--yes"], {}, {})).code).toBe(0);
  expect((await run(["apply", "--yes", "--strict"], { replicas: 3 }, probed)).code).toBe(0);

  const { code, output } = await run(["plan", "--strict"], {}, {});
  expect(code).toBe(1);
  expect(output).toContain("Deployment/default/web: it loses the readiness probe of its container web");
  expect(output).toContain("Deployment/default/web: it no longer sets replicas, and has no autoscaler");
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const autoscaler = {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata,
    spec: { scaleTargetRef, maxReplicas: 5 },
  };
  expect(await run(["plan", "--strict"], {}, probed, autoscaler)).toMatchObject({ code: 0 });
  expect(await scene.run("rollback", "--set", "web", "--yes")).toMatchObject({ code: 0 });
});
