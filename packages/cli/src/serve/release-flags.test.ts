import { defaultReleaseFlags } from "@slipway/applications";
import { expect, test } from "vitest";
import { type ReleaseFlagTexts, readReleaseFlags } from "./release-flags.ts";

const usual: ReleaseFlagTexts = {
  helmreleaseInterval: "5m",
  helmreleaseRetryInterval: "30s",
  helmreleaseInstallTimeout: "10m",
  helmreleaseUpgradeTimeout: "10m",
  helmreleaseMaxHistory: "5",
};

test("durations are Go's", () => {
  expect(readReleaseFlags(usual)).toEqual(defaultReleaseFlags);
  expect(readReleaseFlags({ ...usual, helmreleaseInterval: "1h30m" }).interval).toBe(5_400_000_000_000n);
});

test.for<[Partial<ReleaseFlagTexts>, string]>([
  [{ helmreleaseInterval: "5" }, 'invalid duration for --helmrelease-interval="5": time: missing unit in duration "5"'],
  [{ helmreleaseInstallTimeout: "0s" }, '--helmrelease-install-timeout must be > 0 (got "0s")'],
  [{ helmreleaseMaxHistory: "-1" }, "--helmrelease-max-history must be >= 0 (got -1)"],
])("%j is refused as cozystack-api does", ([texts, message]) => {
  expect(() => readReleaseFlags({ ...usual, ...texts })).toThrow(expect.objectContaining({ message, code: "USAGE" }));
});

test("a duration that Flux would refuse in every release is refused at the start (L36)", () => {
  expect(() => readReleaseFlags({ ...usual, helmreleaseInterval: "500us" })).toThrow("at least 1ms");
});
