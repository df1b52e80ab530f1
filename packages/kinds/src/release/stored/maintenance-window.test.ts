import { expect, test } from "vitest";
import { maintenanceWindowAt } from "./maintenance-window.ts";

// In 2027, Zurich changes its clocks on 28 March and 31 October, at 01:00 UTC.
test.for([
  { text: "Sat 02:00-04:00 Europe/Zurich", now: "01-02T00:59:59", opens: "01-02T01:00" },
  { text: "Sat 02:00-04:00 Europe/Zurich", now: "01-02T01:00", opens: "open" },
  { text: "Sat 02:00-04:00 Europe/Zurich", now: "01-02T02:59:59", opens: "open" },
  { text: "Sat 02:00-04:00 Europe/Zurich", now: "01-02T03:00", opens: "01-09T01:00" },
  { text: "Sat 02:00-04:00 Europe/Zurich", now: "03-27T12:00", opens: "04-03T00:00" },
  { text: "Sat 02:00-04:00 Europe/Zurich", now: "10-30T12:00", opens: "11-06T01:00" },
  { text: "Sun 02:30-04:00 Europe/Zurich", now: "03-27T12:00", opens: "03-28T01:00" },
  { text: "Sun 02:00-03:00 Europe/Zurich", now: "03-27T12:00", opens: "04-04T00:00" },
  { text: "Sun 02:00-03:00 Europe/Zurich", now: "10-31T01:30", opens: "open" },
  { text: "Sun 02:00-02:30 Europe/Zurich", now: "10-31T00:45", opens: "10-31T01:00" },
  { text: "Sun 23:00-01:00 UTC", now: "01-04T00:30", opens: "open" },
  { text: "Sun 23:00-01:00 UTC", now: "01-03T00:30", opens: "01-03T23:00" },
  { text: "Sat 22:00-00:00 UTC", now: "01-03T00:00", opens: "01-09T22:00" },
  { text: "Sat 00:00-24:00 UTC", now: "01-02T23:59", opens: "open" },
  { text: "Sat 00:00-01:00 Asia/Kathmandu", now: "01-01T12:00", opens: "01-01T18:15" },
  { text: "fri-mon,Wed 2:00-3:00 UTC", now: "01-04T12:00", opens: "01-06T02:00" },
] as const)("$text, seen at $now: $opens", ({ text, now, opens }) => {
  const at = (time: string) => Date.parse(`2027-${time}Z`);
  expect(maintenanceWindowAt(text, at(now))).toEqual(
    opens === "open" ? { state: "open" } : { state: "closed", opensMs: at(opens) },
  );
});

test.for([
  { text: "", problem: "needs days" },
  { text: "Sat 02:00-04:00", problem: "a time zone" },
  { text: "Caturday 02:00-04:00 UTC", problem: "the days" },
  { text: "Sat 02:00-25:00 UTC", problem: "the hours" },
  { text: "Sat 02:00 UTC", problem: "the hours" },
  { text: "Sat 02:00-02:00 UTC", problem: "ends when it begins" },
  { text: "Sat 02:00-04:00 Europe/Atlantis", problem: "zone is unknown" },
] as const)("$text cannot be read", ({ text, problem }) => {
  expect(maintenanceWindowAt(text, 0)).toEqual({ state: "unreadable", problem: expect.stringContaining(problem) });
});
