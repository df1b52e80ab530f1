import {
  ApiStatusError,
  byCodeUnit,
  type Difference,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
} from "@slipway/objects";
import {
  appliedBy,
  type FieldTree,
  hasStatusCode,
  isDefinition,
  isDenial,
  leavesOf,
  type ManagedFieldsEntry,
  managedFieldsOf,
  remedy,
  replaceField,
  sharedItems,
  type TreePath,
  valueAtPath,
} from "@slipway/objects/facts";
import { statedRelease } from "@slipway/objects/internal";
import { withoutSecretValues } from "@slipway/objects/secrets";
import { withKappLabels } from "../inventory/owners.ts";
import { findVersion } from "../live/definitions.ts";
import { cutValues, explain, judge } from "../live/verdict.ts";
import { withoutAllocated } from "../model/allocated.ts";
import type { Change } from "../model/change.ts";
import { compareStates } from "../model/compare.ts";
import { conflictsOf, type Resolution, resolveConflicts } from "../model/conflicts.ts";
import { predict } from "../model/predict.ts";
import { findSharedFields } from "../model/shared-fields.ts";
import {
  afterTakeOver,
  fieldsOfOtherVersions,
  formerEntries,
  type TakeOverOptions,
  versionPatch,
} from "../model/take-over.ts";
import type { Target } from "../model/target.ts";
import { hasCapacityFor, keepClaimSize, withLiveTemplateSizes } from "../model/volume-growth.ts";
import { isAutoscaled, REPLICAS, replicasToKeep } from "./autoscalers.ts";
import { examineClaims } from "./examine-claims.ts";
import { asRefusal, blocked, type ExamineContext, whyEstimated } from "./examine-context.ts";
import { checkLocally } from "./examine-creation.ts";
import { awaitsNewRole, examineRecreation, isAskedFor } from "./examine-recreation.ts";
import { findStaleDefaults, type Repair, removeLeftovers } from "./leftovers.ts";
import { isAboutProbe, probe } from "./probe.ts";
import { holdsData } from "./prune-rules.ts";
import { findScaledToZero } from "./scaled-to-zero.ts";

/** One state of an existing object, and what is to become of it. */
interface Update {
  readonly target: Target;
  readonly live: KubernetesObject;
  readonly takeOver: TakeOverOptions;
  /** The entries of `live` that the set takes over. */
  readonly former: readonly ManagedFieldsEntry[];
  /** Those, and the set's own. */
  readonly replaced: readonly ManagedFieldsEntry[];
}

