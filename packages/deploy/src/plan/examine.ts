import {
  type ApiResource,
  ApiStatusError,
  type Difference,
  diffObjects,
  isJsonArray,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  memberAt,
  type ObjectKey,
  SlipwayError,
} from "@slipway/objects";
import { jobSpecOf } from "../inventory/entry.ts";
import { fingerprintOf } from "../inventory/fingerprint.ts";
import { ignoreMark, isMember, NOOP, ownerOf, withKappLabels } from "../inventory/owners.ts";
import type { RecordEntry } from "../inventory/record.ts";
import { type DefinedVersion, findVersion } from "../live/definitions.ts";
import type { DeployHost } from "../live/timing.ts";
import { cutValues, explain, hasStatusCode, isDenial, judge } from "../live/verdict.ts";
import type { Change } from "../model/change.ts";
import {
  type Conflict,
  type ConflictPolicy,
  conflictsOf,
  type Resolution,
  resolveConflicts,
} from "../model/conflicts.ts";
import { replaceField } from "../model/field-path.ts";
import { appliedBy, managedFieldsOf, sharedItems } from "../model/managed-fields.ts";
import { withoutSecretValues } from "../model/secret-values.ts";
import {
  afterTakeOver,
  fieldsOfOtherVersions,
  formerEntries,
  type TakeOverOptions,
  versionPatch,
} from "../model/take-over.ts";
import { holdsOthers, type Target } from "../model/target.ts";
import { outcomeFromEvents } from "../readiness/jobs.ts";
import { hasMark, REPLACE_ON_CHANGE } from "./marks.ts";
import { probe } from "./probe.ts";

export interface ExamineContext {
  readonly client: KubeClient;
  readonly host: DeployHost;
  readonly signal?: AbortSignal | undefined;
  readonly manager: string;
  readonly homeNamespace: string;
  readonly kinds: readonly ApiResource[];
  /** Whether to dry-run new objects too. Apply skips this, because it is about to create them anyway. */
  readonly checksCreations: boolean;
  /** Whether to adopt objects from tools that would otherwise reclaim them. */
  readonly adopts: boolean;
  /** Field managers whose fields are taken over besides those of kubectl apply. */
  readonly takesFrom: ReadonlySet<string>;
  readonly mayRecreate: (target: Target) => boolean;
  readonly policyOf: (conflict: Conflict, target: Target) => ConflictPolicy;
  /** All objects in the input. A missing dependency may be created by the same run. */
  readonly desired: ReadonlySet<ObjectKey>;
  /** Namespaces that the run creates. */
  readonly newNamespaces: ReadonlySet<string>;
  /** Versions of the definitions that the run creates or changes. The server cannot check against them yet. */
  readonly defined: readonly DefinedVersion[];
}

/**
 * Finds out what applying a target would do, by dry runs only.
 *
 * @param live the object's metadata, or `undefined` when there is none
 * @param entry what the record says about it
 */
export async function examine(
  target: Target,
  live: KubernetesObject | undefined,
  entry: RecordEntry | undefined,
  context: ExamineContext,
): Promise<Change> {
  if (target.body.metadata.annotations?.[NOOP] !== undefined)
    return { action: "unchanged", target, live, reason: NOOP };
  const isLeaving = live === undefined || live.metadata.deletionTimestamp !== undefined;
  if (isLeaving && (await isDone(target, entry, context))) return { action: "unchanged", target, isComplete: true };
  if (live === undefined) return examineCreation(target, context);
  if (isLeaving) return { action: "create", target, after: live };
  const ignored = ignoreMark(live) ?? ignoreMark(target.body);
  if (ignored !== undefined) return { action: "unchanged", target, live, reason: ignored };
  if (!isMember(live, entry, context.manager)) return examineAdoption(target, live, context);
  const takeOver = { manager: context.manager, from: context.takesFrom, isMember: true };
  const isSettled =
    formerEntries(live, takeOver).length === 0 && (await isProven(target, live, entry, context.manager));
  if (isSettled) return { action: "unchanged", target, live, isProven: true };
  const change = await examineChange(target, live, takeOver, context);
  if (change.action !== "change" || !hasMark(target, REPLACE_ON_CHANGE)) return change;
  const { differences } = change;
  if (!differences.some(({ path }) => path.startsWith("spec"))) return change;
  return {
    action: "recreate",
    target,
    live,
    fields: [`it is marked ${REPLACE_ON_CHANGE}`],
    consented: true,
    differences,
  };
}

