import assert from "node:assert/strict";
import { test } from "node:test";
import { render } from "./render.mjs";

test("no child names the namespace, so a restored copy cannot reach the original", async () => {
  const { children } = await render("database.ts", {});
  assert.doesNotMatch(JSON.stringify(children.map(({ metadata, ...rest }) => rest)), /team-a/);
});

test("the volume for dumps grows with the data", async () => {
  const { child } = await render("database.ts", { gigabytes: 20 });
  assert.equal(child("PersistentVolumeClaim").spec.resources.requests.storage, "20Gi");
});

test("a restore cannot name a file outside its claim", async () => {
  const restore = { claim: "old-dumps", file: "../etc/passwd" };
  await assert.rejects(render("database.ts", { restore }), /spec\.restore\.file/);
});

test("the cluster can choose the user ids, and every Job ends under a service mesh", async () => {
  const { children } = await render("database.ts", {}, { config: { fixedUserIds: false } });
  assert.doesNotMatch(JSON.stringify(children), /"runAsUser"|"fsGroup"/);
  const jobs = children.filter(({ kind }) => kind.endsWith("Job")).map(({ spec }) => spec.jobTemplate?.spec ?? spec);
  const marks = jobs.map(({ template }) => template.metadata.annotations["sidecar.istio.io/nativeSidecar"]);
  assert.deepEqual(marks, ["true", "true", "true", "true"]);
});

test("a Job asks for the node of the server that mounts its claim, and goes on after an eviction", async () => {
  const besideOf = async (claim, observed = []) => {
    const { children } = await render("database.ts", { restore: { claim } }, { observed });
    const jobs = children.flatMap(({ kind, spec }) => (kind === "Job" ? spec : (spec?.jobTemplate?.spec ?? [])));
    for (const { podFailurePolicy } of jobs) assert.equal(podFailurePolicy.rules[0].action, "Ignore");
    return jobs
      .filter(({ template }) => template.spec.volumes !== undefined)
      .map(({ template }) => template.spec.affinity?.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0])
      .map((term) => term?.labelSelector.matchLabels["app.kubernetes.io/instance"] ?? "anywhere")
      .sort();
  };
  const other = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "old", namespace: "team-a" } };
  assert.deepEqual(await besideOf("old-dumps", [other]), ["old", "shop", "shop", "shop"]);
  assert.deepEqual(await besideOf("old-dumps"), ["anywhere", "shop", "shop", "shop"]);
});

test("a dump has the priority of its server, so it makes room without evicting that server", async () => {
  const { child } = await render("database.ts", {}, { config: { databasePriorityClassName: "databases" } });
  assert.equal(child("StatefulSet").spec.template.spec.priorityClassName, "databases");
  assert.equal(child("CronJob").spec.jobTemplate.spec.template.spec.priorityClassName, "databases");
});

test("by default, the server names its registry, keeps its node, and gets no NetworkPolicy", async () => {
  const { child } = await render("database.ts", {});
  const { metadata, spec } = child("StatefulSet").spec.template;
  assert.equal(spec.containers[0].image, "docker.io/library/postgres:17");
  assert.equal(metadata.annotations["cluster-autoscaler.kubernetes.io/safe-to-evict"], "false");
  assert.equal(child("NetworkPolicy"), undefined);
});
