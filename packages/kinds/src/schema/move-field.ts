import { type JsonObject, jsonEquals, memberAt, withValueAt } from "@slipway/objects";
import { commonParent, mapObjectsAt, type Path, parsePath, schemaAt } from "./field-paths.ts";
import type { Rename } from "./served-schema.ts";

/** Replaces former names. A value under the present name wins. */
export function withPresentFieldNames(spec: JsonObject, renamed: readonly Rename[], schema: JsonObject): JsonObject {
  return renamed.reduce((moved, { from, to }) => moveField(moved, parsePath(from), parsePath(to), schema), spec);
}

/**
 * Removes the field `from`, and gives its value to `to` unless that has one.
 *
 * @param schema that of the result. It has the defaults of new parents, and says which empty parents stay.
 */
export function moveField(spec: JsonObject, from: Path, to: Path, schema: JsonObject): JsonObject {
  const parent = commonParent(from, to);
  const [source, target] = [from.slice(parent.length), to.slice(parent.length)];
  return mapObjectsAt(spec, parent, (found) => {
    const value = memberAt(found, ...source);
    let object = value === undefined ? found : withValueAt(found, source, undefined);
    for (const path of parentsOf(source).reverse()) {
      const isLeftOver = jsonEquals(memberAt(object, ...path), {}) && !schemaAt(schema, [...parent, ...path]);
      if (isLeftOver) object = withValueAt(object, path, undefined);
    }
    if (value === undefined || memberAt(object, ...target) !== undefined) return object;
    for (const path of parentsOf(target)) {
      const fallback = schemaAt(schema, [...parent, ...path])?.default;
      if (memberAt(object, ...path) === undefined) object = withValueAt(object, path, fallback ?? {});
    }
    return withValueAt(object, target, value);
  });
}

function parentsOf(path: Path): Path[] {
  return path.slice(1).map((_, index) => path.slice(0, index + 1));
}