/** Finds out what an apply would do to an existing object. */
export async function examineChange(
  target: Target,
  metadata: KubernetesObject,
  takeOver: TakeOverOptions,
  context: ExamineContext,
  triesLeft = 10,
): Promise<Change> {
  const { client, signal, kinds, manager } = context;
  const { ref } = target;
  const isServed = findVersion(kinds, ref) !== undefined; // or else a definition of the same run adds the version
  const { version } = isServed
    ? ref
    : (kinds.find(({ group, kind }) => group === ref.group && kind === ref.kind) ?? ref);
  const live = await client.get({ ...ref, version }, { signal });
  if (live === undefined) return { action: "create", target }; // deleted since the survey
  const former = formerEntries(live, takeOver);
  const replaced = managedFieldsOf(live).filter(
    (entry) => entry === appliedBy(live, manager) || former.includes(entry),
  );
  const update: Update = { target, live, takeOver, former, replaced };
  if (!isServed) return (await checkLocally(target, context)) ?? estimate(update, [versionMove(target.body, live)]);

  const replicas = await replicasToKeep(target, live, replaced, context);
  const withReplicas = (body: KubernetesObject, value: number | undefined): KubernetesObject =>
    replicas === undefined ? body : (replaceField(body, ["spec", "replicas"], value) as KubernetesObject); // still the same object
  const larger = hasCapacityFor(target.body, live) ? keepClaimSize(target.body, live) : undefined;
  const wanted = withLiveTemplateSizes(withKappLabels(larger?.body ?? target.body, live), live);
  const attempt = await tryApply(withReplicas(wanted, replicas), update, context);
  if ("action" in attempt) return attempt;
  const { answer, body, force, left } = attempt;
  const restatement = (next: KubernetesObject): { restated: KubernetesObject; force: boolean } | undefined =>
    statedRelease(next) === statedRelease(live) ? undefined : { restated: body, force };
  const why = whyEstimated(answer, context);
  if (why !== undefined) {
    const change = estimate({ ...update, target: { ...target, body } }, [], why);
    const isSame = change.differences.length === 0 && former.length === 0;
    return isSame ? { action: "unchanged", target, live: metadata, ...restatement(body) } : { ...change, target };
  }
  // A controller may write between our requests. Its changes must not show up as ours.
  const startOver = (): Promise<Change> => examineChange(target, metadata, takeOver, context, triesLeft - 1);
  const outcome = await preview(attempt, update, context).catch(asRefusal);
  if (ApiStatusError.isApiStatusError(outcome)) {
    return hasStatusCode(outcome, 409) && triesLeft > 0 ? startOver() : blocked(target, outcome);
  }
  if ("action" in outcome) return outcome;
  const { next, removes } = outcome;
  const differences = compareStates(live, next, body, context.alignsLists);
  const hasMoved = next.metadata.resourceVersion !== live.metadata.resourceVersion;
  if (hasMoved && differences.length > 0 && triesLeft > 0) return startOver();
  const claims = await examineClaims(target, next, context);
  differences.unshift(...claims.differences);
  const effects = larger === undefined ? claims.effects : { sizeNotes: [larger.note] };
  const keeps = replicas === undefined ? [] : [REPLICAS];
  const handOver = removes.length + keeps.length === 0 ? undefined : { removes, keeps };
  const isOwned = !ApiStatusError.isApiStatusError(answer) && ownsTheSame(live, answer, body, manager);
  const restated = restatement(next);
  if (differences.length === 0 && former.length === 0 && (isOwned || restated !== undefined) && keeps.length === 0) {
    return { action: "unchanged", target, live: metadata, left, ...restated, ...effects };
  }
  const kept = fieldsOfOtherVersions(live, former);
  const remarks = [
    ...(kept.length === 0 ? [] : [`set through another API version and not removed: ${kept.join(", ")}`]),
    ...(replicas === undefined ? [] : [`spec.replicas stays ${replicas}, and is left to the autoscaler`]),
  ];
  const remark = remarks.join("; ") || undefined;
  return {
    action: "change",
    target,
    live: metadata,
    differences,
    body: withReplicas(body, undefined),
    force,
    left,
    handOver,
    remark,
    sharedFields: findSharedFields({ live, body: withReplicas(wanted, replicas), next }, replaced),
    ...effects,
  };
}

/**
 * A field that already has the desired value must still be applied. Otherwise the set would not notice when it changes. An empty
 * map or list does not count, because whoever fills it becomes its owner.
 */
function ownsTheSame(
  live: KubernetesObject,
  answer: KubernetesObject,
  body: KubernetesObject,
  manager: string,
): boolean {
  if (managedFieldsOf(live).length === 0) return true; // the server tracks no managers
  const [before, after] = [live, answer].map((object) => appliedBy(object, manager)?.fieldsV1);
  if (before === undefined || after === undefined || jsonEquals(before, after)) return jsonEquals(before, after);
  const isEmpty = (value: JsonValue | undefined): boolean =>
    typeof value === "object" && Object.keys(value ?? {}).length === 0;
  const filled = (tree: FieldTree): string[] =>
    leavesOf(tree)
      .filter((path) => !isEmpty(valueAtPath(body, path)))
      .map((path) => JSON.stringify(path))
      .sort(byCodeUnit);
  return jsonEquals(filled(before), filled(after));
}

