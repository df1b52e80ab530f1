import { cp, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runProgram, startRealCluster } from "../../testbed/src/index.ts";
import { here, start, untilIdle } from "../kinds/compare.ts";

const moduleOf = (index: number, tag: number): string => `import { defineKind } from "slipway/kinds";
import * as z from "zod";
import { Web${index} } from "./imports/web${index}.ts";
export default defineKind({
  apiVersion: "bench.example/v1",
  kind: "App${index}",
  spec: z.object({ image: z.string().regex(/^[a-z]+$/) }),
  creates: ["configmaps", "deployments.apps", "secrets", "serviceaccounts", "services"],
  render(chart, { spec, secret }) {
    new Web${index}(chart, "web", { values: { image: spec.image + ":${tag}", password: secret("web") } });
  },
});`;

/** Publishes `size` kinds, each with a chart and an instance, and returns the milliseconds of a plan after an edit of one. */
export async function timePlan(
  checkout: string,
  cwd: string,
  size: number,
  env: Record<string, string>,
): Promise<number> {
  await using cluster = await startRealCluster();
  const bin = join(checkout, "packages/cli/dist/bin.js");
  const slipway = (...args: string[]): Promise<string> =>
    runProgram(process.execPath, [bin, ...args], { cwd, env: { ...env, KUBECONFIG: cluster.kubeconfig } });
  await using controller = start(
    "env",
    [`PATH=${env.PATH}`, process.execPath, bin, "controller", "--port", "0"],
    cluster,
  );
  const indexes = Array.from({ length: size }, (_, index) => index);
  const chartOf = (index: number): string => join(cwd, `../charts/web${index}`);
  await mkdir(cwd);
  for (const index of indexes) {
    await cp(join(here, "chart"), chartOf(index), { recursive: true });
    await writeFile(join(chartOf(index), "Chart.yaml"), `apiVersion: v2\nname: web${index}\nversion: 1.0.0\n`);
    await writeFile(join(cwd, `app${index}.ts`), moduleOf(index, 0));
  }
  await slipway("import", ...indexes.map(chartOf), "--output", "imports");
  await cluster.run(["wait", "--for=create", "--timeout=60s", "lease/slipway-controller", "-n", "slipway-kinds"]);
  await slipway("apply", "--yes", ".");
  const items = indexes.map((index) => ({
    apiVersion: "bench.example/v1",
    kind: `App${index}`,
    metadata: { name: `app${index}` },
    spec: { image: "web" },
  }));
  await writeFile(join(cwd, "../orders.json"), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  await slipway("apply", "--yes", "../orders.json");
  await untilIdle(controller.pid ?? 0);

  const planEdit = async (tag: number): Promise<number> => {
    await writeFile(join(cwd, "app0.ts"), moduleOf(0, tag));
    const started = performance.now();
    const plan = await slipway("plan", ".");
    if (!plan.includes(`web:${tag}`)) throw new Error(`the plan lacks the edit:\n${plan}`);
    return performance.now() - started;
  };
  await planEdit(1); // the first run of a command saves V8's code
  return await planEdit(2);
}