/** Whether the target is a Job that has completed with this spec, and that its time to live has removed. */
async function isDone(target: Target, entry: RecordEntry | undefined, context: ExamineContext): Promise<boolean> {
  if (entry?.jobSpec === undefined || entry.jobSpec !== (await jobSpecOf(target))) return false;
  return (
    entry.isComplete ?? (await outcomeFromEvents(target.ref, entry.uid, context.client, context))?.state === "ready"
  );
}

async function isProven(
  { body }: Target,
  live: KubernetesObject,
  entry: RecordEntry | undefined,
  manager: string,
): Promise<boolean> {
  if (entry?.fingerprint === undefined || entry.generation !== live.metadata.generation) return false;
  return entry.fingerprint === (await fingerprintOf(body, live, manager));
}

async function examineCreation(target: Target, context: ExamineContext): Promise<Change> {
  const { client, manager, signal, kinds } = context;
  const { body, ref } = target;
  if (findVersion(context.defined, ref) !== undefined || findVersion(kinds, ref) === undefined) {
    return (await checkLocally(target, context)) ?? unchecked(target, "this run applies its definition");
  }
  if (!context.checksCreations) return { action: "create", target };
  if (context.newNamespaces.has(ref.namespace)) return probeElsewhere(target, context);
  try {
    await client.apply(body, { fieldManager: manager, dryRun: true, signal });
    return { action: "create", target };
  } catch (error) {
    const awaited = awaitedObject(error, target, context);
    if (awaited !== undefined) return unchecked(target, `this run creates ${awaited}`);
    return blocked(target, error);
  }
}

function unchecked(target: Target, reason: string): Change {
  return { action: "create", target, remark: `not checked by the server: ${reason}` };
}

/** Validates an object against its definition in the input. Returns `undefined` if it is valid. */
async function checkLocally(target: Target, { defined }: ExamineContext): Promise<Change | undefined> {
  const schema = findVersion(defined, target.ref)?.schema;
  if (schema === undefined) return undefined;
  const { findSchemaProblems } = await import("./schema-problems.ts"); // most runs do not need the validator
  const problems = findSchemaProblems(target.body, schema);
  return problems.length === 0 ? undefined : { action: "blocked", target, reason: problems.join("; "), conflicts: [] };
}

/** A dry run needs an existing namespace, so objects for a new namespace are checked in another one. */
async function probeElsewhere(target: Target, context: ExamineContext): Promise<Change> {
  const { client, host, manager, signal, homeNamespace } = context;
  const namespace = context.newNamespaces.has(homeNamespace) ? "default" : homeNamespace;
  const refusal = await probe(target.body, client, { fieldManager: manager, host, namespace, signal });
  if (refusal === undefined) return { action: "create", target, remark: "checked outside its namespace" };
  return isAboutPlace(refusal) || awaitedObject(refusal, target, context) !== undefined
    ? unchecked(target, "this run creates its namespace")
    : blocked(target, refusal);
}

/** Whether a refusal may be due to the namespace: to rights, quotas, policies or webhooks there. */
function isAboutPlace({ status: { code, message = "" } }: ApiStatusError): boolean {
  return code === 403 || code === 404 || /admission webhook|admission policy|AdmissionPolicy/i.test(message);
}

/**
 * Detects a 404 caused by another object, such as a binding's missing role. An apply never returns 404 for its own
 * object.
 */
function awaitedObject(error: unknown, { key }: Target, { desired }: ExamineContext): string | undefined {
  if (!ApiStatusError.isApiStatusError(error)) return undefined;
  const { code, details, message = "" } = error.status;
  // Admission refuses a Pod whose ServiceAccount, RuntimeClass or PriorityClass is missing.
  const [, quoted, named] = /"([^"]+)" not found|with name (\S+) was found/.exec(code === 403 ? message : "") ?? [];
  const name = (code === 404 ? details?.name : (quoted ?? named)) ?? "";
  return name !== "" && [...desired].some((other) => other !== key && other.endsWith(`/${name}`)) ? name : undefined;
}

