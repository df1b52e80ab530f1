import { describe, expect, test } from "vitest";
import { namedCases } from "../../support/cases.ts";
import { diskExamples } from "./disk-examples.ts";
import { examples } from "./examples.ts";
import type { History } from "./history.ts";
import { knownFaults } from "./known-faults.ts";
import { loadSimulation } from "./load.ts";
import { pastBugs } from "./past-bugs.ts";
import { findMissing } from "./written-history.ts";

const { drawHistory, findFailure, play, replay } = await loadSimulation();
const { SLIPWAY_HISTORY, SLIPWAY_RUNS = 3, SLIPWAY_SEED } = process.env;
const seedsFrom = (first: number, length: number) => Array.from({ length }, (_, index) => first + index);
const seeds = namedCases?.map(Number) ?? seedsFrom(Number(SLIPWAY_SEED || 1), Number(SLIPWAY_RUNS));

// With SLIPWAY_HISTORY, only that history is replayed, by the test below.
describe.skipIf(SLIPWAY_HISTORY)("the simulation", () => {
  test.for(seeds)("history %i keeps the invariants", { tags: "drawn" }, async (seed) => {
    const failure = await findFailure(seed);
    if (failure !== undefined) expect.fail(failure.report);
  });

  for (const history of [...examples, ...diskExamples, ...pastBugs, ...Object.values(knownFaults).flat()]) {
    test(history.name, async () => {
      const { trace, violation } = await play(history);
      expect(violation?.message).toBeUndefined();
      expect(findMissing(trace, history.reaches), "the history no longer reaches its situation").toBeUndefined();
    });
  }

  test("a history always takes the same course", async () => {
    const history: History = { timing: 144, steps: [["break every instance", {}, 0]] };
    const { trace } = await play(history);
    expect(trace.join("\n")).toContain("the controller writes: apply Deployment");
    expect((await play(history)).trace).toEqual(trace);
  });

  test.for([0, 987_654, 2 ** 31 - 10])("twenty seeds from %i play every feature, and break all Apps", (first) => {
    const histories = seedsFrom(first, 20).map(drawHistory);
    const names = new Set(histories.flatMap(({ steps }) => steps.map(([name]) => name)));
    expect([...names]).toEqual(
      expect.arrayContaining(["request the action", "set a calendar", "ask for a host", "order disks", "drop a right"]),
    );
    expect(histories.filter(({ hasHooks }) => hasHooks)).toHaveLength(5);
    const lastSteps = histories.filter((each) => !each.hasUniqueValues).map(({ steps }) => steps.at(-1)?.[0]);
    expect(lastSteps).toEqual(Array(19).fill("break every instance"));
  });
});

if (SLIPWAY_HISTORY) {
  test(`history ${SLIPWAY_HISTORY} keeps the invariants`, async () => {
    const { violation, trace } = await replay(SLIPWAY_HISTORY);
    process.stdout.write(`${trace.join("\n")}\n`);
    expect(violation?.message).toBeUndefined();
  });
}
