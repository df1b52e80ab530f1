/** What may be pruned: the rules for the members of a set and for the children of a parent. Nothing here reads the cluster. */
import {
  type ApiResource,
  builtInScope,
  formatGroupKind,
  formatObjectKey,
  formatReference,
  type GroupKind,
  groupOf,
  isJsonArray,
  type KubernetesObject,
  memberAt,
  type ObjectKey,
  type ObjectRef,
  objectsAt,
  parseApiVersion,
} from "@slipway/objects";
import { isDefinition, isHook, isNamespace, remedy, shellWord } from "@slipway/objects/facts";
import { deleteHooksRef } from "../inventory/delete-hooks.ts";
import { isMember, otherParentOf, otherSetOf } from "../inventory/owners.ts";
import { isRecord, type RecordEntry, recordName } from "../inventory/record.ts";
import { isHistory } from "../inventory/revision-store.ts";
import { contentKinds } from "../live/contents.ts";
import type { Removal } from "../model/change.ts";
import type { PlanOptions } from "./options.ts";

export interface PruneContext extends Pick<PlanOptions, "set"> {
  readonly manager: string;
  readonly kinds: readonly ApiResource[];
  /** The objects that stay. */
  readonly desired: ReadonlyMap<ObjectKey, ObjectRef>;
  /** Objects that are in the input as Helm hooks. @default none */
  readonly hooks?: ReadonlySet<ObjectKey> | undefined;
  /** The whole set is being deleted. Some tools use different annotations for deleting and for pruning. */
  readonly isDeletion: boolean;
}

/** The user of a set gives consent and limits with each run. */
export interface SetPruneContext extends PruneContext, Pick<PlanOptions, "mayDelete" | "allowEmpty" | "pruneLimit"> {}

// Rules for members and children alike

const systemNamespaces: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public", "kube-node-lease"]);

/** Decides about an object that is no longer desired, apart from consent and limits. */
export function judgeRemoval(entry: RecordEntry, live: KubernetesObject | undefined, context: PruneContext): Removal {
  const { manager, isDeletion } = context;
  if (live === undefined) return { action: "forget", ref: entry.ref, reason: "it no longer exists" };
  const ref = { ...entry.ref, ...parseApiVersion(live.apiVersion) }; // the recorded version may no longer be served
  const forget = (reason: string): Removal => ({ action: "forget", ref, live, reason });
  const other = otherSetOf(live, manager);
  if (other !== undefined) return forget(`it moved to set ${other.namespace}/${other.name}`);
  if (!isMember(live, entry, manager)) {
    const isAdopted = otherParentOf(live, manager) !== undefined;
    return forget(isAdopted ? "an instance has taken it over" : "someone else created the current object");
  }
  if (context.hooks?.has(formatObjectKey(ref)))
    return { action: "keep", ref, reason: "still in the input, as a Helm hook" };
  const mark = keepMark(live, isDeletion);
  if (mark !== undefined) return forget(`it is marked ${mark}`);
  if (isNamespace(ref) && systemNamespaces.has(ref.name)) return forget("it is a system namespace");
  const user = findUser(ref, context);
  if (user !== undefined) return { action: "keep", ref, reason: `still used by ${user}` };
  const reason = isDeletion ? "the set is deleted" : "no longer in the input";
  return { action: "delete", ref, live, reason, dependsOn: entry.dependsOn };
}

/** Names a desired object that needs this namespace or definition. */
function findUser(ref: ObjectRef, { desired, set, kinds, isDeletion }: PruneContext): string | undefined {
  if (!isNamespace(ref) && !isDefinition(ref)) return undefined;
  const defined = contentKinds(ref, kinds).map(formatGroupKind);
  const user = [...desired.values()].find((other) =>
    isNamespace(ref) ? other.namespace === ref.name : defined.includes(formatGroupKind(other)),
  );
  if (user !== undefined) return formatReference(user);
  return isNamespace(ref) && set.namespace === ref.name && !isDeletion ? "the record of the set" : undefined;
}

const holders: ReadonlySet<string> = new Set([
  "/Namespace",
  "/PersistentVolume",
  "/PersistentVolumeClaim",
  "apiextensions.k8s.io/CustomResourceDefinition",
]);

/** Whether deleting the object also deletes data or other objects. It is never recreated, and deleted only with consent. */
export function holdsData({ group, kind }: Pick<ObjectRef, "group" | "kind">): boolean {
  return holders.has(`${group}/${kind}`);
}

