/** Finds the failing conditions of children, and remembers which of them began with a revision. */

import { readinessOf } from "@slipway/deploy";
import { type ChildRecord, type ConditionHealth, judgeConditions } from "@slipway/deploy/engine";
import {
  byCodeUnit,
  conditionOf,
  formatReference,
  formatTime,
  type JsonObject,
  type KubernetesObject,
  type ObjectKey,
  objectAt,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isInstance, keyOf } from "@slipway/objects/facts";
import { formatKey } from "../../definition/names.ts";
import { type ChildRecords, findChildRecord, isWantedBy, type LiveObjects } from "../../record/children.ts";
import { failingConditionsOf } from "../../record/failing-conditions.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import { revisionChangeOf } from "../../record/revision-change.ts";
import { isInOpenRelease } from "../../release/decide/blame.ts";
import { isProofInterrupted, isUnproven, revisionHistoryOf } from "../../release/stored/revisions.ts";
import { latestRolloutStatusOf } from "../../release/stored/rollout-status.ts";
import type { PassContext } from "../context.ts";
import { unwatchedFinding } from "../timing.ts";
import { findFailedCronRun, isCronJob, listJobsBesideCronJobs } from "./cron-runs.ts";

type Failing = Extract<Finding, { readonly reason: "ConditionFailing" }>;

interface Seen {
  /** Names the condition in its child's record. */
  readonly id: string;
  readonly health: ConditionHealth;
  /** When the run of a CronJob began, if that is what has failed. */
  readonly began?: string | undefined;
  readonly finding: Failing;
}

export interface BlameFacts {
  readonly revision: string;
  readonly now: string;
  /** When the instance took the revision, if that is known. */
  readonly movedAt?: string | undefined;
  /** Whether the last thing that changed the children was an earlier pass with this revision. */
  readonly isChanged: boolean;
  /** Whether a rollout that has moved the instance to this revision is still under way. */
  readonly isInOpenRelease: boolean;
  readonly isUnproven: (revision: string) => boolean;
}

/** The most failing conditions that a child's record has, which keeps its parent's status small. */
const maxNotes = 20;

/** The condition that stands for the latest finished run of a CronJob. */
const lastRun = { type: "LastRunSucceeded", status: "False", reason: "JobFailed" } as const;

/**
 * The next `failing` of a child's record. A note has the `revision` that answers for the failure and `since` when, or is empty if
 * none does. It stays until the condition is fine or gone, so that a failed retry is not taken for a new failure.
 */
export function renewFailingNotes(
  before: ChildRecord["failing"],
  seen: readonly Pick<Seen, "id" | "health" | "began">[],
  facts: BlameFacts,
): JsonObject {
  const blamed = { revision: facts.revision, since: facts.now };
  const notes = seen.flatMap(({ id, health, began }): [string, JsonObject][] => {
    if (health === "fine") return [];
    if (began) return [[id, { ...blameForRun(before, id, began, facts), began }]];
    if (!Object.hasOwn(before ?? {}, id))
      return health === "failing" ? [[id, facts.isChanged && facts.isInOpenRelease ? blamed : {}]] : [];
    const culprit = textAt(before, id, "revision");
    if (culprit === facts.revision || !facts.isInOpenRelease) return [[id, objectAt(before, id)]];
    // A revision that follows an abandoned one has to repair what that one broke.
    return [[id, facts.isUnproven(culprit) ? blamed : {}]];
  });
  return Object.fromEntries(notes.slice(0, maxNotes));
}

/**
 * Blames a revision for a CronJob's failed run, if that began after the move and follows no failure. So not even a fix
 * waits for a schedule.
 */
function blameForRun(before: ChildRecord["failing"], id: string, began: string, facts: BlameFacts): JsonObject {
  const { revision, now, movedAt, isChanged, isInOpenRelease } = facts;
  if (movedAt === undefined || Date.parse(began) <= Date.parse(movedAt)) return {};
  if (before?.[id] === undefined) return isChanged && isInOpenRelease ? { revision, since: now } : {};
  return textAt(before, id, "revision") === revision ? objectAt(before, id) : {};
}

/** The children after the writes of a pass, and its verdicts on those that are in their wanted state. */
interface Applied {
  readonly context: PassContext;
  readonly live: LiveObjects;
  readonly readiness: Readonly<Record<"has" | "isReady", (key: ObjectKey) => boolean>>;
}

