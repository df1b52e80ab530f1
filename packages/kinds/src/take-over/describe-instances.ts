/** What a plan says about the instances of a take-over, beside the changes to their children. */
import { shortName } from "@slipway/deploy/engine";
import { formatReference, type ObjectRef, objectsAt, textAt } from "@slipway/objects";
import { foldTexts, groupBy, shellWord } from "@slipway/objects/facts";
import { countInstances, listSome } from "../definition/names.ts";
import { suspendAnnotation } from "./kro.ts";
import type { InstanceTakeOver } from "./plan-instance.ts";

/** Lines by their headings. */
export type TakeOverFacts = Readonly<Record<string, readonly string[]>>;

/** The finalizers that Kubernetes itself removes. */
const ownOfKubernetes = /^(?:orphan|foregroundDeletion)$/;

export function describeInstances(all: readonly InstanceTakeOver[], finalizers: readonly string[]): TakeOverFacts {
  const naming = (isMeant: (each: InstanceTakeOver) => boolean, words: string): readonly string[] => {
    const names = all.filter(isMeant).map(({ preview }) => preview.instance);
    return names.length === 0 ? [] : [`${names.join(", ")}: ${words}`];
  };
  const counting = (textsOf: (each: InstanceTakeOver) => readonly string[]): readonly string[] =>
    foldTexts(all.flatMap((each) => textsOf(each).map((text) => ({ instance: each.preview.instance, text })))).map(
      ({ text, items }) => `${text} (${items.length === 1 ? items[0]?.instance : countInstances(items.length)})`,
    );
  const nameOf = (ref: ObjectRef, { instance }: InstanceTakeOver): string =>
    ref.namespace === instance.metadata.namespace ? shortName(ref) : formatReference(ref);
  const children = all.flatMap(({ taken }) => taken).length;
  return {
    Taken: [`the CRD, ${countInstances(all.length)} and ${children} ${children === 1 ? "child" : "children"}`],
    Edited: naming(
      ({ state }) => state === "edited",
      "the old controller has not applied the last edit, and the kind will",
    ),
    New: naming(({ state }) => state === "ordered", "no child was found, so the kind installs it"),
    Deleted: [
      ...naming(({ state }) => state === "deleted", "it is being deleted, and its children go with it"),
      ...naming(
        ({ state, hookEvents }) => state === "deleted" && hookEvents.some((event) => event.endsWith("-delete")),
        "the kind's delete hooks do not run",
      ),
    ],
    Suspended: naming(
      ({ instance: { metadata } }) => suspendAnnotation in { ...metadata.labels, ...metadata.annotations },
      `${suspendAnnotation} will have no effect; the annotation slipway/paused pauses an instance`,
    ),
    "Left alone": counting((each) =>
      each.left.map(
        (ref) => `${nameOf(ref, each)} is not rendered${each.isWhole ? "" : " so far, and is taken once it is"}`,
      ),
    ),
    Kept: counting((each) =>
      each.taken.flatMap(({ ref, isKept }) => (isKept ? `${nameOf(ref, each)} will outlive its instance` : [])),
    ),
    Finalizers: describeFinalizers(all, finalizers),
  };
}

function describeFinalizers(all: readonly InstanceTakeOver[], removed: readonly string[]): readonly string[] {
  const present = all
    .flatMap(({ instance }) => instance.metadata.finalizers ?? [])
    .filter((name) => !ownOfKubernetes.test(name));
  return [...groupBy(present, (name) => name)].map(([name, { length }]) =>
    removed.includes(name)
      ? `${name} is removed from ${countInstances(length)}`
      : `${name} stays on ${countInstances(length)}, whose deletion waits for it. If it is the old controller's, and you can do without its clean-up, pass --remove-finalizer ${shellWord(name)}`,
  );
}

/** The conditions that somebody may wait for, and that the controller does not write. */
export function describeLostConditions(all: readonly InstanceTakeOver[]): readonly string[] {
  const types = new Set(
    all.flatMap(({ instance }) => objectsAt(instance, "status", "conditions").map((each) => textAt(each, "type"))),
  );
  const lost = [...types].filter((type) => !["Ready", "Reconciling", "Stalled"].includes(type)).sort();
  return lost.length === 0 ? [] : [`conditions: ${listSome(lost)}`];
}
