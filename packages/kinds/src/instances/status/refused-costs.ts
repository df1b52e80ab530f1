/** The words for the consequences that new code may not have, with the ways out. */

import {
  type Consequence,
  deletesClaims,
  imageChangeBetween,
  imageSteps,
  listClaims,
  type Mount,
  shortName,
} from "@slipway/deploy/engine";
import { formatApiVersion, formatObjectKey, type KubernetesObject } from "@slipway/objects";
import { groupBy, keyOf, remedy, shellWord } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { KeptClaim } from "../../guest/amend-children.ts";
import { kubectlArgumentsFor } from "../../record/kubectl-arguments.ts";
import type { PassContext } from "../context.ts";
import { successorVolumesOf } from "./claim-successors.ts";
import {
  abandonSnippet,
  annotateSnippet,
  claimCommands,
  dataPathSnippet,
  keepClaimSnippet,
  keptClaimOf,
  pasteSnippetAdvice,
  type RenderedInstance,
  replacementSnippet,
  unmountCommand,
  unmountSnippet,
} from "./remedies.ts";

export interface RefusedConsequences {
  readonly is: "costs";
  readonly refused: readonly Consequence[];
  /** The wanted mounts of claims that nothing mounts yet. */
  readonly gained: readonly Mount[];
  readonly wanted: readonly KubernetesObject[];
}

type Having<Reason> = Consequence & { readonly reason: Reason };

/** What the advice depends on. With `isParents`, an outer kind's code asks for the change, so a line in this kind's code is no remedy. */
type Setting = RenderedInstance & Pick<RefusedConsequences, "gained"> & { readonly isParents: boolean };

export function describeRefusedConsequences(
  { refused, gained, wanted }: RefusedConsequences,
  { parent, cause }: Pick<PassContext, "parent" | "cause">,
): string {
  const setting = { wanted, gained, instance: parent.object.metadata.name ?? "", isParents: cause.by.has("parent") };
  const having = <Reason extends Consequence["reason"]>(reason: Reason): readonly Having<Reason>[] =>
    refused.filter((each): each is Having<Reason> => each.reason === reason);
  const unmounted = having("ClaimUnmounted");
  // A StatefulSet whose claims are kept or left behind holds no data any more.
  const isSettled = ({ ref }: Consequence): boolean =>
    unmounted.some(({ mount: { workload } }) => keyOf(workload) === formatObjectKey(ref) && !deletesClaims(workload));
  const deleted = having("DataDeleted").filter((each) => !isSettled(each));
  const cutOff = deleted.length > 0 ? [] : having("ServiceCutOff");
  return [
    ...having("NamespaceAbandoned").flatMap((each) => describeAbandoned(each, setting)),
    ...byVolume(unmounted).flatMap((some) => describeUnmounted(some, unmounted, setting)),
    ...byVolume(having("ClaimCovered")).flatMap((some) => describeCovered(some, setting)),
    ...byVolume(having("DataFolderChanged")).flatMap((some) => describeRepointed(some, setting)),
    ...describeDeleted(deleted),
    ...having("ClaimsScaledAway").flatMap((each) => describeScaledAway(each, setting)),
    ...describeIgnored(having("SecretIgnored")),
    ...describeCutOff(cutOff),
  ].join(" ");
}

type OfMounts<Found> = readonly [Found, ...Found[]];

function byVolume<Found extends { readonly mount: Mount }>(found: readonly Found[]): readonly OfMounts<Found>[] {
  return [...groupBy(found, ({ mount: { workload, volume } }) => `${keyOf(workload)} ${volume}`).values()];
}

