import { goQuote } from "./go-quote.ts";
import { parseTimestamp } from "./rfc3339.ts";

type TimeType = "Time" | "MicroTime";
/** `Date` has no time of day, and `LocalTime` has no time zone. */
type Layout = TimeType | "Date" | "LocalTime";

/** A MicroTime has exactly six fractional digits. */
const microseconds = /(\.\d{6})(?:Z|[+-]\d{2}:\d{2})$/;

/**
 * Normalizes a timestamp as meta/v1 Time and MicroTime do: to UTC, with second or microsecond precision.
 *
 * @param refuse called with Go's error message if `text` is invalid
 */
export function readTime(text: string, type: TimeType, refuse: (why: string) => never): string {
  const isMicro = type === "MicroTime";
  const milliseconds = isMicro && !microseconds.test(text) ? undefined : parseTimestamp(text);
  if (milliseconds === undefined) return refuse(timeProblem(text, type));
  const utc = text.endsWith("Z") ? text : new Date(Math.floor(milliseconds / 1000) * 1000).toISOString();
  return `${utc.slice(0, 19)}${isMicro ? microseconds.exec(text)?.[1] : ""}Z`;
}

interface Part {
  /** This part's text in the Go layout. */
  readonly shown: string;
  readonly pattern: RegExp;
  /** The name used in range errors, and the inclusive bounds. */
  readonly range?: readonly [what: string, least: number, most: number];
}

const twoDigits = (shown: string, what: string, least: number, most: number): Part => ({
  shown,
  pattern: /^\d{2}/,
  range: [what, least, most],
});
const literal = (shown: string): Part => ({ shown, pattern: new RegExp(`^${shown}`) });
const date: readonly Part[] = [
  { shown: "2006", pattern: /^\d{4}/ },
  literal("-"),
  twoDigits("01", "month", 1, 12),
  literal("-"),
  twoDigits("02", "day", 1, 31),
];
const upToSeconds: readonly Part[] = [
  ...date,
  literal("T"),
  twoDigits("15", "hour", 0, 23),
  literal(":"),
  twoDigits("04", "minute", 0, 59),
  literal(":"),
];
const seconds: Part = { ...twoDigits("05", "second", 0, 59), pattern: /^\d{2}(?:[.,]\d+)?/ };
const zone: Part = { shown: "Z07:00", pattern: /^(?:Z|[+-]\d{2}:\d{2})/ };
const parts: Readonly<Record<Layout, readonly Part[]>> = {
  Date: date,
  LocalTime: [...upToSeconds, seconds],
  Time: [...upToSeconds, seconds, zone],
  MicroTime: [...upToSeconds, twoDigits("05", "second", 0, 59), { shown: ".000000", pattern: /^\.\d{6}/ }, zone],
};

/** Returns the error message of Go's time.Parse for the first part that is malformed or out of range. */
export function timeProblem(text: string, type: Layout): string {
  const layout = parts[type].map(({ shown }) => shown).join("");
  let rest = text;
  for (const { shown, pattern, range } of parts[type]) {
    const [found] = pattern.exec(rest) ?? [];
    if (found === undefined) {
      return `parsing time ${goQuote(text)} as "${layout}": cannot parse ${goQuote(rest)} as "${shown}"`;
    }
    const [what, least, most] = range ?? ["", 0, Number.POSITIVE_INFINITY];
    const number = Number.parseInt(found, 10);
    if (number < least || number > most) return `parsing time ${goQuote(text)}: ${what} out of range`;
    rest = rest.slice(found.length);
  }
  return `parsing time ${goQuote(text)}: ${rest === "" ? "day out of range" : `extra text: ${goQuote(rest)}`}`;
}
