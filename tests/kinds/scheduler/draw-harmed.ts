import { Random } from "../simulation/random.ts";
import type { History, Step } from "./history.ts";
import type { Code, KindName } from "./kinds.ts";

/** One release under `returnOnFailure` whose harm is hard to judge: keys go, Prometheus or the ingress is down, tenants edit or are lucky. */
export function drawHarmedHistory(seed: number): History {
  const random = new Random(seed + 2_000_000);
  const kinds = random.pick<readonly KindName[]>([["App"], ["App"], ["Store", "Blog"], ["Store", "Front", "Shop"]]);
  const [root, changed] = [kinds.at(-1) as KindName, random.pick(kinds)];
  const trees = Array.from({ length: 2 + random.below(6) }, (_, index) => ({
    tree: `${random.pick(["lab", "lab", "free"])}/t${index}`,
    kind: root,
    hasOption: random.chance(30),
  }));
  const defect = random.pick([undefined, undefined, "fails", "leaks", "flickers", "flickers", "renames"] as const);
  const code = (version: number): Code => ({ version, ...(changed === root && { verifier: 0 }) });
  const wait = (): Step => ({ do: "wait", seconds: random.pick([1, 4, 10, 25, 70]) });

  function disturb(): Step[] {
    const { tree } = random.pick(trees);
    const edit: Step = { do: "edit", tree, newField: random.chance(25) };
    return random.pick<Step[]>([
      [{ do: "awaitMove", tree }, edit],
      [
        { do: "awaitMove", tree },
        { do: "trouble", tree, job: "has no result" },
      ],
      [wait(), { do: "outage", job: "has no result" }, wait(), { do: "outage" }],
      [wait(), { do: "outage", job: "fails" }, wait(), { do: "outage" }],
      [wait(), { do: "newLeader", afterWrites: random.below(4), downSeconds: random.pick([0, 3, 15]) }],
    ]);
  }

  const answer = random.pick<Step>([
    { do: "rest" },
    { do: "rest" },
    { do: "resume", kind: changed, release: true },
    { do: "undo", kind: changed, release: true },
    { do: "commit", codes: { [changed]: code(2) } },
  ]);
  return {
    kinds,
    trees,
    verified: [root],
    returns: random.chance(15) ? "in vain" : true,
    maxWave: random.pick([1, 2, 50]),
    ...(random.chance(40) && { staged: [root], waitSeconds: 20 }),
    ...(random.chance(20) && { minReadySeconds: 5 }),
    steps: [
      { do: "commit", codes: { [changed]: { ...code(1), ...(defect && { defect }) } } },
      ...Array.from({ length: random.below(3) }, disturb).flat(),
      { do: "awaitStop" },
      wait(),
      answer,
    ],
  };
}
