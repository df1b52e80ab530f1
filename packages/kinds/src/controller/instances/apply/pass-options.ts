import { compilePredicate } from "@slipway/cel";
import type { ReadinessRules } from "@slipway/deploy";
import { type ChildRecord, type Reader, refOfChild } from "@slipway/deploy/engine";
import { compileReadinessRules } from "@slipway/deploy/internal";
import { formatObjectKey, type KubernetesObject, objectsAt } from "@slipway/objects";
import { pause, refOf } from "@slipway/objects/cluster";
import type { KindCode } from "../../../definition/kind-definition.ts";
import { mayVary } from "../../../render/read-record.ts";
import { restoredChildren } from "../ownership/restore-instance.ts";
import { announceDeletion } from "../prune/data-events.ts";
import { findHeldData } from "../prune/held-data.ts";
import { causeOf } from "../prune/pass-cause.ts";
import type { Rendered, RenderRequest } from "../render/render-instance.ts";
import type { RunningKind } from "../running-kind.ts";
import { isSecretOf } from "../secrets/generated-secret.ts";
import { deadlineOf } from "../timing.ts";
import { configReader, secretUidsOf } from "../workloads/read-config.ts";
import type { ReconcileOptions } from "./options.ts";

export function recordedChildren(instance: KubernetesObject): readonly ChildRecord[] {
  return objectsAt(instance, "status", "children") as readonly ChildRecord[]; // only this controller writes them
}

/** What the engine needs to know about an instance, for a pass or a preview. */
export function passOptions(
  request: RenderRequest,
  rendered: Rendered,
  kind: RunningKind,
  reader: Reader,
): ReconcileOptions {
  const { parent, revision, cached } = request;
  const { object: instance } = parent;
  const { state } = kind;
  const { host, signal } = kind.options;
  const recorded = [...recordedChildren(instance), ...restoredChildren(instance, rendered, state.kinds)];
  const recordOf = (child: KubernetesObject): ChildRecord | undefined =>
    recorded.find((each) => formatObjectKey(refOfChild(each)) === formatObjectKey(refOf(child)));
  return {
    parent,
    recorded,
    cached: cached.filter((object) => !isSecretOf(parent, object)),
    kinds: state.kinds,
    cause: causeOf(instance, revision.name, rendered),
    revision: revision.name,
    isPartial: rendered.needs !== undefined || rendered.charts?.isPostponed === true,
    postponesCharts: rendered.charts?.isPostponed,
    readsCluster: mayVary(rendered.reads),
    unlisted: rendered.unlisted,
    findData: (child) => findHeldData(child, recordOf(child), kind),
    onDeleting: (child, why) => announceDeletion({ child, recorded: recordOf(child), why }, instance, kind),
    readConfig: configReader(request, kind),
    secretUids: secretUidsOf(kind),
    deadlineMs: deadlineOf(state.definition),
    ruleOf: rendered.ruleOf,
    pruneLimit: state.definition.spec.rollout?.pruneLimit,
    readinessRules: readinessRulesOf(revision.code),
    reader,
    host: { now: host.now, random: Math.random, sleep: (ms) => pause(ms, signal) },
    signal,
  };
}

const compiledRules = new WeakMap<object, ReadinessRules>();

/** @throws {Error} if a rule is invalid. */
export function readinessRulesOf({ readiness }: KindCode): ReadinessRules | undefined {
  if (readiness === undefined) return undefined;
  const rules = compiledRules.get(readiness) ?? compileReadinessRules(readiness, compilePredicate);
  compiledRules.set(readiness, rules);
  return rules;
}