/** Annotations that protect an object from pruning. Some tools also accept them as labels. */
const keepMarks: readonly {
  readonly annotation: string;
  readonly keeps: (value: string, isDeletion: boolean) => boolean;
}[] = [
  { annotation: "client.lifecycle.config.k8s.io/deletion", keeps: (value) => value === "detach" },
  { annotation: "helm.sh/resource-policy", keeps: (value) => value.trim().toLowerCase() === "keep" },
  { annotation: "kustomize.toolkit.fluxcd.io/prune", keeps: (value) => value.toLowerCase() === "disabled" },
  { annotation: "kustomize.toolkit.fluxcd.io/reconcile", keeps: (value) => value.toLowerCase() === "disabled" },
  { annotation: "kustomize.toolkit.fluxcd.io/ssa", keeps: (value) => value.toLowerCase() === "ignore" },
  {
    annotation: "argocd.argoproj.io/sync-options",
    keeps: (value, isDeletion) => hasSyncOption(value, isDeletion, "false"),
  },
  { annotation: "cli-utils.sigs.k8s.io/on-remove", keeps: (value) => value === "keep" },
  { annotation: "kapp.k14s.io/delete-strategy", keeps: (value) => value === "orphan" },
];

/** Returns the marker that protects an object from deletion, such as `helm.sh/resource-policy: keep`, if any. */
function keepMark({ metadata }: KubernetesObject, isDeletion: boolean): string | undefined {
  for (const { annotation, keeps } of keepMarks) {
    const value = metadata.annotations?.[annotation] ?? metadata.labels?.[annotation];
    if (value !== undefined && keeps(value, isDeletion)) return `${annotation}: ${value}`;
  }
  return undefined;
}

function hasSyncOption(options: string, isDeletion: boolean, value: string): boolean {
  return options.split(",").some((option) => option.trim() === `${isDeletion ? "Delete" : "Prune"}=${value}`);
}

/** The prune limit applies to sets of at least this size. */
const MIN_LIMITED_SIZE = 10;

function exceedsPruneLimit(deletions: number, members: number, pruneLimit = 0.5): boolean {
  return members >= MIN_LIMITED_SIZE && deletions > members * pruneLimit;
}

/** Kubernetes creates these in every namespace. */
const automatic: ReadonlySet<string> = new Set(["ServiceAccount/default", "ConfigMap/kube-root-ca.crt"]);

/** Whether an object that is not a member may be deleted along with its namespace or definition. */
export function isExpendable(object: KubernetesObject, { set, manager }: PruneContext): boolean {
  const { apiVersion, kind, metadata } = object;
  if (metadata.deletionTimestamp !== undefined || isHistory(object)) return true;
  if (isHook(object) && isMember(object, undefined, manager) && !holdsData({ ...parseApiVersion(apiVersion), kind }))
    return true; // what a hook of this set has left behind
  if (builtInScope({ ...parseApiVersion(apiVersion), kind }) === undefined) return false;
  const isBookkeeping =
    isRecord(object) ||
    (kind === "Secret" && metadata.name === deleteHooksRef(set).name) ||
    (kind === "Lease" && metadata.name === recordName(set));
  return isBookkeeping ? isMember(object, undefined, manager) : automatic.has(`${kind}/${metadata.name}`);
}

// Rules for the members of a set

/** Like `judgeRemoval`, but what holds data is only deleted with the user's consent. */
export function judgeMember(entry: RecordEntry, live: KubernetesObject | undefined, context: SetPruneContext): Removal {
  const removal = judgeRemoval(entry, live, context);
  if (removal.action !== "delete") return removal;
  const { ref } = removal;
  const needsConsent = holdsData(ref) || asksForConsent(removal.live, context.isDeletion);
  if (!needsConsent || context.mayDelete?.(ref) === true) return removal;
  const loss = holdsData(ref) ? ", which loses the data in it" : "";
  const keep = context.isDeletion ? "" : `${keepAdvice}; `;
  return { action: "blocked", ref, reason: `${keep}it is only deleted with ${deleteFlag(ref)}${loss}` };
}

const keepAdvice = "to keep it, put it back into the input";

export function deleteFlag({ kind, name }: ObjectRef): string {
  return remedy("DeleteMember", shellWord(`${kind}/${name}`));
}

/** Whether the object is annotated so that Argo CD would ask before deleting it. */
function asksForConsent({ metadata }: KubernetesObject, isDeletion: boolean): boolean {
  return hasSyncOption(metadata.annotations?.["argocd.argoproj.io/sync-options"] ?? "", isDeletion, "confirm");
}

/** Whether `judgeClaims` applies to a member that is to be deleted. */
export function mayLeaveClaims({ group, kind }: ObjectRef, { isDeletion }: PruneContext): boolean {
  return !isDeletion && group === "apps" && kind === "StatefulSet";
}

