/** Turns the plan of a pass into what a preview shows. Secret values are masked. */

import type { Change } from "@slipway/deploy";
import { describeConsequence, listClaims, refOfChild, shortName, type Topic } from "@slipway/deploy/engine";
import { type Difference, formatObjectKey, MASK, type ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isVerification, offeredActionsOf, rollsOut } from "@slipway/objects/facts";
import type { SecretValues } from "@slipway/objects/secrets";
import type { JudgedConsequence } from "../../instances/consequences/verdicts.ts";
import type { PassContext } from "../../instances/context.ts";
import { declareHooks } from "../../instances/hooks/declare-hooks.ts";
import type { HookPreview } from "../../instances/hooks/plan-hooks.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";
import { actionNamesIn } from "../../instances/render/action-marks.ts";
import { isProvisionalRender, listsAllChildren } from "../../instances/render/extent.ts";
import { recordedChildren } from "../../record/children.ts";
import { declaredHooksOf } from "../../record/declared-hooks.ts";
import { keyOfSecretEntry } from "../../render/secret-keys.ts";

export interface ChildChange {
  /**
   * What happens to the child. `keep`: the code no longer makes it, but it is never pruned, like a volume claim.
   * `generate`: the instance, which `ref` then names, gets new values from `secret()`.
   */
  readonly action: "create" | "change" | "recreate" | "delete" | "keep" | "generate";
  readonly ref: ObjectRef;
  readonly differences: readonly Difference[];
  /** Whether the change replaces running pods. */
  readonly restarts: boolean;
  /** The nested instance whose child it is, such as `Database/shop`. @default the previewed instance */
  readonly parent?: string | undefined;
}

/** One line of a plan's summary. */
export interface PlannedConsequence {
  readonly topic: Topic;
  /** A code such as `ClaimUnmounted`. Later versions may add others. */
  readonly reason: string;
  readonly text: string;
  /** Whether the change is refused because of this consequence. @default false */
  readonly isRefused?: boolean | undefined;
  /** Whether an undo takes a generated value from the children that the release has only added. @default false */
  readonly wasOnlyAdded?: boolean | undefined;
}

/**
 * What a plan does to each child that it changes, deletes or leaves behind.
 * @param knowsSecrets whether the context's `secrets` has all that the live children may hold. If not, no live value is
 *   shown.
 */
export function describeChildChanges(
  plan: PassPlan,
  context: PassContext,
  knowsSecrets: boolean,
): readonly ChildChange[] {
  const has = (reason: JudgedConsequence["reason"], ref: ObjectRef): boolean =>
    plan.costs.some((each) => each.reason === reason && each.ref === ref);
  const due = plan.dropped.filter(({ prune }) => prune !== "AfterNextChange");
  const other = (action: "delete" | "keep", ref: ObjectRef): ChildChange => ({
    action,
    ref,
    differences: [],
    restarts: false,
  });
  return [
    ...newValues(context),
    ...plan.changes.flatMap((change) =>
      describe(change, has("Restarted", change.target.ref), context.secrets, knowsSecrets),
    ),
    ...due.map(({ ref }) => other(has("Deleted", ref) ? "delete" : "keep", ref)),
    ...leftBehind(plan, context).map((ref) => other("keep", ref)),
  ];
}

export function describeJudgedConsequences(
  costs: readonly JudgedConsequence[],
  changes: readonly ChildChange[],
  secrets: SecretValues,
): readonly PlannedConsequence[] {
  const isSaid = (ref: ObjectRef): boolean =>
    costs.some(
      (each) =>
        ["ClaimUnmounted", "NamespaceAbandoned"].includes(each.reason) &&
        formatObjectKey(each.ref) === formatObjectKey(ref),
    );
  const others = changes.flatMap(({ action, ref, differences }): PlannedConsequence[] => {
    if (action === "keep" && !isSaid(ref))
      return [{ topic: "Data", reason: "LeftBehind", text: `${shortName(ref)} is left behind` }];
    const keys = action === "generate" ? differences.map(({ path }) => JSON.stringify(path)) : [];
    return keys.map((key) => ({
      topic: "Credentials",
      reason: "SecretGenerated",
      text: `secret(${key}) gets a new value`,
    }));
  });
  return [...costs.map(describeCost), ...others].map((each) => ({ ...each, text: secrets.mask(each.text) }));
}

