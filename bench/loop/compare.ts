import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { ensurePrograms, runProgram } from "../../testbed/src/index.ts";
import { repository } from "../kinds/compare.ts";
import { row } from "../lib/statistics.mjs";
import { timePlan } from "./plan.ts";
import { timeStart } from "./start.ts";

const names = {
  plan: "plan, one kind changed",
  start: "a second npm start, without data",
  restart: "a second npm start, on its data",
} as const;

type Figures = Record<keyof typeof names, number>;

/** Each turn begins with an empty cache of builds. */
async function measure(checkout: string, size: number): Promise<Figures> {
  const folder = await mkdtemp(join(tmpdir(), "slipway-bench-"));
  const PATH = dirname((await ensurePrograms(["helm"])).helm) + delimiter + process.env.PATH;
  const env = { PATH, XDG_CACHE_HOME: join(folder, "cache") };
  try {
    await timeStart(checkout, join(folder, "first"), env);
    return {
      restart: await timeStart(checkout, join(folder, "first"), env),
      start: await timeStart(checkout, join(folder, "second"), env),
      plan: await timePlan(checkout, join(folder, "kinds"), size, env),
    };
  } finally {
    await rm(folder, { recursive: true });
  }
}

export async function compareLoops(
  release: string,
  { size, turns, log }: { size: number; turns: number; log: (text: string) => void },
): Promise<object[]> {
  const commit = (await runProgram("git", ["rev-parse", "--short=8", "HEAD"], { cwd: release })).trim();
  const [ours, peer]: [Figures[], Figures[]] = [[], []];
  for (let turn = 0; turn < turns; turn++) {
    ours.push(await measure(repository, size));
    peer.push(await measure(resolve(release), size));
    log(JSON.stringify({ ours: ours.at(-1), release: peer.at(-1) }));
  }
  return Object.entries(names).map(([figure, name]) => {
    const read = (figures: Figures): number => figures[figure as keyof Figures];
    return row({ name, size, unit: "ms", peerName: `release ${commit}`, ours: ours.map(read), peer: peer.map(read) });
  });
}
