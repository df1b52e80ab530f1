import { type FieldError, type JsonObject, type KubernetesObject, objectAt, textAt, valueAt } from "@slipway/objects";
import { invalidValue, notNegative, oneOfRequired, required, unsupported } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import { parseSchedule } from "./cron-schedule.ts";
import { jobSpecErrors } from "./job.ts";

function timeZoneErrors(spec: JsonObject): FieldError[] {
  const zone = valueAt(spec, "timeZone");
  if (typeof zone !== "string") return [];
  const refuse = (detail: string): FieldError[] => [invalidValue("spec.timeZone", zone, detail)];
  if (zone === "") return refuse("timeZone must be nil or non-empty string");
  if (zone.toLowerCase() === "local") {
    return refuse("timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
  }
  return isTimeZone(zone) ? [] : refuse(`unknown time zone ${zone}`);
}

function isTimeZone(zone: string): boolean {
  try {
    new Intl.DateTimeFormat("en", { timeZone: zone });
    return !/^[+-]/.test(zone);
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

function cronJobErrors({ spec }: KubernetesObject, old?: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const schedule = textAt(own, "schedule");
  const parsed = parseSchedule(schedule);
  const errors = [...required("schedule")(own, "spec")];
  if (schedule !== "" && typeof parsed === "string") errors.push(invalidValue("spec.schedule", schedule, parsed));
  if (schedule.includes("TZ") && !textAt(old, "spec", "schedule").includes("TZ")) {
    errors.push(
      invalidValue("spec.schedule", schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead"),
    );
  }
  const template = objectAt(own, "jobTemplate", "spec");
  const selector = valueAt(template, "selector");
  const field = "spec.jobTemplate.spec";
  return [
    ...errors,
    ...notNegative("startingDeadlineSeconds")(own, "spec"),
    ...(valueAt(old, "spec", "timeZone") === valueAt(own, "timeZone") && old !== undefined ? [] : timeZoneErrors(own)),
    ...oneOfRequired("concurrencyPolicy", ["Allow", "Forbid", "Replace"])(own, "spec"),
    ...jobSpecErrors(template, field),
    ...(selector === undefined
      ? []
      : [invalidValue(`${field}.selector`, selector, "`selector` will be auto-generated")]),
    ...(template.manualSelector === true ? [unsupported(`${field}.manualSelector`, true, ["nil", "false"])] : []),
    ...notNegative("successfulJobsHistoryLimit", "failedJobsHistoryLimit")(own, "spec"),
  ];
}

const cronJob: KindRules = {
  validate: (object) => {
    const { name = "" } = object.metadata;
    const isLong = name.length > 52;
    return [
      ...cronJobErrors(object),
      ...(isLong ? [invalidValue("metadata.name", name, "must be no more than 52 characters")] : []),
    ];
  },
  validateUpdate: cronJobErrors,
};

export const cronJobRules: Readonly<Record<string, KindRules>> = {
  "batch.v1.CronJob": cronJob,
};
