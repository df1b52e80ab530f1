/** The hours of the week in which the instances of a namespace may move to a new revision. */

import { shorten } from "@slipway/objects";

/** On a Namespace: `Sat 02:00-04:00 Europe/Zurich`. */
export const windowAnnotation = "slipway/maintenance-window";

export type WindowState =
  | { readonly state: "open" }
  | { readonly state: "closed"; readonly opensMs: number }
  | { readonly state: "unreadable"; readonly problem: string };

interface MaintenanceWindow {
  /** In minutes since Monday began. */
  readonly starts: readonly number[];
  readonly minutes: number;
  readonly clock: Intl.DateTimeFormat;
}

const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const [minuteMs, day, week] = [60_000, 24 * 60, 7 * 24 * 60];

/**
 * The state of a maintenance window at a time. A window is open whenever the clocks of its zone show one of its times, so summer
 * time can lengthen, shorten or skip it.
 */
export function maintenanceWindowAt(text: string, nowMs: number): WindowState {
  const window = parseWindow(text);
  if (typeof window === "string") {
    const problem = `${windowAnnotation} ${JSON.stringify(shorten(text, 80))} cannot be read: ${window}. Write it like "Sat 02:00-04:00 Europe/Zurich"`;
    return { state: "unreadable", problem };
  }
  const { starts, minutes, clock } = window;
  for (let atMs = nowMs - modulo(nowMs, minuteMs); ; ) {
    const shown = minuteOfWeek(clock, atMs);
    if (starts.some((start) => modulo(shown - start, week) < minutes))
      return atMs <= nowMs ? { state: "open" } : { state: "closed", opensMs: atMs };
    let jump = Math.min(...starts.map((start) => modulo(start - shown, week)));
    // No jump may pass the moment at which the clocks are changed.
    while (jump > 1 && minuteOfWeek(clock, atMs + jump * minuteMs) !== (shown + jump) % week) jump >>= 1;
    atMs += jump * minuteMs;
  }
}

/** Returns the problem if there is one. */
function parseWindow(text: string): MaintenanceWindow | string {
  const [dayList = "", hours = "", zone, ...more] = text.trim().split(/\s+/);
  if (zone === undefined || more.length > 0 || text.length > 200) return "it needs days, hours and a time zone";
  const ranges = dayList.split(",").map(parseDays);
  if (ranges.some((each) => each.length === 0)) return "the days must be such as Sat, Sat,Sun or Mon-Fri";
  const [from, to, ...others] = hours.split("-").map(parseTime);
  if (from === undefined || to === undefined || others.length > 0 || from === day)
    return "the hours must be two times from 00:00 to 24:00";
  if (from === to) return "it ends when it begins";
  const clock = clockOf(zone);
  if (clock === undefined) return "the time zone is unknown";
  return { starts: ranges.flat().map((each) => each * day + from), minutes: modulo(to - from, day) || day, clock };
}

function parseDays(range: string): readonly number[] {
  const [first = -1, last = first, ...more] = range.split("-").map((name) => days.indexOf(name.toLowerCase()));
  if (first < 0 || last < 0 || more.length > 0) return [];
  return Array.from({ length: modulo(last - first, 7) + 1 }, (_, index) => (first + index) % 7);
}

function parseTime(text: string): number | undefined {
  const [, hours, minutes] = /^(\d\d?):([0-5]\d)$/.exec(text) ?? [];
  const time = Number(hours) * 60 + Number(minutes);
  return time <= day ? time : undefined;
}

/** By time zone. They are slow to make. */
const clocks = new Map<string, Intl.DateTimeFormat>();

function clockOf(zone: string): Intl.DateTimeFormat | undefined {
  const timeZone = zone.toLowerCase();
  const parts = { weekday: "short", hour: "numeric", minute: "numeric", hourCycle: "h23" } as const;
  try {
    if (!clocks.has(timeZone)) clocks.set(timeZone, new Intl.DateTimeFormat("en-US", { timeZone, ...parts }));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return clocks.get(timeZone);
}

function minuteOfWeek(clock: Intl.DateTimeFormat, atMs: number): number {
  const {
    weekday = "",
    hour,
    minute,
  } = Object.fromEntries(clock.formatToParts(atMs).map(({ type, value }) => [type, value]));
  return days.indexOf(weekday.toLowerCase()) * day + Number(hour) * 60 + Number(minute);
}

function modulo(value: number, divisor: number): number {
  return ((value % divisor) + divisor) % divisor;
}
