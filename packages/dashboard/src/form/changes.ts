import { getMember, isJsonObject, type JsonObject, type JsonValue, jsonEquals } from "@slipway/objects";

/** Where a value is, below `spec`. */
export type Path = readonly string[];

/** A field that differs. A list counts as one field, as it does in a merge patch. */
export interface Change {
  readonly path: Path;
  readonly before: JsonValue | undefined;
  readonly after: JsonValue | undefined;
}

export function changesBetween(before: JsonValue | undefined, after: JsonValue | undefined, path: Path = []): Change[] {
  if (!isJsonObject(before) || !isJsonObject(after)) {
    return jsonEquals(before ?? null, after ?? null) ? [] : [{ path, before, after }];
  }
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((name) =>
    changesBetween(getMember(before, name), getMember(after, name), [...path, name]),
  );
}

/** The merge patch that makes these changes and no others. */
export function patchOf(changes: readonly Change[]): JsonObject {
  const nested = (patch: JsonValue | undefined, [name, ...rest]: Path, value: JsonValue): JsonValue => {
    if (name === undefined) return value;
    const members = isJsonObject(patch) ? patch : {};
    return { ...members, [name]: nested(getMember(members, name), rest, value) };
  };
  return changes.reduce<JsonObject>((patch, { path, after }) => nested(patch, path, after ?? null) as JsonObject, {});
}

/** Those of my changes that would undo one of theirs. */
export function clashes(mine: readonly Change[], theirs: readonly Change[]): Change[] {
  const isInside = (path: Path, outer: Path): boolean => outer.every((name, index) => path[index] === name);
  return mine.filter((own) =>
    theirs.some(({ path, after }) =>
      path.length === own.path.length
        ? isInside(path, own.path) && !jsonEquals(after ?? null, own.after ?? null)
        : isInside(path, own.path) || isInside(own.path, path),
    ),
  );
}

/** Sets a member in its place, or removes it. */
export function withMember(object: JsonObject, name: string, value: JsonValue | undefined): JsonObject {
  if (value !== undefined) return { ...object, [name]: value };
  return Object.fromEntries(Object.entries(object).filter(([other]) => other !== name));
}
