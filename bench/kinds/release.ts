import { execFileSync } from "node:child_process";
import { row } from "../lib/statistics.mjs";
import { controllerOf, type Figures, measure, repository } from "./compare.ts";

const compared = [
  ["converge", "ms", "time"],
  ["the controller's CPU", "ms", "cpu"],
  ["the controller's peak memory", "MB", "memory"],
  ["a rollout", "ms", "rollout"],
  ["peak memory with the rollout", "MB", "memoryInRollout"],
] as const;

export async function compareWithRelease(
  release: string,
  { size, turns, log }: { size: number; turns: number; log: (text: string) => void },
): Promise<object[]> {
  const commit = execFileSync("git", ["rev-parse", "--short=8", "HEAD"], { cwd: release, encoding: "utf8" }).trim();
  const [ours, peer]: [Figures[], Figures[]] = [[], []];
  for (let turn = 0; turn < turns; turn++) {
    ours.push(await measure(controllerOf(repository), size));
    peer.push(await measure(controllerOf(release), size));
    log(JSON.stringify({ ours: ours.at(-1), release: peer.at(-1) }));
  }
  return compared.map(([name, unit, figure]) => {
    const read = (figures: Figures): number => figures[figure] ?? Number.NaN;
    return row({ name, size, unit, peerName: `release ${commit}`, ours: ours.map(read), peer: peer.map(read) });
  });
}
