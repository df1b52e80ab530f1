/** What a company's cluster asks of the pods of every kind. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { lacksHelm, render } from "./render.mjs";

const image = "tenant.example/shop:1";
const mirrors = { "docker.io": "mirror.example/hub", "ghcr.io": "mirror.example/github" };
const networkPolicies = { proxies: [{ ipBlock: { cidr: "192.0.2.0/24" } }] };
const kinds = [
  ["cache.ts", {}, { mirrors }],
  ["database.ts", { restore: { claim: "shop-dumps" } }, { mirrors }],
  ["database-cluster.ts", { moveFrom: "old" }, { mirrors, backupStore: { path: "s3://backups/{namespace}" } }],
  ["site.ts", { image, migrate: ["./migrate"] }, {}],
  [
    "web-app.ts",
    { image, host: "shop.example.com", smokeTest: ["./check"] },
    { mirrors, prometheus: { url: "http://prometheus:9090" } },
  ],
];

const podsOf = (children) => children.flatMap(({ spec }) => (spec?.jobTemplate?.spec ?? spec)?.template ?? []);
const selects = (selector, pod) =>
  Object.entries(selector.matchLabels ?? selector).every(([key, value]) => pod.metadata.labels[key] === value);

/** The selectors of Services, budgets, affinities and spread constraints. */
function selectorsIn(value) {
  if (typeof value !== "object" || value === null) return [];
  if (value.kind === "Service" || value.kind === "PodDisruptionBudget") return [value.spec.selector];
  return value.labelSelector ? [value.labelSelector] : Object.values(value).flatMap(selectorsIn);
}

for (const [module, spec, config] of kinds) {
  test(`the pods of ${module}`, { skip: module === "cache.ts" && lacksHelm }, async (kind) => {
    const { children } = await render(module, spec, { config: { ...config, networkPolicies } });
    const pods = podsOf(children);
    const jobs = podsOf(children.filter(({ kind }) => kind.endsWith("Job")));
    assert.notEqual(jobs.length, 0);

    await kind.test("have the standard labels", () => {
      for (const { metadata } of pods) {
        assert.ok(metadata.labels["app.kubernetes.io/name"]);
        assert.equal(metadata.labels["app.kubernetes.io/instance"], "shop");
      }
    });

    await kind.test("take the platform's images from the mirror", () => {
      for (const each of pods.flatMap(({ spec }) => spec.containers))
        if (each.image !== image) assert.match(each.image, /^mirror\.example\//);
    });

    await kind.test("each have one NetworkPolicy", () => {
      const policies = children.filter(({ kind }) => kind === "NetworkPolicy");
      for (const pod of pods) assert.equal(policies.filter(({ spec }) => selects(spec.podSelector, pod)).length, 1);
    });

    await kind.test("are not taken for servers if they belong to a Job, and keep their node until it ends", () => {
      for (const pod of jobs) {
        for (const selector of selectorsIn(children)) assert.ok(!selects(selector, pod), JSON.stringify(selector));
        assert.equal(pod.metadata.annotations["karpenter.sh/do-not-disrupt"], "true");
      }
    });
  });
}
