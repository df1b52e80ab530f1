/** Which new revisions were published together, and when all of them have arrived. */

import { definitionStatusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { publicationOf } from "../../definition/publication.ts";
import { canShareTree, isArriving, type Kind } from "../stored/kind.ts";
import { nameOfDefinition, nests, reachable } from "../stored/links.ts";

export type ArrivalWait =
  /** A listed definition does not state the listed digest yet. */
  | { readonly for: "definition"; readonly missing: KindDefinition }
  /** A listed definition is refused. */
  | { readonly for: "halt"; readonly by: Kind; readonly state: "refused" }
  /** A kind removes a field that its parents' release has to unset first. */
  | { readonly for: "retiring"; readonly kind: Kind }
  /** Nobody has said what belongs to a revision, so others get five seconds to follow. */
  | { readonly for: "gathering" };

/** The digests that the publisher has listed for a revision that has not begun. An unchanged digest says nothing about new code. */
function listOf({ definition, state }: Kind): Readonly<Record<string, string>> | undefined {
  const stated = state.isArriving ? publicationOf(definition) : undefined;
  return stated?.digest === state.digest ? undefined : stated?.with;
}

function lists(kind: Kind, definition: KindDefinition): boolean {
  const listed = listOf(kind)?.[nameOfDefinition(definition)];
  return listed !== undefined && listed === publicationOf(definition)?.digest;
}

/** A definition that one of these lists, and that states another digest. */
export function findMissingDefinition(
  listing: readonly KindDefinition[],
  all: readonly KindDefinition[],
): KindDefinition | undefined {
  const listed = listing.flatMap((each) => Object.entries(publicationOf(each)?.with ?? {}));
  return all.find((other) =>
    listed.some(([name, digest]) => name === nameOfDefinition(other) && digest !== publicationOf(other)?.digest),
  );
}

/**
 * Whether the new code of a stored definition must not replace its revision yet: trees are taking that with other kinds, and would
 * keep half of their release until the rest of the next one has arrived.
 */
export function arrivesTooEarly(definition: KindDefinition, all: readonly KindDefinition[]): boolean {
  const { turn, digest } = definitionStatusOf(definition).rollout?.release ?? {};
  if (turn?.sinceMs === undefined || turn.target.length === 1 || publicationOf(definition)?.digest === digest)
    return false;
  const isNew = (each: KindDefinition): boolean =>
    publicationOf(each)?.digest !== definitionStatusOf(each).rollout?.release?.digest;
  const together = reachable(definition, (from) =>
    all.filter((each) => publicationOf(from)?.with[nameOfDefinition(each)] && isNew(each)),
  );
  return findMissingDefinition(together, all) !== undefined;
}

/** Whether an undo has come before the rest of the revision's release, which it halts all the same. */
export function isUndoneEarly(kind: Kind): boolean {
  return kind.isWithdrawn && listOf(kind) !== undefined;
}

export function arePublishedTogether(a: Kind, b: Kind, all: readonly Kind[]): boolean {
  if (!isArriving(a) || !canShareTree(a, b, all)) return false;
  if (listOf(a) === undefined) return isArriving(b) && listOf(b) === undefined;
  return (isArriving(b) || isUndoneEarly(b)) && lists(a, b.definition);
}

/**
 * A schema changes for all instances at once. So a release that retires a field is two: first the kinds that set the field, and then
 * the rest. Returns the kind with that field, if `kind` belongs to the rest.
 */
export function findKindsRetiringFields(kind: Kind, all: readonly Kind[]): Kind | undefined {
  const retiring = isArriving(kind) ? all.filter(({ refusal }) => refusal === "field") : [];
  if (retiring.includes(kind) || unsetsFieldOf(retiring, kind)) return undefined;
  return retiring.find(
    (inner) =>
      kind.state.retiring === inner.name ||
      lists(kind, inner.definition) ||
      all.some((parent) => nests(parent.definition, inner.definition) && arePublishedTogether(kind, parent, all)),
  );
}

/**
 * What keeps a release from beginning.
 *
 * @param definitions all of the cluster, because a listed kind may be linked only by the definition that is still on its way
 */
export function findArrivalWait(
  release: readonly Kind[],
  all: readonly Kind[],
  definitions: readonly KindDefinition[],
): ArrivalWait | undefined {
  const arriving = release.filter(isArriving);
  const [retiring] = arriving.flatMap((each) => findKindsRetiringFields(each, all) ?? []);
  if (retiring !== undefined) return { for: "retiring", kind: retiring };
  if (arriving.some(({ isSaved }) => isSaved)) return undefined;

  const refused = all.find(
    (other) => other.refusal === "other" && arriving.some((each) => lists(each, other.definition)),
  );
  if (refused !== undefined) return { for: "halt", by: refused, state: "refused" };

  const announced = arriving.flatMap((each) => (listOf(each) === undefined ? [] : [each.definition]));
  const missing = findMissingDefinition(announced, definitions);
  if (missing && !release.some(({ state }) => state.isForced)) return { for: "definition", missing };

  // Without this wait, a release would begin without a listed revision that has yet to be accepted.
  const isListedEarly = ({ refusal, definition }: Kind): boolean =>
    refusal === "early" && arriving.some((each) => lists(each, definition));
  if (all.some(isListedEarly)) return { for: "gathering" };

  // While a sync is still delivering linked kinds, the next of them may belong to this release.
  const unlisted = all.filter((each) => isArriving(each) && listOf(each) === undefined);
  const isOpen = arriving.some((each) => unlisted.includes(each)) && unlisted.some(({ isRecent }) => isRecent);
  // Without this exception, even a fix would wait five seconds although no kind is left that could follow.
  const mayGrow = arriving.length < all.length;
  return isOpen && mayGrow ? { for: "gathering" } : undefined;
}

/** Whether `kind` has to go out before the `retiring` kinds, because its instances may set the fields that those remove. */
export function unsetsFieldOf(retiring: readonly Kind[], kind: Kind): boolean {
  return retiring.some((each) => nests(kind.definition, each.definition));
}
