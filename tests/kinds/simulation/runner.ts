/** Looks for a history that breaks an invariant, and makes it short. */
import { drawHistory, type Outcome, play } from "./history.ts";
import { shrink } from "./shrink.ts";

export { play };

export interface Failure {
  /** For {@link replay}: the seed, and the positions of the steps that are left, as in `17:0,4,5`. */
  readonly id: string;
  readonly length: number;
  readonly report: string;
}

/** Plays the steps that `id` names, or all of them if it is only a seed. */
export function replay(id: string): Promise<Outcome> {
  const [seed, positions] = id.split(":");
  const isKept = (position: number) => positions?.split(",").includes(String(position)) ?? true;
  const history = drawHistory(Number(seed)).filter((_step, position) => isKept(position));
  return play(history, Number(seed));
}

export async function findFailure(seed: number): Promise<Failure | undefined> {
  let { violation } = await replay(`${seed}`);
  if (violation === undefined) return undefined;
  const { invariant } = violation;
  const history = drawHistory(seed);
  const passing = new Set<string>();
  const kept = await shrink([...history.keys()], async (positions) => {
    if (passing.has(`${positions}`)) return false;
    const found = (await replay(`${seed}:${positions}`)).violation;
    if (found?.invariant === invariant) violation = found;
    else passing.add(`${positions}`);
    return found?.invariant === invariant;
  });
  const id = `${seed}:${kept}`;
  const report = [
    violation.message,
    ...kept.map((position) => `  ${JSON.stringify(history[position])},`),
    `Replay it with a trace: SLIPWAY_HISTORY=${id} npx vitest run tests/kinds/simulation/histories`,
  ].join("\n");
  return { id, length: kept.length, report };
}
