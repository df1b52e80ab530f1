/** Finds the children that a render has dropped only because `list` returns something else. They are pruned at once. */

import { type ChildRecord, isManagedBy, type Parent, refOfChild } from "@slipway/deploy/reconcile";
import { type Compiled, formatObjectKey, groupOf, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { hashOf } from "../../../definition/hash.ts";
import type { Revision } from "../../../definition/revision.ts";
import { metadataForRender } from "../../../render/instance-metadata.ts";
import type { Answer } from "../../../render/renderer.ts";

/** What is known about the lists of one complete render. */
export interface Listing {
  /** The answers to `list`. */
  readonly lists: readonly Answer[];
  /** The uids of the children that a change of these has dropped, now or earlier. */
  readonly unlisted: ReadonlySet<string | undefined>;
  /** A hash of the rest of the input, which the status keeps for the next controller. Absent if children were observed. */
  readonly otherInput: string | undefined;
}

interface Request {
  readonly parent: Parent;
  readonly revision: Revision;
  readonly cached: readonly KubernetesObject[];
  readonly previous?: Listing | undefined;
}

interface Render {
  readonly children: readonly Compiled[];
  readonly answers: readonly Answer[];
  readonly observes: boolean;
}

/** @param renderWith renders the same input with these answers, and returns no children if that fails */
export async function findUnlisted(
  { parent, cached, revision, previous }: Request,
  { children, answers, observes }: Render,
  renderWith: (answers: readonly Answer[]) => Promise<readonly Compiled[]>,
): Promise<Listing | undefined> {
  const { object: instance } = parent;
  const lists = answers.filter(({ items }) => items !== undefined);
  if (lists.length === 0) return undefined;
  const lookups = answers.filter(({ items }) => items === undefined);
  const input = [instance.metadata.generation, revision.name, metadataForRender(instance), versionsOf(lookups)];
  const otherInput = observes ? undefined : hashOf(JSON.stringify(input));

  const isWanted = isAmong(children, instance);
  const dropped = cached.filter((live) => isManagedBy(parent, live) && !isWanted(live));
  let wasRendered = (_: KubernetesObject): boolean => false;
  if (previous === undefined) {
    // The previous lists are lost. If all else is the same, only they can have made the difference.
    if (otherInput === textAt(instance, "status", "reconciled", "otherInput")) wasRendered = isRecordedIn(instance);
  } else if (dropped.length > 0 && versionsOf(previous.lists) !== versionsOf(lists)) {
    wasRendered = isAmong(await renderWith([...previous.lists, ...answers]), instance);
  }
  const unlisted = dropped.filter((live) => wasRendered(live) || previous?.unlisted.has(live.metadata.uid));
  return { lists, unlisted: new Set(unlisted.map(({ metadata }) => metadata.uid)), otherInput };
}

function versionsOf(answers: readonly Answer[]): string {
  return JSON.stringify(
    answers.map(({ object, items = [object], ...call }) => [call, items.map((each) => each?.metadata.resourceVersion)]),
  );
}

function isAmong(children: readonly Compiled[], instance: KubernetesObject): (live: KubernetesObject) => boolean {
  const keys = new Set(
    children.flatMap(({ value }) => {
      const object = value.toJSON();
      const [group, kind] = [groupOf(textAt(object, "apiVersion")), textAt(object, "kind")];
      const own = textAt(object, "metadata", "namespace") || (instance.metadata.namespace ?? "");
      // A cluster-scoped child loses the namespace that it was rendered with.
      return [own, ""].map((namespace) => [group, kind, namespace, textAt(object, "metadata", "name")].join("/"));
    }),
  );
  return ({ apiVersion, kind, metadata: { namespace = "", name } }) =>
    keys.has([groupOf(apiVersion), kind, namespace, name].join("/"));
}

/** Whether the last pass still wanted a child. */
function isRecordedIn(instance: KubernetesObject): (live: KubernetesObject) => boolean {
  const records = objectsAt(instance, "status", "children") as readonly ChildRecord[]; // only this controller writes them
  const keys = new Set(records.flatMap((each) => (each.prune === undefined ? formatObjectKey(refOfChild(each)) : [])));
  return (live) => keys.has(formatObjectKey(refOf(live)));
}
