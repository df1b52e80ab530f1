/** A tenant knows only the root, so its message and `explain` must say what happens below it. */
import { createInterface } from "node:readline";
import { PassThrough } from "node:stream";
import { explainObject } from "@slipway/applications/explain";
import { storedFindingsOf } from "@slipway/deploy/engine";
import { buildKind } from "@slipway/kinds/build";
import { publishKind } from "@slipway/kinds/publish";
import { type KubeClient, type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { formatExplanation } from "../../../../packages/cli/src/explain/format-explanation.ts";
import { treesOf } from "../../../../packages/dashboard/src/instances/instance-trees.ts";
import { describeInstance } from "../../../../packages/dashboard/src/server/describe-instance.ts";
import { streamInstances } from "../../../../packages/dashboard/src/server/stream-instances.ts";
import { isReady, messageOf, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

const status = 'status: { type: "object", properties: { address: { type: "string" } } },';
const innerRef = { ...refs.thing, kind: "Inner", name: "a" };
const innerAt = (address: string) =>
  moduleOf(
    `settings(name, { data: { a: "${address}" } }); return { address: "${address}" };`,
    `kind: "Inner", ${status}`,
  );
const middle = moduleOf(
  'return { address: observed(inner("a", { spec: {} }))?.status?.address ?? "" };',
  `kind: "Middle", creates: ["inners.acme.example"], ${status}`,
);
const rootOver = (kind: string) =>
  moduleOf(
    `const nested = add("acme.example/v1", "${kind}")("a", { spec: {} });
    if (observed(nested)?.status?.address === "wrong") store("unreachable");`,
    `creates: ["stores.operator.example", "${kind.toLowerCase()}s.acme.example"],`,
  );
const explain = async (root: KubernetesObject, client: KubeClient, signal: AbortSignal) =>
  formatExplanation(await explainObject(root, client, signal));

test.for(["Inner", "Middle"])("a root over %s names the revision that has taken it down", async (kind, { signal }) => {
  await using cluster = await startWith([innerAt("right"), middle, rootOver(kind)]);
  await cluster.reach(refs.thing, isReady);
  await publishKind(await buildKind(innerAt("wrong")), cluster.client);
  const root = await cluster.says("took the revision");
  const inner = await cluster.reach(innerRef, isReady);
  const revision = textAt(inner, "status", "revision");
  expect(messageOf(root)).toMatch(
    new RegExp(`unreachable.*\\. Inner/default/a took the revision ${revision} at \\S+$`),
  );
  expect(await explain(root, cluster.client, signal)).toContain(
    `New revisions:\n  Inner/a took the revision ${revision}`,
  );

  await cluster.report("unreachable", { conditions: [{ type: "Ready", status: "True" }] });
  expect(storedFindingsOf(await cluster.reach(refs.thing, isReady))).toEqual([]);
});

test("a ready root keeps its status, and explain still names the new revision", async ({ signal }) => {
  await using cluster = await startWith([innerAt("right"), rootOver("Inner")]);
  const before = await cluster.reach(refs.thing, isReady);
  await publishKind(await buildKind(innerAt("fine")), cluster.client);
  const inner = await cluster.reach(innerRef, (each) => textAt(each, "status", "address") === "fine");
  await cluster.reach({ ...refs.definition, name: "inners.acme.example" }, isReady);
  const root = await cluster.reach(refs.thing, isReady);
  expect(objectAt(root, "status")).toEqual(objectAt(before, "status"));
  const movedMs = Date.parse(textAt(inner, "status", "revisionChange", "tree", "movedAt"));
  const movesAfter = async (minutes: number) =>
    (await explainObject(root, cluster.client, signal, new Date(movedMs + minutes * 60_000))).newRevisions;
  expect(await movesAfter(9)).toMatchObject([{ instance: innerRef }]);
  expect(await movesAfter(11)).toBeUndefined();
});

const job = (command: string, more = "") =>
  `add("batch/v1", "Job")(name, { spec: { backoffLimit: 0, ${more} template: { spec: { restartPolicy: "Never",
    containers: [{ name: "job", image: "job", command: ["sh", "-c", "${command}"] }] } } } })`;
const withJobs = (body: string) => moduleOf(body, 'kind: "Inner", creates: ["configmaps", "jobs.batch"],');
const nests = 'creates: ["inners.acme.example", "configmaps"],';

test("a root repeats the remedy of each nested instance once", async ({ signal }) => {
  const root = moduleOf('inner("a", { spec: {} }); inner("b", { spec: {} });', nests);
  await using cluster = await startWith([withJobs(job("exit 1")), root]);
  const commands = ["kubectl delete job a", "kubectl delete job b"];
  const failed = await cluster.reach(refs.thing, (each) => commands.every((text) => messageOf(each).includes(text)));
  expect(messageOf(failed).match(/kubectl delete job \w/g)).toEqual(commands);
  expect(await explain(failed, cluster.client, signal)).toContain("Inner/b: To run it again: kubectl delete job b");
});

const hangs = withJobs(
  `settings(name); ${job("true", "suspend: true,")}.metadata.addAnnotation("helm.sh/hook", "pre-delete");`,
);

test("a deleted root says how to skip a nested hook that hangs, and blames nothing that it has deleted", async ({
  signal,
}) => {
  const root = moduleOf('settings("front").addDependency(inner("a", { spec: {} }));', nests);
  await using cluster = await startWith([hangs, root]);
  await cluster.reach(refs.thing, isReady);
  await cluster.client.delete(refs.thing);
  const deleted = await cluster.says("To skip the delete hook of Inner/default/a: kubectl annotate");
  const text = await explain(deleted, cluster.client, signal);
  expect(text).toMatch(/ConfigMap\/front +missing/);
  expect(text).not.toContain("ConfigMap/front: not found");
  expect(text).toMatch(/Inner\/a: To skip it: kubectl annotate .*slipway\/hook=skip/);
  expect(await describeInstance(deleted, cluster.client, signal)).toMatchObject({
    causes: expect.not.arrayContaining([expect.objectContaining({ name: "front" })]),
  });
});

test("a dropped instance whose hook hangs is no cause, but the root has its remedy", async ({ signal }) => {
  const root = moduleOf(
    'if (spec.nests) inner("a", { spec: {} }); if (spec.waits) store("slow");',
    'creates: ["inners.acme.example", "stores.operator.example"],',
  );
  await using cluster = await startWith([hangs, root], { nests: true });
  await cluster.reach(refs.thing, isReady);
  await cluster.edit(refs.thing, { spec: { nests: false } });
  await cluster.says("To skip the delete hook of Inner/default/a");
  await cluster.edit(refs.thing, { spec: { waits: true } });
  const { causes } = await explainObject(await cluster.says("slow"), cluster.client, signal);
  expect(causes.map(({ name }) => name)).toEqual(["slow"]);
});

test("the dashboard's rows put a nested instance below its root", async () => {
  await using cluster = await startWith([innerAt("right"), middle, rootOver("Middle")]);
  await cluster.reach(refs.thing, isReady);
  const kinds = ["Inner", "Middle", "Thing"].map((kind) => ({ group: "acme.example", version: "v1", kind }));
  const [stream, stop] = [new PassThrough(), new AbortController()];
  const response = Object.assign(stream, { writeHead: () => ({ flushHeaders() {} }) }) as never;
  const selection = { kinds, namespace: "default", name: "" };
  const streaming = streamInstances(selection, cluster.client, async () => undefined, response, stop.signal);
  const rows: { kind: string; uid: string }[] = [];
  for await (const line of createInterface({ input: stream })) {
    const { kind, rows: listed = [] } = JSON.parse(line);
    rows.push(...listed.map((row: object) => ({ ...row, kind: kind.split("/")[2] })));
    if (rows.length === kinds.length) break;
  }
  stop.abort();
  await streaming.catch(() => {}); // it ends only by the abort
  expect(treesOf(rows).map((tree) => tree.map(({ depth, kind }) => `${depth} ${kind}`))).toEqual([
    ["0 Thing", "1 Middle", "2 Inner"],
  ]);
});
