import { expect, test } from "vitest";
import { groupFailures } from "./failure-groups.ts";

const failing = (key: string, message: string, reason = "Waiting", isStalled = true) => ({
  key,
  trouble: { reason, message, isStalled },
});

test.for([
  {
    title: "names of children",
    shop: "Deployment/a/shop-web: no pod",
    blog: "Deployment/b/blog-web: no pod",
    count: 1,
  },
  {
    title: "names of pods",
    shop: "Pod/shop-5d8f-xkqzp: Unschedulable",
    blog: "Pod/blog-77c4-bbbbb: Unschedulable",
    count: 1,
  },
  { title: "amounts", shop: "exceeded quota: used: pods=4", blog: "exceeded quota: used: pods=10", count: 1 },
  {
    title: "times and addresses",
    shop: "dial 10.0.0.7:80: timeout after 5s",
    blog: "dial 10.0.3.9:80: timeout after 1m20s",
    count: 1,
  },
  { title: "the pod in a kubelet's message", shop: "pod=shop_a(ab12-3f)", blog: "pod=blog_b(77c4-e1)", count: 1 },
  { title: "an exit code", shop: "Error, exit code 1", blog: "Error, exit code 137", count: 2 },
  {
    title: "an HTTP status",
    shop: "probe failed with statuscode: 404",
    blog: "probe failed with statuscode: 503",
    count: 2,
  },
  { title: "a line of code", shop: "app.ts:12: undefined", blog: "app.ts:40: undefined", count: 2 },
  {
    title: "an image's tag",
    shop: 'pulling image "x.example/web:1.2"',
    blog: 'pulling image "x.example/web:1.3"',
    count: 2,
  },
  { title: "a quota", shop: "exceeded quota: tier-1, used: 4", blog: "exceeded quota: tier-2, used: 4", count: 2 },
  { title: "a term with a digit", shop: "S3_BUCKET is not set", blog: "OAUTH2_URL is not set", count: 2 },
  { title: "a word", shop: "Pod/shop: CrashLoopBackOff", blog: "Pod/blog: ImagePullBackOff", count: 2 },
  { title: "a word that only contains the name", shop: "workshop is closed", blog: "weblog is closed", count: 2 },
] as const)("messages that differ in $title", ({ shop, blog, count }) => {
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