function describeUnmounted(
  found: OfMounts<Having<"ClaimUnmounted">>,
  all: readonly Having<"ClaimUnmounted">[],
  setting: Setting,
): readonly string[] {
  const [{ mount }] = found;
  const { kind, metadata } = mount.workload;
  const lost = all.map((each) => each.mount);
  const choicesFor = (each: Mount): readonly KeptClaim[] =>
    setting.isParents
      ? []
      : successorVolumesOf(each, lost, setting.gained).flatMap((next) => keptClaimOf(each, next, setting) ?? []);
  const lines = choicesFor(mount).map(keepClaimSnippet);
  const ofWorkload = byVolume(all).flatMap(([each]) =>
    each.mount.workload === mount.workload ? choicesFor(each.mount).slice(0, 1) : [],
  );
  const mark = lines.length === 1 ? replacementSnippet(mount.workload, ofWorkload, setting) : undefined;
  const choice = lines.length > 1 ? "choose the volume that is to have it, and " : "";
  return [
    `the new code would unmount the claim ${namesOf(found)}, which ${kind}/${metadata.name} has at ${mount.paths[0]}.`,
    lines.length > 0
      ? `${leadToKeepClaim(mount, successorVolumesOf(mount, lost, setting.gained), setting)} ${choice}${pasteSnippetAdvice} ${lines.join(" or ")}`
      : `To keep it, ${howToKeep(mount, setting)}.`,
    ...(mark ? [`The StatefulSet then has to be replaced, which interrupts service, so also add: ${mark}`] : []),
    `Only if its data is to be left behind, ${adviseUnmounting(found, setting, lines.length > 0 ? "use" : pasteSnippetAdvice)}`,
  ];
}

/**
 * Begins the advice to keep a claim. Another image may not read the data, or may convert it for good, so keeping the
 * earlier one comes first.
 */
function leadToKeepClaim(mount: Mount, successors: readonly Mount[], setting: Setting): string {
  const [change] = successors.flatMap((next) => imageChangeBetween(mount, next) ?? []);
  if (change === undefined) return "To keep it,";
  const { from, to, step } = change;
  const stays = setting.wanted.some((each) => keyOf(each) === keyOf(mount.workload));
  return [
    `Its data is from ${from}, and ${successors.length > 1 ? "a possible" : "the"} successor runs ${to}, ${step === "unknown" ? "" : "which is "}${imageSteps[step]}.`,
    stays
      ? "To keep it, keep the earlier image unless the new one can read that data, and"
      : `To keep it, ${howToKeep(mount, setting)}. Only if the successor's image can read that data,`,
  ].join(" ");
}

/** Says how to keep a claim that no new volume can take. */
function howToKeep({ workload }: Mount, { wanted, isParents }: Setting): string {
  const mountIt = "go on mounting it under that name";
  if (isParents) return `${mountIt}: keep the value of the spec from which its name comes`;
  if (wanted.some((each) => keyOf(each) === keyOf(workload)))
    return `${mountIt}: give its construct the earlier id or name, or set the chart's values for persistence`;
  return (
    `go on rendering that ${workload.kind}: give its construct the earlier id or name, or switch it on in the chart's values. ` +
    "If the chart has dropped the subchart that had it, import that from the earlier version's folder charts/, where it gets its parent's values, and render it too, with the values that you set for it"
  );
}

function describeCovered(found: OfMounts<Having<"ClaimCovered">>, setting: Setting): readonly string[] {
  const [{ container, path, by }] = found;
  return [
    `the new code would give ${container} the claim ${by} at ${path}, where it has data of the claim ${namesOf(found)}.`,
    `To keep that data in use, leave its claim at ${path} and give the other one a path of its own, for example with the chart's values for persistence.`,
    `Only if the data there is to be left behind, or a hook copies it, ${adviseUnmounting(found, setting, pasteSnippetAdvice)}`,
  ];
}

function describeRepointed(found: OfMounts<Having<"DataFolderChanged">>, setting: Setting): readonly string[] {
  const stray = found.find(({ isOnNoClaim }) => isOnNoClaim);
  const { ref, mount, container, setting: variable, path, to } = stray ?? found[0];
  if (stray !== undefined) {
    return [
      `the new code would have ${variable} of ${container} point at ${to}, which would be on no claim, so new data may be lost with each pod.`,
      `Its data is at ${path}, in the claim ${namesOf(found)}.`,
      `To keep it in use, leave the variable at ${path}, and mount the claim at ${mount.paths.join(" and ")} as before.`,
    ];
  }
  const paths = [...new Set(found.map((each) => each.to))].join();
  const claims = `pvc ${[...new Set(found.map((each) => each.ref.name))].join(" ")} -n ${ref.namespace}`;
  const line = setting.isParents ? undefined : dataPathSnippet(mount, paths, setting);
  const consent = line ? `${pasteSnippetAdvice} ${line}` : `run ${remedy("RepointClaim", claims, shellWord(paths))}.`;
  return [
    path === to
      ? `the new code would no longer mount the same folder of the claim ${namesOf(found)} at ${path}, where ${variable} of ${container} points.`
      : `the new code would point ${variable} of ${container} at ${to}, but its data is at ${path}, in the claim ${namesOf(found)}.`,
    `To keep it in use, leave ${path === to ? "the mount as it is" : `the variable at ${path}`}.`,
    `Only if the data is to be left behind, or something moves it there, ${consent}`,
  ];
}