async function examineAdoption(target: Target, live: KubernetesObject, context: ExamineContext): Promise<Change> {
  const owner = ownerOf(live, context.manager);
  if (owner !== undefined && !context.adopts) {
    const { name, advice } = owner;
    return { action: "blocked", target, reason: `it belongs to ${name}`, remedy: `${name}: ${advice}`, conflicts: [] };
  }
  const from = new Set([...context.takesFrom, ...(owner?.managers ?? [])]);
  const options: TakeOverOptions = { manager: context.manager, from };
  const change = await examineChange(target, live, options, context);
  if (change.action !== "change" && change.action !== "unchanged") return change;
  const managers = new Set(managedFieldsOf(live).map(({ manager }) => manager));
  return {
    differences: [],
    body: target.body,
    force: false,
    left: [],
    ...change,
    action: "adopt",
    live,
    from: [...managers],
  };
}

async function examineChange(
  target: Target,
  metadata: KubernetesObject,
  takeOver: TakeOverOptions,
  context: ExamineContext,
  triesLeft = 10,
): Promise<Change> {
  const { client, signal, kinds } = context;
  const { ref, body } = target;
  if (findVersion(kinds, ref) === undefined) {
    // A definition of the same run adds the version.
    return {
      action: "change",
      target,
      live: metadata,
      differences: [versionMove(body, metadata)],
      body,
      force: false,
      left: [],
    };
  }
  const live = await client.get(ref, { signal });
  if (live === undefined) return { action: "create", target }; // deleted since the survey
  const former = formerEntries(metadata, takeOver);
  const attempt = await tryApply(target, live, new Set(former.map(({ manager }) => manager)), context);
  if ("change" in attempt) return attempt.change;
  const { answer, force, left } = attempt;
  // A controller may write between our requests. Its changes must not show up as ours.
  const startOver = (): Promise<Change> => examineChange(target, metadata, takeOver, context, triesLeft - 1);
  let next = answer;
  try {
    if (former.length > 0) next = await previewTakeOver(answer, live, takeOver, context);
  } catch (error) {
    return hasStatusCode(error, 409) && triesLeft > 0 ? startOver() : blocked(target, error);
  }
  const differences = diffObjects(comparable(live, body), comparable(next, body));
  const hasMoved = answer.metadata.resourceVersion !== live.metadata.resourceVersion;
  if (hasMoved && differences.length > 0 && triesLeft > 0) return startOver();
  if (differences.length === 0 && former.length === 0 && ownsTheSame(live, answer, context.manager)) {
    return { action: "unchanged", target, live: metadata, left };
  }
  const kept = fieldsOfOtherVersions(live, former);
  const remark = kept.length === 0 ? undefined : `set through another API version and not removed: ${kept.join(", ")}`;
  return { action: "change", target, live: metadata, differences, body: attempt.body, force, left, remark };
}

/** A field that already has the desired value must still be applied. Otherwise the set would not notice when it changes. */
function ownsTheSame(live: KubernetesObject, answer: KubernetesObject, manager: string): boolean {
  if (managedFieldsOf(live).length === 0) return true; // the server tracks no managers
  return jsonEquals(appliedBy(live, manager)?.fieldsV1, appliedBy(answer, manager)?.fieldsV1);
}

type Attempt = (Resolution & { readonly answer: KubernetesObject }) | { readonly change: Change };

/** Dry-runs the apply, resolving conflicts where possible. */
async function tryApply(
  target: Target,
  live: KubernetesObject,
  replaced: ReadonlySet<string>,
  context: ExamineContext,
): Promise<Attempt> {
  const { client, manager: fieldManager, signal } = context;
  const send = (body: KubernetesObject, force: boolean): Promise<KubernetesObject | ApiStatusError> =>
    client.apply(body, { fieldManager, dryRun: true, force, signal }).catch((error: unknown) => {
      if (ApiStatusError.isApiStatusError(error)) return error;
      throw error;
    });
  let resolution: Resolution | undefined = { body: withKappLabels(target.body, live), force: false, left: [] };
  let answer = await send(resolution.body, false);
  if (ApiStatusError.isApiStatusError(answer) && judge(answer) === "conflicts") {
    const all = conflictsOf(answer, resolution.body, live);
    const conflicts = all.filter(({ holder, subresource }) => subresource !== "" || !replaced.has(holder));
    resolution = resolveConflicts(resolution.body, conflicts, live, (conflict) => context.policyOf(conflict, target));
    if (resolution === undefined) {
      const reason = "other managers own some of its fields";
      const remedy =
        "Remove the conflicting fields from the input, or choose a policy with --on-conflict take|share|give-up.";
      return { change: { action: "blocked", target, reason, remedy, conflicts } };
    }
    answer = await send(resolution.body, resolution.force || conflicts.length < all.length);
  }
  if (ApiStatusError.isApiStatusError(answer)) return { change: await explainRefusal(target, live, answer, context) };
  return { answer, ...resolution };
}

