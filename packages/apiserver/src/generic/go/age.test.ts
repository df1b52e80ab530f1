import { describe, expect, test } from "vitest";
import { humanDuration } from "./age.ts";

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const YEAR = 365 * DAY;

describe("durations for people", () => {
  test.for<[number, string]>([
    [-2, "<invalid>"],
    [Number.NaN, "<invalid>"],
    [-1.5, "0s"],
    [-1, "0s"],
    [0.9, "0s"],
    [45, "45s"],
    [119, "119s"],
    [2 * MINUTE, "2m"],
    [3 * MINUTE + 20, "3m20s"],
    [9 * MINUTE + 59, "9m59s"],
    [10 * MINUTE + 30, "10m"],
    [37 * MINUTE, "37m"],
    [3 * HOUR - 1, "179m"],
    [3 * HOUR, "3h"],
    [5 * HOUR + 12 * MINUTE, "5h12m"],
    [8 * HOUR + 30 * MINUTE, "8h"],
    [26 * HOUR, "26h"],
    [2 * DAY, "2d"],
    [3 * DAY + 4 * HOUR, "3d4h"],
    [8 * DAY + 4 * HOUR, "8d"],
    [120 * DAY, "120d"],
    [2 * YEAR, "2y"],
    [2 * YEAR + 30 * DAY, "2y30d"],
    [8 * YEAR + 30 * DAY, "8y"],
  ])("%d seconds are %s", ([seconds, text]) => {
    expect(humanDuration(seconds)).toBe(text);
  });
});
