import { expect, test } from "vitest";
import { windowAt } from "./maintenance-window.ts";

// In 2027, Zurich changes its clocks on 28 March and 31 October, at 01:00 UTC.
test.for([
  ["Sat 02:00-04:00 Europe/Zurich", "01-02T00:59:59", "01-02T01:00"],
  ["Sat 02:00-04:00 Europe/Zurich", "01-02T01:00", "open"],
  ["Sat 02:00-04:00 Europe/Zurich", "01-02T02:59:59", "open"],
  ["Sat 02:00-04:00 Europe/Zurich", "01-02T03:00", "01-09T01:00"],
  ["Sat 02:00-04:00 Europe/Zurich", "03-27T12:00", "04-03T00:00"],
  ["Sat 02:00-04:00 Europe/Zurich", "10-30T12:00", "11-06T01:00"],
  ["Sun 02:30-04:00 Europe/Zurich", "03-27T12:00", "03-28T01:00"],
  ["Sun 02:00-03:00 Europe/Zurich", "03-27T12:00", "04-04T00:00"],
  ["Sun 02:00-03:00 Europe/Zurich", "10-31T01:30", "open"],
  ["Sun 02:00-02:30 Europe/Zurich", "10-31T00:45", "10-31T01:00"],
  ["Sun 23:00-01:00 UTC", "01-04T00:30", "open"],
  ["Sun 23:00-01:00 UTC", "01-03T00:30", "01-03T23:00"],
  ["Sat 22:00-00:00 UTC", "01-03T00:00", "01-09T22:00"],
  ["Sat 00:00-24:00 UTC", "01-02T23:59", "open"],
  ["Sat 00:00-01:00 Asia/Kathmandu", "01-01T12:00", "01-01T18:15"],
  ["fri-mon,Wed 2:00-3:00 UTC", "01-04T12:00", "01-06T02:00"],
] as const)("%s, seen at %s: %s", ([text, now, opens]) => {
  const at = (time: string) => Date.parse(`2027-${time}Z`);
  expect(windowAt(text, at(now))).toEqual(
    opens === "open" ? { state: "open" } : { state: "closed", opensMs: at(opens) },
  );
});

test.for([
  ["", "needs days"],
  ["Sat 02:00-04:00", "a time zone"],
  ["Caturday 02:00-04:00 UTC", "the days"],
  ["Sat 02:00-25:00 UTC", "the hours"],
  ["Sat 02:00 UTC", "the hours"],
  ["Sat 02:00-02:00 UTC", "ends when it begins"],
  ["Sat 02:00-04:00 Europe/Atlantis", "zone is unknown"],
] as const)("%j cannot be read", ([text, problem]) => {
  expect(windowAt(text, 0)).toEqual({ state: "unreadable", problem: expect.stringContaining(problem) });
});
