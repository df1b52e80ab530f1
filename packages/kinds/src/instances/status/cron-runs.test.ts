import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { findFailedCronRun } from "./cron-runs.ts";

const at = (hour: number): string => `2026-01-01T0${hour}:00:00Z`;
const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "dump", controller: true };
const job = (type: string, hour: number, uid = "1"): KubernetesObject => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: `dump-${hour}`, creationTimestamp: at(hour), ownerReferences: [{ ...owner, uid }] },
  status: { completionTime: at(hour + 1), conditions: [{ type, status: "True", lastTransitionTime: at(hour + 1) }] },
});
const ended = { lastScheduleTime: at(4) };
const active = { ...ended, active: [{ name: "dump-4" }] };

test.each<[string, JsonObject, KubernetesObject[], string, string | undefined]>([
  ["no run yet", {}, [], "", undefined],
  ["the first run is active", active, [], "", undefined],
  ["the status shows a success", { ...ended, lastSuccessfulTime: at(4) }, [job("Failed", 1)], at(1), undefined],
  ["the status shows none", { ...ended, lastSuccessfulTime: at(2) }, [], "", at(4)],
  ["the failed Job is gone", ended, [job("Complete", 1)], "", at(4)],
  ["the status lags", ended, [job("Complete", 4)], "", undefined],
  ["a run follows a failed Job", active, [job("Failed", 2)], "", at(2)],
  ["a run follows a known failure", active, [], at(2), at(2)],
  ["a late run fails", { ...ended, lastSuccessfulTime: at(5) }, [job("Failed", 5)], "", at(5)],
  ["a run by hand succeeds", ended, [job("Failed", 4), job("Complete", 6)], at(4), undefined],
  ["another CronJob's Job fails", active, [job("Failed", 2, "2")], "", undefined],
])("%s", (_, status, jobs, known, began) => {
  const cronJob = { apiVersion: "batch/v1", kind: "CronJob", metadata: { name: "dump", uid: "1" }, status };
  expect(findFailedCronRun(cronJob, jobs, known)?.began).toBe(began);
});
