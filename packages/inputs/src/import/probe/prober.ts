/**
 * Finds out what values do by rendering a chart with other contents for them. Most get a mark, a text or number that
 * shows where it ends up, so that one render answers for hundreds. The rest are tried in groups, and one by one if a group shows anything.
 */
import { type ChartFiles, type ChartOutput, pathInChart } from "@slipway/kinds/helm";
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue, memberAt } from "@slipway/objects";
import type { Trial } from "../chart-trial.ts";
import type { ChartValues } from "../chart-values.ts";
import { subchartsOf, unusedFolders, withoutRepeatedLibraries, withoutSubcharts } from "../subcharts.ts";
import { fitsBatch, tryInBatch } from "./batch.ts";
import { Baseline, type Change, decoded, type Entry, nameOf } from "./outline.ts";
import { type Leaf, leavesOf, type Setting, withValue } from "./value-paths.ts";

/** The changes that a setting makes; if its mark shows, only those lines, with {@link MARK} in its place. */
export type Effect = readonly Change[] | "fails" | "untried";

export const MARK = "\0";

/** For one question. It bounds the time that a chart with thousands of switches takes. */
const maxRenders = 250;

export class Prober {
  readonly files: ChartFiles;
  readonly chart: ChartValues;
  readonly output: ChartOutput;
  readonly trial: Trial;
  /** The values of `--values`. */
  readonly given: JsonObject;
  readonly baseline: Baseline;
  /** The paths of the values of the subcharts that are switched off. */
  readonly switchedOff: readonly string[];
  /** The lines of each template outside those. */
  readonly templates: readonly (readonly string[])[];
  readonly #variants = new Map<string, ChartFiles>();
  #marksGiven = 0;
  #leaves: readonly Leaf[] | undefined;

  constructor(version: Pick<Prober, "files" | "chart" | "output" | "trial" | "given">) {
    ({ files: this.files, chart: this.chart, output: this.output, trial: this.trial, given: this.given } = version);
    this.baseline = new Baseline(this.output);
    this.switchedOff = subchartsOf(this.chart, this.given).flatMap(({ keys, isOn }) => (isOn ? [] : keys.join(".")));
    this.templates = [...this.filesFor(this.given)].flatMap(([path, content]) =>
      path.includes("/templates/") ? [content.toString().split("\n")] : [],
    );
  }

  get leaves(): readonly Leaf[] {
    this.#leaves ??= leavesOf(this.chart, this.given).filter((leaf) => !this.isLeftOut(leaf));
    return this.#leaves;
  }

  /** Whether only a subchart that is switched off would read it. */
  isLeftOut({ path }: Leaf): boolean {
    return this.switchedOff.some((key) => path.startsWith(`${key}.`)) && !this.chart.mentioned.includes(path);
  }

  /** Returns a test of whether a line of a template has both a value and this call. */
  passedTo(call: RegExp): (leaf: Leaf) => boolean {
    const lines = this.templates.flat().filter((line) => call.test(line));
    const ends = [...new Set(lines.join("\n").match(/(?<=\.Values)(?:\.\w+)+/g))];
    return ({ path }) => ends.some((end) => `.${path}`.endsWith(end));
  }

  /** The texts that the plain render has where a mark shows. */
  replacedAt({ object, field, lines }: Entry): { text: string; isRandom: boolean }[] {
    const [first = [], second = []] = [this.baseline.outline, this.baseline.repeated].map((each) =>
      each.get(object)?.get(field),
    );
    return lines.flatMap((line) => {
      const literal = line.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
      const pattern = new RegExp(`^${literal.replace(MARK, "(.*?)").replace(/\0|zq\d+qz/g, ".*?")}$`);
      const textsIn = (old: readonly string[]): string[] =>
        line.trim() === MARK ? [old.join("\n")] : old.flatMap((each) => pattern.exec(each)?.[1] ?? []);
      return textsIn(first).map((text) => ({ text, isRandom: !textsIn(second).includes(text) }));
    });
  }

  /** Helm runs once, and without the chart's schemas and notes. */
  render(settings: readonly Setting[]): ReturnType<Trial> {
    const values = this.valuesWith(settings);
    return this.trial(this.filesFor(values), { values, isOnce: true });
  }

  filesFor(values: JsonObject): ChartFiles {
    const folders = unusedFolders(this.chart, values);
    const key = folders.join();
    const files =
      this.#variants.get(key) ?? withoutRepeatedLibraries(withoutSubcharts(withoutChecks(this.files), folders));
    this.#variants.set(key, files);
    return files;
  }

