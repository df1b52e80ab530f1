import { test } from "vitest";
import { startRealCluster } from "../../testbed/src/index.ts";
import { expectSameAsHelm } from "../support/chart-parity.ts";

test("a chart with lookup, capabilities and crds leaves what Helm 3 leaves", async () => {
  await using cluster = await startRealCluster();
  await expectSameAsHelm(cluster.helm, cluster.kubeconfig);
});
