import { parseTimestamp } from "@slipway/objects";

const secondsIn = { s: 1, m: 60, h: 3_600, d: 86_400, y: 365 * 86_400 } as const;

type Unit = keyof typeof secondsIn;

/** From how many of its unit each form is used, the largest first. Some forms add the remainder in a finer unit. */
const forms: readonly { readonly from: number; readonly unit: Unit; readonly finer?: Unit }[] = [
  { from: 8, unit: "y" },
  { from: 2, unit: "y", finer: "d" },
  { from: 8, unit: "d" },
  { from: 2, unit: "d", finer: "h" },
  { from: 8, unit: "h" },
  { from: 3, unit: "h", finer: "m" },
  { from: 10, unit: "m" },
  { from: 2, unit: "m", finer: "s" },
];

/**
 * Formats a duration as Kubernetes does, with two or three significant figures: `45s`, `3m20s`, `37m`, `26h`, `2y30d`.
 * To allow for clock skew, a negative duration under two seconds is `0s`; a longer one is `<invalid>`.
 */
export function humanDuration(seconds: number): string {
  const whole = Math.trunc(seconds);
  if (!Number.isFinite(whole) || whole < -1) return "<invalid>";
  const form = forms.find(({ from, unit }) => whole >= from * secondsIn[unit]);
  if (form === undefined) return `${Math.max(0, whole)}s`;
  const { unit, finer } = form;
  const rest = finer === undefined ? 0 : Math.floor((whole % secondsIn[unit]) / secondsIn[finer]);
  return `${Math.floor(whole / secondsIn[unit])}${unit}${rest === 0 ? "" : `${rest}${finer}`}`;
}

/** Formats the time since `timestamp` for a table: `<unknown>` if it is unset, `<invalid>` if it cannot be parsed. */
export function ageOf(timestamp: string | undefined, now: Date): string {
  if (timestamp === undefined || timestamp === "" || timestamp === "null") return "<unknown>";
  const time = parseTimestamp(timestamp);
  return time === undefined ? "<invalid>" : humanDuration((now.getTime() - time) / 1_000);
}
