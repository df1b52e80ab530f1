import { expect, test } from "vitest";
import { isDue, parseSchedule } from "./cron-schedule.ts";

test.for(["* * * * *", "*/5 0-6,22 1 jan-mar MON", "@hourly", "@every 1h30m", "CRON_TZ=Europe/Berlin 0 4 * * *"])(
  "%s is a schedule",
  (schedule) => {
    expect(parseSchedule(schedule)).toBeTypeOf("object");
  },
);

test.for([
  ["", "empty spec string"],
  ["* * * *", "expected exactly 5 fields, found 4: [* * * *]"],
  ["60 * * * *", "end of range (60) above maximum (59): 60"],
  ["* * 0 * *", "beginning of range (0) below minimum (1): 0"],
  ["@sometimes", "unrecognized descriptor: @sometimes"],
] as const)("'%s' is none: %s", ([schedule, problem]) => {
  expect(parseSchedule(schedule)).toBe(problem);
});

test.for<[schedule: string, time: string, due: boolean, zone?: string]>([
  ["* * * * *", "2026-01-01T00:00", true],
  ["*/15 * * * *", "2026-01-01T00:45", true],
  ["*/15 * * * *", "2026-01-01T00:50", false],
  ["5-10/2 8,20 * * *", "2026-01-01T20:07", true],
  ["5-10/2 8,20 * * *", "2026-01-01T20:08", false],
  ["0 9 * * mon-fri", "2026-01-02T09:00", true],
  ["0 9 * * mon-fri", "2026-01-03T09:00", false],
  ["0 0 13 * fri", "2026-01-02T00:00", true],
  ["0 0 */2 * fri", "2026-01-02T00:00", true],
  ["0 0 1 JAN ?", "2026-01-01T00:00", true],
  ["*-5 * * * *", "2026-01-01T00:45", true],
  ["5,,10 * * * *", "2026-01-01T00:10", true],
  ["5,,10 * * * *", "2026-01-01T00:00", false],
  ["0 0 */01 * fri", "2026-01-01T00:00", false],
  ["@every 1.5h", "2026-01-01T01:00", false],
  ["@every 10s", "2026-01-01T00:01", true],
  ["@every 9999999h", "2026-01-01T00:00", false],
  ["@daily", "2026-01-05T00:00", true],
  ["@hourly", "2026-01-05T00:01", false],
  ["@every 1h30m", "2026-01-01T01:30", true],
  ["30 1 * * *", "2026-01-01T00:30", true, "Europe/Berlin"],
  ["TZ=Asia/Tokyo 30 9 * * *", "2026-01-01T00:30", true],
])("%s at %s: %s", ([schedule, time, due, zone]) => {
  const parsed = parseSchedule(schedule);
  if (typeof parsed === "string") throw new Error(parsed);
  expect(isDue(parsed, new Date(`${time}:00Z`), zone)).toBe(due);
});
