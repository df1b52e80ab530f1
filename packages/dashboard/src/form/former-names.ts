/** A form shows only the present names of fields. An instance keeps a former name until that field is edited. */
import { parsePath, withPresentFieldNames } from "@slipway/kinds/renames";
import { getMember, type JsonObject, mergePatch } from "@slipway/objects";
import type { Kind } from "../catalog/kind.ts";
import { type Change, changesBetween, patchOf } from "./changes.ts";
import { withDefaults } from "./schema.ts";

type Names = Pick<Kind, "schema" | "renamed">;

export function shownSpec(stored: JsonObject, { schema, renamed }: Names): JsonObject {
  if (renamed === undefined) return stored;
  return withDefaults(withPresentFieldNames(stored, renamed, schema as JsonObject), schema) as JsonObject;
}

/** The merge patch for the stored spec that makes these changes of the shown one. */
export function patchFor(stored: JsonObject, changes: readonly Change[], kind: Names): JsonObject {
  if (kind.renamed === undefined) return patchOf(changes);
  const isEdited = (name: string): boolean =>
    changes.some(({ path }) => parsePath(name).every((step, index) => step === "*" || (path[index] ?? step) === step));
  const edited = kind.renamed.filter(({ to }) => isEdited(to));
  const moved = withPresentFieldNames(stored, edited, kind.schema as JsonObject);
  // The server does not store the default of an object that holds a renamed field.
  const shown = shownSpec(stored, kind);
  const defaults = changes.map(({ path: [name = ""] }) => [name, getMember(shown, name)]);
  return patchOf(changesBetween(stored, mergePatch({ ...Object.fromEntries(defaults), ...moved }, patchOf(changes))));
}
