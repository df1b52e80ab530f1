import { expect, test } from "vitest";
import { scheduleProblem } from "./cron-schedule.ts";

test.for(["* * * * *", "*/5 0-6,22 1 jan-mar MON", "@hourly", "@every 1h30m", "CRON_TZ=Europe/Berlin 0 4 * * *"])(
  "%s is a schedule",
  (schedule) => {
    expect(scheduleProblem(schedule)).toBeUndefined();
  },
);

test.for([
  ["", "empty spec string"],
  ["* * * *", "expected exactly 5 fields, found 4: [* * * *]"],
  ["60 * * * *", "end of range (60) above maximum (59): 60"],
  ["* * 0 * *", "beginning of range (0) below minimum (1): 0"],
  ["@sometimes", "unrecognized descriptor: @sometimes"],
] as const)("'%s' is none: %s", ([schedule, problem]) => {
  expect(scheduleProblem(schedule)).toBe(problem);
});
