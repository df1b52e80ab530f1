/** What each finding means for the conditions of an instance, and the words for it. */

import { GIVE_UP, RESTART_ON_CONFIG_CHANGE } from "@slipway/deploy/engine";
import { formatGroupKind, formatReference, type ObjectRef } from "@slipway/objects";
import { joinSentences, remedy } from "@slipway/objects/facts";
import { kindsNamespace } from "../../definition/kind-definition.ts";
import { listSome } from "../../definition/names.ts";
import type { ReconcileOutcome, StallReason } from "../../definition/outcome.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import { describeRestart } from "../../record/stale-pods.ts";
import { pausedAnnotation } from "../../release/stored/instance.ts";

interface Row<Found> {
  readonly says: (finding: Found) => string;
  /** Makes one sentence of all findings of the row. @default each has its own */
  readonly lists?: (items: Items) => string;
  /** The reason with which the finding stalls the instance. A row with neither `stalls` nor `waits` only informs. */
  readonly stalls?: StallReason;
  readonly waits?: "Waiting" | "Deleting" | "Paused";
  /** Whether the wait becomes a stall at the kind's deadline. */
  readonly expires?: true;
  /** Whether a watch tells when the stall or wait ends, so that nothing is polled. */
  readonly isWatched?: true;
  /** Whether the finding is about the state of children, so that their remedies and the trouble of their pods follow it. */
  readonly isAboutChildren?: true;
  /** Whether the finding may be a part of any failure's cause, and so follows it in the message. */
  readonly followsAny?: true;
  readonly onlyIfReady?: true;
  /** Whether the message of a ready instance leaves the finding out. It is stored all the same. */
  readonly isSilentIfReady?: true;
  /** Whether the instances above report the finding too, because a tenant looks only at the outermost one. */
  readonly rises?: true;
  /** Whether the finding says how to go on. It then rises also from an instance that is not ready, or is being deleted. */
  readonly isRemedy?: true;
}

type Items = readonly string[];
type About = { readonly child: ObjectRef };

const quote = ({ message }: { readonly message: string }): string => message;
const nameOf = ({ child }: About): string => formatReference(child);
const shortNameOf = ({ child }: About): string => formatReference({ ...child, namespace: "" });
const after = (lead: string) => (items: Items) => `${lead} ${listSome(items)}`;
/** A failure of a render that is not the author's own way to refuse a spec. */
const isDefect = /^(?:\S+: )?(?:(?:Type|Reference|Range|Internal)Error: |render returned an invalid status)/;
const forChildren = { waits: "Waiting", expires: true, isAboutChildren: true } as const;

/**
 * A row for each reason of a finding, in the order of precedence. The first row that stalls or waits decides the
 * conditions. The rows that inform are the notes of a ready instance.
 */
