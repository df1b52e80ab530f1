import {
  type KindDefinition,
  kindsNamespace,
  previewKind,
  resumeRollout,
  undoRollout,
} from "@slipway/kinds/controller";
import { conditionOf, type JsonObject, type KubeClient, withValueAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { storedFindingsOf } from "@slipway/objects/facts";
import { describe, expect, test } from "vitest";
import { backUp, restore } from "../../support/restore.ts";
import { kinds, type Live, messageOf, type Platform, PublishedKind, patience, stateOf } from "../support/platform.ts";
import { tap } from "../support/tap.ts";

const { configMap, deployment, job, secret, service } = kinds;
const noPods = { hasPods: false };

async function orderMany(app: PublishedKind, count: number, specOf: (index: number) => JsonObject): Promise<void> {
  for (let index = 0; index < count; index++) await app.order(specOf(index), `app-${String(index).padStart(3, "0")}`);
  await expect
    .poll(async () => (await app.list(app.kind)).filter((each) => stateOf(each) === "True Ready").length, {
      ...patience,
      interval: 500,
    })
    .toBe(count);
}

/** The instances that run the latest revision. */
async function moved(app: PublishedKind): Promise<string[]> {
  const { revision } = ((await app.get(app.ref)) as Live).status;
  return (await app.list(app.kind))
    .filter(({ status }) => status.revision === revision)
    .map(({ metadata }) => metadata.name ?? "");
}

/** Retries, because the controller writes the definition too. */
async function changeDefinition(app: PublishedKind, action: (definition: Live) => Promise<unknown>): Promise<void> {
  await expect.poll(async () => action((await app.get(app.ref)) as Live).then(() => "done"), patience).toBe("done");
}

/** The waves of the first rollout since `resourceVersion`, each as the last characters of its instances' names. */
async function wavesSince(admin: KubeClient, app: PublishedKind, resourceVersion: string): Promise<string[]> {
  const waves = new Set<string>();
  for await (const event of admin.watch(app.ref, {
    resourceVersion,
    fieldSelector: `metadata.name=${app.ref.name}`,
  })) {
    if (event.type === "BOOKMARK") continue;
    const { wave } = (event.object as Live).status.rollout;
    if (wave !== undefined) waves.add(wave.map((key: string) => key.slice(-1)).join(""));
    else if (waves.size > 0) break;
  }
  return [...waves];
}

function withSpecSchema(app: PublishedKind, path: string[], value: unknown): JsonObject {
  const schema = withValueAt(
    (app.definition as Live).spec.schema,
    ["spec", "properties", ...path],
    value as JsonObject,
  );
  return { schema };
}

/** Changes of a kind's code and schema. */
export function changeCases(open: () => Platform): void {
  test("a child's name that no request can carry stalls its instance, and holds up no rollout", async () => {
    const app = await open().publish();
    await orderMany(app, 1, () => noPods);
    const odd = await app.order({ ...noPods, settingsName: "a/100%" }, "odd");
    expect(messageOf(await app.reach(odd, "False ApplyFailed, stalled"))).toContain('"a/100%"');
    await app.republish({ config: { release: "2" } });
    await app.reach(app.ref, "True Ready");
    expect(await moved(app)).toEqual(["app-000", "odd"]);
  });

  const preview = (app: PublishedKind, settings: JsonObject, client = open().admin) =>
    previewKind(app.with(settings) as KindDefinition, client, open().renderer);

  describe("a schema", () => {
    test("gains an enum value, but does not lose one that is in use", async () => {
      const app = await open().publish();
      await app.reach(
        await app.republish(withSpecSchema(app, ["size", "enum"], ["small", "large", "huge"])),
        "True Ready",
      );
      await expect.poll(() => app.order({ ...noPods, size: "huge" }), patience).toBeDefined();
      await app.ready(noPods, "other");
      const narrower = withSpecSchema(app, ["size", "enum"], ["small", "large"]);
      const named = /does not fit 1 of 2 instances.*\/shop: spec\.size: Unsupported value: "huge"/;
      expect((await preview(app, narrower)).refusals).toEqual([expect.stringMatching(named)]);
      await app.reach(await app.republish(narrower), "False IncompatibleSchema, stalled", named);
      await app.ready({ ...noPods, size: "huge", note: "still served" });
      await app.ready(noPods);
      await app.reach(app.ref, "True Ready");
    });

    test("may gain a field with a default, but no stored spec may change otherwise", async () => {
      const app = await open().publish();
      await app.ready({ ...noPods, image: "own" });
      const refusalsOf = async (settings: JsonObject) => (await preview(app, settings)).refusals.join();
      expect(await refusalsOf(withSpecSchema(app, ["fresh"], { type: "string", default: "x" }))).toBe("");
      expect(await refusalsOf(withSpecSchema(app, ["image"], undefined))).toContain(
        "shop: spec.image would be removed",
      );
      expect(await refusalsOf(withSpecSchema(app, ["image"], { type: "integer" }))).toContain("add a new field");
      expect(await refusalsOf(withSpecSchema(app, ["note", "default"], "x"))).toContain(
        "shop: spec.note would get a new default",
      );
      const { schema } = withSpecSchema(app, ["owner"], { type: "string" });
      const required = withValueAt(schema as JsonObject, ["spec", "required"], ["owner"]);
      expect(await refusalsOf({ schema: required })).toMatch(
        /must be optional or have a default.*spec\.owner: Required/,
      );
      const rule = [{ rule: "self.size() > 5" }];
      expect(await refusalsOf(withSpecSchema(app, ["image", "x-kubernetes-validations"], rule))).toContain(
        "shop: spec.image",
      );
      expect(await refusalsOf({ version: "v2" })).toMatch(/cannot change from v1 to v2 while instances exist: .*shop/);
      expect(await refusalsOf({ creates: ["secrets"] })).toMatch(/"configmaps" must stay in `creates`.*shop/);
    });

    test("changes its version without running a Job again, and takes a backup of the former version", async () => {
      const { admin } = open();
      const app = await open().publish();
      await app.ready({ ...noPods, password: true, migration: "echo once" });
      const backup = await backUp(admin, [secret, configMap, job, app.kind], { namespace: app.namespace });
      const uids = async () =>
        [...(await app.list(job)), ...(await app.list(secret))].map(({ metadata }) => metadata.uid);
      const owners = async () =>
        [...(await app.list(job)), ...(await app.list(secret))].map(
          ({ metadata }) => metadata.ownerReferences?.[0]?.apiVersion,
        );
      const [before, password] = [await uids(), (await app.child(secret))?.data.password];
      await app.reach(await app.republish({ version: "v2", formerVersions: ["v1"] }), "True Ready");
      await expect.poll(owners, patience).toEqual(before.map(() => `${app.kind.group}/v2`));
      expect(await uids()).toEqual(before);

      await admin.delete(app.at(app.kind, "shop"));
      for (const kind of [app.kind, secret, configMap, job])
        await expect.poll(() => app.names(kind), patience).toEqual([]);
      await restore(admin, backup, { keepsManagers: true });
      await app.reach(app.at(app.kind, "shop"), "True Ready");
      expect([(await app.child(secret))?.data.password, await app.names(job)]).toEqual([password, []]);

      await app.reach(await app.republish({ formerVersions: [] }), "True Ready");
      const latest = new PublishedKind(open(), app.definition, app.namespace);
      await latest.ready({ ...noPods, password: true, note: "applied" });
      await latest.remove();
    });

    test("never replaces somebody else's CRD", async () => {
      const app = await open().publish();
      const crd = { ...kinds.crd, namespace: "", name: app.ref.name };
      const theirs = await open().admin.patch(crd, [{ op: "remove", path: "/metadata/labels" }]);
      await app.reach(
        await app.republish(withSpecSchema(app, ["fresh"], { type: "string" })),
        "False NotOwned, stalled",
      );
      expect((await app.get(crd))?.spec).toEqual(theirs.spec);
    });
  });

  describe("a revision", () => {
    test("is previewed without a write, and with a broken image it reaches one of 100 instances", async () => {
      const { admin, clock } = open();
      const app = await open().publish();
      await orderMany(app, 100, (index) => (index % 40 === 5 ? { note: "special" } : noPods));

      const tapped = tap(admin);
      const { moving, total } = await preview(app, { config: { release: "2", only: "special" } }, tapped.client);
      const affected = moving.filter(({ changes }) => changes.length > 0);
      expect([total, moving.length, tapped.writes]).toEqual([100, 100, []]);
      expect(affected.map(({ instance }) => instance.split("/")[1])).toEqual(["app-005", "app-045", "app-085"]);
      expect(affected[0]?.changes.map(({ ref, restarts }) => [ref.kind, restarts])).toEqual([
        ["ConfigMap", false],
        ["Deployment", true],
      ]);

      const first = app.at(app.kind, "app-005");
      await app.republish({ config: { breaks: true } });
      await app.reach(first, "False Waiting", "ImagePullBackOff");
      clock.advance(600_000);
      await app.reach(app.ref, "False RolloutStopped, stalled", /app-005.*ImagePullBackOff.*kinds undo App/);
      expect(await moved(app)).toEqual(["app-005"]);
      const late = await app.ready({}, "late");
      expect(conditionOf(late, "UpToDate")?.status).toBe("False");

      await changeDefinition(app, (definition) => undoRollout(definition, admin));
      await app.reach(first, "True Ready");
      await app.reach(await app.republish({}), "False Withdrawn, stalled", "slipway kinds resume App");
      expect(await moved(app)).toEqual([]);
      expect((await preview(app, {})).refusals).toEqual([expect.stringContaining("was withdrawn")]);

      await changeDefinition(app, (definition) => resumeRollout(definition, admin));
      await app.reach(first, "False Waiting", "ImagePullBackOff");
      expect(await moved(app)).toEqual(["app-005"]);
    });

    test("moves in waves of one, two and four, the unhealthy last, and goes on past a skipped instance", async () => {
      const { admin } = open();
      const app = await open().publish();
      await orderMany(app, 9, () => noPods);
      await app.reach(await app.order({ misbehaves: "throw" }, "aaa"), "False RenderFailed, stalled");
      const { resourceVersion } = await admin.list(app.ref);
      await app.reach(await app.republish({ config: { release: "2" } }), "True Ready", "10 of 10");
      expect(await wavesSince(admin, app, resourceVersion)).toEqual(["0", "12", "3456", "78", "a"]);

      await app.republish({ config: { release: "3", throwsFor: "app-004" } });
      await app.reach(
        app.ref,
        "False RevisionRejected, stalled",
        /fails for 1 of 10 instances.*app-004: RenderFailed: .*app\.ts:\d+/,
      );
      expect(await moved(app)).toEqual([]);
      await changeDefinition(app, (definition) =>
        resumeRollout(definition, admin, { skip: [`${app.namespace}/app-004`] }),
      );
      await app.reach(app.ref, "True Ready", "9 of 10");
      expect((await app.child(configMap, "app-004"))?.data.release).toBe("2");
    });

    test("moves at most maxWave instances at once, and a paused one when its pause ends", async () => {
      const { admin } = open();
      const app = await open().publish();
      await orderMany(app, 7, () => noPods);
      await app.reach(await app.order(noPods, "app-001", { "slipway/paused": "true" }), "Unknown Paused");
      const { resourceVersion } = await admin.list(app.ref);
      await app.reach(
        await app.republish({ rollout: { maxWave: 2 }, config: { release: "2" } }),
        "True Ready",
        "6 of 7",
      );
      expect(await wavesSince(admin, app, resourceVersion)).toEqual(["0", "23", "45", "6"]);
      await app.order(noPods, "app-001");
      await app.reach(app.ref, "True Ready", "7 of 7");
    });

    test("can be undone after its rollout is complete", async () => {
      const app = await open().publish();
      await expect(undoRollout((await app.get(app.ref)) as Live, open().admin)).rejects.toThrow(
        "nothing to go back to",
      );
      await app.ready(noPods);
      await app.reach(await app.republish({ config: { release: "2" } }), "True Ready");
      expect((await app.child(configMap))?.data.release).toBe("2");
      await changeDefinition(app, (definition) => undoRollout(definition, open().admin));
      await expect.poll(async () => (await app.child(configMap))?.data.release, patience).toBe("1");
      await app.ready(noPods, "new");
      expect((await app.child(configMap, "new"))?.data.release).toBe("1");
    });

    test("stays with a held instance through twelve newer ones, which leave the password alone", async () => {
      const { admin, logged } = open();
      const app = await open().publish();
      const held = await app.ready({ ...noPods, password: true });
      const password = (await app.child(secret))?.data.password;
      for (let release = 2; release <= 13; release++) {
        await app.reach(
          await app.republish({ rollout: { hold: [app.namespace] }, config: { release: `${release}` } }),
          "True Ready",
          "0 of 1",
        );
      }
      const edited = await app.ready({ ...noPods, password: true, note: "edited" });
      expect([edited.status.revision, conditionOf(edited, "UpToDate")?.status]).toEqual([
        held.status.revision,
        "False",
      ]);
      expect((await app.child(configMap))?.data).toMatchObject({ note: "edited", release: "1" });
      const stored = async () =>
        (await admin.list(kinds.revision, { namespace: kindsNamespace })).items.filter(
          ({ metadata }) => metadata.ownerReferences?.[0]?.name === app.ref.name,
        );
      await expect.poll(stored, patience).toHaveLength(11);
      await app.reach(await app.republish({ rollout: { hold: [] } }), "True Ready", "1 of 1");
      expect((await app.child(secret))?.data.password).toBe(password);
      expect(logged.join()).not.toContain(atob(password));
    });

    test("prunes once the instance is ready, and is rejected if it renders nothing", async () => {
      const app = await open().publish();
      const shop = refOf(await app.ready({ public: true }));
      await app.republish({ config: { hasNoService: true, breaks: true } });
      const failing = await app.reach(shop, "False Waiting", /^(?!.*No longer wanted).*ImagePullBackOff/);
      expect(storedFindingsOf(failing)).toContainEqual(
        expect.objectContaining({ message: expect.stringMatching(/^No longer wanted: Service/) }),
      );
      expect(await app.child(service)).toBeDefined();
      await app.reach(await app.republish({ config: { breaks: false } }), "True Ready");
      await app.gone(app.at(service, "shop"));
      await app.reach(
        await app.republish({ config: { isEmpty: true } }),
        "False RevisionRejected, stalled",
        "would delete 2 of 2 children",
      );
      expect(await app.child(deployment)).toBeDefined();
      await app.reach(await app.republish({ rollout: { pruneLimit: 1 } }), "True Ready");
      await app.gone(app.at(deployment, "shop"));
    });

    test("runs a changed migration again, once, before the new pods start", async () => {
      const { admin, tap } = open();
      const app = await open().publish();
      await app.ready({ migration: "true" }, "migrated");
      const before = tap.writes.length;
      await app.reach(await app.republish({ config: { release: "2" } }), "True Ready");
      const writes = tap.writes.slice(before).filter((write) => /(Job|Deployment)\/migrated/.test(write));
      // The patch gives the Job its second owner, and is repeated if the Job's status has changed meanwhile.
      expect(writes.filter((write) => write !== "patch Job/migrated")).toEqual([
        "delete Job/migrated",
        "apply Job/migrated",
        "apply Deployment/migrated",
      ]);
      const migration = (await app.child(job, "migrated")) as Live;
      expect(migration.spec.template.spec.containers[0].image).toBe("migrate:2");
      const sets = await admin.list({ group: "apps", version: "v1", kind: "ReplicaSet" }, { namespace: app.namespace });
      const newest = Math.max(...sets.items.map(({ metadata }) => Date.parse(metadata.creationTimestamp ?? "")));
      expect(Date.parse(migration.status.completionTime)).toBeLessThanOrEqual(newest);
    });
  });

  describe("a definition", () => {
    test("that is deleted names its instances, which stay deletable, and leaves its CRD", async () => {
      const { admin } = open();
      const app = await open().publish();
      const shop = refOf(await app.ready({ migration: "true" }));
      await admin.delete(app.ref);
      await app.reach(app.ref, "False Deleting", `${app.namespace}/shop`);
      await admin.delete(shop);
      await app.gone(shop);
      await app.gone(app.ref);
      expect(await app.get({ ...kinds.crd, namespace: "", name: app.ref.name })).toBeDefined();
    });

    test("gives tenants its kind, but not its status or its children's rights", async () => {
      const { admin } = open();
      const app = await open().publish();
      const rbac = "rbac.authorization.k8s.io";
      await admin.create({
        apiVersion: `${rbac}/v1`,
        kind: "RoleBinding",
        metadata: { name: "jane", namespace: app.namespace },
        roleRef: { apiGroup: rbac, kind: "ClusterRole", name: `slipway:kind:${app.ref.name}:edit` },
        subjects: [{ apiGroup: rbac, kind: "User", name: "jane" }],
      });
      const jane = admin.as({ name: "jane", groups: ["system:authenticated"] });
      const instance = {
        apiVersion: `${app.kind.group}/v1`,
        kind: "App",
        metadata: { name: "shop", namespace: app.namespace },
        spec: noPods,
      };
      await expect.poll(() => jane.create(instance), patience).toBeDefined();
      await app.reach(refOf(instance), "True Ready");
      await expect(jane.patch({ ...refOf(instance), subresource: "status" }, [])).rejects.toThrow("forbidden");
      await expect((await open().site.asController()).list(secret, { namespace: app.namespace })).rejects.toThrow(
        "forbidden",
      );
    });

    test("is served without reading 200 large CRDs of others", async () => {
      const platform = open();
      const bytesToServe = async () => {
        await platform.restart();
        await (await platform.publish()).ready(noPods);
        return platform.tap.receivedBytes;
      };
      const before = await bytesToServe(); // it grows with what earlier tests have left
      const openAPIV3Schema = { type: "object", description: "x".repeat(150_000) };
      for (let index = 0; index < 200; index++) {
        await platform.admin.create({
          apiVersion: "apiextensions.k8s.io/v1",
          kind: "CustomResourceDefinition",
          metadata: { name: `large${index}s.other.example` },
          spec: {
            group: "other.example",
            scope: "Cluster",
            names: { kind: `Large${index}`, plural: `large${index}s` },
            versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
          },
        });
      }
      expect((await bytesToServe()) - before).toBeLessThan(3_000_000); // they hold 30 MB
    });
  });

  test("the controller has logged no error", () => {
    expect(open().logged).toEqual([]);
  });
}
