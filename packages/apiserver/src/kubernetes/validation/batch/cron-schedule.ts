import { parseGoDuration } from "@slipway/objects/go";

interface Bounds {
  readonly least: number;
  readonly most: number;
  readonly names?: readonly string[];
}

const weekdays = "sun mon tue wed thu fri sat".split(" ");
const fields: readonly Bounds[] = [
  { least: 0, most: 59 },
  { least: 0, most: 23 },
  { least: 1, most: 31 },
  { least: 1, most: 12, names: "jan feb mar apr may jun jul aug sep oct nov dec".split(" ") },
  { least: 0, most: 6, names: weekdays },
];
const descriptors: Readonly<Record<string, string>> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};

export const minuteMs = 60_000;

/** One element of a field's list, such as `5-10/2`. */
interface Range {
  readonly start: number;
  readonly end: number;
  readonly step: number;
  /** A wildcard without a step above 1. */
  readonly isOpen: boolean;
}

/** An interval, or the ranges of the five fields. */
export type Schedule =
  | { readonly everyMs: number }
  | { readonly ranges: readonly (readonly Range[])[]; readonly zone: string | undefined };

/** Parses a CronJob's schedule. If it is invalid, returns the error message of Kubernetes' parser (robfig/cron). */
export function parseSchedule(schedule: string): Schedule | string {
  if (schedule === "") return "empty spec string";
  const [prefix = "", zone] = /^(?:CRON_)?TZ=(\S*)\s*/.exec(schedule) ?? [];
  const text = schedule.slice(prefix.length);
  if (/^@every \d+(?:\.\d+)?(?:ns|us|ms|[smh])/.test(text)) return { everyMs: intervalMs(text) };
  const expanded = text.startsWith("@") ? descriptors[text] : text;
  if (expanded === undefined) return `unrecognized descriptor: ${text}`;
  const parts = expanded.trim().split(/\s+/);
  if (parts.length !== 5) return `expected exactly 5 fields, found ${parts.length}: [${parts.join(" ")}]`;
  const parsed = fields.map((bounds, index) =>
    (parts[index] ?? "")
      .split(",")
      .filter((range) => range !== "")
      .map((range) => parseRange(range, bounds)),
  );
  const problem = parsed.flat().find((range) => typeof range === "string");
  return problem ?? { ranges: parsed.map((field) => field.filter((range) => typeof range !== "string")), zone };
}

/** The interval of `@every 1h30m`, at least one minute. Text that is not part of a duration is ignored. */
function intervalMs(text: string): number {
  const duration = text.match(/(?<!\d)\d+(?:\.\d+)?(?:ns|us|ms|[smh])/g)?.join("") ?? "";
  try {
    return Math.max(minuteMs, Number(parseGoDuration(duration) / 1_000_000n));
  } catch (error) {
    // The interval is longer than Go can represent.
    if (error instanceof RangeError) return Number.POSITIVE_INFINITY;
    throw error;
  }
}

function parseRange(range: string, { least, most, names = [] }: Bounds): Range | string {
  const [span = "", step, ...more] = range.split("/");
  const [low = "", high, ...others] = span.split("-");
  const isAll = low === "*" || low === "?";
  const numberOf = (text: string): number =>
    names.includes(text.toLowerCase()) ? names.indexOf(text.toLowerCase()) + least : Number(text);
  for (const text of [
    ...(isAll ? [] : [low]),
    ...(high === undefined ? [] : [high]),
    ...(step === undefined ? [] : [step]),
  ]) {
    if (names.includes(text.toLowerCase()) || /^\d+$/.test(text)) continue;
    return `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`;
  }
  if (others.length > 0) return `too many hyphens: ${range}`;
  if (more.length > 0) return `too many slashes: ${range}`;
  const start = isAll ? least : numberOf(low);
  const end = isAll || (high === undefined && step !== undefined) ? most : numberOf(high ?? low);
  if (start < least) return `beginning of range (${start}) below minimum (${least}): ${range}`;
  if (end > most) return `end of range (${end}) above maximum (${most}): ${range}`;
  if (start > end) return `beginning of range (${start}) beyond end of range (${end}): ${range}`;
  if (step === "0") return `step of range should be a positive number: ${range}`;
  const size = Math.max(1, numberOf(step ?? "1"));
  return { start, end, step: size, isOpen: isAll && size === 1 };
}

/**
 * Whether a schedule fires in the given minute.
 *
 * @param zone a name of the IANA time zone database @default UTC
 */
export function isDue(schedule: Schedule, minute: Date, zone: string | undefined): boolean {
  if ("everyMs" in schedule) return minute.getTime() % schedule.everyMs < minuteMs;
  const [minutes = [], hours = [], dates = [], months = [], days = []] = schedule.ranges;
  const at = partsOf(minute, schedule.zone ?? zone ?? "UTC");
  const isDate = holds(dates, at.date);
  const isWeekday = holds(days, at.weekday);
  // If both the day of the month and the day of the week are restricted, either may match.
  const isDay = [...dates, ...days].some(({ isOpen }) => isOpen) ? isDate && isWeekday : isDate || isWeekday;
  return holds(minutes, at.minute) && holds(hours, at.hour) && holds(months, at.month) && isDay;
}

function holds(ranges: readonly Range[], value: number): boolean {
  return ranges.some(({ start, end, step }) => value >= start && value <= end && (value - start) % step === 0);
}

const formats = new Map<string, Intl.DateTimeFormat>();

function partsOf(time: Date, zone: string): Readonly<Record<"minute" | "hour" | "date" | "month" | "weekday", number>> {
  let format = formats.get(zone);
  if (format === undefined) {
    const numeric = "numeric";
    const parts = { minute: numeric, hour: numeric, day: numeric, month: numeric, weekday: "short" } as const;
    format = new Intl.DateTimeFormat("en-US", { ...parts, hourCycle: "h23", timeZone: zone });
    formats.set(zone, format);
  }
  const parts = Object.fromEntries(format.formatToParts(time).map(({ type, value }) => [type, value]));
  return {
    minute: Number(parts.minute),
    hour: Number(parts.hour),
    date: Number(parts.day),
    month: Number(parts.month),
    weekday: weekdays.indexOf((parts.weekday ?? "").toLowerCase()),
  };
}
