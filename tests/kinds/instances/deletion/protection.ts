import { tmpdir } from "node:os";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { setUpController } from "@slipway/kinds/operations";
import { conditionOf, type ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { streams } from "../../../support/dev-run.ts";
import { kindFolder } from "../../../support/kind-folder.ts";
import { type Platform, patience } from "../../support/platform.ts";

const labels = { "slipway/protected": "true" };
const namespaceRef = (name: string) => ({ group: "", version: "v1", kind: "Namespace", namespace: "", name });

/** The first case installs the policy, as a local controller does. */
export function protectionCases(platform: () => Platform): void {
  const folder = kindFolder();
  const label = ({ group, version, kind, namespace, name }: ObjectRef, value = "true") => {
    const metadata = { name, ...(namespace && { namespace }), labels: { "slipway/protected": value } };
    return platform().admin.apply(
      { apiVersion: join(group, version), kind, metadata },
      { fieldManager: "label", force: true },
    );
  };
  const refusalOf = (ref: ObjectRef) =>
    platform()
      .admin.delete(ref, { dryRun: true })
      .then(() => "", String);
  const says = (ref: ObjectRef, reason: string | undefined) =>
    expect.poll(async () => conditionOf(await platform().admin.get(ref), "Protected")?.reason, patience).toBe(reason);
  const slipway = async (line: string) => {
    const { host, stdout, stderr } = streams(tmpdir());
    const code = await main([...line.split(" "), "--kubeconfig", platform().site.kubeconfig], host);
    return { code, text: stdout() + stderr() };
  };

  test("a protected instance says what is missing, and goes only with its Namespace", async () => {
    const { admin } = platform();
    const kind = await platform().publish();
    const [shop, home] = [await kind.order(), namespaceRef(kind.namespace)];
    await label(shop);
    await says(shop, "NotEnforced");
    await setUpController(admin, () => {}, new AbortController().signal);
    await says(shop, "NamespaceNotProtected");
    await expect
      .poll(() => refusalOf(shop), patience)
      .toContain(`kubectl label ${kind.ref.name} shop -n ${home.name} slipway/protected-`);
    await label(home);
    await says(shop, "Protected");
    expect(await refusalOf(home)).toContain(`kubectl label namespace ${home.name} slipway/protected-`);
    await label(shop, "yes");
    await says(shop, "InvalidValue");
    await label(shop, "false");
    await says(shop, undefined);
    expect(await refusalOf(shop)).toBe("");

    await platform().controller[Symbol.asyncDispose]();
    const unseen = await kind.order({}, "unseen");
    await label(unseen);
    expect(await refusalOf(unseen)).toContain("it is protected");
    await platform().restart();
    await label(kind.ref);
    expect(await refusalOf(kind.ref)).toBe("");
    await label(home, "false");
    await admin.delete(home);
    await kind.gone(unseen);
  });

  test("a field protects an instance, also a paused one, and leaves a label that somebody else has set", async () => {
    const kind = await platform().publish("shared-account");
    const order = (deletionProtection: boolean) =>
      kind.order({ deletionProtection }, "worker", { "slipway/paused": "true" });
    const worker = await kind.order({}, "worker");
    await expect.poll(() => refusalOf(worker), patience).toContain("set spec.deletionProtection to false.");
    await order(false);
    await expect.poll(() => refusalOf(worker), patience).toBe("");
    await order(true);
    await says(worker, "NamespaceNotProtected");
    await label(worker);
    await kind.ready({ deletionProtection: false }, "worker");
    expect(await refusalOf(worker)).toContain("remove the label");
    await label(worker, "false");
    await order(true);
    await says(worker, "InvalidValue");
  });

  test("the label protects nothing else", async () => {
    const { admin } = platform();
    const metadata = { name: "other", namespace: await platform().namespace(), labels };
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    const versions = [{ name: "v1", served: true, storage: true, schema }];
    const crd = await admin.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "others.other.example", labels },
      spec: { group: "other.example", scope: "Namespaced", names: { kind: "Other", plural: "others" }, versions },
    });
    const service = { apiVersion: "v1", kind: "Service", metadata, spec: { ports: [{ port: 80 }] } };
    const created = [
      crd,
      await admin.create(service),
      await admin.create({ apiVersion: "v1", kind: "ConfigMap", metadata }),
    ];
    for (const object of created) expect(await refusalOf(refOf(object))).toBe("");
    await expect
      .poll(async () => (await admin.kinds({ refresh: true })).map(({ kind }) => kind), patience)
      .toContain("Other");
    const conditions = [null, "text", ["text"], [{ type: "Ready" }, {}]];
    const statuses = [
      "text",
      [1],
      null,
      { observedGeneration: -1 },
      ...conditions.map((each) => ({ observedGeneration: 1, conditions: each })),
    ];
    for (const status of statuses) {
      await admin.delete(
        refOf(await admin.create({ apiVersion: "other.example/v1", kind: "Other", metadata, status })),
      );
    }
  });

  test("a parent that drops or loses a protected instance waits for it, and says why", async () => {
    const inner = await platform().publish("database");
    const outer = await platform().publish("stack");
    const parent = refOf(await outer.ready());
    const nested = outer.at(inner.kind, "shop");
    await label(nested);
    await label(namespaceRef(outer.namespace));
    await says(nested, "ParentNotProtected");
    await label(parent);
    await says(nested, "Protected");
    await label(parent, "false");
    await outer.order({ drops: true });
    await expect
      .poll(async () => conditionOf(await outer.get(parent), "Ready")?.message, patience)
      .toContain("it is protected");
    await outer.ready();
    await platform().admin.delete(parent);
    await expect
      .poll(async () => conditionOf(await outer.get(parent), "Ready"), patience)
      .toMatchObject({ reason: "Deleting", message: expect.stringContaining("it is protected") });
    await label(nested, "false");
    await outer.gone(nested);
    await outer.gone(parent);
  });

  test("a set with a protected member loses nothing to delete or prune", async () => {
    const kind = await platform().publish();
    const settings = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "beside", labels } });
    const instance = JSON.stringify({
      apiVersion: `${kind.kind.group}/v1`,
      kind: kind.kind.kind,
      metadata: { name: "shop", labels },
    });
    const set = `--set shop -n ${kind.namespace} --yes`;
    expect(
      await slipway(`apply ${folder.write("all.yaml", `${settings}\n---\n${instance}`)} --no-wait ${set}`),
    ).toMatchObject({ code: 0 });
    const refused = {
      code: 1,
      text: expect.stringContaining("it is protected. To allow its deletion, remove the label"),
    };
    expect(await slipway(`apply ${folder.write("less.yaml", settings)} ${set}`)).toEqual(refused);
    expect(await slipway(`delete ${set}`)).toEqual(refused);
    expect(await kind.names({ group: "", version: "v1", kind: "ConfigMap" })).toContain("beside");
    await label(kind.at(kind.kind, "shop"), "false");
    expect(await slipway(`delete ${set}`)).toMatchObject({ code: 0 });
  });
}
