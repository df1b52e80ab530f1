import { parseTimestamp } from "@slipway/objects";

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const YEAR = 365 * DAY;

/**
 * Formats a duration as Kubernetes does, with two or three significant figures: `45s`, `3m20s`, `37m`, `26h`, `2y30d`.
 * To allow for clock skew, a negative duration under two seconds is `0s`; a longer one is `<invalid>`.
 */
export function humanDuration(seconds: number): string {
  const whole = Math.trunc(seconds);
  if (!Number.isFinite(whole) || whole < -1) return "<invalid>";
  if (whole < 0) return "0s";
  if (whole < 2 * MINUTE) return `${whole}s`;
  if (whole < 10 * MINUTE) return twoUnits(whole, MINUTE, "m", 1, "s");
  if (whole < 3 * HOUR) return `${Math.floor(whole / MINUTE)}m`;
  if (whole < 8 * HOUR) return twoUnits(whole, HOUR, "h", MINUTE, "m");
  if (whole < 2 * DAY) return `${Math.floor(whole / HOUR)}h`;
  if (whole < 8 * DAY) return twoUnits(whole, DAY, "d", HOUR, "h");
  if (whole < 2 * YEAR) return `${Math.floor(whole / DAY)}d`;
  if (whole < 8 * YEAR) return twoUnits(whole, YEAR, "y", DAY, "d");
  return `${Math.floor(whole / YEAR)}y`;
}

/** Omits the smaller unit when it is zero. */
function twoUnits(seconds: number, large: number, largeName: string, small: number, smallName: string): string {
  const rest = Math.floor((seconds % large) / small);
  return `${Math.floor(seconds / large)}${largeName}${rest === 0 ? "" : `${rest}${smallName}`}`;
}

/** Formats the time since `timestamp` for a table: `<unknown>` if it is unset, `<invalid>` if it cannot be parsed. */
export function ageOf(timestamp: string | undefined, now: Date): string {
  if (timestamp === undefined || timestamp === "" || timestamp === "null") return "<unknown>";
  const time = parseTimestamp(timestamp);
  return time === undefined ? "<invalid>" : humanDuration((now.getTime() - time) / 1_000);
}
