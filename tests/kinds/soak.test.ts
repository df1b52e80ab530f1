import { buildKind } from "@slipway/kinds/build";
import { createRenderer } from "@slipway/kinds/sandbox";
import { expect, test } from "vitest";
import { kindFolder } from "../support/kind-folder.ts";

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

test(`${renders} renders of two revisions, some failing, each start from fresh state`, {
  timeout: 7_200_000,
}, async () => {
  const head = 'import * as z from "zod"; const seen = [];';
  const build = (mark: string) => buildKind(folder.kind(`${mark}.ts`, members(mark), head));
  const revisions = { a: await build("a"), b: await build("b") };
  await using renderer = createRenderer();
  let settledMemory = Number.POSITIVE_INFINITY;
  for (let i = 0; i < renders; i++) {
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
    if (i === 1000) settledMemory = process.memoryUsage.rss();
  }
  expect(process.memoryUsage.rss()).toBeLessThan(settledMemory + 200 * 1024 * 1024);
});
