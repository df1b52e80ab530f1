/** Finds the children that a render has dropped only because `list` returns something else. They are pruned at once. */

import { type Compiled, groupOf, type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import { hashOf } from "../../definition/hash.ts";
import type { Revision } from "../../definition/revision.ts";
import { isWantedBy } from "../../record/children.ts";
import { metadataForRender } from "../../render/instance-metadata.ts";
import type { ReadRecord } from "../../render/read-record.ts";
import { RenderFailure } from "../../render/render-failure.ts";
import { type ResolvedRender, type ResolverOptions, resolveRender } from "../../render/resolver.ts";
import type { RecentLists } from "../cache/recent-lists.ts";
import type { AppliedReads, ChangedReads } from "./applied-reads.ts";
import type { RenderRequest } from "./render-request.ts";

interface Comparison extends RenderRequest {
  readonly changed: ChangedReads;
}

/**
 * Returns the uids of the children that a changed list has dropped. If more than lists has changed, a render with the
 * earlier lists tells which they are.
 */
export async function findUnlistedChildren(
  comparison: Comparison,
  { children, reads, fetched, known }: ResolvedRender,
  options: ResolverOptions,
  recent: RecentLists,
): Promise<AppliedReads["unlisted"]> {
  const { parent, applied, changed } = comparison;
  const lists = fetched.filter(({ question }) => question.sort === "list");
  if (lists.length === 0) return undefined;
  const isWanted = isAmong(children, parent.object);
  const dropped = known.observed.filter((live) => !isWanted(live));
  let wasRendered = (_: KubernetesObject): boolean => false;
  if (differsOnlyInLists(comparison, reads)) {
    wasRendered = (live) => isWantedBy(parent.object, live);
  } else if (dropped.length > 0 && changed?.has("list")) {
    const earlier = applied?.reads.flatMap((read) => recent.get(read) ?? []) ?? [];
    try {
      const repeated = await resolveRender(options, known.secrets, [...earlier, ...fetched]);
      wasRendered = isAmong(repeated.children, parent.object);
    } catch (error) {
      if (!(error instanceof RenderFailure)) throw error;
    }
  }
  for (const list of lists) recent.add(list);
  const unlisted = dropped.filter((live) => wasRendered(live) || applied?.unlisted?.has(live.metadata.uid));
  return unlisted.length === 0 ? undefined : new Set(unlisted.map(({ metadata }) => metadata.uid));
}

function differsOnlyInLists({ parent: { object }, revision, changed }: Comparison, reads: ReadRecord): boolean {
  const reconciled = objectAt(object, "status", "reconciled");
  if (changed === undefined) return digestOfNonListInput(object, revision, reads) === textAt(reconciled, "otherInput");
  const isSameSpec = reconciled.generation === object.metadata.generation && reconciled.revision === revision.name;
  return isSameSpec && changed.size === 1 && changed.has("list");
}

/** The sorts of reads that the stored form of `otherInput` accounts for. */
const storedSorts: ReadonlySet<string> = new Set(["labels", "annotations", "secret", "lookup", "list", "chart"]);

/**
 * A hash of a render's input apart from its lists, which the status keeps for a controller that has no record yet. There is
 * none if the render has no list, or has read something that the hash does not cover.
 */
export function digestOfNonListInput(
  instance: KubernetesObject,
  revision: Revision,
  reads: ReadRecord,
): string | undefined {
  const sorts = reads.map(({ question }) => question.sort);
  if (!sorts.includes("list") || sorts.some((sort) => !storedSorts.has(sort))) return undefined;
  const lookups = reads.flatMap(({ question: { sort, ...call }, digest }) =>
    sort === "lookup" ? [[call, [digest || null]]] : [],
  );
  const input = [instance.metadata.generation, revision.name, metadataForRender(instance), JSON.stringify(lookups)];
  return hashOf(JSON.stringify(input));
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