export const findingRows: { readonly [Reason in Finding["reason"]]: Row<Finding & { readonly reason: Reason }> } = {
  Paused: { waits: "Paused", isWatched: true, says: () => `Remove the annotation ${pausedAnnotation} to resume.` },
  WatchForbidden: { stalls: "NotAllowed", isWatched: true, says: (it) => `the kind ${it.message}` },
  RevisionMissing: {
    waits: "Waiting",
    isWatched: true,
    says: () =>
      `its revision is not stored, so its children stay as they are. Restore the kind's ControllerRevisions in ${kindsNamespace}.`,
  },
  Contested: {
    stalls: "Contested",
    says: (it) =>
      `${nameOf(it)}: ${it.field} was changed by "${it.holder}" ${it.times} times in a minute. Stop that, or have the kind render the annotation ${GIVE_UP} with this field on that child.`,
  },
  HookRefused: {
    stalls: "ApplyFailed",
    says: (it) => `the ${it.event} hook cannot start: ${it.message}`,
  },
  HookFailed: {
    stalls: "ApplyFailed",
    says: (it) => `the ${it.event} hook has failed: ${it.message}. To run it again: ${it.retry}`,
  },
  NameUnusable: {
    stalls: "ApplyFailed",
    says: (it) => `${it.message}. Nothing has been created. Delete the instance, and order it under another name.`,
  },
  RenderFailed: {
    stalls: "RenderFailed",
    says: ({ message }) =>
      joinSentences([message, isDefect.test(message) ? "The kind's author has to correct that" : ""]),
  },
  SecretLost: { stalls: "SecretLost", says: quote },
  NotAllowed: { stalls: "NotAllowed", says: quote },
  RightDropped: { stalls: "NotAllowed", says: quote },
  NotOwned: { stalls: "NotOwned", says: quote },
  ApplyFailed: { stalls: "ApplyFailed", says: quote },
  DeleteHooksNotRendered: {
    stalls: "RenderFailed",
    says: (it) =>
      `its ${it.events} hooks cannot be rendered: ${it.message}. The controller keeps retrying. To skip them: ${it.skip}`,
  },
  DeleteHookRunning: { waits: "Deleting", says: (it) => `waiting for the ${it.event} hook ${it.message}` },
  ChildDeletionStalled: { stalls: "Waiting", says: (it) => `${nameOf(it)}: ${it.message}` },
  ChildDeleting: { waits: "Deleting", says: nameOf, lists: after("waiting for the deletion of") },
  Collecting: { waits: "Deleting", says: () => "waiting for Kubernetes to remove the finalizer foregroundDeletion" },
  Deleting: { waits: "Deleting", says: quote },
  Waiting: { waits: "Waiting", says: quote },
  Adopting: { waits: "Waiting", says: nameOf, lists: after("taking over") },
  HookRunning: {
    waits: "Waiting",
    expires: true,
    says: (it) => `waiting for the ${it.event} hook ${it.message}`,
  },
  KindNotServed: { ...forChildren, says: quote },
  ValueNeeded: { ...forChildren, says: quote },
  ChildFailed: { stalls: "Waiting", isAboutChildren: true, says: quote },
  ChildNotReady: { ...forChildren, says: quote },
  GrowthForbidden: {
    stalls: "ApplyFailed",
    isAboutChildren: true,
    says: () => "All changes are applied, except for the size of a volume",
  },

  NewRevision: {
    followsAny: true,
    isSilentIfReady: true,
    says: (it) => `${nameOf(it)} took the revision ${it.revision} at ${it.movedAt}`,
  },
  UndoDeclined: {
    followsAny: true,
    isRemedy: true,
    says: (it) =>
      `${it.from ? formatReference(it.from) : "It"} stays on the withdrawn revision, because the undo would unmount the claim ${it.claims}. Publish a revision that mounts it. Only if its data is to be left behind, run ${it.command}`,
  },
  UndoWouldStall: {
    followsAny: true,
    says: (it) =>
      `It stays on the withdrawn revision until slipway rollback or a fix, because the earlier code would stall ${it.tree} with ${it.message}`,
  },
  ChildGone: { followsAny: true, says: nameOf, lists: after("Gone, and not repaired during a deletion:") },
  HookSkippable: {
    followsAny: true,
    isRemedy: true,
    says: ({ skip, from }) => `To skip ${from ? `the delete hook of ${formatReference(from)}` : "it"}: ${skip}`,
  },
  ChildrenNotHeld: {
    rises: true,
    says: (it) =>
      `A deletion in the foreground would not wait for the delete hooks, or keep the order of the children, until this is allowed: ${it.message}`,
  },
  ConditionFailing: {
    followsAny: true,
    says: (it) => [`${nameOf(it)} reports ${it.type}=${it.status}`, it.cause, it.message].filter(Boolean).join(": "),
  },
  VerificationFailed: { rises: true, says: (it) => `The last run of ${it.name} has failed: ${it.message}` },
  DuplicateValue: {
    rises: true,
    says: (it) =>
      `${nameOf(it)} keeps running as a duplicate: ${it.message} must be unique, and is already taken. Choose another`,
  },
  CopyStays: {
    followsAny: true,
    isRemedy: true,
    says: (it) =>
      `The restored ${nameOf(it)} has ${it.message} until you change or delete it, because it may hold data`,
  },
  PodTrouble: { rises: true, says: (it) => `${nameOf(it)}: ${it.message}` },
  JobFailed: {
    isRemedy: true,
    says: ({ child, from }) =>
      `To run ${from ? nameOf({ child }) : "it"} again: ${remedy("DeleteJobOrPod", `job ${child.name} -n ${child.namespace}`)}`,
  },
  PodNotReplaced: {
    isRemedy: true,
    says: ({ pod }) =>
      `The kind would replace the pod ${pod} by itself with { apiGroups: [""], resources: ["pods"], verbs: ["delete"] } in its rules`,
  },
  Simulated: { says: shortNameOf, lists: after("A stand-in has simulated") },
  NoOperator: {
    isRemedy: true,
    says: ({ child }) =>
      `No operator runs here for ${formatGroupKind(child)}: add a stand-in (defineStandIn of slipway/testing) to the folder of definitions`,
  },
  HookAwaitsChildren: {
    isRemedy: true,
    says: (it) =>
      `The ${it.event} hook ${nameOf(it)} starts once all children are ready. Only if they need it first, ` +
      `the kind's author can annotate it with slipway/hook-wait: "false", or give its chart waitBeforeHooks: false`,
  },
  InstallSkipped: {
    rises: true,
    says: (it) =>
      `Install hooks were skipped as in a restore, although no child or claim was restored: ${it.hooks}. ` +
      `If the instance is an empty copy, run them: ${it.command}`,
  },
  ChildDiffers: { rises: true, says: (it) => `${nameOf(it)}: ${it.message}` },
  ReplicasKept: {
    rises: true,
    says: ({ child, replicas, rendered, claims }) =>
      `${nameOf({ child })} keeps its ${replicas} replicas, because at ${rendered} its retention policy would delete the claim ${claims}. ` +
      `Only if that data may be lost, run ${remedy("ScaleDown", `${child.name} -n ${child.namespace} --replicas ${rendered}`)}`,
  },
  OldTemplate: {
    rises: true,
    says: (it) => `${nameOf(it)}: ${it.old} of ${it.all} pods keep the old template ${it.why}`,
  },
  ChartPostponed: {
    says: () => "Helm now renders the chart differently, which waits for the next revision or an edit of the spec",
  },
  Unwanted: {
    rises: true,
    says: (it) => {
      if (it.holdsData) return `${nameOf(it)} (it holds data and stays until you delete it: ${it.holdsData})`;
      return it.mayHoldData ? `${nameOf(it)} (it may hold data and stays: ${it.mayHoldData})` : nameOf(it);
    },
    lists: after("No longer wanted:"),
  },
  ClaimLeftBehind: {
    rises: true,
    says: nameOf,
    lists: after("Left behind with their data, until you delete them:"),
  },
  ClaimUnmounted: { rises: true, says: nameOf, lists: after("No longer mounted, and left with their data:") },
  Unreachable: {
    rises: true,
    says: nameOf,
    lists: after("Left behind, because their resource is no longer in `creates`:"),
  },
  NamespaceOutlives: {
    says: (it) => `If this instance is deleted, ${nameOf(it)} stays without ${it.guards}`,
  },
  NamespaceLeftBehind: {
    rises: true,
    says: (it) => `${nameOf(it)} is left behind, without any quota or policy of this instance`,
  },
  RightLost: { says: () => "It worked until its kind lost a right, so a release watches it like a ready instance" },
  Unwatched: { says: () => "" },
  Kept: { onlyIfReady: true, says: nameOf, lists: after("Marked to be kept:") },
  StalePods: {
    onlyIfReady: true,
    rises: true,
    says: ({ child, sources, strategy, reverted }) =>
      (reverted === undefined
        ? `The pods of ${nameOf({ child })} keep the old values of ${sources}, unless they reload mounted files. `
        : `A pod of ${nameOf({ child })} keeps values of ${reverted} that were taken back, unless it reloads mounted files. `) +
      describeRestart(child, strategy) +
      (strategy === "" ? `, or have the kind annotate it with ${RESTART_ON_CONFIG_CHANGE}: "true"` : ""),
  },
};

export function findingOnlyInforms({ reason }: Finding): boolean {
  return (findingRows[reason].stalls ?? findingRows[reason].waits) === undefined;
}

/** Words findings in the order of the table. */
export function sentencesOfFindings(findings: Findings): readonly string[] {
  if (findings.length === 0) return [];
  return Object.entries<Row<never>>(findingRows).flatMap(([reason, { says, lists }]) => {
    const items = findings.flatMap((each) => (each.reason === reason ? says(each as never) : [])); // it has this row's facts
    return lists && items.length > 0 ? lists(items) : [...new Set(items)].filter(Boolean).slice(0, 5);
  });
}

/** The finding for an outcome that is worded already, such as that of a failed render. */
export function findingOfOutcome({ state, reason, message }: ReconcileOutcome): Finding {
  if (reason === "Waiting") return { reason: state === "stalled" ? "ChildFailed" : reason, message };
  const quoting = ["RenderFailed", "SecretLost", "NotAllowed", "NotOwned", "Deleting"] as const;
  return { reason: quoting.find((each) => each === reason) ?? "ApplyFailed", message };
}
