import {
  type ApiResource,
  ApiStatusError,
  type Difference,
  diffObjects,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  SlipwayError,
} from "@slipway/objects";
import type { Change } from "./change.ts";
import { type Conflict, type ConflictPolicy, conflictsOf, type Resolution, resolveConflicts } from "./conflicts.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { managedFieldsOf, sharedItems } from "./managed-fields.ts";
import { ignoreMark, isMember, ownerOf } from "./owners.ts";
import { probe } from "./probe.ts";
import type { RecordEntry } from "./record.ts";
import { afterTakeOver, formerEntries, type TakeOverOptions, versionPatch } from "./take-over.ts";
import { holdsOthers, type Target } from "./target.ts";
import type { DeployHost } from "./timing.ts";
import { cutValues, explain, judge } from "./verdict.ts";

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
  if (live === undefined) return examineCreation(target, context);
  if (live.metadata.deletionTimestamp !== undefined) return { action: "create", target, after: live };
  const ignored = ignoreMark(live) ?? ignoreMark(target.body);
  if (ignored !== undefined) return { action: "unchanged", target, live, reason: ignored };
  if (!isMember(live, entry, context.manager)) return examineAdoption(target, live, context);
  if (await isProven(target, live, entry, context.manager)) return { action: "unchanged", target, live };
  return examineChange(target, live, { manager: context.manager, from: context.takesFrom }, context);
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
  if (!context.checksCreations) return { action: "create", target };
  if (!isServed(ref, kinds)) {
    return { action: "create", target, unchecked: "its kind is defined by the same run" };
  }
  if (context.newNamespaces.has(ref.namespace)) return probeElsewhere(target, context);
  try {
    await client.apply(body, { fieldManager: manager, dryRun: true, signal });
    return { action: "create", target };
  } catch (error) {
    const awaited = awaitedObject(error, target, context);
    if (awaited !== undefined) return { action: "create", target, unchecked: `${awaited} is created by the same run` };
    return blocked(target, error);
  }
}

function isServed({ group, version, kind }: ObjectRef, kinds: readonly ApiResource[]): boolean {
  return kinds.some((each) => each.kind === kind && each.group === group && each.version === version);
}

/** A dry run needs an existing namespace, so objects for a new namespace are checked in another one. */
async function probeElsewhere(target: Target, context: ExamineContext): Promise<Change> {
  const { client, host, manager, signal, homeNamespace } = context;
  const namespace = context.newNamespaces.has(homeNamespace) ? "default" : homeNamespace;
  const refusal = await probe(target.body, client, { fieldManager: manager, host, namespace, signal });
  if (refusal === undefined) return { action: "create", target };
  return isAboutPlace(refusal) || awaitedObject(refusal, target, context) !== undefined
    ? { action: "create", target, unchecked: "its namespace is created by the same run" }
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
  if (!ApiStatusError.isApiStatusError(error) || error.status.code !== 404) return undefined;
  const name = error.status.details?.name ?? "";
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
  const { differences, body, force } =
    change.action === "change" ? change : { differences: [], body: target.body, force: false };
  const managers = new Set(managedFieldsOf(live).map(({ manager }) => manager));
  return { action: "adopt", target, live, differences, from: [...managers], body, force, left: change.left ?? [] };
}

async function examineChange(
  target: Target,
  metadata: KubernetesObject,
  takeOver: TakeOverOptions,
  context: ExamineContext,
): Promise<Change> {
  const { client, signal, kinds } = context;
  const { ref, body } = target;
  if (!isServed(ref, kinds)) {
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
  const next = former.length === 0 ? answer : await previewTakeOver(answer, live, takeOver, context);
  const differences = diffObjects(comparable(live), comparable(next));
  if (differences.length === 0 && former.length === 0) {
    return { action: "unchanged", target, live, left };
  }
  return { action: "change", target, live, differences, body: attempt.body, force, left };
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
  const send = (body: KubernetesObject, force: boolean): Promise<KubernetesObject> =>
    client.apply(body, { fieldManager, dryRun: true, force, signal });
  try {
    return { answer: await send(target.body, false), body: target.body, force: false, left: [] };
  } catch (error) {
    if (!ApiStatusError.isApiStatusError(error)) throw error;
    if (judge(error) !== "conflicts") return { change: await explainRefusal(target, live, error, context) };
    const conflicts = conflictsOf(error, target.body, live);
    const others = conflicts.filter(({ holder }) => !replaced.has(holder));
    const resolution = resolveConflicts(target.body, others, live, (conflict) => context.policyOf(conflict, target));
    if (resolution === undefined) {
      return {
        change: {
          action: "blocked",
          target,
          reason: "other managers have set some of its fields",
          remedy:
            "--force-conflicts sets the fields that others hold. Leave them out of the input to let the others have them.",
          conflicts: others,
        },
      };
    }
    const answer = await send(resolution.body, resolution.force || others.length < conflicts.length);
    return { answer, ...resolution };
  }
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
  if (error.status.code !== 422 || holdsOthers(ref)) return blocked(target, error);
  const shared = sharedItems(live, manager, body);
  if (shared.length > 0) {
    const facts = shared.map(({ path, holder }) => `${path} stays, because "${holder}" holds it as well`);
    return { action: "blocked", target, reason: `${facts.join("; ")}. ${explain(error)}`, conflicts: [] };
  }
  const refusal = await probe(body, client, { fieldManager: manager, host, signal });
  if (refusal !== undefined) return blocked(target, error);
  const causes = error.status.details?.causes ?? [];
  const fields = causes.map(({ field = "", message = "" }) => `${field}: ${cutValues(message)}`);
  return { action: "recreate", target, live, fields, consented: context.mayRecreate(target) };
}

/** Describes the change from the previously applied apiVersion to the new one. */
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

/** Strips the server-managed fields, leaving those that an apply can change. */
function comparable(object: KubernetesObject): KubernetesObject {
  const { managedFields: _m, resourceVersion: _r, generation: _g, ...metadata } = object.metadata;
  const { status: _s, ...rest } = object;
  return { ...rest, metadata } as KubernetesObject; // still the same object
}

function blocked(target: Target, error: unknown): Change {
  if (!ApiStatusError.isApiStatusError(error) && !SlipwayError.isSlipwayError(error)) throw error;
  return { action: "blocked", target, reason: explain(error), conflicts: [] };
}
