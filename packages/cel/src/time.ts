import { parseTimestamp as readTimestamp } from "@slipway/objects";
import { parseGoDuration } from "@slipway/objects/go";
import { Duration, Timestamp } from "./value.ts";

const SECOND = 1_000_000_000n;
const MILLISECOND = 1_000_000n;

/** Parses a decimal integer; `undefined` if it is invalid or has more than 20 significant digits. */
export function parseInteger(text: string): bigint | undefined {
  const [, sign, digits] = /^([+-]?)0*(\d{1,20})$/.exec(text) ?? [];
  if (digits === undefined) return undefined;
  return sign === "-" ? -BigInt(digits) : BigInt(digits);
}

/** Parses a Go duration; `undefined` if it is invalid. */
export function parseDuration(text: string): Duration | undefined {
  try {
    return new Duration(parseGoDuration(text));
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Formats a duration in seconds, like `string(duration)`: `5400s`, `0.000000001s`. */
export function formatDuration({ nanoseconds }: Duration): string {
  const seconds = Number(nanoseconds) / 1e9;
  const text = seconds.toString();
  return `${text.includes("e") ? seconds.toFixed(9).replace(/0+$/, "") : text}s`;
}

/** Parses an RFC 3339 timestamp; `undefined` if it is invalid. Does not check CEL's range of years. */
export function parseTimestamp(text: string): Timestamp | undefined {
  const [, fraction = "", sign = "", hours = 0, minutes = 0] =
    /(?:[.,](\d+))?(?:Z|([+-])(\d{2}):(\d{2}))$/.exec(text) ?? [];
  const milliseconds = readTimestamp(text.replace(/[.,]\d+(?=(?:Z|[+-]\d{2}:\d{2})$)/, ""));
  if (milliseconds === undefined) return undefined;
  const seconds = BigInt(milliseconds / 1000);
  const offset = Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes));
  return new Timestamp(seconds * SECOND + BigInt(fraction.slice(0, 9).padEnd(9, "0")), offset);
}

/** Formats a timestamp with its original UTC offset. */
export function formatTimestamp(value: Timestamp): string {
  const { date, nanosecond } = localTime(value, value.offsetMinutes * 60);
  const fraction = nanosecond === 0 ? "" : `.${nanosecond.toString().padStart(9, "0").replace(/0+$/, "")}`;
  const offset = Math.abs(value.offsetMinutes);
  const twoDigits = (number: number): string => number.toString().padStart(2, "0");
  const sign = value.offsetMinutes < 0 ? "-" : "+";
  const zone = offset === 0 ? "Z" : `${sign}${twoDigits(Math.floor(offset / 60))}:${twoDigits(offset % 60)}`;
  return date.toISOString().slice(0, 19) + fraction + zone;
}

export interface LocalTime {
  /** A Date whose UTC fields hold the local time, in whole seconds. */
  readonly date: Date;
  readonly nanosecond: number;
}

function localTime({ nanoseconds }: Timestamp, offsetSeconds: number): LocalTime {
  const nanosecond = ((nanoseconds % SECOND) + SECOND) % SECOND;
  const seconds = Number((nanoseconds - nanosecond) / SECOND) + offsetSeconds;
  return { date: new Date(seconds * 1000), nanosecond: Number(nanosecond) };
}

/**
 * Converts a timestamp to local time in `zone`: a name such as `Europe/Berlin`, or an offset such as `-11:30`.
 *
 * @returns Go's error message if the zone is invalid
 */
export function timeIn(value: Timestamp, zone: string): LocalTime | string {
  const colon = zone.indexOf(":");
  if (colon === -1) {
    const offset = ["", "UTC", "Local"].includes(zone)
      ? 0
      : offsetOfZone(zone, Number(value.nanoseconds / MILLISECOND));
    return offset === undefined ? `unknown time zone ${zone}` : localTime(value, offset);
  }
  const [hours, minutes] = [zone.slice(0, colon), zone.slice(colon + 1)];
  const wrong = [hours, minutes].find((part) => !/^[+-]?\d+$/.test(part));
  if (wrong !== undefined) return `strconv.Atoi: parsing ${JSON.stringify(wrong)}: invalid syntax`;
  const offset = Number(hours) * 60 + (zone.startsWith("-") ? -Number(minutes) : Number(minutes));
  return localTime(value, offset * 60);
}

const formats = new Map<string, Intl.DateTimeFormat>();
/** Bounds the cache, because clients choose the zone names. It exceeds the number of real zones. */
const MAX_FORMATS = 1000;

/** Returns the UTC offset in seconds; `undefined` for an unknown zone. */
function offsetOfZone(zone: string, milliseconds: number): number | undefined {
  if (!/^[A-Za-z]/.test(zone)) return undefined;
  let format = formats.get(zone);
  if (format === undefined) {
    try {
      format = new Intl.DateTimeFormat("en-US", { timeZone: zone, timeZoneName: "longOffset" });
    } catch {
      return undefined;
    }
    const { timeZone } = format.resolvedOptions();
    if (timeZone !== zone && timeZone.toLowerCase() === zone.toLowerCase()) return undefined; // Go is case-sensitive
    if (formats.size < MAX_FORMATS) formats.set(zone, format);
  }
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /GMT(?:([+-])(\d+):(\d+)(?::(\d+))?)?$/.exec(format.format(milliseconds)) ?? [];
  return (sign === "-" ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}
