const fullDate = /^(\d{4})-(\d{2})-(\d{2})$/;
const timestamp = /^(\d{4}-\d{2}-\d{2})T(\d{2}):(\d{2}):(\d{2})([.,]\d+)?(Z|([+-])(\d{2}):(\d{2}))$/;

/** Whether `text` is a date that exists: `2020-02-29`. */
export function isDate(text: string): boolean {
  const [, year, month, day] = fullDate.exec(text) ?? [];
  return year !== undefined && Number(day) >= 1 && Number(day) <= daysInMonth(Number(year), Number(month));
}

const monthLengths = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Returns 0 for a month that does not exist. January is 1. */
function daysInMonth(year: number, month: number): number {
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return month === 2 && isLeapYear ? 29 : (monthLengths[month - 1] ?? 0);
}

/** Whether `text` matches the schema format `date-time`. Case is ignored, and the offset's range is not checked. */
export function isDateTime(text: string): boolean {
  const [date = "", time] = text.toLowerCase().split("t", 2);
  if (time === undefined || !isDate(date)) return false;
  const [, hour = "", minute = "", second = ""] =
    /^(\d{2}):(\d{2}):(\d{2})(?:.\d+)?(?:z|[+-]\d{2}:\d{2})$/.exec(time) ?? [];
  return hour !== "" && hour <= "23" && minute <= "59" && second <= "59";
}

/** Parses an RFC 3339 timestamp to epoch milliseconds. Returns `undefined` if it is invalid or a leap second. */
export function parseTimestamp(text: string): number | undefined {
  const [, date = "", hour, minute, second, fraction, , sign, offsetHour, offsetMinute] = timestamp.exec(text) ?? [];
  if (!isDate(date)) return undefined;
  if (Number(hour) > 23 || Number(minute) > 59 || Number(second) > 59) return undefined;
  if (Number(offsetHour ?? 0) > 23 || Number(offsetMinute ?? 0) > 59) return undefined;
  const local = Date.parse(`${text.slice(0, 19)}Z`);
  const offsetMinutes = (Number(offsetHour ?? 0) * 60 + Number(offsetMinute ?? 0)) * (sign === "-" ? -1 : 1);
  const fractionMs = fraction === undefined ? 0 : Number(`0.${fraction.slice(1)}`) * 1_000;
  return local + fractionMs - offsetMinutes * 60_000;
}

/** A time as Kubernetes writes it: RFC 3339, UTC, whole seconds. */
export function formatTime(time: Date): string {
  return `${time.toISOString().slice(0, 19)}Z`;
}
