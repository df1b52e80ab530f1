/** Names the runs of hooks, so that a record and a live object can say which run they are about. */

import type { HookStep, Target } from "@slipway/deploy";
import type { Parent } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { isCustom, isForUpgrade, runsToEnd } from "@slipway/objects/facts";
import type { HookRecord } from "../../record/hook-record.ts";
import type { HookRun } from "../../record/hook-run.ts";
import { digestOf } from "../cause/digests.ts";

export interface DueHook extends HookStep, Omit<HookRun, "event"> {}

/** A due hook, or an object of an action. */
export type RunnableHook = HookRun & Pick<HookStep, "target" | "deletePolicies">;

/** Whether a hook has a result. Any other only has to exist. */
export function hookHasResult(target: Target): boolean {
  return runsToEnd(target.ref) || isCustom(target.body);
}

export type BodyHasher = (body: KubernetesObject) => string;

/** Hashes hooks and children with the owner reference that they had when the install or upgrade began. */
export function bodyHasherFor({ apiVersion }: Pick<HookRecord, "apiVersion">, { object }: Parent): BodyHasher {
  return (body) => {
    const owners = body.metadata.ownerReferences;
    if (apiVersion === undefined || owners === undefined) return digestOf(body);
    const ownerReferences = owners.map((each) => (each.uid === object.metadata.uid ? { ...each, apiVersion } : each));
    return digestOf({ ...body, metadata: { ...body.metadata, ownerReferences } });
  };
}

export function withRunIds(
  steps: readonly HookStep[],
  record: Pick<HookRecord, "run" | "apiVersion">,
  parent: Parent,
): readonly DueHook[] {
  const [{ run }, { object }, digestOfBody] = [record, parent, bodyHasherFor(record, parent)];
  const digests = new Map(steps.map(({ target }) => [target, digestOfBody(target.body)]));
  return steps.map((step) => {
    const { event, target } = step;
    const siblings = steps.flatMap((each) => (each.event === event ? (digests.get(each.target) ?? []) : []));
    const attempt = digestOf([object.metadata.uid ?? "", run, ...siblings]);
    const { group, kind, namespace, name } = target.ref;
    // A restore may change the parent's namespace.
    const place = digestOf([event, group, kind, object.metadata.namespace ? "" : namespace, name]);
    const isOnce = event.endsWith("-delete") || !isForUpgrade(target.body);
    // A hook that only has to exist, such as the account of a Job, is made again for each attempt.
    const version = hookHasResult(target) ? digestOf([run, digests.get(target) ?? ""]) : attempt;
    return { ...step, attempt, id: isOnce && hookHasResult(target) ? place : `${place}.${version}` };
  });
}

/** Whether an id is that of a hook that runs once in the parent's life. */
export function isRunOnceHookId(id: string): boolean {
  return !id.includes(".");
}
