/** The places where something stands in a chart's output, with the values that were seen to change it there. */
import { mergeValues } from "@slipway/objects/internal";
import { type Change, type Entry, entriesOf, type Outline } from "./outline.ts";
import { MARK, type Prober } from "./prober.ts";
import { isUnset, type Leaf, scalarsOf } from "./value-paths.ts";

export interface Sighting {
  readonly place: string;
  readonly values: readonly Leaf[];
}

/** A value, with the places where its mark has shown. */
export interface Trace {
  readonly leaf: Leaf;
  readonly places: readonly Change[];
}

export async function traceValues(prober: Prober, leaves: readonly Leaf[]): Promise<Trace[]> {
  const settings = prober.marked([...new Set(leaves)]);
  const effects = await prober.effectsOf(settings, "marks");
  return settings.flatMap((setting) => {
    const places = effects.get(setting);
    return typeof places === "object" ? { leaf: setting.leaf, places } : [];
  });
}

/**
 * Tries the values that hold one of the texts or a part of it, and returns a way to ask which of them change a text in a field.
 *
 * @param unsetPaths matches the unset values that are tried too
 */
export async function traceTexts(
  prober: Prober,
  texts: readonly string[],
  unsetPaths?: RegExp,
): Promise<(text: string, entry: Entry) => Leaf[]> {
  const overlaps = (part: unknown, text: string): boolean =>
    typeof part === "string" && part !== "" && (text.includes(part) || mentionOf(text).test(part));
  const mayChange = (leaf: Leaf, text: string): boolean =>
    isUnset(leaf) ? unsetPaths?.test(leaf.path) === true : overlaps(leaf.value, text);
  const set = scalarsOf(mergeValues(prober.chart.defaults, prober.given)).filter(
    (leaf) => !isUnset(leaf) && !prober.isLeftOut(leaf),
  );
  // An unset value may override or switch off what the others show, so the two sorts are tried apart.
  const traces = await Promise.all(
    [set, prober.leaves.filter(isUnset)].map((leaves) =>
      traceValues(
        prober,
        leaves.filter((leaf) => texts.some((text) => mayChange(leaf, text))),
      ),
    ),
  );
  return (text, entry) =>
    valuesAt(
      entry,
      traces.flat().filter(({ leaf }) => mayChange(leaf, text)),
      (place) => entry.lines.length === 1 || prober.replacedAt(place).some((old) => overlaps(old.text, text)),
    );
}

/**
 * The values whose marks have shown in a field of the plain render.
 *
 * @param counts tells a mark that replaces the text in question from one elsewhere in the field, which may be a whole file
 */
export function valuesAt(entry: Entry, traces: readonly Trace[], counts: (place: Change) => boolean): Leaf[] {
  return traces.flatMap(({ leaf, places }) => (places.some((each) => isAt(each, entry) && counts(each)) ? leaf : []));
}

/** An item of a list goes by its name, so a mark in that name changes the path too. */
function isAt({ object, field }: Change, entry: Entry): boolean {
  if (object !== entry.object) return false;
  if (!field.includes(MARK)) return field === entry.field;
  return new RegExp(`^${field.split(MARK).map(escaped).join("[^\\]]*")}$`).test(entry.field);
}

function escaped(text: string): string {
  return text.replace(/[^\w-]/g, "\\$&");
}

/** Matches a text as a word, also in the address of a StatefulSet's pod, but not as a URL's scheme. */
export function mentionOf(text: string): RegExp {
  return new RegExp(`(?<![\\w-])${escaped(text)}(?:-\\d+)?(?![\\w-]|://)`);
}

/** The fields that have this text as a word. */
export function fieldsWith(text: string, outline: Outline): Entry[] {
  const mention = mentionOf(text);
  return entriesOf(outline).filter(({ lines }) => lines.some((line) => mention.test(line)));
}

/** Whether a field is a label, an image, or a name or path within its own object. Those repeat a product's name everywhere. */
export function isLocal({ field }: Entry): boolean {
  const local =
    /(?:^|\.)(?:apiVersion$|metadata\.name(?:space)?$|(?:labels|selector|labelSelector|podSelector)\.)|\.(?:image|mountPath|subPath|path|key|port|targetPort)$|(?:ontainers|ports|volumes|volumeMounts|env)\[[^\]]*\]\.name$/;
  return !field.startsWith("data.") && local.test(field);
}

export function describeSighting({ place, values }: Sighting): string {
  const paths = [...new Set(values.map(({ path }) => path))];
  return paths.length === 0 ? place : `${place}, changed by ${paths.join(", ")}`;
}

/** A render shows that two texts are equal, but not whether they mean the same. */
export function describeCopy(sighting: Sighting): string {
  return `  same text: ${describeSighting(sighting)}`;
}

/** Returns one warning with these lines below it, or none if there are none. */
export function warningWith(fact: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [[`${fact}:`, ...lines].join("\n  ")];
}
