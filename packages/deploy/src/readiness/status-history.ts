/** What one look at a custom object cannot tell: that its status predates a change, or that its operator has fallen silent. */
import { formatJson, isJsonObject, type JsonValue, type KubernetesObject } from "@slipway/objects";
import { isCustom } from "@slipway/objects/facts";
import { flags, isPositive, partsOf, phasesOf, summariesOf } from "./conventions.ts";
import { silent } from "./operators.ts";
import { readinessOf } from "./readiness.ts";
import { StatusView } from "./status-view.ts";
import { type Readiness, waiting } from "./verdict.ts";

/** How long a status that names no generation is taken to be about the spec before a change, in milliseconds. */
export const outdatedMs = 10_000;

export const outdated: Readiness = waiting("its status is from before the last change");

/**
 * The part of a status that decides the verdict, as a text that changes when the operator speaks again. `undefined` if
 * the status cannot be outdated unnoticed, because it is empty or names the present generation.
 */
export function undatedStatusOf(object: KubernetesObject): string | undefined {
  const view = new StatusView(object, {});
  if (!isCustom(object) || view.observedGeneration !== undefined || !hasStatus(view)) return undefined;
  const all = [...view.reported, ...partsOf(view).flat()];
  const deciding = [summariesOf(all), all.filter(isPositive), all].find(({ length }) => length > 0) ?? [];
  // A user's rule does not look at the generation of conditions, so those of an earlier one count as undated.
  const { generation = 0 } = object.metadata;
  if (deciding.some(({ observedGeneration = -1 }) => observedGeneration >= generation)) return undefined;
  return formatJson([
    readinessOf(object).state,
    deciding.map(({ type, status, reason, message, lastTransitionTime }) =>
      [type, status, reason, message, lastTransitionTime].join(),
    ),
    phasesOf(view).map(({ value }) => value),
  ]);
}

/** How much an operator says about an object: whether it works, or only other facts such as an id. */
export type Reported = "readiness" | "status";

const complaints = /conditions|error|fail|message|reason|warning/i;

const ranks: readonly (Reported | undefined)[] = [undefined, "status", "readiness"];

/** Complaints alone do not count, since an operator may clear its status once it has none. */
function reportedOn(object: KubernetesObject): Reported | undefined {
  if (!isCustom(object)) return undefined;
  const view = new StatusView(object, {});
  const speaks =
    [...view.reported, ...partsOf(view).flat()].some(isPositive) ||
    phasesOf(view).length > 0 ||
    flags.some((name) => view.status(name) !== undefined);
  if (speaks) return "readiness";
  return view.fields.some(([name, value]) => !complaints.test(name) && isFact(name, value)) ? "status" : undefined;
}

/** The most that the operator has said about the object, now or `before`. */
export function mostReported(object: KubernetesObject, before: Reported | undefined): Reported | undefined {
  return ranks[Math.max(ranks.indexOf(reportedOn(object)), ranks.indexOf(before))];
}

export function hasLostReport(object: KubernetesObject, before: Reported | undefined): boolean {
  return ranks.indexOf(reportedOn(object)) < ranks.indexOf(before);
}

/** An object that is only ready for lack of a report is not, if its operator used to say more about it. */
export function unlessFallenSilent(
  readiness: Readiness,
  object: KubernetesObject,
  before: Reported | undefined,
): Readiness {
  const isUnconfirmed = readiness.state === "ready" && readiness.basis === "silence";
  return isUnconfirmed && hasLostReport(object, before)
    ? silent("its operator has reported on it before, but the report is gone")
    : readiness;
}

function hasStatus({ fields }: StatusView): boolean {
  return fields.some(([name, value]) => isFact(name, value));
}

function isFact(name: string, value: JsonValue | undefined): boolean {
  return name !== "observedGeneration" && !isEmpty(value);
}

function isEmpty(value: JsonValue | undefined): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return isJsonObject(value) ? Object.keys(value).length === 0 : (value ?? "") === "";
}
