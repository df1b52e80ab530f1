import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";

// Without its limit, each of these requests would take minutes or end the process.

const pods = "/api/v1/namespaces/default/pods";
const times = <Item>(length: number, make: (index: number) => Item): Item[] =>
  Array.from({ length }, (_, index) => make(index));
const container = (name: string, more: JsonObject = {}): JsonObject => ({ name, image: "i", ...more });
const limited = (limits: JsonObject): JsonObject => ({ resources: { limits } });
const metadata = { name: "a" };

test.for<[about: string, spec: JsonObject, says: string]>([
  [
    "a quantity of many zeros",
    { containers: [container("a", limited({ cpu: `${"0".repeat(100_000)}x` }))] },
    "quantities must match",
  ],
  [
    "a quantity of many digits",
    { containers: [container("a", limited({ cpu: "7".repeat(100_000) }))] },
    "unable to parse numeric part",
  ],
  [
    "quantities that are far apart",
    {
      ...limited({ cpu: "1" }),
      containers: [container("a", limited({ cpu: "1" })), container("b", limited({ cpu: "1e300000000" }))],
    },
    "must be less than or equal to cpu limit",
  ],
  [
    "a quantity whose canonical exponent overflows",
    { containers: [container("a", limited({ memory: "10000e2147483647" }))] },
    "unable to parse quantity's suffix",
  ],
  [
    "very many huge pages",
    { containers: [container("a", limited({ "hugepages-3": "1e300000000" }))] },
    "not positive integer multiple",
  ],
  [
    "huge pages without a size",
    { containers: [container("a", limited({ "hugepages-x": "1" }))] },
    "not positive integer multiple",
  ],
  [
    "mounts, spread over containers",
    { containers: times(3, (index) => container(`c${index}`, { volumeMounts: times(700, () => ({})) })) },
    "has 2100 volumeMounts, and the limit is 2000",
  ],
  [
    "more errors than a call can have arguments",
    { containers: [container("a")], dnsConfig: { nameservers: times(140_000, () => "") } },
    "must be a valid IP address",
  ],
])("a pod is refused for %s", async ([, spec, says]) => {
  await using cluster = await startTestCluster();
  expect((await cluster.request("POST", pods, { body: { metadata, spec } })).text).toContain(says);
});

test("the status of a Job cannot name more indexes than the Job has", async () => {
  await using cluster = await startTestCluster();
  const jobs = "/apis/batch/v1/namespaces/default/jobs";
  const template = { spec: { restartPolicy: "Never", containers: [container("a")] } };
  await cluster.request("POST", jobs, {
    body: { metadata, spec: { completionMode: "Indexed", completions: 2, template } },
  });
  const headers = { "content-type": "application/merge-patch+json" };
  const report = (completedIndexes: string) =>
    cluster.request("PATCH", `${jobs}/a/status`, { headers, body: { status: { completedIndexes } } });
  expect((await report("0-2000000000")).text).toContain("error parsing completedIndexes: too large index");
  expect((await report("1,0")).text).toContain("non-increasing order, previous: 1, current: 0");
  expect((await report("0-1")).status).toBe(200);
});
