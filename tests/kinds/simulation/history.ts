/** What a history is, and how it is played. */

import { actionSteps } from "./actions.ts";
import { breakingSteps } from "./breaking-release.ts";
import { calendarSteps } from "./calendar.ts";
import { deletionSteps } from "./deletions.ts";
import { diskSteps } from "./disk-steps.ts";
import { dropSteps } from "./dropped.ts";
import { holdSteps, startHolds } from "./holds.ts";
import { watchInvariants } from "./invariants.ts";
import { releaseSteps } from "./one-release.ts";
import { growthSteps, readSteps } from "./read-steps.ts";
import { comeToRest, restartAtRest } from "./rest.ts";
import { steps as basicSteps, type StepType } from "./steps.ts";
import { skipBrokenHooks } from "./tenant.ts";
import { type Violation, World } from "./world.ts";

export const allSteps = {
  ...basicSteps,
  ...readSteps,
  ...releaseSteps,
  ...growthSteps,
  ...deletionSteps,
  ...calendarSteps,
  ...actionSteps,
  ...holdSteps,
  ...diskSteps,
  ...dropSteps,
  ...breakingSteps,
};
export type StepName = keyof typeof allSteps;

/** What happens, and how many milliseconds pass before the next step. */
export type Step = readonly [name: StepName, choice: unknown, thenMs: number];

export interface History {
  /** Seeds how long each request of the controller takes. */
  readonly timing: number;
  /** Whether the App has a hook for each event. @default false */
  readonly hasHooks?: boolean;
  /** Whether the two kinds of `holds.ts` exist. @default false */
  readonly hasUniqueValues?: boolean;
  /** Whether App is linked to no other kind, so that none of its instances may nest a Vault. @default false */
  readonly isAlone?: boolean;
  readonly steps: readonly Step[];
}

export interface Outcome {
  readonly violation: Violation | undefined;
  /** The steps, the controller's writes and the changes of statuses, with their times. */
  readonly trace: readonly string[];
}

export async function play({ steps, timing, hasHooks, hasUniqueValues, isAlone }: History): Promise<Outcome> {
  await using world = new World();
  const { time } = world;
  watchInvariants(world);
  if (hasHooks) skipBrokenHooks(world);
  await time.during(world.start(timing, { ...(hasHooks && { hasHooks }), ...(isAlone && { isAlone }) }));
  if (hasUniqueValues) await time.during(startHolds(world));
  await time.pass(2_000); // the first revision is complete
  for (const [name, choice, thenMs] of steps) {
    if (world.violation !== undefined) break;
    world.log(`STEP ${name} ${JSON.stringify(choice)}`);
    const type: StepType<unknown> = allSteps[name];
    const work = (async () => type.play(world, choice))();
    await (type.takesTime ? work : time.during(work)).catch((error) => world.fail("a step can be played", `${error}`));
    await time.pass(thenMs);
  }
  await comeToRest(world);
  await restartAtRest(world);
  return { violation: world.violation, trace: [...world.trace] };
}
