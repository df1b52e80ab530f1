import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";
import type { Review } from "./chain.ts";
import { type MatchConstraints, matchReview, type ResourceRule } from "./matching.ts";

const cluster = await startTestCluster({ namespaces: ["gold"] });
await cluster.request("PATCH", "/api/v1/namespaces/gold", {
  headers: { "content-type": "application/merge-patch+json" },
  body: { metadata: { labels: { tier: "gold" } } },
});
const surroundings = {
  findNamespace: (name: string) =>
    cluster.client.get({ group: "", version: "v1", kind: "Namespace", namespace: "", name }),
  kinds: () => cluster.server.catalog.kinds,
};

/** `apps/v1/deployments/scale` */
function reviewOf(resource: string, more: Partial<Review> = {}): Review {
  const [group = "", version = "", plural = "", subresource = ""] = resource.split("/");
  const kind = cluster.server.catalog.find(group, version, plural)?.kind;
  if (kind === undefined) throw new TypeError(`${resource} is not served`);
  const object = {
    apiVersion: group === "" ? version : `${group}/${version}`,
    kind: kind.names.kind,
    metadata: { name: "a", labels: { app: "web" } },
  };
  return {
    operation: "CREATE",
    kind,
    subresource,
    namespace: kind.namespaced ? "gold" : "",
    name: "a",
    object,
    oldObject: undefined,
    how: { dryRun: false, fieldManager: "test" },
    ...more,
  };
}

function rule(resource: string, more: Partial<ResourceRule> = {}): ResourceRule {
  const [group = "", version = "", ...resources] = resource.split("/");
  return { operations: ["*"], apiGroups: [group], apiVersions: [version], resources: [resources.join("/")], ...more };
}

const about = (resource: string, more?: Partial<ResourceRule>): MatchConstraints => ({
  resourceRules: [rule(resource, more)],
});

test.for<[name: string, constraints: MatchConstraints, review: Review, matches: boolean]>([
  ["no rules", {}, reviewOf("/v1/pods"), true],
  ["the resource", about("/v1/pods"), reviewOf("/v1/pods"), true],
  ["another group", about("apps/v1/pods"), reviewOf("/v1/pods"), false],
  ["another operation", about("/v1/pods", { operations: ["UPDATE"] }), reviewOf("/v1/pods"), false],
  ["a subresource is not the object", about("/v1/pods"), reviewOf("/v1/pods/status"), false],
  ["* has no subresources", about("*/*/*"), reviewOf("/v1/pods/status"), false],
  ["*/* has them", about("*/*/*/*"), reviewOf("/v1/pods/status"), true],
  ["deployments/* has the object too", about("apps/v1/deployments/*"), reviewOf("apps/v1/deployments"), true],
  ["one name", about("/v1/pods", { resourceNames: ["a"] }), reviewOf("/v1/pods"), true],
  ["another name", about("/v1/pods", { resourceNames: ["b"] }), reviewOf("/v1/pods"), false],
  ["a namespace is in the cluster", about("*/*/*", { scope: "Cluster" }), reviewOf("/v1/namespaces"), true],
  ["a pod is not", about("*/*/*", { scope: "Cluster" }), reviewOf("/v1/pods"), false],
  ["excluded", { ...about("/v1/pods"), excludeResourceRules: [rule("*/*/*")] }, reviewOf("/v1/pods"), false],
  ["its labels", { objectSelector: { matchLabels: { app: "web" } } }, reviewOf("/v1/pods"), true],
  ["other labels", { objectSelector: { matchLabels: { app: "db" } } }, reviewOf("/v1/pods"), false],
  [
    "the labels that it had",
    { objectSelector: { matchLabels: { app: "web" } } },
    reviewOf("/v1/pods", { operation: "DELETE", object: undefined, oldObject: reviewOf("/v1/pods").object }),
    true,
  ],
  ["labels of the namespace", { namespaceSelector: { matchLabels: { tier: "gold" } } }, reviewOf("/v1/pods"), true],
  ["other ones", { namespaceSelector: { matchLabels: { tier: "tin" } } }, reviewOf("/v1/pods"), false],
  [
    "a new namespace is asked itself",
    { namespaceSelector: { matchLabels: { app: "web" } } },
    reviewOf("/v1/namespaces"),
    true,
  ],
  [
    "what is in no namespace is always meant",
    { namespaceSelector: { matchLabels: { tier: "tin" } } },
    reviewOf("/v1/nodes"),
    true,
  ],
  ["another version", about("autoscaling/v1/*"), reviewOf("autoscaling/v2/horizontalpodautoscalers"), false],
])("%s: $3", async ([, constraints, review, matches]) => {
  expect((await matchReview(review, constraints, surroundings)) !== undefined).toBe(matches);
});

test("an equivalent rule sees the object in its own version", async () => {
  const review = reviewOf("autoscaling/v2/horizontalpodautoscalers");
  const matched = await matchReview(review, { ...about("autoscaling/v1/*"), matchPolicy: "Equivalent" }, surroundings);
  expect(matched?.object?.apiVersion).toBe("autoscaling/v1");
  expect([matched?.kind.version, matched?.requestKind?.version]).toEqual(["v1", "v2"]);
});
