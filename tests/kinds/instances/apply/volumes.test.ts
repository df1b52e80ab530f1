import { conditionOf, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { isReady, messageOf, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

const at = (kind: string, name: string) => ({ ...refs.settings(name), kind });
const database = (rules = "") =>
  moduleOf(
    `const labels = { app: name };
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: spec.size } } };
    if (spec.alone) return void add("v1", "PersistentVolumeClaim")(name, { spec: claim });
    add("apps/v1", "StatefulSet")(name, { spec: {
      replicas: spec.replicas ?? 1, serviceName: spec.service, selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "a", image: "a:1" }] } },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }] } });`,
    `creates: ["statefulsets.apps"], ${rules}`,
  );

test("claims grow once the kind may patch them, and no message advises a deletion", async () => {
  await using cluster = await startWith([database()], { size: "1Gi" });
  const hasGrown = (name: string) =>
    cluster.reach(
      at("PersistentVolumeClaim", name),
      (claim) => textAt(claim, "status", "capacity", "storage") === "2Gi",
    );
  await cluster.reach(refs.thing, isReady);
  const pod = await cluster.client.get(at("Pod", "shop-0"));
  await cluster.edit(refs.thing, { spec: { size: "2Gi" } });
  const rule = '{ apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["patch"] }';
  const refused = await cluster.reach(refs.thing, (each) => conditionOf(each, "Stalled")?.reason === "ApplyFailed");
  expect(messageOf(refused)).toContain(`Add ${rule} to its rules`);
  await cluster.publish(database(`rules: [${rule}],`));
  await hasGrown("data-shop-0");
  await cluster.edit(refs.thing, { spec: { replicas: 2 } });
  await hasGrown("data-shop-1");
  await cluster.edit(refs.thing, { spec: { size: "1Gi" } });
  await cluster.says("keeps 2Gi, because a volume cannot shrink");
  await cluster.edit(refs.thing, { spec: { service: "other" } });
  expect(messageOf(await cluster.says('spec.serviceName cannot change from unset to "other"'))).not.toMatch(/delete/i);
  expect(await cluster.client.get(at("Pod", "shop-0"))).toEqual(pod);
});

test("a claim that is a child keeps the size that somebody has given it, and the instance above says so too", async () => {
  const outer = moduleOf("inner(name, { spec });", 'creates: ["inners.acme.example"],');
  await using cluster = await startWith([database('kind: "Inner", creates: ["persistentvolumeclaims"],'), outer], {
    size: "1Gi",
    alone: true,
  });
  await cluster.reach(refs.thing, isReady);
  await cluster.edit(at("PersistentVolumeClaim", "shop"), { spec: { resources: { requests: { storage: "5Gi" } } } });
  expect(isReady(await cluster.says("it keeps 5Gi"))).toBe(true);
});

test("a tenant may unmount a claim and is told so, but the code of the instance above may not", async () => {
  const inner = moduleOf(
    `const labels = { app: name };
    add("v1", "PersistentVolumeClaim")(name, { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } });
    add("apps/v1", "Deployment")(name, { spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: {
      volumes: [{ name: "data", ...(spec.lasts ? { persistentVolumeClaim: { claimName: name } } : { emptyDir: {} }) }],
      containers: [{ name: "a", image: "a:1", volumeMounts: [{ name: "data", mountPath: "/data" }] }] } } } });`,
    'kind: "Inner", creates: ["deployments.apps", "persistentvolumeclaims"],',
  );
  const outer = (spec: string) => moduleOf(`inner(name, { spec: ${spec} });`, 'creates: ["inners.acme.example"],');
  await using cluster = await startWith([inner, outer("spec")], { lasts: true });
  await cluster.reach(refs.thing, isReady);
  await cluster.edit(refs.thing, { spec: { lasts: false } });
  await cluster.reach(
    refs.thing,
    (each) =>
      isReady(each) &&
      messageOf(each).includes("No longer mounted, and left with their data: PersistentVolumeClaim/default/shop"),
  );
  await cluster.edit(refs.thing, { spec: { lasts: true } });
  expect(messageOf(await cluster.reach(refs.thing, isReady))).not.toContain("mounted");
  expect(messageOf(await cluster.publish(outer("{}")))).toContain("would unmount the claim shop");
});