/** Distinguishes a change to an immutable field from an invalid object. */
async function explainRefusal(
  target: Target,
  live: KubernetesObject,
  error: ApiStatusError,
  context: ExamineContext,
): Promise<Change> {
  const { client, host, manager, signal } = context;
  const { ref, body } = target;
  if (/field not declared in schema/.test(error.message) && versionPatch(live, body.apiVersion) !== undefined) {
    return { action: "change", target, live, differences: [versionMove(body, live)], body, force: false, left: [] };
  }
  if (findVersion(context.defined, ref) !== undefined && !isDenial(error) && hasStatusCode(error, 422, 500)) {
    // The server has judged it by the old schema.
    const differences = diffObjects(live, body).filter(({ change }) => change !== "removed");
    const remark = "not checked by the server: this run changes its definition";
    const change = { action: "change", target, live, differences, body, force: false, left: [], remark } as const;
    return (await checkLocally(target, context)) ?? change;
  }
  if (error.status.code !== 422 || isDenial(error) || holdsOthers(ref)) return blocked(target, error);
  const shared = sharedItems(live, manager, body);
  if (shared.length > 0) {
    const facts = shared.map(({ path, holder }) => `${path} stays, because "${holder}" holds it as well`);
    return { action: "blocked", target, reason: `${facts.join("; ")}. ${explain(error, body)}`, conflicts: [] };
  }
  const refusal = await probe(body, client, { fieldManager: manager, host, signal });
  if (refusal !== undefined) return blocked(target, error);
  const causes = error.status.details?.causes ?? [];
  const fields = causes.map(({ field = "", message = "" }) =>
    withoutSecretValues(describeImmutable(field, message), body),
  );
  return {
    action: "recreate",
    target,
    live,
    fields,
    differences: [],
    consented: hasMark(target, REPLACE_ON_CHANGE) || context.mayRecreate(target),
  };
}

function describeImmutable(field: string, message: string): string {
  const isPlain = /(?:field is immutable|may not change once set|cannot change roleRef)$/.test(message);
  return isPlain ? `${field} cannot change` : `${field}: ${cutValues(message)}`;
}

/** The version under which an object was written so far, and the one from now on. */
function versionMove({ apiVersion: after }: KubernetesObject, live: KubernetesObject): Difference {
  const before = managedFieldsOf(live).find(({ apiVersion }) => apiVersion !== after)?.apiVersion ?? live.apiVersion;
  return { change: "changed", path: "apiVersion", before, after };
}

async function previewTakeOver(
  answer: KubernetesObject,
  live: KubernetesObject,
  takeOver: TakeOverOptions,
  { client, signal }: ExamineContext,
): Promise<KubernetesObject> {
  const next = afterTakeOver(answer, live, takeOver);
  const { managedFields: _, ...metadata } = next.metadata;
  return client.update({ ...next, metadata }, { dryRun: true, signal });
}

/** Removes the fields that the server maintains, leaving what an apply of `body` can change. */
function comparable(object: KubernetesObject, body: KubernetesObject): KubernetesObject {
  const { managedFields: _m, resourceVersion: _r, generation: _g, ...metadata } = object.metadata;
  const { status, ...rest } = withoutRepeatedMetrics(object);
  return { ...rest, metadata, ...(body.status !== undefined && { status }) } as KubernetesObject; // still the same object
}

/** Before Kubernetes 1.27, a dry run returned empty and duplicate metrics for an autoscaler. */
function withoutRepeatedMetrics(object: KubernetesObject): KubernetesObject {
  const metrics = object.kind === "HorizontalPodAutoscaler" ? memberAt(object, "spec", "metrics") : undefined;
  if (!isJsonArray(metrics)) return object;
  const kept = metrics.filter(
    (metric, index) => memberAt(metric, "type") && metrics.findIndex((other) => jsonEquals(other, metric)) === index,
  );
  return replaceField(object, ["spec", "metrics"], kept) as KubernetesObject; // still the same object
}

function blocked(target: Target, error: unknown): Change {
  if (!ApiStatusError.isApiStatusError(error) && !SlipwayError.isSlipwayError(error)) throw error;
  return { action: "blocked", target, reason: explain(error, target.body), conflicts: [] };
}
