/** A chart's output in a form in which two renders can be compared, although parts of them are random. */
import type { ChartOutput } from "@slipway/kinds/helm";
import { isJsonArray, isJsonObject, type JsonValue, jsonEquals, type KubernetesObject, textAt } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import { decodeText } from "@slipway/objects/secrets";

/** The lines of text in each field of each object. An item of a list goes by its name, and a Secret's data is decoded. */
export type Outline = ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>;

export interface Entry {
  /** As `Kind/name`. */
  readonly object: string;
  readonly field: string;
  readonly lines: readonly string[];
}

export function entriesOf(outline: Outline): Entry[] {
  return [...outline].flatMap(([object, fields]) => [...fields].map(([field, lines]) => ({ object, field, lines })));
}

export function placeOf({ object, field }: Entry): string {
  return `${object} ${field}`;
}

/** A field that differs from the plain trial render's, with its new lines. For an object that has come or gone, `field` is empty. */
export interface Change extends Entry {
  /** Whether the field differs between any two renders, so that its new lines may mean nothing. */
  readonly isRandom?: boolean;
}

export class Baseline {
  readonly outline: Outline;
  readonly repeated: Outline;
  readonly #byName: ReadonlyMap<string, readonly KubernetesObject[]>;
  readonly #objects: readonly KubernetesObject[];

  constructor({ objects, repeated = objects }: ChartOutput) {
    this.#objects = objects;
    this.#byName = groupBy(objects, nameOf);
    this.outline = new Map([...this.#byName].map(([name, group]) => [name, fieldsOf(group)]));
    this.repeated = this.outlineOf(repeated);
  }

  isRandom({ object, field, lines }: Change): boolean {
    return !isSame(lines, this.repeated.get(object)?.get(field) ?? []);
  }

  changesIn(objects: readonly KubernetesObject[]): Change[] {
    const outline = this.outlineOf(objects);
    return [...new Set([...this.outline.keys(), ...outline.keys()])].flatMap((object): Change[] => {
      const [before, after] = [this.outline.get(object), outline.get(object)];
      if (after === undefined) return [{ object, field: "", lines: [] }];
      if (after === before) return [];
      const fields = [...new Set([...(before?.keys() ?? []), ...after.keys()])].flatMap((field): Change[] => {
        const [old = [], now = []] = [before?.get(field), after.get(field)];
        if (isSame(old, now) || [old, now].every((lines) => isChecksum(object, field, lines))) return [];
        const again = this.repeated.get(object)?.get(field) ?? [];
        const [had, has] = [new Set(old), new Set(now)];
        // Two certificates of the same second share lines that a later one lacks.
        const hasPem = old.some((line) => line.includes("-----BEGIN "));
        const lasting = again.filter((line) => had.has(line) && !(hasPem && /^\s*[A-Za-z\d+/]+=*$/.test(line)));
        const isRandom = now.length > 0 && !isSame(old, again) && lasting.every((line) => has.has(line));
        return [{ object, field, lines: now.filter((line) => !had.has(line)), isRandom }];
      });
      return before === undefined ? [{ object, field: "", lines: ["new"] }, ...fields] : fields;
    });
  }

  /** An object that has only been renamed keeps the key that it has in the plain render. */
  outlineOf(objects: readonly KubernetesObject[]): Outline {
    const onlyIn = (some: typeof objects, others: typeof objects, kind: string): string[] => {
      const known = new Set(others.map(nameOf));
      return some.flatMap((each) => (each.kind === kind && !known.has(nameOf(each)) ? nameOf(each) : []));
    };
    const formerNames = new Map(
      [...new Set(objects.map(({ kind }) => kind))].flatMap((kind) => {
        const [added, dropped] = [onlyIn(objects, this.#objects, kind), onlyIn(this.#objects, objects, kind)];
        return added.length === dropped.length ? added.map((name, index) => [name, dropped[index]] as const) : [];
      }),
    );
    // Hooks may share a name.
    const groups = groupBy(objects, (object) => formerNames.get(nameOf(object)) ?? nameOf(object));
    return new Map(
      [...groups].map(([key, group]) => {
        const plain = this.#byName.get(key);
        return [key, (plain && jsonEquals(plain, group) && this.outline.get(key)) || fieldsOf(group)];
      }),
    );
  }
}

function fieldsOf(objects: readonly KubernetesObject[]): Map<string, string[]> {
  const fields = new Map<string, string[]>();
  for (const object of objects) {
    addFields(object, "", (field, text) => {
      const isEncoded = object.kind === "Secret" && field.startsWith("data.");
      const own = object.kind === "Secret" ? field.replace(/^stringData\./, "data.") : field;
      fields.set(own, (fields.get(own) ?? []).concat((isEncoded ? decoded(text) : text).split("\n")));
    });
  }
  return fields;
}

export function nameOf({ kind, metadata }: KubernetesObject): string {
  return `${kind}/${metadata.name}`;
}

/** A checksum only follows other changes. One over all values would make each of them look as if it were read. */
export function isChecksum(object: string, field: string, lines: readonly string[]): boolean {
  const digits = /checksum|hash/i.test(field) ? /^[\da-f]{6,}$/ : /^[\da-f]{63,64}$/;
  return !object.startsWith("Secret/") && lines.length === 1 && digits.test(lines[0] ?? "");
}

function isSame(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((line, index) => line === b[index]);
}

function addFields(value: JsonValue | undefined, field: string, add: (field: string, text: string) => void): void {
  if (isJsonArray(value)) for (const item of value) addFields(item, `${field}[${textAt(item, "name")}]`, add);
  else if (isJsonObject(value))
    for (const [key, member] of Object.entries(value)) addFields(member, field ? `${field}.${key}` : key, add);
  else add(field, String(value ?? ""));
}

/** Base64 that stands for no text stays as it is. */
export function decoded(base64: string): string {
  const text = decodeText(base64);
  return text === "" || /[^\P{C}\s]|\ufffd/u.test(text) ? base64 : text;
}
