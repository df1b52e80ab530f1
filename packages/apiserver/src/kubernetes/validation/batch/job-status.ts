import {
  type FieldError,
  goQuote,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  shorten,
  textAt,
} from "@slipway/objects";
import { invalidUnquoted, invalidValue, missing, notNegative } from "../checks.ts";

/** Validates the counters, the conditions and the lists of indexes in the status of a Job. */
export function jobStatusErrors(job: KubernetesObject, old: KubernetesObject): FieldError[] {
  const [spec, status] = [objectAt(job, "spec"), objectAt(job, "status")];
  const completions = numberAt(spec, "completions");
  const indexErrors = (name: string, isAllowed: boolean, otherwise: string): FieldError[] => {
    const text = textAt(status, name);
    if (text === "" || text === textAt(old, "status", name)) return [];
    const problem = completions === undefined ? undefined : indexesProblem(text, completions);
    const details = [
      ...(problem === undefined ? [] : [`error parsing ${name}: ${problem}`]),
      ...(isAllowed ? [] : [otherwise]),
    ];
    return details.map((detail) => invalidValue(`status.${name}`, text, detail));
  };
  return [
    ...notNegative("active", "succeeded", "failed", "ready", "terminating")(status, "status"),
    ...endErrors(job).filter(({ detail }) => !endErrors(old).some((known) => known.detail === detail)),
    ...indexErrors(
      "completedIndexes",
      spec.completionMode === "Indexed",
      "cannot set non-empty completedIndexes when non-indexed completion mode",
    ),
    ...indexErrors(
      "failedIndexes",
      spec.backoffLimitPerIndex !== undefined,
      "cannot set non-null failedIndexes when backoffLimitPerIndex is null",
    ),
    ...["Failed", "Complete", "FailureTarget"]
      .filter((type) => has(old, type) && !has(job, type))
      .map((type) => badConditions(`cannot disable the terminal ${type}=True condition`)),
  ];
}

function has(job: KubernetesObject, wanted: string): boolean {
  return objectsAt(job, "status", "conditions").some(({ type, status }) => type === wanted && status === "True");
}

function badConditions(detail: string): FieldError {
  return invalidUnquoted("status.conditions", detail);
}

/** Rejects a status that is inconsistent about whether and how the Job finished. */
function endErrors(job: KubernetesObject): FieldError[] {
  const [isComplete, isFailed] = [has(job, "Complete"), has(job, "Failed")];
  const [start, end] = [textAt(job, "status", "startTime"), textAt(job, "status", "completionTime")];
  const active = numberAt(job, "status", "active") ?? 0;
  const isFinished = isComplete || isFailed;
  const endField = "status.completionTime";
  return [
    isComplete && isFailed && badConditions("cannot set Complete=True and Failed=true conditions"),
    isComplete &&
      has(job, "FailureTarget") &&
      badConditions("cannot set Complete=True and FailureTarget=true conditions"),
    !isComplete &&
      end !== "" &&
      invalidValue(endField, end, "cannot set completionTime when there is no Complete=True condition"),
    isComplete && end === "" && missing(endField, "completionTime is required for Complete jobs"),
    end !== "" && end < start && invalidValue(endField, end, "must be equal to or after `startTime`"),
    isFailed &&
      !has(job, "FailureTarget") &&
      badConditions("cannot set Failed=True condition without the FailureTarget=true condition"),
    isComplete &&
      !has(job, "SuccessCriteriaMet") &&
      badConditions("cannot set Complete=True condition without the SuccessCriteriaMet=true condition"),
    isFinished && active > 0 && invalidValue("status.active", active, "active>0 is invalid for finished job"),
    isFinished &&
      start === "" &&
      objectAt(job, "spec").suspend !== true &&
      missing("status.startTime", "startTime is required for finished job"),
  ].filter((found) => found !== false);
}

/** Checks a list such as `1,3-5`. */
function indexesProblem(text: string, completions: number): string | undefined {
  const quoted = (part: string): string => goQuote(shorten(part, 100));
  let previous = -1;
  for (const interval of text.split(",")) {
    const limits = interval.split("-");
    if (limits.length > 2) {
      return `the fragment ${quoted(interval)} violates the requirement that an index interval can have at most two parts separated by '-'`;
    }
    for (const limit of limits) {
      const index = Number(limit);
      if (!/^\+?\d+$/.test(limit)) return `cannot convert string to integer for index: ${quoted(limit)}`;
      if (index >= completions) return `too large index: ${quoted(limit)}`;
      if (index <= previous) return `non-increasing order, previous: ${previous}, current: ${index}`;
      previous = index;
    }
  }
  return undefined;
}
