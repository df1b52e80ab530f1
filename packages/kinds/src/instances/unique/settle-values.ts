/** What a pass does about unique values once it has written and pruned. */

import {
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
} from "@slipway/objects";
import { isKindAbsent } from "@slipway/objects/cluster";
import { definitionStatusOf, withdrawnRevisionsOf } from "../../definition/definition-status.ts";
import { instanceLabel } from "../../definition/names.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import {
  awaitedGrantsAnnotation,
  formatAwaitedGrants,
  grantAwaitedSince,
  instanceNameOf,
  isSameInstance,
} from "../../record/grant.ts";
import { restoredRecordOf } from "../../record/instance-record.ts";
import { describeUniqueValue, showsUniqueValue, uniqueValuesOf } from "../../record/unique-values.ts";
import { lastCompletedRevision } from "../../release/stored/revisions.ts";
import { resourceNameOf, resourceOf } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { ifForbidden } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { sentencesOfFindings } from "../status/wording.ts";
import { unwatchedFinding } from "../timing.ts";
import { deleteRestoredDuplicate } from "./delete-copy.ts";
import type { UniqueValueRequest } from "./request-values.ts";
import { mayStillHaveValue } from "./who-may-use.ts";

interface Applied {
  readonly context: PassContext;
  readonly plan: { readonly requests: readonly UniqueValueRequest[] };
  /** The records of the children that are in their wanted state. */
  readonly entries: ReadonlyMap<ObjectKey, unknown>;
}

export async function settleUniqueValues(applied: Applied): Promise<Findings> {
  const { plan, context } = applied;
  const { parent, cause, writer, kind } = context;
  const findings: Finding[] = [];
  for (const value of kind.options.grants?.valuesOf(parent.labels[instanceLabel] ?? "") ?? []) {
    if (cause.isWholeRender) findings.push(...(await giveUpValue(value, applied)));
  }
  const awaited = plan.requests.filter(({ availability }) => availability === "taken" || availability === "duplicate");
  for (const request of awaited) findings.push(...(await awaitValue(request, context)));
  const values = awaited.map(({ value }) => value);
  const note = formatAwaitedGrants(parent.object, values);
  const isKnown = (cause.isWholeRender || note !== undefined) && !awaited.some(({ yieldsMs }) => yieldsMs);
  if (isKnown && note !== writer.instance.metadata.annotations?.[awaitedGrantsAnnotation])
    await writer.annotate({ [awaitedGrantsAnnotation]: note });
  return findings;
}

async function awaitValue(request: UniqueValueRequest, { parent, secrets, kind }: PassContext): Promise<Findings> {
  const [{ value, child, live, yieldsMs }, { object: instance }] = [request, parent];
  if (yieldsMs !== undefined) return [{ ...unwatchedFinding, recheckMs: yieldsMs }];
  const message = secrets.mask(describeUniqueValue(value));
  if (request.availability === "duplicate") {
    const findings: Finding[] = [{ reason: "DuplicateValue", child, message }];
    if (grantAwaitedSince(instance, value) !== "here")
      await kind.recordEvent(instance, "Warning", "DuplicateValue", sentencesOfFindings(findings).join());
    return findings;
  }
  kind.options.grants?.wakeOnChange(value, request.instance);
  if (live === undefined || request.isHandover) return [];
  // A child that was backed up before its value was marked lacks the annotation `slipway/unique`.
  const hasValue =
    uniqueValuesOf(live).includes(value) || (restoredRecordOf(instance) && showsUniqueValue(live, value));
  const stays = hasValue && (await deleteRestoredDuplicate(live, value, instance, kind));
  return stays ? [{ reason: "CopyStays", child, message }] : [];
}

/** Takes the children out of a grant that are neither rendered with the value nor have it in the cluster. A grantee without children is removed. */
async function giveUpValue(value: string, { plan, entries, context }: Applied): Promise<Findings> {
  const { parent, kind, client, signal } = context;
  const { grants } = kind.options;
  const grant = grants?.get(value);
  const grantee = grant?.grantees.find((each) => isSameInstance(each, instanceNameOf(parent.object, kind.name)));
  if (grant === undefined || grantee === undefined) return [];
  const wanted = plan.requests.flatMap((each) => (each.value === value ? formatObjectKey(each.child) : []));
  if (grantee.isReserved && wanted.length === 0 && mayBeMarkedLater(context)) return [unwatchedFinding];
  const stays = async (ref: ObjectRef): Promise<boolean> => {
    if (wanted.includes(formatObjectKey(ref))) return true;
    const live = await readGrantedChild(ref, client, signal);
    return live !== undefined && mayStillHaveValue(grantee, live, grant, entries.has(formatObjectKey(ref)));
  };
  const kept: ObjectRef[] = [];
  for (const ref of grantee.children)
    if (await stays(ref).catch(ifForbidden(() => mayCreateResourceOf(kind, ref)))) kept.push(ref);
  if (kept.length < grantee.children.length && (kept.length > 0 || wanted.length === 0))
    await grants?.revoke(grant, grantee, kept);
  return wanted.length === 0 && kept.length > 0 ? [unwatchedFinding] : [];
}

/** Whether the instance is to get a revision whose marks this pass does not know. */
function mayBeMarkedLater({ upcomingValues, kind }: PassContext): boolean {
  const { definition } = kind.state;
  const { revision: latest = "", rollout } = definitionStatusOf(definition);
  const isRejected = rollout?.revision === latest && rollout.stopped?.reason === "RevisionRejected";
  const goal =
    isRejected || withdrawnRevisionsOf(definition).includes(latest) ? lastCompletedRevision(definition) : latest;
  return definition.spec.hasUniqueValues === true && goal !== undefined && !upcomingValues?.revisions.includes(goal);
}

/** Whether a kind has an object's resource in `creates`. Only then does a child that cannot be read count as live. */
export function mayCreateResourceOf({ state }: RunningKind, ref: ObjectRef): boolean {
  return state.definition.spec.creates.includes(resourceNameOf(ref, state.kinds));
}

/** Reads a child that a grant lists, in a version that is served today. */
export async function readGrantedChild(
  ref: ObjectRef,
  client: KubeClient,
  signal: AbortSignal,
): Promise<KubernetesObject | undefined> {
  if (/[/%]|^\.{0,2}$/.test(ref.name)) return undefined; // the server has refused it
  const { version } = resourceOf(ref, await client.kinds({ signal })) ?? ref;
  return client
    .get({ ...ref, version }, { signal })
    .catch((error) => (isKindAbsent(error) ? undefined : Promise.reject(error)));
}
