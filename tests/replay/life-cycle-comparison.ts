import { byCodeUnit, isJsonArray, isJsonObject, type JsonObject, type JsonValue, sortMembers } from "@slipway/objects";
import { objectsAt, textAt } from "../../packages/objects/src/json/fields.ts";
import { type Difference, shown } from "./difference.ts";

/** Compares what controllers have written, leaving out what `recordings/built-in/README.md` says varies between runs. */
export class LifeCycleComparison {
  readonly #recorded = new Normalizer();
  readonly #ours = new Normalizer();

  compare(recorded: JsonValue, ours: JsonValue, path: string): Difference[] {
    const [theirs, own] = [this.#recorded.of(recorded), this.#ours.of(ours)];
    return textAt(recorded, "kind") === "EventList" ? compareEvents(theirs, own) : differences(theirs, own, path);
  }

  /** Orders our list like the recorded one: the order depends on generated names, and later steps refer to items by index. */
  align(recorded: JsonValue, ours: JsonValue): JsonValue {
    if (!isJsonObject(ours) || !isJsonArray(ours.items) || ours.kind === "EventList") return ours;
    const left = [...ours.items];
    const aligned = objectsAt(recorded, "items").flatMap((item) => {
      const distances = left.map((candidate) => this.compare(item, candidate, "").length);
      return left.splice(distances.indexOf(Math.min(...distances)), 1);
    });
    return { ...ours, items: [...aligned, ...left] };
  }

  /** Controllers may merge or split states, so this compares the first and the last state of each object. */
  compareWatch(recorded: readonly JsonValue[], ours: readonly JsonValue[]): Difference[] {
    return differences(endsOf(recorded, this.#recorded), endsOf(ours, this.#ours), "events");
  }
}

const varying: readonly (readonly [RegExp, string])[] = [
  [/[0-9a-f]{8}-[0-9a-f-]{27}/g, "UID"],
  [/\d{4}-\d\d-\d\dT[\d:.]+Z/g, "TIME"],
  [/-\d{8}\b/g, "-MINUTE"],
  [/-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g, "-SUFFIX"],
  [/\b10\.96\.\d+\.\d+/g, "CLUSTER-IP"],
  [/^(?:\d+m)?\d+s$/g, "AGE"],
  [/^\(combined from similar events\): /g, ""],
  [/^-----BEGIN CERTIFICATE.*/gs, "CERTIFICATE"],
];

/** These depend on how writes were batched. */
const omitted: ReadonlySet<string> = new Set(["resourceVersion", "managedFields"]);
const unordered: ReadonlySet<string> = new Set(["endpoints", "addresses", "notReadyAddresses"]);

class Normalizer {
  /** Hashes are numbered as they appear, so equal ones stay equal and different ones stay different. */
  readonly #hashes: string[] = [];

  of(value: JsonValue, name = ""): JsonValue {
    if (name === "nodePort") return "NODE-PORT";
    if (typeof value === "string") return this.#text(value);
    if (isJsonArray(value)) {
      const items = value.map((item) => this.of(item));
      return unordered.has(name) ? sorted(items) : items;
    }
    if (!isJsonObject(value)) return value;
    const members = Object.entries(value).filter(([key]) => !omitted.has(key));
    return Object.fromEntries(members.map(([key, member = null]) => [this.#text(key), this.of(member, key)]));
  }

  #text(text: string): string {
    const plain = varying.reduce((result, [pattern, word]) => result.replace(pattern, word), text);
    return plain.replace(
      /\b[4-9bcdf]{7,10}\b/g,
      (hash) => `HASH${this.#hashes.indexOf(hash) + 1 || this.#hashes.push(hash)}`,
    );
  }
}

function sorted(items: readonly JsonValue[]): JsonValue[] {
  return items.toSorted((a, b) => byCodeUnit(JSON.stringify(sortMembers(a)), JSON.stringify(sortMembers(b))));
}

/** The first and last event of each object or table row, by its normalized name. */
function endsOf(events: readonly JsonValue[], normalizer: Normalizer): JsonObject {
  const ends = new Map<string, JsonObject>();
  for (const { type, object } of events.filter(isJsonObject)) {
    const cells = objectsAt(object, "rows")[0]?.cells;
    const name = isJsonArray(cells) ? String(cells[0]) : textAt(object, "metadata", "name");
    const last = normalizer.of({ type, state: cells ?? object });
    ends.set(name, { first: ends.get(name)?.first ?? last, last });
  }
  const byName: Record<string, JsonValue[]> = {};
  for (const [name, states] of ends) {
    const key = String(normalizer.of(name));
    byName[key] = sorted([...(byName[key] ?? []), states]);
  }
  return byName;
}

/** Events are compared as a set: their names, order and counts vary. */
function compareEvents(recorded: JsonValue, ours: JsonValue): Difference[] {
  const fields = ["source.component", "type", "reason", "involvedObject.kind", "involvedObject.name", "message"];
  const linesOf = (list: JsonValue) =>
    new Set(
      objectsAt(list, "items").map((event) => fields.map((field) => textAt(event, ...field.split("."))).join(" ")),
    );
  const [theirs, own] = [linesOf(recorded), linesOf(ours)];
  return [
    ...[...theirs]
      .filter((line) => !own.has(line))
      .map((expected) => ({ path: "body/items", expected, got: "(absent)" })),
    ...[...own].filter((line) => !theirs.has(line)).map((got) => ({ path: "body/items", expected: "(absent)", got })),
  ];
}

function differences(recorded: JsonValue | undefined, ours: JsonValue | undefined, path: string): Difference[] {
  if (isJsonArray(recorded) && isJsonArray(ours)) {
    const longer = recorded.length > ours.length ? recorded : ours;
    return longer.flatMap((_, index) => differences(recorded[index], ours[index], `${path}[${index}]`));
  }
  if (isJsonObject(recorded) && isJsonObject(ours)) {
    return Object.keys({ ...recorded, ...ours }).flatMap((key) =>
      differences(recorded[key], ours[key], `${path}/${key}`),
    );
  }
  return recorded === ours ? [] : [{ path, expected: shown(recorded), got: shown(ours), ours }];
}
