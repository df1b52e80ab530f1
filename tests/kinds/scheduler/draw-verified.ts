import { Random } from "../simulation/random.ts";
import { drawHistory } from "./draw-history.ts";
import { type Commit, type History, namespaces, type Step } from "./history.ts";
import { type Code, type Codes, firstCodes, type KindName, revisionOf } from "./kinds.ts";

/** The history of the same seed, with verifications, more trees, and most of its flaws turned into defects. */
export function drawVerifiedHistory(seed: number): History {
  const [{ isCompared, ...plain }, random] = [drawHistory(seed), new Random(-seed)];
  const more = Array.from({ length: random.pick([0, 1, 2, 5]) }, (_, index) => ({
    tree: `${random.pick([...namespaces, "free", "free"])}/x${index}`,
    kind: random.pick(plain.trees).kind,
  }));
  const trees = [...plain.trees, ...more].map((each) => (random.chance(40) ? { ...each, hasOption: true } : each));
  const verified = plain.kinds.filter(() => random.chance(65));
  const rewrite = rewriterOf(random, firstCodes(plain.kinds, verified));

  const percentTroubled = random.pick([0, 0, 0, 20, 30, 80]);
  const steps = trees
    .filter(() => random.chance(percentTroubled))
    .map(({ tree }): Step => ({ do: "trouble", tree, job: random.pick(["fails", "fails", "hangs", "has no result"]) }));
  for (const step of plain.steps) {
    steps.push(step.do === "commit" ? rewrite(step) : step);
    if (isCompared) steps.push({ do: "rest" });
    if (step.do !== "wait" || !random.chance(30)) continue;
    const { tree } = random.pick(trees);
    steps.push(
      random.pick<Step>([
        { do: "deleteJobs" },
        { do: "trouble", tree, job: random.pick(["has no result", "has no result", "fails"]) },
        { do: "trouble", tree },
      ]),
    );
  }
  return { ...plain, trees, verified, steps };
}

function rewriterOf(random: Random, head: Codes): (commit: Commit) => Commit {
  const entriesOf = (codes: Codes) => Object.entries(codes) as [KindName, Code][];
  /** By the revision of the plain history, so that a revert stays one. */
  const known = new Map(entriesOf(head).map(([kind, code]) => [revisionOf(kind, { version: 0 }), code]));

  function draw({ flaw, ...plain }: Code, { verifier, option, version, image = version }: Code): Code {
    const kept = {
      ...plain,
      ...(verifier !== undefined &&
        random.chance(95) && { verifier: verifier === "broken" ? plain.version : verifier }),
      ...(option !== undefined && { option }),
      ...(random.chance(15) && { image }),
    };
    if (flaw !== undefined && random.chance(20)) return { ...kept, flaw };
    const defect = random.pick(["fails", "hangs", "leaks"]);
    const traits: readonly Partial<Code>[] =
      flaw !== undefined || random.chance(15)
        ? [{ defect }, { defect }, { defect, needsOption: true }, { verifier: "broken" }]
        : [{}, {}, { verifier: plain.version }, { option: plain.version }];
    return { ...kept, ...random.pick(traits) };
  }

  return (commit) => {
    const codes: Codes = {};
    for (const [kind, plain] of entriesOf(commit.codes)) {
      const code = known.get(revisionOf(kind, plain)) ?? draw(plain, head[kind] as Code);
      known.set(revisionOf(kind, plain), code);
      [codes[kind], head[kind]] = [code, code];
    }
    return { ...commit, codes };
  };
}
