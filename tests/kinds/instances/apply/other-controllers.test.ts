/** A kind's children, beside other controllers and the garbage collector. */
import { controllerRevisions } from "@slipway/controller/kinds";
import { type JsonObject, type KubernetesObject, objectAt, objectsAt, textAt } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { isReady, messageOf, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

type Cluster = Awaited<ReturnType<typeof startWith>>;

const service = { ...refs.settings("shop"), kind: "Service" };
const setBy = ({ client }: Cluster, ref: typeof service, path: string, value: string | number | JsonObject) =>
  client.patch(ref, [{ op: "add", path, value }], { fieldManager: "releases" });
const editSpec = async (cluster: Cluster, spec: JsonObject) => {
  await cluster.edit(refs.thing, { spec });
  await cluster.reach(refs.thing, isReady);
};
const reverts = async ({ client }: Cluster) => {
  const { items } = await client.list({ group: "", version: "v1", kind: "Event" }, { namespace: "default" });
  return items.filter(({ reason }) => reason === "Reverted").map(({ message }) => message);
};
const gone = (cluster: Cluster, ref: typeof service) =>
  expect
    .poll(async () => {
      await cluster.clock.advance(100);
      return cluster.client.get(ref);
    })
    .toBeUndefined();

describe("fields of other managers", () => {
  const routing = moduleOf(
    `const labels = { app: name, tier: "web" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web:1" }] } };
    add("apps/v1", "Deployment")(name, { spec: { selector: { matchLabels: { app: name } }, template } });
    add("v1", "Service")(name, { spec: { selector: spec.isPlain ? { app: name } : labels, ports: [{ name: "http", port: spec.port ?? 80 }] } });`,
    'creates: ["services", "deployments.apps"],',
  );
  const selects = (cluster: Cluster, keys: string) =>
    cluster.reach(
      service,
      (each) =>
        Object.entries(objectAt(each, "spec", "selector"))
          .sort()
          .join(" ") === keys,
    );

  test("a key that another controller adds to a selector stays until that controller removes it", async () => {
    await using cluster = await startWith([routing]);
    await cluster.reach(refs.thing, isReady);
    await setBy(cluster, service, "/spec/selector/hash", "blue");
    for (const port of [81, 82]) await editSpec(cluster, { port });
    await selects(cluster, "app,shop hash,blue tier,web");

    await setBy(cluster, service, "/spec/selector", { app: "other", hash: "green" });
    await selects(cluster, "app,shop hash,green tier,web");
    await editSpec(cluster, { isPlain: true });
    await selects(cluster, "app,shop hash,green");
    await cluster.client.patch(service, [{ op: "remove", path: "/spec/selector/hash" }], { fieldManager: "releases" });
    await editSpec(cluster, { port: 83 });
    expect((await selects(cluster, "app,shop")).metadata.annotations ?? {}).toEqual({});
  });

  test.for<JsonObject>([
    { role: "maintenance" },
    { app: "other", tier: "web", role: "maintenance" },
    { app: "shop", role: "maintenance" },
  ])("a selector that is replaced with %j is set back whole", async (selector) => {
    await using cluster = await startWith([routing]);
    await cluster.reach(refs.thing, isReady);
    await setBy(cluster, service, "/spec/selector", selector);
    await selects(cluster, "app,shop tier,web");
    await expect
      .poll(() => reverts(cluster))
      .toEqual(['Service/default/shop: set back .spec.selector, which "releases" had changed']);
  });

  test("nobody is blamed when the kind changes a field that it shares", async () => {
    await using cluster = await startWith([routing]);
    await cluster.reach(refs.thing, isReady);
    await setBy(cluster, service, "/spec/selector/hash", "blue");
    await cluster.reach(service, ({ metadata }) => metadata.annotations !== undefined);
    await editSpec(cluster, { isPlain: true, port: 81 });
    await selects(cluster, "app,shop hash,blue");
    // Events follow their writes, so a later one shows that none is still to come.
    await setBy(cluster, service, "/spec/ports/0/name", "other");
    await expect.poll(() => reverts(cluster)).toEqual([expect.stringContaining("set back .spec.ports")]);
  });

  test("an Event names a field that was removed, and an item whose key was changed", async () => {
    await using cluster = await startWith([routing]);
    await cluster.reach(refs.thing, isReady);
    await setBy(cluster, service, "/spec/ports/0/port", 8080);
    const port = 'Service/default/shop: set back .spec.ports[port=80,protocol="TCP"], which "releases" had changed';
    await expect.poll(() => reverts(cluster)).toEqual([port]);
    const deployment = { ...service, group: "apps", kind: "Deployment" };
    await cluster.client.patch(deployment, [{ op: "remove", path: "/spec/template/metadata/labels/tier" }]);
    await expect
      .poll(async () => (await reverts(cluster)).sort())
      .toEqual([
        "Deployment/default/shop: set back .spec.template.metadata.labels.tier, which somebody had removed",
        port,
      ]);
  });

  test("a key that the kind has dropped meanwhile is not taken for another's", async () => {
    await using cluster = await startWith([routing]);
    await cluster.reach(refs.thing, isReady);
    await cluster.edit(refs.thing, { metadata: { annotations: { "slipway/paused": "true" } } });
    await cluster.says("paused");
    await setBy(cluster, service, "/spec/selector/hash", "blue");
    await cluster.edit(refs.thing, { metadata: { annotations: {} }, spec: { isPlain: true } });
    await selects(cluster, "app,shop hash,blue");
  });

  const givingUp = (fields: string) =>
    moduleOf(
      `settings(name, { metadata: { name, annotations: { "slipway/give-up": ${JSON.stringify(fields)} } }, data: { weight: "1", weights: "1", mode: spec.mode ?? "a" } });`,
    );

  test("a listed field is left to whoever changes it, and an Event names each other field that is set back", async () => {
    await using cluster = await startWith([givingUp('.spec.ports[port=80,protocol="TCP"], .data.weight')]);
    const map = refs.settings("shop");
    await cluster.reach(refs.thing, isReady);
    await setBy(cluster, map, "/data", { weight: "9", weights: "hunter2", mode: "a" });
    await cluster.reach(map, (each) => textAt(each, "data", "weights") === "1");
    await editSpec(cluster, { mode: "b" });
    expect((await cluster.client.get(map))?.data).toEqual({ weight: "9", weights: "1", mode: "b" });
    expect(await reverts(cluster)).toEqual([
      'ConfigMap/default/shop: set back .data.weights, which "releases" had changed. To give up a field, the kind has to render it in slipway/give-up, as it is written here',
    ]);
  });

  test("an entry that is no field is refused", async () => {
    await using cluster = await startWith([givingUp("data.weight")]);
    expect(messageOf(await cluster.says("slipway/give-up"))).toContain('"data.weight", which is no field');
  });

  test.for(["[0]", "[*]", "[name=web]", '[name="web"'])("the item %s can never match, and is refused", async (item) => {
    await using cluster = await startWith([givingUp(`.data.weight, .spec.containers${item}`)]);
    expect(messageOf(await cluster.says("slipway/give-up"))).toContain(
      `has ${item}, which names no item. Name an item by its keys, as in containers[name="web"]`,
    );
  });
});

describe("the garbage collector", () => {
  const ordered = `const [a, b, c] = ["a", "b", "c"].map((each) => settings(each));
    a.addDependency(b); b.addDependency(c);`;
  const chain = moduleOf(ordered);
  const held = (each: KubernetesObject) => each.metadata.ownerReferences?.length === 2;
  const start = async () => {
    const cluster = await startWith([chain]);
    for (const name of ["b", "c"]) await cluster.reach(refs.settings(name), held);
    await cluster.reach(refs.thing, isReady);
    return cluster;
  };

  test.for(["Foreground", "Background"] as const)("dependencies order a deletion in the %s", async (policy) => {
    await using cluster = await start();
    const finalize = (name: string, finalizers: string[]) =>
      cluster.edit(refs.settings(name), { metadata: { finalizers } });
    for (const name of ["a", "b"]) await finalize(name, ["acme.example/cleaning"]);
    for (const [name = "", ...later] of [
      ["a", "b", "c"],
      ["b", "c"],
    ]) {
      // Argo CD repeats its request.
      for (const _ of [1, 2]) {
        await cluster.client.delete(refs.thing, { propagationPolicy: policy });
        await cluster.reach(refs.settings(name), ({ metadata }) => metadata.deletionTimestamp !== undefined);
        await cluster.says(`ConfigMap/default/${name}`);
      }
      for (const each of later)
        expect((await cluster.client.get(refs.settings(each)))?.metadata).not.toHaveProperty("deletionTimestamp");
      await finalize(name, []);
    }
    for (const ref of [refs.settings("c"), refs.thing]) await gone(cluster, ref);
    expect((await cluster.client.list(controllerRevisions, { namespace: "default" })).items).toEqual([]);
  });

  test("a kind whose roles are those of an earlier release is as ready as before, and its children have one owner", async () => {
    await using cluster = await startWith([moduleOf('settings("a")["add" + "Dependency"](settings("b"));')]);
    expect(messageOf(await cluster.reach(refs.thing, isReady))).toBe("All children are ready");
    expect((await cluster.client.get(refs.settings("b")))?.metadata.ownerReferences).toHaveLength(1);
    await cluster.client.delete(refs.thing, { propagationPolicy: "Foreground" });
    for (const ref of [refs.settings("b"), refs.thing]) await gone(cluster, ref);
  });

  test("a right to anchors that arrives late is used", async () => {
    await using cluster = await startWith([moduleOf('settings("a")["add" + "Dependency"](settings("b"));')]);
    await cluster.reach(refs.thing, isReady);
    const roles = { group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole" };
    const value = { apiGroups: ["apps"], resources: ["controllerrevisions"], verbs: ["get", "create", "delete"] };
    for (const {
      metadata: { name = "" },
      rules,
    } of (await cluster.client.list(roles)).items) {
      if (JSON.stringify(rules)?.includes('"things/status"'))
        await cluster.client.patch({ ...roles, namespace: "", name }, [{ op: "add", path: "/rules/-", value }]);
    }
    await cluster.clock.advance(30_000);
    await editSpec(cluster, { edited: true });
    await cluster.reach(refs.settings("b"), held);
  });

  test("an anchor that was lost on the way to a new version comes back", async () => {
    await using cluster = await start();
    const name = `slipway-anchor-${(await cluster.client.get(refs.thing))?.metadata.uid}`;
    const anchor = { ...controllerRevisions, namespace: "default", name };
    await cluster.client.delete(anchor);
    await cluster.publish(moduleOf(ordered, 'apiVersion: "acme.example/v2", formerVersions: ["v1"],'));
    await expect
      .poll(async () => {
        await cluster.clock.advance(100);
        return (await cluster.client.get(anchor))?.metadata.ownerReferences;
      })
      .toMatchObject([{ apiVersion: "acme.example/v2" }]);
  });

  test("orphans of ordered children keep no owner", async () => {
    await using cluster = await start();
    await cluster.client.delete(refs.thing, { propagationPolicy: "Orphan" });
    await gone(cluster, refs.thing);
    for (const name of ["a", "b", "c"])
      expect(objectsAt((await cluster.client.get(refs.settings(name)))?.metadata, "ownerReferences")).toEqual([]);
  });

  test("orphaning leaves no anchor, even if no child has a second owner any more", async () => {
    const module = moduleOf('const [a, b] = [settings("a"), settings("b")]; if (!spec.isFree) a.addDependency(b);');
    await using cluster = await startWith([module]);
    await cluster.reach(refs.settings("b"), held);
    await editSpec(cluster, { isFree: true });
    await cluster.reach(refs.settings("b"), (each) => !held(each));
    await cluster.client.delete(refs.thing, { propagationPolicy: "Orphan" });
    await gone(cluster, refs.thing);
    expect((await cluster.client.list(controllerRevisions, { namespace: "default" })).items).toEqual([]);
  });

  test("no owner reference names a former version, even while the instance is paused", async () => {
    const versioned = (members: string) =>
      moduleOf(
        `const template = { spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a:1" }] } };
        const keep = spec.keeps ? { "helm.sh/resource-policy": "keep" } : {};
        settings("a", { metadata: { name: "a", annotations: keep } }).addDependency(add("v1", "Secret")("b", { stringData: { key: context.secret("key") } }));
        add("batch/v1", "Job")("seed", { metadata: { name: "seed", annotations: { "helm.sh/hook": "post-install" } }, spec: { template } });`,
        `creates: ["configmaps", "secrets", "jobs.batch"], ${members}`,
      );
    await using cluster = await startWith([versioned("")]);
    await cluster.reach(refs.thing, isReady);
    await cluster.edit(refs.thing, { metadata: { annotations: { "slipway/paused": "true" } } });
    await cluster.says("paused");
    await cluster.publish(versioned('apiVersion: "acme.example/v2", formerVersions: ["v1"],'));
    const kinds = [service, refs.settings(""), controllerRevisions, { group: "batch", version: "v1", kind: "Job" }];
    const owners = async () => {
      await cluster.clock.advance(100);
      const lists = [...kinds, { ...service, kind: "Secret" }].map(({ group, version, kind }) =>
        cluster.client.list({ group, version, kind }, { namespace: "default" }),
      );
      return (await Promise.all(lists))
        .flatMap(({ items }) => items.flatMap(({ metadata }) => metadata.ownerReferences ?? []))
        .flatMap(({ kind, apiVersion }) => (kind === "Thing" ? apiVersion : []));
    };
    await expect.poll(owners).toEqual(Array(5).fill("acme.example/v2"));

    // The renewed reference is still the kind's own field, so that a keep mark removes it.
    await cluster.edit(refs.thing, { metadata: { annotations: {} }, spec: { keeps: true } });
    await cluster.reach(refs.settings("a"), ({ metadata }) => !metadata.ownerReferences?.length);
  });
});