function describeCost(cost: JudgedConsequence): PlannedConsequence {
  const [{ topic, text }, { reason, ref, verdict }] = [describeConsequence(cost), cost];
  if (cost.reason === "ClaimsScaledAway" && verdict === "withheld")
    return {
      topic,
      reason: "ReplicasKept",
      text: `${shortName(ref)} keeps its ${cost.from} replicas, because with ${cost.to} it would lose the claim ${listClaims(cost.claims)}`,
    };
  const sentence =
    text === "" || text.startsWith("it ") ? shortName(ref) + text.slice(2) : `${shortName(ref)}: ${text}`;
  const wasOnlyAdded = cost.reason === "SecretDropped" && cost.wasOnlyAdded;
  return {
    topic,
    reason,
    text: sentence,
    ...(verdict === "refused" && { isRefused: true }),
    ...(wasOnlyAdded && { wasOnlyAdded }),
  };
}

/** The names that have a secret in them, each with its masked form. */
export function maskNames(
  objects: readonly { readonly ref: ObjectRef }[],
  secrets: SecretValues,
): readonly (readonly [string, string])[] {
  return objects.flatMap(({ ref: { kind, name } }) => {
    const shown = secrets.mask(`${kind}/${name}`).replace(/^[^/]*\//, "");
    return shown === name ? [] : [[name, shown] as const];
  });
}

/** The keys of `secret()` that get new values. A renamed key gets a new password, which the masked change of a Secret would not show. */
function newValues({ parent, rendered }: PassContext): readonly ChildChange[] {
  const differences = Object.keys(rendered.generated)
    .map(keyOfSecretEntry)
    .map((path): Difference => ({ change: "added", path, after: MASK }));
  return differences.length === 0
    ? []
    : [{ action: "generate", ref: refOf(parent.object), differences, restarts: false }];
}

/** The children that exist and are neither wanted nor pruned. Renaming a claim leaves its data in one of these. */
function leftBehind(
  { changes, dropped, hooks, live }: PassPlan,
  { parent, rendered }: PassContext,
): readonly ObjectRef[] {
  if (isProvisionalRender(rendered)) return [];
  const handled = new Set(
    [...changes.map(({ target }) => target), ...dropped, ...hooks].map(({ ref }) => formatObjectKey(ref)),
  );
  return recordedChildren(parent.object)
    .map(refOfChild)
    .filter((ref) => {
      const key = formatObjectKey(ref);
      return !handled.has(key) && live.has(key) && live.get(key)?.metadata.deletionTimestamp === undefined;
    });
}

function describe(
  change: Change,
  restarts: boolean,
  secrets: SecretValues,
  knowsSecrets: boolean,
): readonly ChildChange[] {
  if (change.action === "unchanged" || change.action === "blocked") return [];
  const { ref } = change.target;
  if (change.action === "create") return [{ action: change.action, ref, differences: [], restarts: false }];
  const differences = (change.differences ?? []).map((difference) =>
    secrets.maskDifference(knowsSecrets ? difference : withoutLiveValue(difference)),
  );
  if (change.action === "recreate") return [{ action: "recreate", ref, differences, restarts: rollsOut(ref) }];
  // A new version of the kind reaches the owner references whichever revision an instance runs.
  const isOwnerVersion = ({ path }: Difference): boolean => /^metadata\.ownerReferences\b.*\.apiVersion$/.test(path);
  return differences.every(isOwnerVersion) ? [] : [{ action: "change", ref, differences, restarts }];
}

function withoutLiveValue(difference: Difference): Difference {
  return "before" in difference && difference.change !== "reordered" ? { ...difference, before: MASK } : difference;
}

/** How the actions of a render differ from those that the instance offers now. */
export function describeActionChanges({ parent, rendered }: PassContext): readonly string[] {
  if (!listsAllChildren(rendered)) return [];
  const before = offeredActionsOf(parent.object);
  const after = actionNamesIn(rendered.actionMarks);
  return [
    ...after
      .filter((name) => !before.includes(name) && !isVerification(name))
      .map((name) => `${name} is new, and runs only on request`),
    ...before.filter((name) => !after.includes(name)).map((name) => `${name} is no longer offered`),
  ];
}

/** The hooks and actions that a revision changes although no release runs them, so that their faults show only when they are needed. */
export function describeUnrunHooks(
  plan: PassPlan,
  running: readonly HookPreview[],
  context: PassContext,
): readonly string[] {
  const [present, offered] = [declaredHooksOf(context.parent.object), offeredActionsOf(context.parent.object)];
  return declareHooks(plan.hooks, context).flatMap(({ kind, name, events, actions, form }) => {
    const runs = actions.some(isVerification) || running.some(({ ref }) => ref.kind === kind && ref.name === name);
    if (runs || present.length === 0 || present.some((each) => each.form === form)) return [];
    return [
      ...(events.length > 0 ? [`the ${events.join(" and ")} hook ${kind}/${name}`] : []),
      ...actions.flatMap((each) => (offered.includes(each) ? `the action ${each}` : [])),
    ].map((subject) => `${subject} has changed, and will not run in this release`);
  });
}
