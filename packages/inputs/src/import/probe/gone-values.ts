/** Finds the values that changed the output of a chart's earlier version, and change nothing in the next. */
import { isJsonArray, isJsonObject, type JsonValue, jsonEquals, memberAt } from "@slipway/objects";
import type { ChartValues } from "../chart-values.ts";
import { placeOf } from "./outline.ts";
import { type Effect, MARK, type Prober } from "./prober.ts";
import { type Leaf, leavesOf, type Setting } from "./value-paths.ts";

export interface GoneValue {
  readonly path: string;
  /** Whether `--values` sets it. */
  readonly isGiven: boolean;
  /** What it changed in the earlier version. */
  readonly places: readonly string[];
  /** Whether a template of the next version still names it. */
  readonly isMentioned: boolean;
  /** `idle` changed nothing in either version, `refused` fails the next one's render, and `unknown` could not be tried. */
  readonly verdict: "gone" | "idle" | "refused" | "unknown";
}

export async function findGoneValues(before: Prober, after: Prober): Promise<GoneValue[]> {
  const mentioned = new Set(after.chart.read);
  const undeclared = before.leaves.filter(
    (leaf) =>
      !declares(after.chart, leaf) &&
      (declares(before.chart, leaf) || before.isGiven(leaf) || !mentioned.has(leaf.path)),
  );
  const now = await tryValues(after, undeclared);
  const candidates = undeclared.filter((leaf) => typeof now.get(leaf) !== "object");
  const earlier = await tryValues(before, candidates);
  const verdictOf = (leaf: Leaf): GoneValue["verdict"] => {
    const [old, next] = [earlier.get(leaf), now.get(leaf)];
    if (next === "fails" && old !== "fails") return "refused";
    return typeof old === "string" || next !== undefined ? "unknown" : old === undefined ? "idle" : "gone";
  };
  const ordered = candidates.toSorted((a, b) => Number(before.isGiven(b)) - Number(before.isGiven(a)));
  return ordered.map((leaf) => ({
    path: leaf.path,
    isGiven: before.isGiven(leaf),
    places: placesOf(earlier.get(leaf)),
    isMentioned: mentioned.has(leaf.path),
    verdict: verdictOf(leaf),
  }));
}

/** An object that comes or goes as a whole is one place. The path of a field ends where a mark has named a key or an item. */
function placesOf(effect: Effect | undefined): string[] {
  const changes = typeof effect === "object" ? effect : [];
  const whole = changes.flatMap(({ object, field }) => (field === "" ? object : []));
  const places = changes.map((each) => (whole.includes(each.object) ? each.object : placeOf(each)));
  const marked = new RegExp(`(?:\\[[^\\]]*|\\.[^.[ ]*)${MARK}.*`);
  return [
    ...new Set(
      places.map((place) =>
        place
          .replace(/zq\d+qz/gi, MARK)
          .replace(marked, "")
          .replaceAll(MARK, "*"),
      ),
    ),
  ];
}

/** The subcharts that were switched off, and of whose values the next version lacks some. */
export function skippedSubcharts(before: Prober, after: Prober): string[] {
  const lost = leavesOf(before.chart, {}).filter(
    (leaf) => leaf.value !== undefined && before.isLeftOut(leaf) && !declares(after.chart, leaf),
  );
  return before.switchedOff.filter((key) => lost.some(({ path }) => path.startsWith(`${key}.`)));
}

/** A mark is not enough for a value that is only tested or compared, so such a one gets further contents. */
async function tryValues(prober: Prober, leaves: readonly Leaf[]): Promise<Map<Leaf, Effect>> {
  const found = new Map<Leaf, Effect>();
  const present = new Map(prober.leaves.map(({ path, value }) => [path, value]));
  const marked = prober.marked(leaves);
  for (const vary of [undefined, ownContent, otherContent]) {
    const settings = marked.flatMap((setting): Setting[] => {
      if (typeof found.get(setting.leaf) === "object") return [];
      const varied = vary === undefined ? setting : vary(setting, found.get(setting.leaf) === "fails");
      return varied === undefined || jsonEquals(varied.content, present.get(setting.leaf.path)) ? [] : [varied];
    });
    const effects = await prober.effectsOf(settings, "all");
    for (const setting of settings) {
      const effect = effects.get(setting);
      // Only the first failure is kept, and not even that if a content of another type has been accepted.
      if (effect === undefined && vary === otherContent && setting.mark !== undefined) found.delete(setting.leaf);
      if (typeof effect === "object" || (effect !== undefined && vary !== otherContent))
        found.set(setting.leaf, effect);
    }
  }
  return found;
}

/** What the earlier version had, which the next one lacks unless it is given. A switch that was off may now be on by default. */
function ownContent({ leaf }: Setting): Setting | undefined {
  return isEmpty(leaf.value) && leaf.value !== false ? undefined : { leaf, content: leaf.value ?? null };
}

/** An empty text or zero, or another type where the mark's type was a guess. */
function otherContent({ leaf, mark }: Setting, hasFailed: boolean): Setting | undefined {
  if (mark === undefined) return undefined;
  if (!isEmpty(leaf.value)) {
    const content = typeof leaf.value === "string" ? "" : typeof leaf.value === "number" ? 0 : undefined;
    return content === undefined ? undefined : { leaf, content };
  }
  return hasFailed ? { leaf, content: isJsonObject(leaf.value) ? [{ name: mark }] : [mark], mark } : undefined;
}

function isEmpty(value: JsonValue | undefined): boolean {
  return isJsonArray(value) || isJsonObject(value) ? Object.keys(value).length === 0 : !value;
}

function keysOf({ steps }: Leaf): string[] {
  return steps.map(String);
}

function declares(chart: ChartValues, leaf: Leaf): boolean {
  const inSchema = ({ schema, subcharts }: ChartValues, keys: readonly string[]): boolean => {
    const inner = subcharts.get(keys[0] ?? "");
    const isOwn = memberAt(schema, ...keys.flatMap((key) => ["properties", key])) !== undefined;
    return isOwn || (inner !== undefined && inSchema(inner, keys.slice(1)));
  };
  return memberAt(chart.defaults, ...keysOf(leaf)) !== undefined || inSchema(chart, keysOf(leaf));
}
