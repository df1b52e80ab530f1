/** What will matter when the next version of a chart takes the place of the one that was imported. */
import { diffObjects, type JsonObject, type KubernetesObject, objectAt, objectsAt, textAt } from "@slipway/objects";
import { formatValues, gainedRights, groupBy, immutableDifferences, isHook } from "@slipway/objects/facts";
import { resourceOf, rulesFor } from "./chart-advice.ts";
import { byName } from "./chart-trial.ts";
import { findGoneSubcharts } from "./probe/gone-subcharts.ts";
import { findGoneValues, type GoneValue, skippedSubcharts } from "./probe/gone-values.ts";
import { nameOf } from "./probe/outline.ts";
import type { Prober } from "./probe/prober.ts";

type Objects = ReadonlyMap<string, KubernetesObject>;

const maxLines = 20;
const lineLength = 110;

interface Upgrade {
  readonly lines: readonly string[];
  /** Whether every value could be judged. */
  readonly isComplete: boolean;
}

export async function describeUpgrade(before: Prober, after: Prober): Promise<Upgrade> {
  const subcharts = findGoneSubcharts(before, after);
  const isImplied = ({ path, isGiven }: GoneValue): boolean =>
    !isGiven && subcharts.some((each) => path.replace(/^global\./, "").startsWith(`${each.path}.`));
  const values = (await findGoneValues(before, after)).filter((each) => !isImplied(each));
  const objects = Object.entries(compareObjects(byName(before.output), byName(after.output)));
  const listed = (verdict: GoneValue["verdict"]): string[] =>
    listValues(foldIdle(values.filter((each) => each.verdict === verdict)));
  const skipped = skippedSubcharts(before, after);
  const topics = [
    [
      "Subcharts that are gone, with their values",
      subcharts.map((each) => `${each.path}, which made ${each.objects.map(nameOf).join(", ")}`),
    ],
    ["Values that are gone", listed("gone")],
    ["Undeclared values with which the new version does not render", listed("refused")],
    ...objects,
    ["Not judged, because these undeclared values change nothing in either trial render", listed("idle")],
    ["Not judged, because these undeclared values could not be tried", listed("unknown")],
    ["Not judged, because these subcharts are switched off", skipped.length > 0 ? [skipped.join(", ")] : []],
  ] as const;
  const lines = topics.flatMap(([topic, facts]) =>
    facts.length === 0 ? [] : [`  ${topic}:`, ...facts.map((fact) => `    ${fact}`)],
  );
  const [from, to] = [before, after].map(({ chart }) => chart.metadata.version);
  return {
    lines:
      lines.length === 0
        ? [`From ${from} to ${to}, the trial renders show nothing that stands in the way.`]
        : [`From ${from} to ${to}:`, ...lines],
    isComplete: skipped.length === 0 && values.every(({ verdict }) => verdict !== "idle"),
  };
}

/** The parts of a chart that are switched off may have hundreds of values. */
function foldIdle(values: readonly GoneValue[]): readonly GoneValue[] {
  if (values.length <= maxLines) return values;
  const rootOf = ({ verdict, isGiven, path }: GoneValue): string =>
    verdict === "idle" && !isGiven ? path.replace(/\..*/, "") : path;
  return [...groupBy(values, rootOf)].flatMap(([root, alike]) =>
    alike.length <= 3 ? alike : { ...alike[0], path: `${alike.length} values below ${root}` },
  );
}

/** All are listed. Those about which there is no more to say share their lines. */
function listValues(values: readonly GoneValue[]): string[] {
  const [noted, plain]: [string[], string[]] = [[], []];
  for (const { path, isGiven, places, isMentioned, verdict } of values) {
    const notes = [
      isGiven ? ", which you set" : "",
      places.length === 0 ? "" : `; it changed ${places.join(", ")}`,
      isMentioned && verdict === "gone" ? "; a template still names it, so it may count with other values" : "",
    ].join("");
    const last = plain.at(-1);
    if (notes !== "") noted.push(path + notes);
    else if (last === undefined || last.length + path.length > lineLength) plain.push(path);
    else plain.splice(-1, 1, `${last}, ${path}`);
  }
  return [...noted, ...plain];
}

function compareObjects(before: Objects, after: Objects): Record<string, readonly string[]> {
  const onlyIn = (some: Objects, others: Objects): string[] =>
    [...some].flatMap(([name, object]) => (others.has(name) || isHook(object) ? [] : name));
  const dropped = onlyIn(before, after).map((name) => (hasData(before.get(name)) ? `${name}, which has data` : name));
  const [earlier, later] = [[...before.values()], [...after.values()]];
  const resources = new Set(earlier.map(resourceOf));
  return {
    "Objects that are gone": dropped,
    "Objects that are new": dropped.length > 0 ? onlyIn(after, before) : [],
    "Immutable fields": immutableChanges(before, after).map(({ place, how, outcome }) => `${place} ${how}; ${outcome}`),
    "New rights": [
      ...[...new Set(later.map(resourceOf))].flatMap((each) => (resources.has(each) ? [] : `creates: ${each}`)),
      ...gainedRights([{ rules: rulesFor(earlier) }], [{ rules: rulesFor(later) }]).map((right) => `rules: ${right}`),
    ],
  };
}

function hasData(object: KubernetesObject | undefined): boolean {
  return object?.kind === "PersistentVolumeClaim" || objectsAt(object, "spec", "volumeClaimTemplates").length > 0;
}

/** Hooks are made anew for each run, so none of their fields counts. */
export function immutableChanges(before: Objects, after: Objects): Record<"place" | "how" | "outcome", string>[] {
  const [kept, refused] = [
    "existing instances keep the live value",
    "slipway plan shows the line that lets it through",
  ];
  return [...after].flatMap(([name, later]) => {
    const earlier = before.get(name);
    if (earlier === undefined || isHook(later)) return [];
    const podOf = (job: JsonObject): JsonObject => objectAt(job, "spec", "template", "spec");
    if (textAt(later, "apiVersion") === "batch/v1" && diffObjects(podOf(earlier), podOf(later)).length > 0) {
      const outcome = "a Job runs again only if .Release.Revision names it, or with slipway/replace-on-change";
      return { place: `${name} spec.template`, how: "changes", outcome };
    }
    return immutableDifferences(earlier, later).map((each) => ({
      place: `${name} ${each.path}`,
      how: `changes ${formatValues(each)}`,
      outcome: each.keep ? kept : refused,
    }));
  });
}
