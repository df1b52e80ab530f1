import { gunzipSync, gzipSync } from "node:zlib";
import { explainObject } from "@slipway/applications/explain";
import { storedFindingsOf } from "@slipway/deploy/engine";
import { buildKind } from "@slipway/kinds/build";
import { previewKind } from "@slipway/kinds/controller";
import { publishKind } from "@slipway/kinds/publish";
import { createRenderer } from "@slipway/kinds/sandbox";
import { type KubernetesObject, objectAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { formatExplanation } from "../../../../packages/cli/src/explain/format-explanation.ts";
import { startTestCluster } from "../../../../packages/cli/src/testing.ts";
import { describeInstance } from "../../../../packages/dashboard/src/server/describe-instance.ts";
import { GUEST_FUNCTION } from "../../../../packages/kinds/src/guest/protocol.ts";
import { isReady, messageOf, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

const claim = JSON.stringify({ accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } });
const storage = `if (spec.fails) throw new Error("broken");
  const labels = { app: name };
  settings(name);
  if (spec.claim) add("v1", "PersistentVolumeClaim")("files", { spec: ${claim} });
  if (spec.set) add("apps/v1", "StatefulSet")("db", { spec: { selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "a", image: "a:1" }] } },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: ${claim} }] } });`;
const creates = 'creates: ["configmaps", "persistentvolumeclaims", "statefulsets.apps"],';
const leftBy = (instance: KubernetesObject) =>
  storedFindingsOf(instance).flatMap(({ reason, child }) => (reason === "ClaimLeftBehind" ? child?.name : []));

test("a parent, explain and the dashboard name the claims that a nested instance has left", async ({ signal }) => {
  const outer = moduleOf('inner("a", { spec });', 'creates: ["inners.acme.example"],');
  await using cluster = await startWith([moduleOf(storage, `kind: "Inner", ${creates}`), outer], {
    claim: true,
    set: true,
  });
  const leaves = (names: string) => cluster.reach(refs.thing, (each) => isReady(each) && leftBy(each).join() === names);
  expect(objectAt(await leaves(""), "status", "reconciled")).not.toHaveProperty("findings");
  await cluster.edit(refs.thing, { spec: { claim: false, set: false } });
  const thing = await leaves("data-db-0,files");
  expect(messageOf(thing)).toMatch(/Left behind.*default\/data-db-0, .*default\/files$/);
  expect(formatExplanation(await explainObject(thing, cluster.client, signal))).toMatch(
    /Notes:\n {2}Inner\/a: .*data-db-0/,
  );
  expect(await describeInstance(thing, cluster.client, signal)).toMatchObject({
    deletion: { stays: ["PersistentVolumeClaim data-db-0", "PersistentVolumeClaim files"] },
  });

  await cluster.edit(refs.thing, { spec: { fails: true } });
  expect(storedFindingsOf(await cluster.says("broken"))).toMatchObject([
    { effect: "stalls", child: { kind: "Inner" } },
  ]);
  await cluster.edit(refs.thing, { spec: { fails: false, claim: true } });
  await leaves("data-db-0");
  await cluster.client.delete({ ...refs.settings("data-db-0"), kind: "PersistentVolumeClaim" });
  expect(messageOf(await leaves(""))).toBe("All children are ready");
});

test("the plan names a claim that a revision leaves, as the instance does afterwards", async () => {
  await using cluster = await startWith([moduleOf(storage, creates)], { claim: true });
  await using renderer = createRenderer();
  await cluster.reach(refs.thing, isReady);
  const next = moduleOf("settings(name);", creates);
  const preview = await previewKind((await buildKind(next)).definition, cluster.client, renderer);
  await cluster.publish(next);
  const [finding] = storedFindingsOf(await cluster.says("files"));
  expect(finding?.message).toMatch(/^Left behind .*PersistentVolumeClaim\/default\/files/);
  expect(preview.moving[0]?.data).toEqual(["PersistentVolumeClaim/files is left behind"]);
});

test("a bundle of c7191abe prunes no Namespace whose contents its kind cannot list", async () => {
  const module = moduleOf(
    'for (const name of spec.names) add("v1", "Namespace")(name).metadata.addAnnotation("slipway/prune", "true");',
    'scope: "Cluster", creates: ["namespaces"],',
  );
  await using cluster = await startTestCluster({ definitions: [module] });
  const { client } = cluster;
  const built = await buildKind(module);
  // Those bundles do not say which members of the context they have used.
  const code = `${gunzipSync(Buffer.from(built.definition.spec.bundle, "base64"))}
    ;{ const call = globalThis["${GUEST_FUNCTION}"];
    globalThis["${GUEST_FUNCTION}"] = (text) => JSON.stringify({ ...JSON.parse(call(text)), used: undefined }); }`;
  const spec = { ...built.definition.spec, bundle: gzipSync(code).toString("base64") };
  await publishKind({ ...built, objects: [{ ...built.definition, spec }] }, client);
  await cluster.reach(refs.definition, isReady);
  const thing = { ...refs.thing, namespace: "" };
  await client.create({
    apiVersion: "acme.example/v1",
    kind: "Thing",
    metadata: { name: "shop" },
    spec: { names: ["a", "b"] },
  });
  await cluster.reach(thing, isReady);
  await client.patch(thing, [{ op: "add", path: "/spec/names", value: ["a"] }]);
  expect(messageOf(await cluster.reach(thing, isReady))).toContain("Namespace/b (it may hold data and stays");
  const namespace = { ...refs.settings("b"), kind: "Namespace", namespace: "" };
  expect(await client.get(namespace)).toMatchObject({ status: { phase: "Active" } });
  await publishKind(built, client);
  await expect.poll(() => client.get(namespace), { timeout: 30_000 }).toBeUndefined();
});
