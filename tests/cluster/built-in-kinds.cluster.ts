import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startRealCluster } from "../../testbed/src/index.ts";
import { httpsSender, readKubeconfig } from "../replay/https-sender.ts";
import { readRecording } from "../replay/read-recording.ts";
import { recordSequence } from "../replay/record-sequence.ts";
import { replayInProcess } from "../replay/replay-file.ts";
import { randomObjects, randomUpdates } from "./random-objects.ts";

const requests = 1_000;
/** Under 1% differ with a typical seed: see "Known gaps in validation" in docs/compatibility.md. */
const mostDifferent = requests * 0.02;

test.for([
  ["creates", randomObjects],
  ["updates", randomUpdates],
] as const)("%s with a wrong field are refused as kube-apiserver refuses them", async ([, generate]) => {
  const seed = process.env.SLIPWAY_SEED ?? "one";
  const folder = await mkdtemp(join(tmpdir(), "slipway-objects-"));
  await using cluster = await startRealCluster();
  // Controllers would bind claims and delete pods during the run, so the answers would depend on timing.
  await cluster.kill("kube-controller-manager");
  const sender = httpsSender(readKubeconfig(cluster.kubeconfig));
  const lines = await recordSequence(generate("objects", seed, requests), sender);
  sender.close();
  const file = join(folder, "objects.jsonl");
  await writeFile(file, `${lines.join("\n")}\n`);
  const { results } = await replayInProcess(readRecording(file, "objects"));
  await rm(folder, { recursive: true, force: true });
  const judged = results.slice(-requests);
  expect(judged).toHaveLength(requests);
  const wrong = judged.filter(({ differences }) =>
    differences.some(({ path }) => path === "status" || path.endsWith("/message")),
  );
  expect(
    wrong.length,
    wrong.map(({ about, differences }) => `${about}: ${differences[0]?.expected}`).join("\n"),
  ).toBeLessThan(mostDifferent);
});
