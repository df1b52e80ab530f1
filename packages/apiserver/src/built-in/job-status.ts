import { type FieldError, goQuote, type KubernetesObject, shorten } from "@slipway/objects";
import { notNegative, refused } from "./checks.ts";
import { numberAt, objectAt, textAt } from "./fields.ts";

/** Validates the counters and the lists of indexes in the status of a Job. */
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
    return details.map((detail) => refused(`status.${name}`, text, detail));
  };
  return [
    ...notNegative("active", "succeeded", "failed", "ready", "terminating")(status, "status"),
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
  ];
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
