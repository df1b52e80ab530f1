import type { History, Step } from "./history.ts";
import type { Rule } from "./judge/rule.ts";
import { play } from "./play.ts";

/** Leaves out one thing after the other, as long as the history still breaks the rule. */
export async function shrink(history: History, rule: Rule): Promise<History> {
  for (const simpler of simplerHistories(history))
    if ((await play(simpler)).violations.has(rule)) return shrink(simpler, rule);
  return history;
}

function* simplerHistories(history: History): Generator<History> {
  const { steps, trees } = history;
  for (const index of [...steps.keys()].reverse()) yield { ...history, steps: steps.toSpliced(index, 1) };
  yield* withOneLess(history, ["kinds", "trees", "steps", "verified"]);
  for (const index of trees.keys()) yield { ...history, trees: trees.toSpliced(index, 1) };
  for (const [index, step] of steps.entries())
    for (const simpler of simplerSteps(step)) yield { ...history, steps: steps.with(index, simpler) };
}

function* simplerSteps(step: Step): Generator<Step> {
  if (step.do !== "commit") return;
  yield* withOneLess(step, ["do", "codes"]);
  for (const codes of withOneLess(step.codes, [])) yield { ...step, codes };
  for (const [kind, code] of Object.entries(step.codes))
    for (const simpler of withOneLess(code, ["version"])) yield { ...step, codes: { ...step.codes, [kind]: simpler } };
}

function withOneLess<Value extends object>(value: Value, required: readonly string[]): Value[] {
  const entries = Object.entries(value);
  return entries.flatMap(([name], index) =>
    required.includes(name) ? [] : (Object.fromEntries(entries.toSpliced(index, 1)) as Value),
  );
}
