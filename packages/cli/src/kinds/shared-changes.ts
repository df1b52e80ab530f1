/** Finds what changes alike in several children of an instance, so that a plan says it once. */
import type { ChildChange } from "@slipway/kinds/controller";
import { type Difference, formatDifference, objectAt } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";

/** What a plan needs in place of the rows that had these differences. */
interface Folded<Shared> {
  readonly shared: Shared;
  /** The same children, without what is shared. */
  readonly rest: readonly ChildChange[];
}

/** A label that has more values than these among the children is named without them. */
const maxValues = 2;

/** Takes out the labels that change in several places, those of pods included. A selector is never folded. */
export function foldLabels(
  changes: readonly ChildChange[],
): Folded<{ readonly count: number; readonly texts: readonly string[] }> {
  const all = changes.flatMap((child) =>
    child.differences.flatMap((source) => labelsIn(source).map((label) => ({ child, source, label }))),
  );
  const byKey = (some: typeof all) => [...groupBy(some, ({ label }) => `${label.path}: ${label.change}`)];
  const repeated = byKey(all).flatMap(([, some]) => (some.length > 1 ? some : []));
  const sources = new Set(repeated.map(({ source }) => source));
  const countOf = (some: typeof all): number => new Set(some.map(({ child }) => child)).size;
  const count = countOf(repeated);
  const texts = byKey(all.filter(({ source }) => sources.has(source))).flatMap(([key, some]) => {
    const values = [...groupBy(some, ({ label }) => formatDifference(label))];
    const said = values.length > maxValues ? [[`${key}, with ${values.length} values`, some] as const] : values;
    return said.map(([text, those]) => (countOf(those) === count ? text : `${text} (in ${countOf(those)})`));
  });
  return { shared: { count, texts }, rest: without(changes, sources) };
}

/** Each has the label's key as its path. */
function labelsIn(difference: Difference): readonly Difference[] {
  const [isLabel, plain, quoted] = /(?:^|\.)metadata\.labels(?:\.(.*)|\["(.*)"\])?$/.exec(difference.path) ?? [];
  const key = plain ?? quoted;
  if (isLabel === undefined) return [];
  if (key !== undefined) return [{ ...difference, path: key }];
  if (difference.change === "added")
    return Object.entries(objectAt(difference.after)).map(([path, after = null]) => ({ ...difference, path, after }));
  if (difference.change !== "removed") return [];
  return Object.entries(objectAt(difference.before)).map(([path, before = null]) => ({ ...difference, path, before }));
}

interface Alike {
  readonly children: readonly ChildChange[];
  readonly differences: readonly Difference[];
}

/** Takes out the differences that several children have, wherever that saves more than the line for their names. */
export function foldDifferences(changes: readonly ChildChange[]): Folded<readonly Alike[]> {
  const all = changes.flatMap((child, index) =>
    child.action === "generate" ? [] : child.differences.map((difference) => ({ child, index, difference })),
  );
  const same = [...groupBy(all, ({ difference }) => formatDifference(difference)).values()];
  const sets = [...groupBy(same, (some) => some.map(({ index }) => index).join()).values()].filter(
    (set) => (set[0].length - 1) * set.length > 1,
  );
  return {
    shared: sets.map((set) => ({
      children: set[0].map(({ child }) => child),
      differences: set.map(([{ difference }]) => difference),
    })),
    rest: without(changes, new Set(sets.flat(2).map(({ difference }) => difference))),
  };
}

function without(changes: readonly ChildChange[], folded: ReadonlySet<Difference>): readonly ChildChange[] {
  return changes.map((change) => ({ ...change, differences: change.differences.filter((each) => !folded.has(each)) }));
}
