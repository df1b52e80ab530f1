import { expect, test } from "vitest";
import { kindCluster } from "./kind-cluster.ts";

const { folder, run, order } = await kindCluster();

const awaiting = (...names: string[]) =>
  folder.kind(
    "store.ts",
    `kind: "Store", holdsData: ["configmaps"],
    render(chart, { observed }) {
      for (const name of ${JSON.stringify(names)})
        need(observed(new ApiObject(chart, name, { apiVersion: "v1", kind: "ConfigMap", metadata: { name } })), name);
    }`,
    'import { need } from "slipway/kinds";',
  );

test("a plan warns when a need hides the rename of a child with data", async () => {
  await run(0, "apply", awaiting("rows"));
  await order("Store", "shop");
  expect(await run(1, "plan", awaiting("lines"), "--strict")).toMatch(
    /Data: +the empty ConfigMap\/lines may take the place of ConfigMap\/rows/,
  );
  expect(await run(0, "plan", awaiting("rows", "lines"))).not.toContain("may take the place");
});
