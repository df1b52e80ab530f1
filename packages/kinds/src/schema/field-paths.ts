/** Paths of fields below `spec`. The step `*` stands for every item of a list, or every value of a map. */
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  memberAt,
  objectAt,
} from "@slipway/objects";

export type Path = readonly string[];

/** Parses `storage.size` and `ports[*].number`. */
export function parsePath(text: string): Path {
  return text.replaceAll("[*]", ".*").split(".");
}

export function formatPath(path: Path): string {
  return path.join(".").replaceAll(".*", "[*]");
}

/** Whether `path` is `outer`, or a field inside it. */
export function isWithin(path: Path, outer: Path): boolean {
  return outer.every((step, index) => path[index] === step);
}

/** The innermost object that holds all of these fields. */
export function commonParent(first: Path, ...others: readonly Path[]): Path {
  const differs = (step: string, index: number): boolean =>
    others.some((other) => other[index] !== step || index === other.length - 1);
  return first.slice(0, first.findIndex(differs));
}

/** The keywords of `schema` that lead to the schema of a field. */
export function keywordsTo(schema: JsonObject, [step, ...rest]: Path): Path {
  if (step === undefined) return [];
  const keywords = step !== "*" ? ["properties", step] : [schema.type === "array" ? "items" : "additionalProperties"];
  return [...keywords, ...keywordsTo(objectAt(schema, ...keywords), rest)];
}

export function schemaAt(schema: JsonObject, path: Path): JsonObject | undefined {
  const found = memberAt(schema, ...keywordsTo(schema, path));
  return isJsonObject(found) ? found : undefined;
}

/** The paths of everything that a schema declares, each before those inside it. */
export function pathsOf(schema: JsonObject): readonly Path[] {
  return [...Object.keys(objectAt(schema, "properties")), "*"].flatMap((step) => {
    const inner = schemaAt(schema, [step]);
    return inner === undefined ? [] : [[step], ...pathsOf(inner).map((path) => [step, ...path])];
  });
}

/** Replaces each object at `path`. */
export function mapObjectsAt(object: JsonObject, path: Path, change: (found: JsonObject) => JsonObject): JsonObject {
  const visit = (value: JsonValue, [step, ...rest]: Path): JsonValue => {
    if (isJsonArray(value)) return step === "*" ? value.map((item) => visit(item, rest)) : value;
    if (!isJsonObject(value)) return value;
    if (step === undefined) return change(value);
    const names = step === "*" ? Object.keys(value) : [step];
    const changed = names.flatMap((name) => {
      const field = getMember(value, name);
      return field === undefined ? [] : [[name, visit(field, rest)] as const];
    });
    return { ...value, ...Object.fromEntries(changed) };
  };
  return objectAt(visit(object, path));
}

export function objectsAtPath(object: JsonObject, path: Path): readonly JsonObject[] {
  const found: JsonObject[] = [];
  mapObjectsAt(object, path, (each) => {
    found.push(each);
    return each;
  });
  return found;
}

/** The place of a path once the field `from` is called `to`. */
export function rebase(path: Path, from: Path, to: Path): Path {
  return isWithin(path, from) ? [...to, ...path.slice(from.length)] : path;
}