  isGiven({ steps }: Leaf): boolean {
    return memberAt(this.given, ...steps.map(String)) !== undefined;
  }

  /** Gives each value another content of its type, with a mark where it can hold one. */
  marked(leaves: readonly Leaf[]): Setting[] {
    const taken = new Set(JSON.stringify(this.output.objects).match(/\d+/g));
    let number = 600; // small, because a chart may loop over it
    return leaves.map((leaf) => {
      const { value } = leaf;
      if (typeof value === "boolean") return { leaf, content: !value };
      if (typeof value !== "number") {
        const mark = `zq${String(this.#marksGiven++).padStart(4, "0")}qz`;
        return { leaf, content: withMark(value ?? guessedFor(leaf), mark, leaf), mark };
      }
      do number += 3;
      while (taken.has(String(number)));
      return { leaf, content: number, mark: String(number) };
    });
  }

  valuesWith(settings: readonly Setting[]): JsonObject {
    return settings.reduce<JsonObject>(
      (values, { leaf, content }) => withValue(values, leaf.steps, content, this.chart.defaults) as JsonObject,
      this.given,
    );
  }

  /**
   * A setting that changes nothing is not in the result.
   *
   * @param wanted with `marks`, so is one whose mark does not show, which saves most renders
   */
  async effectsOf(settings: readonly Setting[], wanted: "all" | "marks"): Promise<Map<Setting, Effect>> {
    const effects = new Map<Setting, Effect>();
    let renders = 0;
    const examineAll = async (...groups: readonly (readonly Setting[])[]): Promise<void> =>
      void (await Promise.all(groups.filter(({ length }) => length > 0).map(examine)));
    const examine = async (group: readonly Setting[]): Promise<void> => {
      if (++renders > maxRenders) return void group.map((each) => effects.set(each, "untried"));
      const result = await this.render(group);
      const only = group.length === 1 ? group[0] : undefined;
      if (typeof result === "string") {
        const quoted = marksIn(result).filter((mark) => mark.startsWith("zq"));
        const refused =
          only ??
          (quoted.length === 1 && wanted === "marks" ? group.find(({ mark }) => mark === quoted[0]) : undefined);
        if (refused === undefined) return examineAll(...split(group, result, this.files));
        effects.set(refused, "fails");
        return examineAll(group.filter((each) => each !== refused));
      }
      const changes = this.baseline.changesIn(result.objects);
      const shown = placesOfMarks(group, changes);
      // The fields of a renamed object cannot be told, so whatever renames is tried alone.
      const renaming = only ? [] : group.filter((each) => shown.get(each)?.some(isRenaming));
      const others = (some: readonly Setting[]): Setting[] => group.filter((each) => !some.includes(each));
      if (renaming.length > 0) return examineAll(others(renaming), ...renaming.map((each) => [each]));
      for (const [setting, places] of shown) effects.set(setting, places);
      if (shown.size > 0) return examineAll(others([...shown.keys()]));
      const real = changes.filter(({ isRandom }) => !isRandom);
      // One value may take away the object in which the mark of another would show.
      const mayHide = !only && real.some(({ field, lines }) => field === "" && lines.length === 0);
      if (real.length === 0 || (wanted === "marks" && !mayHide)) return;
      if (only) return void effects.set(only, real);
      const batch = group.filter((each) => fitsBatch(this, each));
      const alone =
        batch.length > 1 ? await tryInBatch(this, batch, templatesOf(real, [this.output, result])) : undefined;
      if (alone === undefined) return examineAll(...split(group, "", this.files));
      for (const [index, setting] of batch.entries()) {
        const own = alone[index] ?? [];
        const places =
          placesOfMarks([setting], own).get(setting) ?? own.filter(({ isRandom }) => !isRandom && wanted === "all");
        if (places.length > 0) effects.set(setting, places);
      }
      return examineAll(others(batch));
    };
    // A switch would hide what the marks are to show.
    await examineAll(
      settings.filter(({ mark }) => mark !== undefined),
      wanted === "all" ? settings.filter(({ mark }) => mark === undefined) : [],
    );
    return effects;
  }
}

