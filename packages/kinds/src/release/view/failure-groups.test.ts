import { expect, test } from "vitest";
import { groupFailures } from "./failure-groups.ts";

const failing = (key: string, message: string, reason = "Waiting", isStalled = true) => ({
  key,
  trouble: { reason, message, isStalled },
});

test.for([
  ["names of children", "Deployment/a/shop-web: no pod", "Deployment/b/blog-web: no pod", 1],
  ["names of pods", "Pod/shop-5d8f-xkqzp: Unschedulable", "Pod/blog-77c4-bbbbb: Unschedulable", 1],
  ["amounts", "exceeded quota: used: pods=4", "exceeded quota: used: pods=10", 1],
  ["times and addresses", "dial 10.0.0.7:80: timeout after 5s", "dial 10.0.3.9:80: timeout after 1m20s", 1],
  ["the pod in a kubelet's message", "pod=shop_a(ab12-3f)", "pod=blog_b(77c4-e1)", 1],
  ["an exit code", "Error, exit code 1", "Error, exit code 137", 2],
  ["an HTTP status", "probe failed with statuscode: 404", "probe failed with statuscode: 503", 2],
  ["a line of code", "app.ts:12: undefined", "app.ts:40: undefined", 2],
  ["an image's tag", 'pulling image "x.example/web:1.2"', 'pulling image "x.example/web:1.3"', 2],
  ["a quota", "exceeded quota: tier-1, used: 4", "exceeded quota: tier-2, used: 4", 2],
  ["a term with a digit", "S3_BUCKET is not set", "OAUTH2_URL is not set", 2],
  ["a word", "Pod/shop: CrashLoopBackOff", "Pod/blog: ImagePullBackOff", 2],
  ["a word that only contains the name", "workshop is closed", "weblog is closed", 2],
] as const)("messages that differ in %s", ([, shop, blog, count]) => {
  expect(groupFailures("App", [failing("a/shop", shop), failing("b/blog", blog)])).toHaveLength(count);
});

test("each revision has its own group", () => {
  const instances = ["old", "new", "new"].map((revision, index) => ({ ...failing(`n/${index}`, "no pod"), revision }));
  expect(groupFailures("App", instances)).toMatchObject([
    { revision: "new", instances: ["n/1", "n/2"] },
    { revision: "old", instances: ["n/0"] },
  ]);
});

test("stalled and larger groups come first, each with a command for its first instance", () => {
  const groups = groupFailures("App", [
    ...["n/x", "n/y", "n/z"].map((key) => failing(key, "starting", "Waiting", false)),
    failing("wide", "taken", "NotOwned"),
    ...["n/q", "m/q"].map((key) => failing(key, "throws", "RenderFailed")),
    { key: "n/ready" },
  ]);
  expect(groups.map(({ instances, next }) => [instances.join(), next])).toEqual([
    ["m/q,n/q", "slipway kinds render App m/q --live"],
    ["wide", "kubectl get App wide -o yaml | slipway kinds adopt - --dry-run"],
    ["n/x,n/y,n/z", "slipway explain App/x -n n"],
  ]);
});
