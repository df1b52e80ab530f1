import type { Json } from "../api.ts";
import type { Row } from "../instances/use-instances.ts";

export interface Wave {
  readonly title: string;
  readonly stage: "done" | "moving" | "next" | "aside";
  readonly members: readonly Row[];
  /** For waves to come, whose members the controller picks only when their turn comes. */
  readonly size?: number;
}

const usualMaxWave = 50;
const wavesAhead = 4;

export function nameOf({ namespace, name }: Row): string {
  return namespace === "" ? name : `${namespace}/${name}`;
}

/** Sorts a kind's instances into the waves of its running rollout. Waves double in size, up to the kind's limit. */
export function wavesOf({ spec, status }: Json, rows: readonly Row[]): Wave[] {
  const { revision, waves = 0, wave = [], skipped = [] } = status.rollout;
  const { hold = [], maxWave = usualMaxWave } = spec.rollout ?? {};
  const others = rows.filter((row) => !wave.includes(nameOf(row)));
  const lagging = others.filter((row) => row.revision !== revision);
  const aside = lagging.filter((row) => hold.includes(row.namespace) || skipped.includes(nameOf(row)));
  const result: Wave[] = [
    {
      title: waves > 2 ? `Waves 1 to ${waves - 1}` : "Wave 1",
      stage: "done",
      members: waves > 1 ? others.filter((row) => row.revision === revision) : [],
    },
    { title: `Wave ${waves}`, stage: "moving", members: rows.filter((row) => wave.includes(nameOf(row))) },
  ];
  for (let left = lagging.length - aside.length, index = waves; left > 0; index++) {
    const isRest = index === waves + wavesAhead;
    const size = isRest ? left : Math.min(2 ** index, maxWave, left);
    result.push({ title: isRest ? "Later waves" : `Wave ${index + 1}`, stage: "next", members: [], size });
    left -= size;
  }
  result.push({ title: "Held or skipped", stage: "aside", members: aside });
  return result.filter(({ members, size }) => members.length > 0 || size !== undefined);
}