interface Attempt extends Resolution {
  readonly answer: KubernetesObject | ApiStatusError;
}

/** Dry-runs the apply, resolving conflicts where possible. */
async function tryApply(
  body: KubernetesObject,
  { target, live, former }: Update,
  context: ExamineContext,
): Promise<Attempt | Change> {
  const { client, manager: fieldManager, signal } = context;
  const send = (sent: KubernetesObject, force: boolean): Promise<KubernetesObject | ApiStatusError> =>
    client.apply(sent, { fieldManager, dryRun: true, force, signal }).catch(asRefusal);
  const answer = await send(body, false);
  const hasConflicts = ApiStatusError.isApiStatusError(answer) && judge(answer) === "conflicts";
  const reported = hasConflicts ? conflictsOf(answer, body, live) : [];
  const isScaled = reported.some(({ subresource }) => subresource === "scale");
  const zero = isScaled ? undefined : await findScaledToZero(body, live, context);
  const all = reported.concat(zero ?? []);
  if (all.length === 0) return { answer, body, force: false, left: [] };
  const isScaledByHand =
    all.some(({ subresource }) => subresource === "scale") && !(await isAutoscaled(target, live, context));
  const conflicts = all
    .filter(({ holder, subresource }) => subresource !== "" || !former.some(({ manager }) => manager === holder))
    .map((conflict) =>
      isScaledByHand && conflict.subresource === "scale" ? { ...conflict, isScaledByHand } : conflict,
    );
  const resolution = resolveConflicts(body, conflicts, live, (conflict) => {
    const policy = context.policyOf(conflict, target);
    // A zero has no manager to share it with, so the next run would take it for its own.
    return policy === "share" && conflict.field === zero?.field ? "give-up" : policy;
  });
  if (resolution === undefined) {
    const reason = "other managers own some of its fields";
    const advice = `Remove the conflicting fields from the input, leave them to their holders with ${remedy("LeaveFields")}, or take them with ${remedy("TakeFields")}.`;
    return { action: "blocked", target, reason, remedy: advice, conflicts };
  }
  return { ...resolution, answer: await send(resolution.body, resolution.force || conflicts.length < all.length) };
}

/**
 * Finds the state that the whole update leads to. A dry run of the apply shows neither a take-over nor removed leftovers.
 * @throws {ApiStatusError} if the server refuses the update for good, or the object has changed meanwhile.
 */
async function preview({ answer, body }: Attempt, update: Update, context: ExamineContext): Promise<Repair | Change> {
  const { target, live, former, replaced, takeOver } = update;
  const stale = findStaleDefaults(target, live, replaced);
  if (ApiStatusError.isApiStatusError(answer)) return examineRefusal(answer, body, stale, update, context);
  if (stale.length === 0 && former.length === 0) return { next: answer, removes: [] };
  const next = former.length === 0 ? answer : withoutAllocated(afterTakeOver(answer, live, takeOver), [live, body]);
  const { managedFields: _, ...metadata } = next.metadata;
  const outcome =
    stale.length > 0
      ? await removeLeftovers({ live, body, fresh: answer, replaced }, stale, context)
      : {
          next: await context.client.update({ ...next, metadata }, { dryRun: true, signal: context.signal }),
          removes: [],
        };
  if (!ApiStatusError.isApiStatusError(outcome)) return outcome;
  if (!hasStatusCode(outcome, 422) || isDenial(outcome)) throw outcome;
  return examineRecreation(target, describeImmutable(outcome, body), context);
}

