import { json } from "node:stream/consumers";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { Worker } from "node:worker_threads";
import { buildKind } from "@slipway/kinds/build";
import { createRenderer } from "@slipway/kinds/sandbox";
import { expect, onTestFinished, test } from "vitest";
import { kindFolder } from "../../support/kind-folder.ts";

const renders = Number(process.env.SLIPWAY_SOAK_RENDERS ?? (process.env.SLIPWAY_LONG === undefined ? 60 : 100_000));
const folder = kindFolder();

const members = (mark: string): string => `spec: z.object({ fault: z.string(), size: z.int() }),
render(chart, { name, spec }) {
  const before = [seen.length, Object.keys(globalThis).includes("leak"), {}.leak];
  seen.push(name.repeat(spec.size * 1000)); globalThis.leak = name; Object.defineProperty(Object.prototype, "leak", { value: name });
  for (let i = 0; i < spec.size; i++) new ApiObject(chart, "c" + i, { apiVersion: "v1", kind: "ConfigMap", data: { name } });
  if (spec.fault === "throw") throw new Error("thrown by " + name);
  if (spec.fault === "stack") { const f = () => f() + 1; f(); }
  if (spec.fault === "memory") for (;;) seen.push(new Uint8Array(1e7));
  if (spec.fault === "work") for (;;);
  return { before: before.join(), mark: "${mark}" };
}`;

const MIB = 1024 * 1024;
/** Enough renders to meet every fault once. */
const warmUp = 31;

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

/** The bytes that this thread and the workers can still reach. Unlike the size of the process, they do not depend on timing. */
async function retainedBytes(workers: readonly Worker[]): Promise<number> {
  let bytes = 0;
  for (const worker of workers.filter(({ threadId }) => threadId !== -1)) bytes += await heapBytes(worker);
  for (let i = 0; i < 3; i++) await collectGarbage({ type: "major", execution: "async" });
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return bytes + heapUsed + arrayBuffers;
}

/** A snapshot collects the garbage first, and counts buffers too. */
async function heapBytes(worker: Worker): Promise<number> {
  worker.ref();
  const { snapshot, nodes } = (await json(await worker.getHeapSnapshot())) as {
    snapshot: { meta: { node_fields: string[] } };
    nodes: number[];
  };
  const fields = snapshot.meta.node_fields;
  const size = fields.indexOf("self_size");
  return nodes.reduce((sum, value, index) => (index % fields.length === size ? sum + value : sum), 0);
}

test(`${renders} renders of two revisions, some failing, each start from fresh state and leave no memory behind`, {
  timeout: 7_200_000,
}, async () => {
  const head = 'import * as z from "zod"; const seen = [];';
  const build = (mark: string) => buildKind(folder.kind(`${mark}.ts`, members(mark), head));
  const workers: Worker[] = [];
  const note = (worker: Worker): void => void workers.push(worker);
  process.on("worker", note);
  onTestFinished(() => void process.off("worker", note));
  const revisions = { a: await build("a"), b: await build("b") }; // the renderer may take over a build's worker
  await using renderer = createRenderer();

  async function render(i: number): Promise<void> {
    const mark = i % 3 === 0 ? "a" : "b";
    const fault =
      i % 997 === 30 ? "work" : i % 499 === 20 ? "memory" : i % 101 === 10 ? "stack" : i % 7 === 5 ? "throw" : "";
    const [name, size] = [`n${i}`, 1 + (i % 10)];
    const input = { name, namespace: "a", spec: { fault, size }, secrets: {}, observed: [], lookups: [] };
    const result = await renderer.render(mark, revisions[mark].definition.spec, input);
    if (result.outcome === "rendered" && fault === "") {
      expect(result.status).toEqual({ before: "0,false,", mark });
      expect(result.children.map(({ value }) => value.lookup(["data", "name"]).toJSON())).toEqual(
        Array(size).fill(name),
      );
    } else expect(result).toEqual({ outcome: "failed", message: expect.stringContaining(fault || "no failure") });
  }

  for (let i = 0; i < warmUp; i++) await render(i);
  expect(workers).not.toEqual([]);
  const retained = await retainedBytes(workers);
  let resident = process.memoryUsage.rss();
  for (let i = 0; i < renders; i++) {
    await render(i);
    if (i === 1000) resident = process.memoryUsage.rss();
  }
  // Only the size of the process shows a leak outside the heaps. It includes garbage, such as spent engines.
  expect(process.memoryUsage.rss() - resident).toBeLessThan(200 * MIB);
  expect((await retainedBytes(workers)) - retained).toBeLessThan(2 * MIB + renders * 100);
});
