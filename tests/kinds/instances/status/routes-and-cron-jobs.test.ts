/** Faults that no child reports as a condition: a route that no Gateway has seen, and a failed run of a CronJob. */
import { formatTime, type JsonObject, type ObjectRef } from "@slipway/objects";
import { beforeAll, expect, test } from "vitest";
import { controllerChecks } from "../../../../packages/install/src/doctor/examine-controller.ts";
import { type PublishedKind, patience } from "../../support/platform.ts";
import { embedded, usePlatform } from "../../support/sites.ts";

const platform = usePlatform(embedded);
const routes = { group: "gateway.networking.k8s.io", version: "v1", kind: "HTTPRoute" };
const ingresses = { group: "networking.k8s.io", version: "v1", kind: "Ingress" };
const cronJobs = { group: "batch", version: "v1", kind: "CronJob" };
const accepted = { parents: [{ conditions: [{ type: "Accepted", status: "True" }] }] };

beforeAll(async () => {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  await platform().admin.create({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `httproutes.${routes.group}`, annotations: { "api-approved.kubernetes.io": "unapproved" } },
    spec: {
      group: routes.group,
      scope: "Namespaced",
      names: { kind: routes.kind, plural: "httproutes" },
      versions: [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }],
    },
  });
});

function report(ref: ObjectRef, value: JsonObject) {
  return platform().admin.patch({ ...ref, subresource: "status" }, [{ op: "add", path: "/status", value }]);
}

async function failRun(kind: PublishedKind, name: string) {
  platform().clock.advance(2_000);
  await report(kind.at(cronJobs, `${name}-dump`), { lastScheduleTime: formatTime(platform().clock.now()) });
  await kind.reach(kind.at(kind.kind, name), "True Ready", "LastRunSucceeded=False: JobFailed: its latest run");
  platform().clock.advance(2_000);
}

test("an Ingress stays, and the rollout waits, until a Gateway has accepted the route", async () => {
  const kind = await platform().publish("gatewayed");
  for (const name of ["a", "b"]) await kind.ready({}, name);
  await kind.republish({ config: { ways: ["route"] } });
  await kind.reach(
    kind.at(kind.kind, "a"),
    "False Waiting",
    /no Gateway has accepted it, so Ingress\S+a-ingress stays/,
  );
  platform().clock.advance(601_000);
  await platform().restart();
  await kind.reach(kind.ref, "False RolloutStopped, stalled", "no Gateway has accepted");
  expect([await kind.names(ingresses), await kind.names(routes)]).toEqual([["a-ingress", "b-ingress"], ["a-route"]]);
  await report(kind.at(routes, "a-route"), accepted);
  await kind.gone(kind.at(ingresses, "a-ingress"));
});

test.each([
  [[["ingress"], ["route"]], ingresses, "shop-ingress"],
  [[["other"], ["route"]], routes, "shop-other"],
  [[["ingress"], ["ingress", "route"], ["route"]], ingresses, "shop-ingress"],
])("the edits %j drop nothing before the route is accepted", async (edits, type, name) => {
  const kind = await platform().publish("gatewayed");
  for (const ways of edits.slice(0, -1)) await kind.ready({ ways });
  await kind.reach(await kind.order({ ways: edits.at(-1) }), "False Waiting", `${name} stays`);
  expect(await kind.names(type)).toContain(name);
  await report(kind.at(routes, "shop-route"), accepted);
  await kind.gone(kind.at(type, name));
});

test("a silent route holds nothing up if it is not new, or has a rule of the author", async () => {
  const kind = await platform().publish("gatewayed");
  await kind.ready({ ways: ["ingress", "route"] }, "a");
  await kind.ready({ ways: ["route"] }, "a");
  await kind.ready({}, "b");
  await kind.republish({ config: { ways: ["route"], isTrusted: true } });
  await expect.poll(() => kind.names(ingresses), patience).toEqual([]);
});

test("a failed run stops the rollout, shows in doctor and the metrics, and holds up no fix", async () => {
  const kind = await platform().publish("gatewayed");
  for (const name of ["a", "b"]) await kind.ready({}, name);
  const dumpOf = async (name: string) => JSON.stringify((await kind.child(cronJobs, `${name}-dump`))?.spec);
  await kind.republish({ config: { image: "dump:2" }, rollout: { minReadySeconds: 300 } });
  await expect
    .poll(async () => (await kind.child(kind.kind, "a"))?.status, patience)
    .toMatchObject({ revisionChange: { state: "Changed" } });
  await failRun(kind, "a");
  await kind.reach(kind.ref, "False RollingOut", "LastRunSucceeded");
  platform().clock.advance(601_000);
  await kind.reach(kind.ref, "False RolloutStopped, stalled", "LastRunSucceeded");
  expect(await dumpOf("b")).toContain("dump:1");

  const { admin: client, clock, controller } = platform();
  const findings = await controllerChecks.KindDefinitions?.({ client, namespace: "default", now: clock.now() });
  expect(findings?.map(({ problem }) => problem).join()).toMatch(/1 of 2 instances with a failing condition.*a-dump/);
  const statistics = controller.statistics().find(({ definition }) => definition === kind.ref.name);
  expect(statistics?.problems?.named).toMatchObject([
    { name: "a", condition: "LastRunSucceeded", reason: "JobFailed" },
  ]);

  await kind.republish({ config: { image: "dump:3" }, rollout: { minReadySeconds: 0 } });
  await expect.poll(() => dumpOf("b"), patience).toContain("dump:3");
});
