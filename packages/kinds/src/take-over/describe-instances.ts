/** What a plan says about the instances of a take-over, beside the changes to their children. */
import { shortName } from "@slipway/deploy/engine";
import { byCodeUnit, formatReference, type ObjectRef, objectsAt, textAt } from "@slipway/objects";
import { foldTexts, groupBy, shellWord } from "@slipway/objects/facts";
import { countInstances, listSome } from "../definition/names.ts";
import { isEditedSinceAdopted } from "../record/adopted-generation.ts";
import { kroFinalizer, kroParentKindOf } from "./kro.ts";
import type { InstanceTakeOver } from "./plan-instance.ts";

/** Sentences by their topics, which are also the keys of `-o json`. */
export type TakeOverFacts = Readonly<Record<string, readonly string[]>>;

/** The finalizers that Kubernetes or the controller removes. */
const attended = /^(?:orphan$|foregroundDeletion$|slipway\/)/;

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
    taken: [`the CRD, ${countInstances(all.length)} and ${children} ${children === 1 ? "child" : "children"}`],
    edited: naming(({ state }) => state === "edited", "the kind will apply the last edit, even if that restarts pods"),
    new: naming(({ state }) => state === "ordered", "no child was found, so the kind installs it"),
    deleted: [
      ...naming(({ state }) => state === "deleted", "it is being deleted, and its children go with it"),
      ...naming(
        ({ state, hookEvents }) => state === "deleted" && hookEvents.some((event) => event.endsWith("-delete")),
        "the kind's delete hooks do not run",
      ),
    ],
    leftAlone: counting((each) =>
      each.left.map(({ ref, isOwned }) => `${nameOf(ref, each)} ${whyLeft(each, isOwned)}`),
    ),
    kept: counting((each) =>
      each.taken.flatMap(({ ref, isKept }) => (isKept ? `${nameOf(ref, each)} will outlive its instance` : [])),
    ),
    nested: counting(({ instance }) => {
      const outer =
        kroParentKindOf(instance) ?? instance.metadata.ownerReferences?.find(({ controller }) => controller);
      return outer
        ? [`${outer.kind} nests this kind, and would change its children at once if it reads a status that is lost`]
        : [];
    }),
    // The rows of a plan leave out the instances that do not change.
    warnings: counting(({ preview: { changes, warnings = [] } }) => (changes.length === 0 ? warnings : [])),
    finalizers: describeFinalizers(all, finalizers),
  };
}

function whyLeft({ state, isWhole }: InstanceTakeOver, isOwned: boolean): string {
  if (!isWhole && state !== "deleted") return "is not rendered so far, and is taken once it is";
  const fact = isOwned ? "is not rendered, and is still deleted with its instance" : "is not rendered";
  return state === "edited" ? `${fact}; if the edit has dropped it, delete it yourself` : fact;
}

function describeFinalizers(all: readonly InstanceTakeOver[], removed: readonly string[]): readonly string[] {
  const present = all
    .flatMap(({ instance }) => instance.metadata.finalizers ?? [])
    .filter((name) => !attended.test(name));
  return [...groupBy(present, (name) => name)].map(([name, { length }]) =>
    removed.includes(name)
      ? `${name} is removed from ${countInstances(length)}`
      : `${name} stays on ${countInstances(length)}, whose deletion waits for it. If it is the old controller's, and you can do without its clean-up, pass --remove-finalizer ${shellWord(name)} to the run that takes the kind over`,
  );
}

/** The conditions that somebody may wait for, and that the controller does not write. */
export function describeLostConditions(all: readonly InstanceTakeOver[]): readonly string[] {
  const types = new Set(
    all.flatMap(({ instance }) => objectsAt(instance, "status", "conditions").map((each) => textAt(each, "type"))),
  );
  const lost = [...types].filter((type) => !["Ready", "Reconciling", "Stalled"].includes(type)).sort(byCodeUnit);
  return lost.length === 0 ? [] : [`conditions: ${listSome(lost)}`];
}

/** Refuses what looks like a typing mistake, because no later run can remove a finalizer. An interrupted one may have removed all. */
export function findMistypedFinalizer(all: readonly InstanceTakeOver[], named: readonly string[]): readonly string[] {
  const present = new Set(all.flatMap(({ instance }) => instance.metadata.finalizers ?? []));
  const staying = [...present].filter((name) => name !== kroFinalizer && !attended.test(name));
  const hasBegun = all.some(({ instance }) => isEditedSinceAdopted(instance) !== undefined);
  if (hasBegun || named.length === 0 || staying.length === 0 || named.some((name) => present.has(name))) return [];
  return [
    `no instance has the finalizer ${named.join(" or ")}. Give --remove-finalizer one that they have: ${listSome(staying)}`,
  ];
}
