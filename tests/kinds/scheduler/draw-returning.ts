import { Random } from "../simulation/random.ts";
import { drawHistory } from "./draw-history.ts";
import { drawVerifiedHistory } from "./draw-verified.ts";
import type { Commit, History, Step } from "./history.ts";
import { type Code, isFaulty, type KindName } from "./kinds.ts";

/** The history of the same seed with `returnOnFailure`. Bad commits are resumed and published again, and leaders die meanwhile. */
export function drawReturningHistory(seed: number): History {
  const random = new Random(seed + 1_000_000);
  const { isCompared, steps, ...setup } = seed % 2 === 0 ? drawHistory(seed) : drawVerifiedHistory(seed);
  const mayMigrate = random.chance(15);
  let version = 200;

  function insist(kind: KindName, code: Code): Step[] {
    const again = random.pick<Step>([
      { do: "resume", kind, release: true },
      { do: "resume", kind, release: true },
      { do: "resume", kind, release: true, skip: [random.pick(setup.trees).tree] },
      { do: "commit", codes: { [kind]: { ...code, version: version++ } } },
    ]);
    const leader: Step = { do: "newLeader", afterWrites: random.below(4), downSeconds: random.pick([0, 3, 15]) };
    const pause = random.pick<Step>([{ do: "rest" }, { do: "wait", seconds: random.pick([0.1, 1, 6]) }]);
    return [{ do: "awaitStop" }, ...(random.chance(50) ? [leader] : []), pause, again];
  }

  function extend(commit: Commit): Step[] {
    const codes = (Object.entries(commit.codes) as [KindName, Code][]).map(
      ([kind, code]) => [kind, mayMigrate && isFaulty(code) ? { ...code, migrates: true } : code] as const,
    );
    const bad = codes.find(([, code]) => isFaulty(code));
    const later = bad ? Array.from({ length: random.below(3) }, () => insist(...bad)).flat() : [];
    return [
      { ...commit, codes: Object.fromEntries(codes) },
      ...later,
      ...(isCompared ? [{ do: "rest" } as const] : []),
    ];
  }

  return {
    ...setup,
    returns: random.chance(40) ? "in vain" : true,
    steps: steps.flatMap((step) => (step.do === "commit" ? extend(step) : step)),
  };
}
