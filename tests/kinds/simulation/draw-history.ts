/** Draws a history from a seed. Any twenty consecutive seeds play every feature. */

import { calendarSteps } from "./calendar.ts";
import { diskSteps } from "./disk-steps.ts";
import { allSteps, type History, type Step, type StepName } from "./history.ts";
import { holdSteps } from "./holds.ts";
import { Random } from "./random.ts";
import { readSteps } from "./read-steps.ts";
import { steps } from "./steps.ts";

const playsHooks = (seed: number) => seed % 4 === 2;
const playsActions = (seed: number) => seed % 20 === 18;
const playsCalendar = (seed: number) => seed % 10 === 5;
const playsHolds = (seed: number) => seed % 20 === 11;
const playsDisks = (seed: number) => [7, 9, 14].includes(seed % 20);
const playsDrops = (seed: number) => [4, 6, 13, 15].includes(seed % 20);

/** Short pauses put the next step into the middle of a pass, and long ones into the middle of a rollout. */
const pausesMs = [0, 0, 10, 25, 60, 300, 2_500, 6_000, 40_000];

export function drawHistory(seed: number): History {
  if (playsHolds(seed)) return { timing: seed, hasUniqueValues: true, steps: drawSteps(seed) };
  const all: Step[] = [...withDrops(drawSteps(seed), seed), ["break every instance", {}, 0]];
  // A kind that is linked to no other takes another path through the controller.
  const isAlone = seed % 3 === 0 && !/"nested":true|nest a store|"entry":"vaults/.test(JSON.stringify(all));
  return { timing: seed, ...(playsHooks(seed) && { hasHooks: true }), ...(isAlone && { isAlone }), steps: all };
}

function withDrops(others: Step[], seed: number): Step[] {
  if (!playsDrops(seed)) return others;
  const random = new Random(seed);
  const draw = (name: StepName): Step => [name, allSteps[name].draw(random), random.pick(pausesMs)];
  const mixed = others.flatMap((each) => (random.chance(15) ? [each, draw("rename the status")] : [each]));
  return [draw("rename the status"), ...mixed, draw("drop a right")];
}

/** Each history leaves some types of steps out, so that the others meet more often. */
function drawSteps(seed: number): Step[] {
  const random = new Random(seed);
  const someOf = (types: object, always: StepName) =>
    (Object.keys(types) as StepName[])
      .filter((name) => name === always || random.chance(75))
      .flatMap((name) => Array<StepName>(allSteps[name].weight).fill(name));
  const names = someOf(steps, "order");
  const draw = (name: StepName): Step => [name, allSteps[name].draw(random), random.pick(pausesMs)];
  const orders = Array.from({ length: 2 + random.below(3) }, () => draw("order"));
  if (playsHolds(seed)) {
    const mixed: StepName[] = [...someOf(holdSteps, "ask for a host"), "die", "die", "lag", "cut watches", "outage"];
    return [...Array.from({ length: 24 }, () => draw(random.pick(mixed))), draw("settle the hosts")];
  }
  if (playsCalendar(seed)) {
    const meanwhile: StepName[] = [
      ...someOf(calendarSteps, "disturb the wave"),
      "order",
      "edit",
      "die",
      "cut watches",
      "rest",
    ];
    const drawRollout = (): Step[] => [
      draw("release in stages"),
      ...Array.from({ length: 3 + random.below(5) }, () => draw(random.pick(meanwhile))),
    ];
    return [draw("set a calendar"), draw("rest"), ...drawRollout(), ...drawRollout(), draw("open every gate")];
  }
  if (playsDisks(seed)) {
    const mixed: StepName[] = [
      ...someOf(diskSteps, "revise the disks"),
      ...(["edit", "edit", "pause", "undo", "resume", "restore", "rest", "rest"] as const),
      ...(["die", "die", "lag", "lag of reads", "cut watches", "outage"] as const),
    ];
    const drawChange = (): Step[] => [draw(random.pick(mixed)), ...(random.chance(30) ? [draw("rest")] : [])];
    const drawUndo = (): Step[] => [draw("revise the disks and undo"), draw(random.pick(["restore", "edit a disk"]))];
    const changes = [...drawUndo(), ...Array.from({ length: 6 + random.below(6) }, drawChange).flat(), ...drawUndo()];
    return [...orders, draw("order disks"), ...(random.chance(75) ? [draw("rest")] : []), ...changes];
  }
  if (playsActions(seed)) {
    const drawRequest = (): Step[] => [draw("request the action"), draw(random.pick([random.pick(names), "edit"]))];
    const requests = Array.from({ length: 5 + random.below(5) }, drawRequest).flat();
    return [
      draw("offer an action"),
      ...orders,
      ...requests,
      draw("rest"),
      draw("request the action"),
      draw("delete and die"),
    ];
  }
  const others = Array.from({ length: 6 + random.below(12) }, () => draw(random.pick(names)));
  const drawLateCrash = (): Step[] => {
    if (!random.chance(40)) return [];
    const publish: Step = ["publish", { release: 3, flaw: "crashes later" }, random.pick([2_500, 6_000, 40_000])];
    return [publish, draw(random.pick(names)), draw(random.pick<StepName>(["publish", "undo", "resume", "restore"]))];
  };
  const drawRelease = (): Step[] =>
    random.chance(35) ? [draw("nest a store"), draw(random.pick(names)), draw("release both kinds")] : [];
  const drawGrowth = (): Step[] =>
    random.chance(40)
      ? [draw("resize"), draw(random.pick(names)), draw("die"), draw("resize"), draw(random.pick(names))]
      : [];
  const drawDeletion = (): Step[] => [
    draw("delete and die"),
    draw(random.pick<StepName>(["strip finalizers", "strip finalizers", "delete again", "die", "lag"])),
    draw(random.pick<StepName>(["order", "restore children first", random.pick(names), random.pick(names)])),
  ];
  const drawDeletions = (): Step[] => (playsHooks(seed) ? [draw("rest"), ...drawDeletion(), ...drawDeletion()] : []);
  if (random.chance(25)) return [...orders, ...others, ...drawLateCrash(), ...drawRelease(), ...drawDeletions()];
  const readNames = someOf(readSteps, "toggle");
  for (let count = 2 + random.below(4); count > 0; count--)
    others.splice(random.below(others.length + 1), 0, draw(random.pick(readNames)));
  return [
    ...orders,
    draw("order a store"),
    ...others,
    ...drawLateCrash(),
    ...drawRelease(),
    ...drawGrowth(),
    ...drawDeletions(),
  ];
}
