import { connect } from "@slipway/deploy/node";
import { conditionOf, type GroupVersionKind, type ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { storedFindingsOf } from "@slipway/objects/facts";
import { describe, expect, test } from "vitest";
import { startFaultyProxy } from "../../support/faulty-proxy.ts";
import { kinds, type Live, messageOf, type Platform, type PublishedKind, patience } from "../support/platform.ts";

const { configMap, deployment, job, secret, service } = kinds;
const noPods = { hasPods: false };
const setImage = (value: string) => [{ op: "replace", path: "/spec/template/spec/containers/0/image", value } as const];
const imageOf = (object: Live | undefined) => object?.spec.template.spec.containers[0].image;

/** Waits until the controller has seen all that happened before: it reconciles a change that comes after. */
async function settle(platform: Platform): Promise<void> {
  const other = await platform.publish();
  await other.ready(noPods, "barrier");
}

/** The life of single instances. */
export function instanceCases(open: () => Platform): void {
  /** Returns a quota that lets no further object of a resource be created. */
  async function forbid(app: PublishedKind, resource: string): Promise<ObjectRef> {
    const [metadata, spec] = [{ name: "none", namespace: app.namespace }, { hard: { [resource]: "0" } }];
    const quota = refOf(await open().admin.create({ apiVersion: "v1", kind: "ResourceQuota", metadata, spec }));
    await expect.poll(async () => (await app.get(quota))?.status?.hard, patience).toBeDefined();
    return quota;
  }

  describe("an instance", () => {
    test("gets its children and its status within the request budget, and an omitted object gets its defaults", async () => {
      const app = await open().publish();
      const { tap } = open();
      const before = tap.writes.length;
      const small = await app.ready({ ...noPods, password: false }, "small");
      expect(tap.writes.slice(before).filter((write) => write.includes("/small"))).toEqual([
        "apply ConfigMap/small",
        "patch App/small",
        "patch App/small/status",
      ]);
      expect(small.spec.tls).toEqual({ port: 443 });
      expect((await app.child(configMap, "small"))?.data.port).toBe("443");

      const shop = await app.ready({ public: true });
      expect(shop.status.address).toBe((await app.child(service))?.spec.clusterIP);
      expect(shop.status.children.map(({ kind }: Live) => kind)).toEqual(["ConfigMap", "Service", "Deployment"]);
      expect(shop.metadata.finalizers).toBeUndefined();
      expect((await app.child(deployment))?.metadata.ownerReferences).toMatchObject([
        { uid: shop.metadata.uid, controller: true },
      ]);
    });

    test("an omitted optional field is absent from the child, and clearing it removes it", async () => {
      const app = await open().publish();
      await app.ready(noPods);
      expect((await app.child(configMap))?.data).not.toHaveProperty("note");
      await app.ready({ ...noPods, note: "hello" });
      expect((await app.child(configMap))?.data.note).toBe("hello");
      await app.ready(noPods);
      expect((await app.child(configMap))?.data).not.toHaveProperty("note");
    });

    test("is not ready until its Job completes, and stalls if that fails", async () => {
      const app = await open().publish();
      await app.reach(await app.order({ migration: "sleep infinity" }), "False Waiting", "Job/");
      expect(await app.child(deployment)).toBeUndefined();
      await expect.poll(async () => (await app.child(job))?.status?.active, patience).toBe(1);
      const shop = await app.order({ migration: "exit 1" });
      await app.reach(shop, "False Waiting", "To end it now: kubectl delete job shop");
      await open().admin.delete({ ...shop, ...job }, { propagationPolicy: "Background" });
      await app.reach(shop, "False Waiting, stalled", /Job\/.*Failed/);
      expect(await app.child(deployment)).toBeUndefined();
      await app.ready({ migration: "true" });
      expect(conditionOf(await app.child(job), "Complete")?.status).toBe("True");
    });

    test("becomes ready without an edit once a rejection ends", async () => {
      const { admin } = open();
      const app = await open().publish();
      const quota = await forbid(app, "secrets");
      const shop = await app.order({ ...noPods, password: true });
      await app.reach(shop, "False ApplyFailed, stalled", "exceeded quota");
      await admin.delete(quota);
      await app.reach(shop, "True Ready");
      const reasons = async () =>
        (await app.list(kinds.event)).filter((each) => each.involvedObject.kind === "App").map(({ reason }) => reason);
      await expect.poll(reasons, patience).toEqual(["ApplyFailed", "Ready"]);
    });

    test("causes no write for ten minutes once it has settled, nor after a restart", async () => {
      const platform = open();
      const app = await platform.publish();
      await app.ready({ public: true, password: true, migration: "true" }, "idle");
      await app.reach(app.ref, "True Ready", "1 of 1"); // the definition counts its instances a moment later
      const writes = () =>
        platform.tap.writes.filter((write) => write.includes("/idle") || write.includes(app.ref.name));
      await settle(platform);
      const before = writes();
      for (let minute = 0; minute < 10; minute++) {
        platform.clock.advance(60_000);
        await app.get(app.ref);
      }
      await settle(platform);
      expect(writes()).toEqual(before);
      await platform.restart();
      await settle(platform);
      expect(writes()).toEqual([]);
    });

    test("gets a deleted child back at once, also one whose labels were removed", async () => {
      const { admin } = open();
      const app = await open().publish();
      await app.ready(noPods);
      const first = (await app.child(configMap)) as Live;
      await admin.delete(refOf(first));
      await expect
        .poll(async () => (await app.child(configMap))?.metadata.uid ?? first.metadata.uid, patience)
        .not.toBe(first.metadata.uid);
      await admin.patch(refOf(first), [{ op: "remove", path: "/metadata/labels" }]);
      await expect
        .poll(async () => (await app.child(configMap))?.metadata.labels, patience)
        .toEqual(first.metadata.labels);
    });

    test("keeps an autoscaler's replicas, and sets a hand-edited image back", async () => {
      const { admin } = open();
      const app = await open().publish();
      await app.ready({ replicas: 1 });
      const web = app.at(deployment, "shop");
      const spec = {
        scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "shop" },
        minReplicas: 3,
        maxReplicas: 3,
      };
      await admin.create({
        apiVersion: "autoscaling/v2",
        kind: "HorizontalPodAutoscaler",
        metadata: { name: "shop", namespace: app.namespace },
        spec,
      });
      await admin.patch({ ...web, subresource: "scale" }, [{ op: "replace", path: "/spec/replicas", value: 3 }], {
        fieldManager: "kube-controller-manager",
      });
      await admin.patch(web, setImage("by-hand"), { fieldManager: "kubectl-edit" });
      await expect.poll(async () => imageOf(await app.get(web)), patience).toBe("web:1");
      await app.ready({ replicas: 1, image: "web:2" });
      expect((await app.get(web))?.spec.replicas).toBe(3);
    });

    test("backs off from a field that another manager keeps changing, and names it", async () => {
      const { admin, clock } = open();
      const app = await open().publish();
      const shop = refOf(await app.ready(noPods));
      const size = async () => (await app.child(configMap))?.data.size;
      const meddle = () =>
        admin.patch(app.at(configMap, "shop"), [{ op: "add", path: "/data/size", value: "x" }], {
          fieldManager: "meddler",
        });
      for (let round = 0; round < 5; round++) {
        await meddle();
        await expect.poll(size, patience).toBe("small");
      }
      await app.reach(shop, "False Contested, stalled", /\.data\.size was changed by "meddler"/);
      await meddle();
      await settle(open());
      expect(await size()).toBe("x");
      clock.advance(125_000);
      await expect.poll(size, patience).toBe("small");
      await app.reach(shop, "True Ready");
    });

    test.for(["another instance", "a hand-made object"])(
      "does not take the name of %s, nor delete it",
      async (owner) => {
        const { admin } = open();
        const app = await open().publish();
        if (owner === "another instance") await app.ready(noPods, "taken");
        else
          await admin.create({
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata: { name: "taken", namespace: app.namespace },
          });
        const before = await app.child(configMap, "taken");
        const shop = await app.order({ settingsName: "taken" });
        await app.reach(
          shop,
          "False NotOwned, stalled",
          owner === "another instance" ? "belongs to App/taken" : "/taken already exists",
        );
        expect(await app.child(deployment)).toBeUndefined();
        await admin.delete(shop, { propagationPolicy: "Foreground" });
        await app.gone(shop);
        expect(await app.child(configMap, "taken")).toEqual(before);
      },
    );

    test("may have a name of 200 characters", async () => {
      const app = await open().publish();
      const name = "n".repeat(200);
      await app.ready({ ...noPods, password: true }, name);
      expect(Object.values((await app.child(secret, name))?.metadata.labels ?? {})).toEqual([
        expect.stringMatching(/^\w{24}$/),
        expect.stringMatching(/^\w{24}$/),
      ]);
    });

    test.for([
      ["throw", "RenderFailed", /cannot render \*\*\*.*app\.ts:\d+/],
      ["escape", "NotAllowed", /only in its own namespace.*app\.ts:\d+/],
      ["peek", "NotAllowed", /only its own namespace.*app\.ts:\d+/],
      ["undeclared", "NotAllowed", /Add "serviceaccounts" to creates/],
      ["leak", "RenderFailed", /a secret value in the status/],
    ] as const)("whose render does what it must not (%s) keeps its children", async ([misbehaves, reason, message]) => {
      const app = await open().publish();
      await app.ready({ ...noPods, password: true });
      const before = [await app.list(configMap), await app.list(secret)]
        .flat()
        .filter(({ metadata }) => metadata.labels);
      const shop = await app.reach(
        await app.order({ ...noPods, password: true, note: "new", misbehaves }),
        `False ${reason}, stalled`,
        message,
      );
      expect(
        [await app.list(configMap), await app.list(secret)].flat().filter(({ metadata }) => metadata.labels),
      ).toEqual(before);
      expect(JSON.stringify(shop)).not.toContain(atob((await app.child(secret))?.data.password));
    });

    test("of a third kind is updated while one kind loops and another lacks the right to watch", async () => {
      const looping = await open().publish();
      const blind = await open().publish("app", {
        edit: (text) => text.replaceAll('"list","watch","create","update","patch","delete"]', '"create","patch"]'),
        waits: false,
      });
      const sound = await open().publish();
      await blind.reach(blind.ref, "False NotAllowed, stalled", "cannot watch");
      const [loop, unseen] = [await looping.order({ misbehaves: "loop" }), await blind.order()];
      await sound.ready(noPods);
      await looping.reach(loop, "False RenderFailed, stalled", /app\.ts:\d+|limit/);
      await blind.reach(unseen, "False NotAllowed, stalled", "cannot watch");
      await sound.ready({ ...noPods, note: "again" });
    });

    test("waits for a child's CRD, and goes on when that is installed", async () => {
      const addWidgets = (text: string) =>
        text
          .replace('"creates":[', '"creates":["widgets.late.example",')
          .replace('"rules":[', '"rules":[{"apiGroups":["late.example"],"resources":["widgets"],"verbs":["*"]},');
      const app = await open().publish("app", { edit: addWidgets });
      const shop = await app.order({ ...noPods, widget: "late.example/v1" });
      await app.reach(shop, "False Waiting", "does not serve Widget.late.example yet. Install its CRD");
      expect(await app.child(configMap)).toBeDefined();
      const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
      await open().admin.create({
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name: "widgets.late.example" },
        spec: {
          group: "late.example",
          scope: "Namespaced",
          names: { kind: "Widget", plural: "widgets" },
          versions: [{ name: "v1", served: true, storage: true, schema }],
        },
      });
      await app.reach(shop, "True Ready");
      expect(await app.names({ group: "late.example", version: "v1", kind: "Widget" })).toEqual(["shop"]);
    });

    test("follows edits after a child's CRD has moved to another version, and after it is gone", async () => {
      const { admin } = open();
      const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
      const serve = (served: string) =>
        admin.apply(
          {
            apiVersion: "apiextensions.k8s.io/v1",
            kind: "CustomResourceDefinition",
            metadata: { name: "widgets.moving.example" },
            spec: {
              group: "moving.example",
              scope: "Namespaced",
              names: { kind: "Widget", plural: "widgets" },
              versions: ["v1", "v2"].map((name) => ({
                name,
                served: name === served,
                storage: name === served,
                schema,
              })),
            },
          },
          { fieldManager: "test" },
        );
      await serve("v1");
      const addWidgets = (text: string) =>
        text
          .replace('"creates":[', '"creates":["widgets.moving.example",')
          .replace('"rules":[', '"rules":[{"apiGroups":["moving.example"],"resources":["widgets"],"verbs":["*"]},');
      const app = await open().publish("app", { edit: addWidgets });
      await app.ready(noPods);
      const crd = refOf(await serve("v2"));
      await app.order({ ...noPods, widget: "moving.example/v2" });
      const widgets = () => app.names({ group: "moving.example", version: "v2", kind: "Widget" });
      await expect.poll(widgets, patience).toEqual(["shop"]);
      await admin.delete(crd);
      await app.reach(app.at(app.kind, "shop"), "False Waiting", "does not serve Widget.moving.example");
      await app.ready(noPods);
    });

    test("says that a child's name has a slash, and holds up no revision", async () => {
      const app = await open().publish();
      const stalled = "False ApplyFailed, stalled";
      await app.reach(await app.order({ ...noPods, settingsName: "a/b" }, "slash"), stalled, /a\/b.*app\.ts:\d+/);
      await app.ready(noPods);
      await app.reach(await app.republish({ config: { release: "2" } }), "True Ready");
      expect((await app.child(configMap))?.data.release).toBe("2");
    });

    test("gives up owning a child while somebody else marks it to be kept", async () => {
      const { admin } = open();
      const app = await open().publish();
      const shop = refOf(await app.ready(noPods));
      const mark = async (annotations: Record<string, string>, owners: number) => {
        const metadata = { namespace: app.namespace, name: "shop", annotations };
        await admin.apply({ apiVersion: "v1", kind: "ConfigMap", metadata }, { fieldManager: "person" });
        const count = async () => (await app.child(configMap))?.metadata.ownerReferences?.length ?? 0;
        await expect.poll(count, patience).toBe(owners);
      };
      await mark({ "helm.sh/resource-policy": "keep" }, 0);
      await mark({}, 1);
      await mark({ "helm.sh/resource-policy": "keep" }, 0);
      await admin.delete(shop);
      await app.gone(shop);
      expect(await app.child(configMap)).toBeDefined();
    });

    test("keeps a child that it renders only while a sibling is ready through that sibling's outage", async () => {
      const { admin } = open();
      const app = await open().publish();
      const shop = refOf(await app.ready({ announces: true }));
      const uid = async () => (await app.child(configMap, "shop-announcement"))?.metadata.uid;
      await expect.poll(uid, patience).toBeDefined();
      const first = await uid();
      const quota = await forbid(app, "pods");
      await admin.delete(refOf((await app.list(kinds.pod))[0] as Live));
      await expect
        .poll(async () => storedFindingsOf(await app.reach(shop, "False Waiting")).map(({ message }) => message))
        .toContainEqual(expect.stringMatching(/No longer wanted: ConfigMap\/.*shop-announcement/));
      await admin.delete(quota);
      await app.reach(shop, "True Ready", /ready$/);
      expect(await uid()).toBe(first);
    });

    test("loses a child that an edit drops while its pods fail, except what they use", async () => {
      const app = await open().publish();
      await app.republish({ config: { breaks: true } });
      await app.reach(app.ref, "True Ready");
      const shop = await app.order({ public: true, mounts: true });
      await app.reach(shop, "False Waiting", "ImagePullBackOff");
      await app.order({});
      await app.gone(app.at(service, "shop"));
      await expect
        .poll(async () => storedFindingsOf(await app.reach(shop, "False Waiting")).map(({ message }) => message))
        .toContainEqual(expect.stringMatching(/No longer wanted: ConfigMap\/.*shop-mounted$/));
      open().clock.advance(600_000);
      await app.reach(shop, "False Waiting, stalled", "ImagePullBackOff");
      await app.reach(await app.republish({ config: { breaks: false } }), "True Ready");
      await app.gone(app.at(configMap, "shop-mounted"));
    });

    test("follows what it has looked up", async () => {
      const { admin } = open();
      const app = await open().publish();
      await app.ready({ ...noPods, theme: "theme" });
      for (const color of ["red", "blue"]) {
        await admin.apply(
          {
            apiVersion: "v1",
            kind: "ConfigMap",
            metadata: { name: "theme", namespace: app.namespace },
            data: { color },
          },
          { fieldManager: "test" },
        );
        await expect.poll(async () => (await app.child(configMap))?.data.color, patience).toBe(color);
      }
    });

    test("stalls when its generated Secret is lost, and rotates a key that is emptied", async () => {
      const { admin } = open();
      const app = await open().publish();
      const shop = await app.ready({ ...noPods, password: true });
      const password = async () => (await app.child(secret))?.data.password;
      const first = await password();
      expect(atob(first)).toMatch(/^[A-Za-z0-9]{32}$/);
      const saved = app.at(secret, shop.metadata.annotations?.["slipway/generated-secret"] ?? "");
      await admin.patch(saved, [{ op: "replace", path: "/data/password", value: "" }]);
      await expect.poll(password, patience).not.toBe(first);
      const second = await password();
      await admin.delete(saved);
      await app.reach(refOf(shop), "False SecretLost, stalled", saved.name);
      expect(await password()).toBe(second);
      expect(await app.get(saved)).toBeUndefined();
    });

    test("ignores copies of its Secret and its children, labels included, and prunes none of them", async () => {
      const platform = open();
      const app = await platform.publish();
      const shop = await app.ready({ ...noPods, password: true });
      const password = (await app.child(secret))?.data.password;
      const saved = await app.child(secret, shop.metadata.annotations?.["slipway/generated-secret"]);
      const settings = await app.child(configMap);
      const copy = ({ apiVersion, kind, metadata: { labels } }: Live, namespace: string, name: string) =>
        platform.admin.create({
          apiVersion,
          kind,
          metadata: { namespace, name, labels },
          data: { password: "dGhlaXJz" },
        });
      const copies = [
        await copy(saved as Live, "default", saved?.metadata.name ?? ""),
        await copy(saved as Live, app.namespace, "a-copy"),
        await copy(settings as Live, app.namespace, "a-copy"),
      ];
      await platform.restart();
      await app.ready({ ...noPods, password: true, note: "edited" });
      expect((await app.child(secret))?.data.password).toBe(password);
      for (const each of copies) expect(await app.get(refOf(each))).toEqual(each);
    });

    test("that is paused is left alone, and can be deleted", async () => {
      const app = await open().publish();
      await app.ready({ migration: "true" });
      const shop = await app.order({ migration: "true", note: "new" }, "shop", { "slipway/paused": "true" });
      await app.reach(shop, "Unknown Paused");
      expect((await app.child(configMap))?.data).not.toHaveProperty("note");
      await open().admin.delete(shop);
      await app.gone(shop);
    });

    test("is deleted in reverse order when its render throws and its lookup target is gone", async () => {
      const { admin } = open();
      const app = await open().publish();
      const theme = await admin.create({
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "theme", namespace: app.namespace },
      });
      const spec = { migration: "true", theme: "theme", password: true };
      const shop = refOf(await app.ready(spec));
      await admin.delete(refOf(theme));
      await app.reach(await app.order({ ...spec, misbehaves: "throw" }), "False RenderFailed, stalled");
      const hold = (value: string[]) =>
        admin.patch(app.at(deployment, "shop"), [{ op: "add", path: "/metadata/finalizers", value }]);
      await hold(["test.example/hold"]);
      await admin.delete(shop);
      await app.reach(shop, "False Deleting", "Deployment/");
      expect((await app.child(job))?.metadata).not.toHaveProperty("deletionTimestamp");
      await expect.poll(() => app.names(kinds.pod), patience).toHaveLength(1); // the Job's
      await hold([]);
      await app.gone(shop);
      for (const kind of [configMap, deployment, job, secret, kinds.pod])
        await expect.poll(() => app.names(kind), patience).toEqual([]);
    });

    test("reclaims its children after a restore without uids, status or owners, and prunes obsolete ones", async () => {
      const platform = open();
      const { admin } = platform;
      const app = await platform.publish();
      const shop = await app.ready({ public: true, password: true });
      const password = (await app.child(secret))?.data.password;
      const uids = async () =>
        Promise.all([configMap, deployment].map(async (kind) => (await app.child(kind))?.metadata.uid));
      const before = await uids();
      await platform.controller[Symbol.asyncDispose]();
      await admin.delete(refOf(shop), { propagationPolicy: "Orphan" });
      await app.gone(refOf(shop));
      await app.order({ password: true }, "shop", shop.metadata.annotations);
      await platform.restart();
      const restored = await app.reach(refOf(shop), "True Ready");
      await app.gone(app.at(service, "shop"));
      expect(await uids()).toEqual(before);
      expect((await app.child(secret))?.data.password).toBe(password);
      for (const child of [...(await app.list(secret)), await app.child(deployment)]) {
        expect(child?.metadata.ownerReferences).toMatchObject([{ uid: restored.metadata.uid }]);
      }
    });

    test("gets an edit that a silent watch has missed", async () => {
      const platform = open();
      const app = await platform.publish();
      await app.ready(noPods);
      await using proxy = await startFaultyProxy(platform.site.kubeconfig, `${platform.site.kubeconfig}.proxy`);
      await using client = await connect({ kubeconfig: proxy.kubeconfig, env: {}, watchIdleMs: 3_000 });
      try {
        await platform.restart(client);
        await app.ready({ ...noPods, note: "heard" });
        for (const watch of proxy.watches) watch.cork();
        await app.ready({ ...noPods, note: "missed" });
      } finally {
        await platform.restart();
      }
      expect((await app.child(configMap))?.data.note).toBe("missed");
    });
  });

  describe("nested kinds", () => {
    const nest = async (platform: Platform) => {
      await platform.publish("database");
      await platform.publish("stack");
      const edit = (text: string) =>
        text
          .replaceAll("stacks", "shops")
          .replace('"kind":"Stack"', '"kind":"Shop"')
          .replaceAll("databases", "stacks")
          .replace('"nests":"Database"', '"nests":"Stack"');
      return platform.publish("stack", { edit });
    };

    test("show the innermost cause; deleted, they leave claims and generated Secrets, which a new order gets back", async () => {
      const platform = open();
      const shops = await nest(platform);
      const broken = await shops.order({ fails: true }, "broken");
      await shops.reach(broken, "False Waiting", /^Database\/\S+ StatefulSet\/.*ImagePullBackOff/);
      expect(await shops.names(configMap)).toEqual([]);

      const shop = refOf(await shops.ready());
      const own = async (kind: GroupVersionKind) =>
        (await shops.names(kind)).filter((name) => !name.includes("broken"));
      const data = async () => [
        (await shops.child(secret))?.data,
        ...(await Promise.all(
          ["shop", "data-shop-0"].map(async (name) => (await shops.child(kinds.claim, name))?.metadata.uid),
        )),
      ];
      const before = await data();
      expect(before).not.toContain(undefined);
      await platform.admin.delete(shop);
      await shops.gone(shop);
      for (const kind of [configMap, kinds.statefulSet, kinds.pod])
        await expect.poll(() => own(kind), patience).toEqual([]);
      await expect.poll(() => own(secret), patience).toEqual([expect.stringMatching(/^database-shop-/)]);
      expect(await own(kinds.claim)).toEqual(["data-shop-0", "shop"]);
      await shops.ready();
      expect(await data()).toEqual(before);
    });

    test("must not create each other in a circle", async () => {
      const app = await open().publish();
      const { creates } = app.definition.spec as { creates: string[] };
      await app.republish({ creates: [...creates, app.ref.name], config: { release: "2" } });
      const refused = await app.reach(app.ref, "False InvalidDefinition, stalled");
      expect(messageOf(refused)).toContain(`${app.ref.name} creates ${app.ref.name}`);
    });
  });
}
