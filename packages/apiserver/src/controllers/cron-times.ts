const months = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");
const days = "sun mon tue wed thu fri sat".split(" ");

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

/**
 * Whether a schedule fires in the given minute. The schedule must be valid: see `scheduleProblem`.
 *
 * @param zone a name of the IANA time zone database @default UTC
 */
export function isDue(schedule: string, minute: Date, zone: string | undefined): boolean {
  const [, ownZone, text = ""] = /^(?:(?:CRON_)?TZ=(\S*)\s+)?(.*)$/s.exec(schedule.trim()) ?? [];
  const every = everyMs(text);
  if (every !== undefined) return minute.getTime() % every < minuteMs;
  const [minutes = "*", hours = "*", dates = "*", inMonths = "*", weekdays = "*"] = (descriptors[text] ?? text).split(
    /\s+/,
  );
  const at = partsOf(minute, ownZone ?? zone ?? "UTC");
  const isDate = holds(dates, at.date, 1, []);
  const isWeekday = holds(weekdays, at.weekday, 0, days);
  // If both the day of the month and the day of the week are restricted, either may match.
  const isDay = isOpen(dates) || isOpen(weekdays) ? isDate && isWeekday : isDate || isWeekday;
  return (
    holds(minutes, at.minute, 0, []) && holds(hours, at.hour, 0, []) && holds(inMonths, at.month, 1, months) && isDay
  );
}

/** Whether a day field is an unrestricted wildcard. A step above 1 counts as a restriction. */
function isOpen(field: string): boolean {
  return field.split(",").some((range) => /^[*?](?:\/1)?$/.test(range));
}

const unitMs: Readonly<Record<string, number>> = { ns: 1e-6, us: 1e-3, ms: 1, s: 1000, m: minuteMs, h: 60 * minuteMs };

/** Parses the interval of `@every 1h30m`. The minimum is one minute. */
function everyMs(text: string): number | undefined {
  if (!text.startsWith("@every ")) return undefined;
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ns|us|ms|s|m|h)/g)];
  return Math.max(
    minuteMs,
    parts.reduce((sum, [, count, unit = ""]) => sum + Number(count) * (unitMs[unit] ?? 0), 0),
  );
}

function holds(field: string, value: number, least: number, names: readonly string[]): boolean {
  const numberOf = (text: string): number => {
    const index = names.indexOf(text.toLowerCase());
    return index === -1 ? Number(text) : index + least;
  };
  return field.split(",").some((range) => {
    const [span = "", step] = range.split("/");
    if (isOpen(span)) return (value - least) % Number(step ?? 1) === 0;
    const [low = "", high] = span.split("-");
    const first = numberOf(low);
    const last = high === undefined ? (step === undefined ? first : Number.POSITIVE_INFINITY) : numberOf(high);
    return value >= first && value <= last && (value - first) % Number(step ?? 1) === 0;
  });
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
    weekday: days.indexOf((parts.weekday ?? "").toLowerCase()),
  };
}
