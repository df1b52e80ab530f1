import { ApiStatusError, type KubernetesObject } from "@slipway/objects";
import { formatValues, hasStatusCode, immutableDifferences, isJob, managedFieldsOf } from "@slipway/objects/facts";
import { explain } from "../live/verdict.ts";
import type { Change } from "../model/change.ts";
import { compareStates } from "../model/compare.ts";
import { predict } from "../model/predict.ts";
import type { Target } from "../model/target.ts";
import { hasMark, REPLACE_ON_CHANGE } from "./change-annotations.ts";
import { findDoubt } from "./doubt-replacement.ts";
import { asRefusal, type ExamineContext } from "./examine-context.ts";
import { awaitedObject } from "./examine-creation.ts";
import { isAboutProbe, probe } from "./probe.ts";
import { deletesClaims, describeOwnData, holdsData } from "./prune-rules.ts";

/** Whether the object may be recreated for any reason. On other objects than Jobs, the mark is only for immutable fields. */
export function isAskedFor(target: Target, context: ExamineContext): boolean {
  const isMarkedJob = isJob(target.ref) && hasMark(target, REPLACE_ON_CHANGE);
  return isMarkedJob || context.mayRecreate(target) || context.recreates?.(target) === true;
}

/** Whether a binding moves to a role that this run creates. Without the right `bind`, the server then only says that the role is missing. */
export function awaitsNewRole(
  answer: unknown,
  target: Target,
  live: KubernetesObject,
  context: ExamineContext,
): boolean {
  return (
    hasStatusCode(answer, 404) &&
    awaitedObject(answer, target, context) !== undefined &&
    immutableDifferences(live, target.body).some(({ path }) => path === "roleRef")
  );
}

export function refuseRecreation(target: Target, fact: string): Change {
  return { action: "blocked", target, reason: `it cannot be recreated: ${fact}`, conflicts: [] };
}

/**
 * Checks both halves of a recreation, so that an object is never deleted for a successor that the server refuses.
 * @param fields why it is recreated
 */
export async function examineRecreation(
  target: Target,
  fields: readonly string[],
  context: ExamineContext,
): Promise<Change> {
  const { client, host, manager, signal } = context;
  const { ref, body } = target;
  if (holdsData(ref)) {
    return refuseRecreation(target, `deleting a ${ref.kind} also deletes what it holds.`);
  }
  const live = await client.get(ref, { signal });
  if (live === undefined) return { action: "create", target };
  const how = { fieldManager: manager, host, signal };
  const whole = await probe(body, client, how);
  // With its present role, the rest of the binding can still be checked.
  const answer = awaitsNewRole(whole, target, live, context)
    ? await probe({ ...body, roleRef: live.roleRef }, client, how)
    : whole;
  if (ApiStatusError.isApiStatusError(answer) && !isAboutProbe(answer))
    return refuseRecreation(target, explain(answer, body));
  const isAsked = isAskedFor(target, context);
  const consented = isAsked || hasMark(target, REPLACE_ON_CHANGE) || context.countsAsMarked === true;
  const needsProof = consented || context.hasOnlyMarks === true;
  const obstacle = isAsked
    ? undefined
    : (describeLoss(live) ?? (needsProof ? await findDoubt(body, live, answer, context) : undefined));
  if (obstacle !== undefined)
    return {
      action: "blocked",
      target,
      reason: `${describeFields(fields, live, body).join("; ")}. ${obstacle}`,
      conflicts: [],
    };
  // Without a policy, the server warns that the pods of a Job would stay.
  const rehearsal = { dryRun: true, propagationPolicy: "Background", signal } as const;
  const refusal = consented ? await client.delete(ref, rehearsal).catch(asRefusal) : undefined;
  if (ApiStatusError.isApiStatusError(refusal)) return refuseRecreation(target, explain(refusal, body));
  const fresh = ApiStatusError.isApiStatusError(whole) ? undefined : whole;
  // What people have added is lost. What controllers have added comes back.
  const lost = managedFieldsOf(live).filter(
    (entry) => entry.operation === "Apply" || entry.manager.startsWith("kubectl"),
  );
  const next = predict(live, body, { fresh, replaced: lost });
  return {
    action: "recreate",
    target,
    live,
    fields,
    consented,
    differences: compareStates(live, next, body, context.alignsLists),
  };
}

/** Names the immutable fields with both values. The server names no values, and of a StatefulSet not even the field. */
export function describeFields(
  refused: readonly string[],
  live: KubernetesObject,
  body: KubernetesObject,
): readonly string[] {
  const known = immutableDifferences(live, body).filter(({ keep }) => keep === undefined);
  return known.length === 0 ? refused : known.map((each) => `${each.path} cannot change ${formatValues(each)}`);
}

/** The advice that takes the place of a recreation that could lose data. */
function describeLoss(live: KubernetesObject): string | undefined {
  const data = describeOwnData(live);
  if (data === undefined) return undefined;
  if (live.kind !== "StatefulSet") return keepDataAdvice(data);
  const remedy = "To get past that, first release only a persistentVolumeClaimRetentionPolicy that retains them.";
  return deletesClaims(live)
    ? `${keepDataAdvice("its retention policy takes its claims with it")} ${remedy}`
    : undefined;
}

export function keepDataAdvice(fact: string): string {
  return `Keep the present value, because replacing the object could lose data: ${fact}.`;
}