function namesOf(found: readonly Consequence[]): string {
  return listSome([...new Set(found.map(({ ref }) => ref.name))]);
}

function adviseUnmounting(found: OfMounts<{ readonly mount: Mount }>, setting: Setting, lead: string): string {
  const line = setting.isParents ? undefined : unmountSnippet(found[0].mount, setting);
  return line ? `${lead} ${line}` : `run ${unmountCommand(found.map(({ mount }) => mount))}.`;
}

function describeAbandoned({ ref, claims }: Having<"NamespaceAbandoned">, setting: Setting): readonly string[] {
  const namespace = { apiVersion: "v1", kind: ref.kind, metadata: { name: ref.name } };
  const line = setting.isParents ? undefined : abandonSnippet(namespace, setting);
  const consent = line ? `${pasteSnippetAdvice} ${line}` : `run ${remedy("ReleaseClaim", `namespace ${ref.name}`)}.`;
  const content = claims.length > 0 ? `which holds the claim ${listClaims(claims)}` : "whose claims may not be listed";
  return [
    `the new code would abandon ${shortName(ref)}, ${content}.`,
    `To keep it, go on rendering it under that name. Only if its data is to be left behind, ${consent}`,
  ];
}

function describeDeleted(found: readonly Having<"DataDeleted">[]): readonly string[] {
  if (found.length === 0) return [];
  const commands = found.map(({ ref: { group, version, kind, name, namespace } }) => {
    const metadata = { name, ...(namespace && { namespace }) };
    return remedy(
      "ReleaseChild",
      kubectlArgumentsFor({ apiVersion: formatApiVersion(group, version), kind, metadata }),
    );
  });
  const items = found.map(({ ref, data }) => `${shortName(ref)}, which holds data (${data})`);
  return [
    `the new code would delete ${listSome(items, " and ", 3)}.`,
    `To keep it, go on rendering it under that name. Only if that data may be lost, first run ${commands.join(", and ")}.`,
  ];
}

function describeScaledAway(
  { ref, claims, from, to }: Having<"ClaimsScaledAway">,
  setting: Setting,
): readonly string[] {
  const set = setting.wanted.find((each) => keyOf(each) === formatObjectKey(ref));
  const change =
    from === to ? `change the ordinals of ${shortName(ref)}` : `scale ${shortName(ref)} from ${from} to ${to}`;
  const consent =
    set === undefined || setting.isParents
      ? `run ${claimCommands("ReleaseChild", claims)}.`
      : `${pasteSnippetAdvice} ${annotateSnippet("AllowPrune", set, setting)}`;
  return [
    `the new code would ${change}, and its retention policy would delete the claim ${listClaims(claims)}.`,
    "To keep it, keep the replicas, or set persistentVolumeClaimRetentionPolicy.whenScaled to Retain.",
    `Only if that data may be lost, ${consent}`,
  ];
}

function describeIgnored(found: readonly Having<"SecretIgnored">[]): readonly string[] {
  const calls = [...new Set(found.map(({ key }) => `secret(${JSON.stringify(key)})`))];
  if (calls.length === 0) return [];
  const holders = [...new Set(found.map(({ ref }) => shortName(ref)))];
  const held = `${listSome(holders, " and ", 3)} ${holders.length === 1 ? "has" : "have"}`;
  const [values, them, call] =
    calls.length === 1 ? ["its value", "it", "that call"] : ["their values", "each", "its call"];
  return [
    `the new code still asks for ${listSome(calls, " and ", 5)}, but ${values}, which ${held}, would reach no child.`,
    `To keep ${them}, pass it where it is read now, such as a chart's value of another name.`,
    `Only if this instance no longer needs it, remove ${call} from render, or make it only for the specs that do.`,
  ];
}

function describeCutOff(found: readonly Having<"ServiceCutOff">[]): readonly string[] {
  if (found.length === 0) return [];
  const items = found.map(({ ref, fact }) => `${shortName(ref)}: ${fact}`);
  return [`the new code would cut off ${listSome(items, "; ", 3)}.`, "Make the Service and its pods agree."];
}
