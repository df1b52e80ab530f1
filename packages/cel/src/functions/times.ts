import { defineFunction, type FunctionDefinition, type Implementation } from "../function.ts";
import { type LocalTime, timeIn } from "../time.ts";
import { type Duration, EvaluationError, type Timestamp } from "../value.ts";

/** Builds the overloads of a timestamp accessor, whose time zone argument defaults to UTC. */
function timePart(read: (time: LocalTime) => number): Readonly<Record<string, Implementation>> {
  const readIn = (value: Timestamp, zone = "UTC"): bigint | EvaluationError => {
    const time = timeIn(value, zone);
    return typeof time === "string" ? new EvaluationError(time) : BigInt(read(time));
  };
  return {
    "timestamp.() int": (value: Timestamp) => readIn(value),
    "timestamp.(string) int": readIn,
  };
}

/** Builds a duration accessor that truncates to a unit of `nanoseconds`. */
function inUnits(nanoseconds: bigint): Readonly<Record<string, Implementation>> {
  return { "duration.() int": (value: Duration) => value.nanoseconds / nanoseconds };
}

const MILLISECOND = 1_000_000n;
const DAY_MS = 86_400_000;

/** Days since the first of January. */
function dayOfYear({ date }: LocalTime): number {
  const first = new Date(date);
  first.setUTCMonth(0, 1);
  return Math.round((date.getTime() - first.getTime()) / DAY_MS);
}

export const times: readonly FunctionDefinition[] = [
  defineFunction(
    "getFullYear",
    timePart(({ date }) => date.getUTCFullYear()),
  ),
  defineFunction(
    "getMonth",
    timePart(({ date }) => date.getUTCMonth()),
  ),
  defineFunction("getDayOfYear", timePart(dayOfYear)),
  defineFunction(
    "getDayOfMonth",
    timePart(({ date }) => date.getUTCDate() - 1),
  ),
  defineFunction(
    "getDate",
    timePart(({ date }) => date.getUTCDate()),
  ),
  defineFunction(
    "getDayOfWeek",
    timePart(({ date }) => date.getUTCDay()),
  ),
  defineFunction("getHours", {
    ...timePart(({ date }) => date.getUTCHours()),
    ...inUnits(3_600_000n * MILLISECOND),
  }),
  defineFunction("getMinutes", { ...timePart(({ date }) => date.getUTCMinutes()), ...inUnits(60_000n * MILLISECOND) }),
  defineFunction("getSeconds", { ...timePart(({ date }) => date.getUTCSeconds()), ...inUnits(1_000n * MILLISECOND) }),
  defineFunction("getMilliseconds", {
    ...timePart(({ nanosecond }) => Math.trunc(nanosecond / 1e6)),
    ...inUnits(MILLISECOND),
  }),
];
