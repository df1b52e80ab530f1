/** Finds the Jobs and hooks that may have changed an instance's data in a way that its earlier code does not expect. */

import type { Target } from "@slipway/deploy";
import { jobSpecOf, refOfChild, shortName, stepsOf } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectKey } from "@slipway/objects";
import { findUses, memberAt, numberAt, objectAt, objectsAt, textAt } from "@slipway/objects";
import { isCompleteJob, isJob, isVerification, keyOf } from "@slipway/objects/facts";
import { digestOf } from "../../instances/cause/digests.ts";
import type { PassContext } from "../../instances/context.ts";
import { hookHasResult, withRunIds } from "../../instances/hooks/hook-ids.ts";
import { isMarkOfAction } from "../../instances/render/action-marks.ts";
import type { PreparedPass } from "../../instances/targets.ts";
import { preparePass } from "../../instances/targets.ts";
import { reportedActionRecordOf } from "../../record/action-record.ts";
import { completedSpecOf } from "../../record/child-fields.ts";
import { recordedChildren } from "../../record/children.ts";
import { declaredHooksOf } from "../../record/declared-hooks.ts";
import { storedHooksOf } from "../../record/stored-hooks.ts";

type Render = Pick<PreparedPass, "targets" | "hooks" | "order">;

/** A Job or an upgrade hook that has succeeded since a move, or may be about to. */
export interface PossibleMigration {
  readonly name: string;
  readonly form: string;
  /** The Job, if it has not ended yet. */
  readonly activeJob?: KubernetesObject | undefined;
}

/** Whether an instance has anything that {@link findPossibleMigrations} could find, so that a render is needed. */
export function mayHaveMigrated(instance: KubernetesObject): boolean {
  return (
    recordedChildren(instance).some((child) => isJob(refOfChild(child))) ||
    declaredHooksOf(instance).some(({ events, actions }) => events.length > 0 || !actions.every(isVerification))
  );
}

/** Looks through a render with the code that an instance runs. The records count, because a finished Job may be gone. */
export function findPossibleMigrations(context: PassContext, sinceMs: number): readonly PossibleMigration[] {
  const render = preparePass(context);
  const isRecent = (time = ""): boolean => !(Date.parse(time) < Math.floor(sinceMs / 1000) * 1000);
  const actionsOf = (target: Target): readonly string[] =>
    context.rendered.actionMarks?.find((mark) => isMarkOfAction(mark, target))?.actions ?? [];
  const doneActions = reportedActionRecordOf(context.parent.object)
    .runs.filter(({ state, completionTime }) => state === "Succeeded" && isRecent(completionTime))
    .map(({ action }) => action);
  const doneHooks = findSucceededHooks(render, context);
  return workIn(render).flatMap((target): PossibleMigration | [] => {
    if (actionsOf(target).some(isVerification)) return [];
    const live = context.cached.find((each) => keyOf(each) === target.key);
    const isNew = isRecent(live?.metadata.creationTimestamp);
    const isComplete =
      completedSpecOf(context.recorded.get(target.key)) === jobSpecOf(target) || (isCompleteJob(live) && isNew);
    const hasRunAsAction = isJob(target.ref) && actionsOf(target).some((each) => doneActions.includes(each));
    const name = context.secrets.mask(shortName(target.ref));
    // A Job from before the move has not seen the new ConfigMaps. Its own spec tells in any case, whatever the clocks say.
    const form = formOf(target, isNew || doneHooks.has(target.key) ? render : undefined);
    if (isComplete || doneHooks.has(target.key) || hasRunAsAction) return { name, form };
    return numberAt(live, "status", "active") ? { name, form, activeJob: live } : [];
  });
}

/** A move can cause several upgrades, and a hook that has succeeded in one of so many may fail in the last. */
const recentUpgrades = 20;

function findSucceededHooks({ hooks, order }: Render, { parent, revision }: PassContext): ReadonlySet<ObjectKey> {
  const { record } = storedHooksOf(parent.object);
  if (record?.revision !== revision.name) return new Set();
  const steps = [...stepsOf("pre-upgrade", hooks, order), ...stepsOf("post-upgrade", hooks, order)];
  const runs = Array.from({ length: Math.min(record.run, recentUpgrades) }, (_, age) =>
    withRunIds(steps, { ...record, run: record.run - age }, parent),
  );
  const done = runs
    .flat()
    .filter(({ id, event }) => record.done.includes(id) || !record.phase.owed.some((each) => each === event));
  return new Set(done.map(({ target }) => target.key));
}

/** The forms of all Jobs and hooks in a render, with their ConfigMaps and without. */
export function workFormsIn(render: Render): readonly string[] {
  return workIn(render).flatMap((each) => [formOf(each), formOf(each, render)]);
}

function workIn({ targets, hooks }: Render): readonly Target[] {
  return [...targets.filter(({ ref }) => isJob(ref)), ...hooks.filter(hookHasResult)];
}

/** A hash of what a Job does. Its script may be in a ConfigMap or in a mounted Secret, and neither its name nor its labels matter. */
function formOf({ body }: Target, { targets = [], hooks = [] }: Partial<Render> = {}): string {
  const mounted = objectsAt(body, "spec", "template", "spec", "volumes").map((each) =>
    textAt(each, "secret", "secretName"),
  );
  const sources = [...targets, ...hooks].filter(
    ({ ref }) => ref.kind === "ConfigMap" || (ref.kind === "Secret" && mounted.includes(ref.name)),
  );
  const used = findUses([...sources.map((each) => each.body), body]).flatMap(({ before }) =>
    ["data", "binaryData", "stringData"].map((field) => objectAt(before, field)),
  );
  return digestOf([memberAt(body, "spec", "template", "spec") ?? objectAt(body, "spec"), ...used]);
}