/** Tells apart an invalid object, a field that is in the way, and a change to an immutable field. */
async function examineRefusal(
  error: ApiStatusError,
  body: KubernetesObject,
  stale: readonly TreePath[],
  update: Update,
  context: ExamineContext,
): Promise<Repair | Change> {
  const { client, host, manager, signal } = context;
  const { target, live, former, replaced } = update;
  if (/field not declared in schema/.test(error.message) && versionPatch(live, body.apiVersion) !== undefined) {
    return (await checkLocally(target, context)) ?? estimate(update, [versionMove(body, live)]);
  }
  if (findVersion(context.defined, target.ref) !== undefined && !isDenial(error) && hasStatusCode(error, 422, 500)) {
    return (await checkLocally(target, context)) ?? estimate(update, []); // the server has judged it by the old schema
  }
  // Of what holds data, only a definition may lose leftovers, such as the certificate of a webhook that it has dropped.
  const isIrreplaceable = holdsData(target.ref);
  if (isIrreplaceable && !isDefinition(target.ref)) return blocked(target, error);
  if (isDenial(error) && !isIrreplaceable && isAskedFor(target, context))
    return examineRecreation(target, [explain(error, body)], context);
  if (awaitsNewRole(error, target, live, context)) return examineRecreation(target, ["roleRef cannot change"], context);
  if (isDenial(error) || !hasStatusCode(error, 422)) return blocked(target, error);
  const shared = sharedItems(live, manager, body).filter(
    ({ holder }) => !former.some((entry) => entry.manager === holder),
  );
  if (shared.some(({ isDeclared }) => isDeclared) && !/immutable/.test(error.message)) {
    const facts = shared.map(({ path, holder }) => `${path} stays, because "${holder}" holds it as well`);
    return { action: "blocked", target, reason: `${facts.join("; ")}. ${explain(error, body)}`, conflicts: [] };
  }
  const answer = await probe(body, client, { fieldManager: manager, host, signal });
  if (ApiStatusError.isApiStatusError(answer) && !isAboutProbe(answer)) return blocked(target, error);
  const fresh = ApiStatusError.isApiStatusError(answer) ? body : answer;
  const repair = await removeLeftovers(
    { live, body, fresh, replaced },
    [...stale, ...shared.map(({ steps }) => steps)],
    context,
  );
  if (!ApiStatusError.isApiStatusError(repair))
    return repair.removes.length + former.length > 0 ? repair : blocked(target, error);
  if (hasStatusCode(repair, 409)) throw repair;
  // A successor has no leftovers, so only the refusals that remain without them decide.
  const fields = describeImmutable(hasStatusCode(repair, 422) ? repair : error, body).filter(
    (each) => !isLeftover.test(each),
  );
  if (isIrreplaceable || isAddress.test(error.message) || fields.length === 0) return blocked(target, error);
  return examineRecreation(target, fields, context);
}

/** The probe leaves addresses out, so it cannot show that a successor would get them. */
const isAddress = /already allocated|not in the valid range/;
const isLeftover = /may not be specified when|may not specify more than|Duplicate value/;

function describeImmutable({ status }: ApiStatusError, body: KubernetesObject): string[] {
  return (status.details?.causes ?? []).map(({ field = "", message = "" }) => {
    const isPlain = /(?:field is immutable|may not change once set|cannot change roleRef)$/.test(message);
    return isPlain ? `${field} cannot change` : withoutSecretValues(`${field}: ${cutValues(message)}`, body);
  });
}

/** A change that the server cannot try out. */
function estimate(
  { target, live, replaced }: Update,
  known: readonly Difference[],
  why = "its definition or its version changes",
): Extract<Change, { action: "change" }> {
  const { body } = target;
  const differences = [...known, ...compareStates(live, predict(live, body, { replaced }), body)];
  const remark = `not checked by the server: ${why}`;
  return { action: "change", target, live, differences, body, force: false, left: [], remark };
}

/** The version under which an object was written so far, and the one from now on. */
function versionMove({ apiVersion: after }: KubernetesObject, live: KubernetesObject): Difference {
  const before = managedFieldsOf(live).find(({ apiVersion }) => apiVersion !== after)?.apiVersion ?? live.apiVersion;
  return { change: "changed", path: "apiVersion", before, after };
}