/** Adds the notes on failing conditions to the records. Regressions come first, because only some findings are stored. */
export async function findFailingConditions(
  { live, readiness, context }: Applied,
  wanted: ChildRecords,
): Promise<{ readonly children: ChildRecords; readonly findings: Findings }> {
  const children = new Map(wanted);
  const cronJobs = [...wanted.keys()].flatMap((key) => live.get(key) ?? []).filter(isCronJob);
  for (const key of cronJobs.map(keyOf)) {
    const movedAt = isMoving(context) ? formatTime(context.host.now()) : context.recorded.get(key)?.movedAt;
    const record = wanted.get(key);
    if (record && movedAt) children.set(key, { ...record, movedAt });
  }
  const jobs = context.cause.isFirst ? [] : await listJobsBesideCronJobs(cronJobs, context);
  const findings = [...children].flatMap(([key, { failing: _, ...record }]) => {
    const [child, before] = [live.get(key), context.recorded.get(key)?.failing];
    if (child === undefined) return [];
    const isReady = readiness.has(key) ? readiness.isReady(key) : readinessOf(child).state === "ready";
    const seen = conditionsOf(child, isReady, before, jobs);
    // An autoscaler fails until its first metrics arrive, and for good in a cluster that has none.
    const isUntried = child.kind === "HorizontalPodAutoscaler" && conditionOf(child, "ScalingActive") === undefined;
    if (before === undefined && !isUntried && seen.every(({ health }) => health !== "failing")) return [];
    const facts = blameFactsOf(context, record.movedAt);
    const failing = { ...renewFailingNotes(before, seen, facts), ...(isUntried && { ScalingActive: {} }) };
    children.set(key, Object.keys(failing).length === 0 ? record : { ...record, failing });
    return failingAmong(seen).map(({ id, finding }) =>
      withRegression(finding, facts.isInOpenRelease ? textAt(failing, id, "since") : "", context),
    );
  });
  return { children, findings: findings.sort((a, b) => Number(b.regressedAt !== "") - Number(a.regressedAt !== "")) };
}

/**
 * Finds the failing conditions for a pass that does not get as far as the children. It may not know what to mask, so it
 * quotes no message.
 */
export function findFailingConditionsAmong(objects: Iterable<KubernetesObject>, instance: KubernetesObject): Findings {
  return [...objects]
    .filter((child) => isWantedBy(instance, child))
    .sort((a, b) => byCodeUnit(keyOf(a), keyOf(b)))
    .flatMap((child) =>
      failingAmong(
        conditionsOf(child, readinessOf(child).state === "ready", findChildRecord(instance, child)?.failing),
      ),
    )
    .map(({ finding }) => ({ ...finding, message: "" }));
}

function failingAmong(seen: readonly Seen[]): readonly Seen[] {
  return seen.filter(({ health }) => health === "failing");
}

/**
 * Marks a finding as a regression, which stops the rollout at the kind's deadline. It is polled, because the end of a
 * rollout causes no pass.
 */
function withRegression(finding: Failing, regressedAt: string, { kind, host }: PassContext): Failing {
  if (regressedAt === "") return finding;
  const leftMs = Date.parse(regressedAt) + kind.deadlineMs - host.now().getTime();
  if (leftMs > 0) return { ...finding, regressedAt, recheckMs: leftMs };
  return { ...finding, regressedAt, overdue: "true", recheckMs: unwatchedFinding.recheckMs };
}

function isMoving({ cause, parent, revision }: PassContext): boolean {
  return cause.isMove || ![revision.name, ""].includes(textAt(parent.object, "status", "revision"));
}

function blameFactsOf(
  { parent: { object: instance }, revision, host, kind }: PassContext,
  movedAt: string | undefined,
): BlameFacts {
  const change = textAt(instance, "status", "revision") === revision.name ? revisionChangeOf(instance) : undefined;
  const [{ definition }, key] = [kind.state, formatKey(instance.metadata)];
  const history = revisionHistoryOf(definition);
  return {
    revision: revision.name,
    now: formatTime(host.now()),
    movedAt: movedAt ?? change?.tree?.movedAt,
    isChanged: change?.state === "Changed" || change?.state === "Recovering",
    isInOpenRelease: isInOpenRelease(
      { key, revision: revision.name, change },
      history,
      latestRolloutStatusOf(definition),
    ),
    isUnproven: (name) => isUnproven(name, history) || isProofInterrupted(key, name, history),
  };
}

/**
 * The judged conditions of a child. A nested instance stands for the children below it, which a revision of the outer
 * kind can break too.
 */
function conditionsOf(
  object: KubernetesObject,
  isReady: boolean,
  notes: ChildRecord["failing"],
  jobs: readonly KubernetesObject[] = [],
): readonly Seen[] {
  if (isCronJob(object)) {
    const run = findFailedCronRun(object, jobs, textAt(notes, lastRun.type, "began"));
    if (run === undefined) return [];
    const finding = { ...quote(lastRun, "reason"), ...run, child: refOf(object) };
    return [{ id: lastRun.type, health: "failing", began: run.began, finding }];
  }
  if (isInstance(object)) {
    return failingConditionsOf(object).map(({ child = refOf(object), from = refOf(object), facts }) => ({
      id: `${formatReference(child)} ${facts.type}`,
      health: "failing",
      began: facts.began,
      finding: { ...quote(facts, "cause"), began: facts.began ?? "", child, from },
    }));
  }
  return judgeConditions(object, isReady).map(({ condition, health }) => ({
    id: condition.type,
    health,
    finding: { ...quote(condition, "reason"), child: refOf(object) },
  }));
}

function quote(source: JsonObject, causeField: string): Omit<Failing, "child"> {
  const [type = "", status = "", cause = "", message = ""] = ["type", "status", causeField, "message"].map((name) =>
    textAt(source, name),
  );
  return { reason: "ConditionFailing", type, status, cause, message, began: "", regressedAt: "", overdue: "" };
}
