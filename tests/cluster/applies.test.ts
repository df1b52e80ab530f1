import { expect, test } from "vitest";
import { startKubeCluster } from "../replay/clusters.ts";
import { digestsOf, recordedDigests, recordedSeeds } from "./applied-answers.ts";

// applies.cluster.ts shows what differs: SLIPWAY_SEED=s7 npm test -- tests/cluster/applies.cluster.ts.

/** `SLIPWAY_RUNS=5000` replays all that are recorded. */
const runs = Number(process.env.SLIPWAY_RUNS ?? 1_000);

test("sequences of writes by several managers are answered as kube-apiserver answered them", {
  timeout: runs * 300,
}, async () => {
  await using cluster = await startKubeCluster("tests/recordings/apply");
  expect(await digestsOf(recordedSeeds.slice(0, runs), "default", cluster.sender)).toEqual(
    recordedDigests().slice(0, runs),
  );
  expect(cluster.failures).toEqual([]);
});
