/** Looks for a history that breaks an invariant, and makes it short. */
import { drawHistory } from "./draw-history.ts";
import { type History, type Outcome, play } from "./history.ts";
import { shrink } from "./shrink.ts";

export { drawHistory, play };

export interface Failure {
  /** With only the steps that the failure needs. */
  readonly history: History;
  readonly report: string;
}

function partOf(history: History, positions: readonly number[]): History {
  return { ...history, steps: history.steps.filter((_step, position) => positions.includes(position)) };
}

/** @param id a seed, or a seed and the positions of some of its steps, as in `17:0,4,5`. It holds until the generator changes. */
export function replay(id: string): Promise<Outcome> {
  const [seed, positions] = id.split(":");
  const history = drawHistory(Number(seed));
  return play(positions === undefined ? history : partOf(history, positions.split(",").map(Number)));
}

/** @param whole takes the place of the seed's history */
export async function findFailure(seed: number, whole = drawHistory(seed)): Promise<Failure | undefined> {
  let { violation } = await play(whole);
  if (violation === undefined) return undefined;
  const { invariant } = violation;
  const passing = new Set<string>();
  const kept = await shrink([...whole.steps.keys()], async (positions) => {
    if (passing.has(`${positions}`)) return false;
    const found = (await play(partOf(whole, positions))).violation;
    if (found?.invariant === invariant) violation = found;
    else passing.add(`${positions}`);
    return found?.invariant === invariant;
  });
  const history = partOf(whole, kept);
  const { steps, ...features } = history;
  const report = [
    violation.message,
    `With ${JSON.stringify(features)}, the steps are:`,
    ...steps.map((step) => `  ${JSON.stringify(step)},`),
    `Replay it with a trace: SLIPWAY_HISTORY=${seed}:${kept} npx vitest run tests/kinds/simulation/histories`,
  ].join("\n");
  return { history, report };
}