/** Whether Kubernetes deletes the claims of a StatefulSet with it. */
export function deletesClaims(statefulSet: KubernetesObject | undefined): boolean {
  return memberAt(statefulSet, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted") === "Delete";
}

/** The claims of a StatefulSet are not members, but pruning or renaming it deletes or abandons their data. */
export function judgeClaims(
  removal: Removal,
  statefulSet: KubernetesObject | undefined,
  { mayDelete }: SetPruneContext,
): Removal {
  const { ref } = removal;
  const templates = memberAt(statefulSet, "spec", "volumeClaimTemplates");
  if (!isJsonArray(templates) || templates.length === 0) return removal;
  const names = templates.map((template) => `${memberAt(template, "metadata", "name")}-${ref.name}-*`);
  const claims = `its claims (${names.join(", ")})`;
  if (!deletesClaims(statefulSet)) {
    return { ...removal, reason: `${removal.reason}; ${claims} stay, but a renamed StatefulSet gets new, empty ones` };
  }
  if (mayDelete?.(ref) === true) return { ...removal, reason: `${removal.reason}; ${claims} are deleted with it` };
  const reason = `${keepAdvice}; ${claims} would be deleted with it, so it is only deleted with ${deleteFlag(ref)}`;
  return { action: "blocked", ref, reason };
}

/** Says why a run must not prune this many members. When a set loses most of them, the cause is usually a broken renderer. */
export function checkSetLimit(deletions: number, members: number, options: SetPruneContext): string | undefined {
  const { desired, set, allowEmpty = false, pruneLimit } = options;
  // `createsNamespace` adds the home namespace even to an empty input.
  if ([...desired.values()].every((ref) => isNamespace(ref) && ref.name === set.namespace)) {
    return allowEmpty ? undefined : `the input is empty. Pass ${remedy("AllowEmpty")} to delete everything.`;
  }
  if (!exceedsPruneLimit(deletions, members, pruneLimit)) return undefined;
  return `this would delete ${deletions} of ${members} objects. Pass ${remedy("NoPrune")} to keep them, or ${remedy("PruneMore")} to allow it.`;
}

// Rules for the children of a parent, whose author gives consent with an annotation

export function hasPruneConsent({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.["slipway/prune"] === "true";
}

/** These uninstall their objects when they go. No owner reference shows which, and they may be in another cluster. */
const installers: ReadonlySet<string> = new Set([
  "helm.toolkit.fluxcd.io/HelmRelease",
  "argoproj.io/Application",
  "argoproj.io/ApplicationSet",
]);

/** Says what data an object holds, as far as the object itself shows that. */
export function describeOwnData(object: KubernetesObject): string | undefined {
  const group = groupOf(object.apiVersion);
  const has = (field: string): boolean => memberAt(object, "spec", field) !== undefined;
  if (group === "apps" && object.kind === "StatefulSet") {
    return objectsAt(object, "spec", "volumeClaimTemplates").length > 0 ? "it has claim templates" : undefined;
  }
  if (installers.has(`${group}/${object.kind}`)) return "what it has installed may include claims";
  const isAck = group.endsWith(".services.k8s.aws");
  const isConfigConnector = group.endsWith(".cnrm.cloud.google.com") && !/(?:^|\.)core\.cnrm\./.test(group);
  // Crossplane's providers and composites have groups of any name, so their fields tell them.
  const isCrossplane = [
    "forProvider",
    "crossplane",
    "compositionRef",
    "compositionSelector",
    "compositionUpdatePolicy",
    "compositeDeletePolicy",
    "resourceRefs",
  ].some(has);
  const isProviders =
    /\.upbound\.io$|\.(?:aws|azure|gcp)\.(?:m\.)?crossplane\.io$/.test(group) &&
    !object.kind.includes("ProviderConfig");
  return isAck || isConfigConnector || isCrossplane || isProviders ? "it is a cloud resource" : undefined;
}

/** Whether a child survives pruning and its parent's deletion: it holds data, or is marked to be kept. */
export function isKept(object: KubernetesObject): boolean {
  if (hasPruneConsent(object)) return false;
  const kind: GroupKind = { group: groupOf(object.apiVersion), kind: object.kind };
  return holdsData(kind) || hasKeepMark(object);
}

/** Whether the object is marked to survive pruning or deletion. */
export function hasKeepMark(object: KubernetesObject): boolean {
  return keepMark(object, false) !== undefined || keepMark(object, true) !== undefined;
}

/** Says why a new revision must not prune this many of the present `children`, leaving `wanted` ones. */
export function checkRevisionLimit(
  { deletions, children, wanted }: Readonly<Record<"deletions" | "children" | "wanted", number>>,
  pruneLimit: number | undefined,
): string | undefined {
  if (deletions === 0 || pruneLimit === 1) return undefined;
  if (wanted > 0 && !exceedsPruneLimit(deletions, children, pruneLimit)) return undefined;
  return `the new code would delete ${deletions} of ${children} children. To allow it, add ${remedy("RaisePruneLimit")} to the kind's rollout.`;
}
