import { buildKind } from "@slipway/kinds/build";
import { conditionOf, objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { explainObject } from "../../../packages/applications/src/explain/explain-object.ts";
import { renderKind } from "../../../packages/cli/src/testing.ts";
import { isReady, moduleOf, refs, startWith } from "../support/operator-cluster.ts";

const network = moduleOf(
  `const [base, vpc] = [settings("base"), store("vpc")];
  vpc.addDependency(base);
  settings("early", { data: { half: Lazy.any({ produce: () => id.toUpperCase() }) } });
  chart.node.addValidation({ validate: () => (subnet ? [] : ["no subnet"]) });
  var id = need(observed(vpc)?.status?.id, "the VPC's id");
  var subnet = settings("subnet", { data: { id } });
  readyWhen(vpc, (live) => live.status?.phase === "Up" || "it is starting");
  return { id };`,
  'status: { type: "object", required: ["id"], properties: { id: { type: "string" } } },',
);
const shop = { metadata: { name: "shop" }, spec: {} };
const vpc = (status: object) => ({
  apiVersion: "operator.example/v1",
  kind: "Store",
  metadata: { name: "vpc" },
  status,
});

test("only a module that calls need or readyWhen has format 2", async () => {
  const bodies = ["const need = () => {}; need(spec.need);", 'need(1, "one");', 'readyWhen(store("a"), () => true);'];
  const built = await Promise.all(bodies.map((body) => buildKind(moduleOf(body))));
  expect(built.map(({ definition }) => definition.spec.format)).toEqual([1, 2, 2]);
});

test.each([
  [[], ["base", "vpc"], ["waiting for the VPC's id"]],
  [[vpc({ id: "v-1" })], ["base", "early", "subnet", "vpc"], ["Store/vpc: it is starting"]],
  [[vpc({ id: "v-1", phase: "Up" })], ["base", "early", "subnet", "vpc"], undefined],
])("renderKind with %j gives the children %j", async (observed, names, waiting) => {
  const rendered = await renderKind(network, shop, { observed });
  expect(rendered.children.map(({ metadata }) => String(metadata.name)).sort((a, b) => a.localeCompare(b))).toEqual(
    names,
  );
  expect(rendered.waiting).toEqual(waiting);
});

test("a render that catches what need throws still waits, and 0 and false are values", async () => {
  const module = moduleOf('need(0, "zero"); need(false, "no"); try { need(null, "a key"); } catch {} settings("a");');
  expect(await renderKind(module, shop)).toMatchObject({ children: [], waiting: ["waiting for a key"] });
});

test("an instance waits for need and readyWhen, and loses nothing when the value goes away", async () => {
  await using cluster = await startWith([network]);
  await cluster.says("waiting for the VPC's id");
  await cluster.reach(refs.store("vpc"), () => true);
  expect(await cluster.client.get(refs.settings("early"))).toBeUndefined();
  await cluster.report("vpc", { id: "v-1", conditions: [{ type: "Ready", status: "True" }] });
  const starting = await cluster.says("it is starting");
  const { causes } = await explainObject(starting, cluster.client, new AbortController().signal);
  expect(causes).toMatchObject([{ name: "vpc", state: "waiting", message: "it is starting" }]);
  const full = { type: "Ready", status: "False", reason: "Full", message: "the disk is full" };
  await cluster.report("vpc", { id: "v-1", conditions: [full] });
  await cluster.says("it is starting: Full: the disk is full");
  await cluster.report("vpc", { id: "v-1", phase: "Up", conditions: [{ type: "Ready", status: "False" }] });
  expect(await cluster.reach(refs.thing, isReady)).toMatchObject({ status: { id: "v-1" } });

  await cluster.report("vpc", { phase: "Up" });
  await cluster.edit(refs.thing, { spec: { edited: true } });
  const waiting = await cluster.says("waiting for the VPC's id");
  expect(conditionOf(waiting, "Ready")).toMatchObject({ status: "False", reason: "Waiting" });
  expect(waiting).toMatchObject({ status: { id: "v-1" } });
  expect(objectsAt(waiting, "status", "children").map(({ prune }) => prune)).toEqual(Array(4).fill(undefined));
  expect(await cluster.client.get(refs.settings("subnet"))).toMatchObject({ data: { id: "v-1" } });
});
