import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { startKubeCluster } from "../replay/clusters.ts";
import { httpsSender, readKubeconfig } from "../replay/https-sender.ts";
import { answersTo, digestsOf, recordedDigests, recordedSeeds } from "./applied-answers.ts";

const definitions = "tests/recordings/apply";

let cluster: RealCluster;
let sender: ReturnType<typeof httpsSender>;
beforeAll(async () => {
  cluster = await startRealCluster();
  await cluster.run(["create", "-f", definitions]);
  await cluster.run(["wait", "--for=condition=Established", "--timeout=30s", "-f", definitions]);
  sender = httpsSender(readKubeconfig(cluster.kubeconfig));
});
afterAll(async () => {
  sender?.close();
  await cluster?.[Symbol.asyncDispose]();
});

/** Seeds that anybody can name again; `SLIPWAY_SEED` tries others. */
const seeds = process.env.SLIPWAY_SEED?.split(",") ?? Array.from({ length: 300 }, (_, index) => `c${index}`);

test("writes of several managers are answered as kube-apiserver answers them", async () => {
  await using ours = await startKubeCluster(definitions);
  for (const seed of seeds) {
    const answers = await answersTo(seed, "default", ours.sender);
    expect(answers, `SLIPWAY_SEED=${seed}`).toEqual(await answersTo(seed, "default", sender));
  }
  expect(ours.failures).toEqual([]);
});

test("the recorded answers are still those of kube-apiserver; SLIPWAY_RECORD=1 records them", {
  timeout: 1_800_000,
}, async () => {
  const records = process.env.SLIPWAY_RECORD === "1";
  const digests = await digestsOf(records ? recordedSeeds : recordedSeeds.slice(0, 100), "default", sender);
  if (records) writeFileSync(`${definitions}/answers.txt`, `${digests.join("\n")}\n`);
  expect(digests).toEqual(recordedDigests().slice(0, digests.length));
});
