/** The pass over an instance, reduced to what a rollout can notice. */
import { formatTime, jsonEquals } from "@slipway/objects";
import { type ReconcileOutcome, reconciling, stalled } from "../../../packages/kinds/src/definition/outcome.ts";
import { conditionsFor } from "../../../packages/kinds/src/instances/conditions.ts";
import { waitedMsOf } from "../../../packages/kinds/src/instances/timing.ts";
import { withMoveNoted } from "../../../packages/kinds/src/release/decide/revision-change.ts";
import type { Fleet, Member } from "./fleet.ts";
import { tendJob } from "./jobs.ts";
import { deadlineSeconds, fails, group, type KindName, nested, podsOf, secretOf } from "./kinds.ts";
import type { Leader, StoredKind } from "./seam.ts";
import { createMember } from "./tenant.ts";
import { conditionOf, is, isPaused, runs } from "./view.ts";

export interface Pass {
  readonly fleet: Fleet;
  readonly leader: Leader;
  readonly stored: StoredKind;
  /** How long new pods take to become ready. */
  readonly podsMs: number;
  readonly jobMs: number;
}

const deadlineMs = deadlineSeconds * 1000;

/** Returns the delay until the next pass, if one is needed although nothing changes. */
export function passOver(member: Member, pass: Pass): number | undefined {
  const [{ fleet, leader, stored }, { kind, tree, object }] = [pass, member];
  if (isPaused(object))
    return void report(member, {}, { state: "paused", reason: "Paused", message: "paused" }, false, pass);
  const revision = leader.revisionFor(object, stored);
  const [code, { nowMs }] = [fleet.codeOf(revision), fleet.clock];
  const isNew =
    runs(object) !== revision || conditionOf(object, "Ready")?.observedGeneration !== object.metadata.generation;
  if (code.flaw === "throws")
    return void report(member, { revision }, stalled("RenderFailed", "it throws"), isNew, pass);

  const inner = nested[kind].filter((each) => each !== "Store" || !object.spec.lacksStore);
  for (const each of inner) if (!tree.members.has(each)) createMember(fleet, tree, each);
  const isFailing = fails(kind, { ...tree.codes, [kind]: code });
  const template = `${podsOf(code, tree)} ${isFailing} ${kind === "Front" && tree.codes.Store && secretOf(tree.codes.Store)}`;
  if (member.pods?.template !== template)
    member.pods = { template, readyAtMs: isFailing ? Infinity : nowMs + pass.podsMs };

  const startsInMs = member.pods.readyAtMs - nowMs;
  const leftMs = deadlineMs - (isNew ? 0 : waitedMsOf(object, nowMs, deadlineMs));
  const outcome = outcomeOf(member, startsInMs <= 0, leftMs <= 0);
  const children = [
    { apiVersion: "apps/v1", kind: "Deployment", fingerprint: `${template} ${secretOf(code)}` },
    ...inner.map(recordOf),
  ];
  const request = isNew ? undefined : leader.requestFor(tree.key, stored);
  const latest = fleet.codeOf(stored.revisions.at(-1) as string);
  const { verifications, dueMs } = tendJob(member, { fleet, code, latest, request, jobMs: pass.jobMs });
  const reconciled = { actions: { verifications: JSON.parse(JSON.stringify(verifications)) } };
  report(member, { revision, children, reconciled }, outcome, isNew, pass);
  const delayMs = Math.min(
    ...[startsInMs, dueMs - nowMs, outcome.state === "reconciling" ? leftMs : 0].filter((ms) => ms > 0),
  );
  return delayMs < Infinity ? delayMs : undefined;
}

const recordOf = (kind: KindName, index: number) => ({
  apiVersion: `${group}/v1`,
  kind,
  ...(index > 0 && { after: [`${group}/Store`] }),
});

function outcomeOf({ kind, tree }: Member, hasPods: boolean, isLate: boolean): ReconcileOutcome {
  const unready = nested[kind]
    .flatMap((each) => tree.members.get(each)?.object ?? [])
    .filter((each) => !is("Ready", each));
  if (hasPods && unready.length === 0) return { state: "ready", reason: "Ready", message: "all children are ready" };
  const failed = unready.find((each) => is("Stalled", each));
  if (failed !== undefined) return stalled("ApplyFailed", `its ${failed.kind} has stalled`);
  return (isLate ? stalled : reconciling)("Waiting", "a child is not ready");
}

function report(
  { tree, kind, object }: Member,
  fields: object,
  outcome: ReconcileOutcome,
  isNew: boolean,
  { fleet, leader, stored }: Pass,
): void {
  const now = formatTime(new Date(fleet.clock.nowMs));
  const { revisionChange: _, ...before } = object.status ?? {};
  const found = { ...before, ...fields, conditions: conditionsFor(object, outcome, now, isNew) };
  const change = leader.revisionChange(object, found, stored);
  const hasMoved = runs(object) !== undefined && runs(object) !== found.revision;
  const noted =
    hasMoved && change ? withMoveNoted(change, object, stored.definition, { startMs: fleet.clock.nowMs, now }) : change;
  const status = noted ? { ...found, revisionChange: JSON.parse(JSON.stringify(noted)) } : found;
  if (!jsonEquals(object.status, status)) fleet.storeInstance(tree, kind, { ...object, status });
}