function templatesOf(changes: readonly Change[], outputs: readonly ChartOutput[]): string[] {
  const changed = new Set(changes.map(({ object }) => object));
  const names = outputs.flatMap(({ objects, templates = [] }) =>
    objects.flatMap((each, at) => (changed.has(nameOf(each)) ? (templates[at] ?? []) : [])),
  );
  return [...new Set(names)];
}

/** Without the schemas and notes, which may refuse values, and add nothing to the output. */
export function withoutChecks(files: ChartFiles): ChartFiles {
  return new Map(
    [...files].filter(([path]) => !["values.schema.json", "templates/NOTES.txt"].includes(pathInChart(path))),
  );
}

/** The type of a value without a default. If the guess is wrong, the render fails, and another type is tried. */
function guessedFor({ path }: Leaf): JsonValue {
  return /(?:annotations|labels|selector|resources|context|affinity)$/i.test(path) ? {} : "";
}

function withMark(value: JsonValue | undefined, mark: string, leaf: Leaf): JsonValue {
  if (isJsonObject(value)) return { [mark]: mark };
  if (isJsonArray(value)) {
    const [first = { name: mark }] = value;
    return [...value, isJsonObject(first) ? { ...first, name: mark } : withMark(first, mark, leaf)];
  }
  // Charts compare versions, which must stay valid.
  if (/^v?\d+\.\d+/.test(String(value))) return `${value}-${mark}`;
  return value === "" && /(?:tag|version)$/i.test(leaf.path) ? `99.0.0-${mark}` : mark;
}

function isRenaming({ field }: Change): boolean {
  return /^metadata\.name$|[cC]ontainers\[[^\]]*\]\.name$/.test(field);
}

/** Sets apart the settings that helm's message or the failing template names, or else makes equal parts. */
function split(group: readonly Setting[], failure: string, files: ChartFiles): (readonly Setting[])[] {
  const templates = [...files].flatMap(([path, content]) => (failure.includes(path) ? content : []));
  const words = new Set(templates.join("\n").match(/(?<=\.)\w+/g));
  const suspicions = [
    ({ mark = "" }: Setting): boolean => marksIn(failure).includes(mark),
    ({ leaf }: Setting): boolean => failure.includes(`.${leaf.steps.slice(-2).join(".")}`),
    ({ leaf }: Setting): boolean => words.has(String(leaf.steps.at(-1))),
  ];
  const named = suspicions
    .map((each) => group.filter(each))
    .find(({ length }) => length > 0 && length * 2 <= group.length);
  if (named !== undefined) return [named, group.filter((each) => !named.includes(each))];
  // A failure has few causes, whereas most switches have an effect.
  const size = failure === "" && group.length <= 8 ? 1 : Math.ceil(group.length / (failure === "" ? 8 : 2));
  return group.flatMap((_, index) => (index % size === 0 ? [group.slice(index, index + size)] : []));
}

const marks = /zq\d{4,}qz|(?<![a-z\d.])\d{3,5}(?![\d.])/gi;

function marksIn(text: string): string[] {
  return text.toLowerCase().match(marks) ?? [];
}

function placesOfMarks(group: readonly Setting[], changes: readonly Change[]): Map<Setting, Change[]> {
  const byMark = new Map(group.map((each) => [each.mark, each]));
  const places = new Map<Setting, Change[]>();
  for (const { object, field, lines, isRandom = false } of changes) {
    const texts = isRandom ? lines : lines.flatMap(readingsOf);
    // Random text and checksums have numbers by chance.
    const telling = texts.filter((line) => /zq\d+qz/i.test(line) || !(isRandom || /[\w+/]{32}/.test(line)));
    for (const mark of new Set([field, ...telling].flatMap(marksIn))) {
      const setting = byMark.get(mark);
      if (setting === undefined) continue;
      const hide = (text: string): string => text.replace(marks, (each) => (each.toLowerCase() === mark ? MARK : each));
      const { content } = setting;
      const whole = (line: string): string => (typeof content === "string" ? line.replaceAll(content, mark) : line);
      const own = telling
        .map(whole)
        .map(hide)
        .filter((line) => line.includes(MARK));
      places.set(setting, [...(places.get(setting) ?? []), { object, field: hide(field), lines: own, isRandom }]);
    }
  }
  return places;
}

/** A line, and what is encoded in it, such as the `auth` of a registry. */
export function readingsOf(line: string): string[] {
  return [...new Set([line, line.replace(/[A-Za-z\d+/]{8,}={0,2}/g, decoded)])];
}
