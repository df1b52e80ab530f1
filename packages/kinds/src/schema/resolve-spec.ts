/** Turns a stored spec into the one that a kind's code gets. */
import {
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  memberAt,
  objectAt,
  sortMembers,
  withValueAt,
} from "@slipway/objects";
import { applyDefaults, parseStructuralSchema, prune, type StructuralSchema } from "@slipway/objects/schema";
import {
  commonParent,
  formatPath,
  isWithin,
  objectsAtPath,
  type Path,
  parsePath,
  pathsOf,
  rebase,
  schemaAt,
} from "./field-paths.ts";
import { moveField, withPresentFieldNames } from "./move-field.ts";
import { type Rename, readSpecNames, type SpecNames } from "./served-schema.ts";

const maxAliases = 50;

/** Reads the specs that one served schema accepts. */
export class SpecResolver {
  readonly names: SpecNames;
  readonly #served: JsonObject;
  readonly #history: readonly Rename[];

  /** Takes the served schema, and in `history` the renames that it may have dropped since. */
  constructor(served: JsonObject, history: readonly Rename[] = []) {
    this.#served = served;
    this.names = readSpecNames(served);
    this.#history = [...this.names.renamed, ...history];
  }

  /**
   * The spec that code gets from a stored one. The present name wins, then a former one, then the default.
   * @param known the schema that the code was written for. The code gets its own names, and the defaults of removed
   *   fields.
   */
  resolve(stored: JsonObject, known?: JsonObject): JsonObject {
    const { schema, renamed } = this.names;
    // A cache may hold what the server sent before the schema changed.
    let spec = withDefaults(pruneSpec(stored, this.#served), this.#served);
    if (renamed.length > 0) spec = withDefaults(withPresentFieldNames(spec, renamed, schema), schema);
    if (known !== undefined) {
      for (const [from, to] of this.#movesTo(known)) spec = moveField(spec, from, to, known);
      spec = withDefaults(spec, known);
    }
    // The server sorts fields, and code may turn their order into text.
    return jsonEquals(spec, stored) ? stored : objectAt(sortMembers(spec));
  }

  /** The fields that code for the schema `known` would ignore, and that a stored spec sets to other than their defaults. */
  fieldsUnknownTo(known: JsonObject, stored: JsonObject): readonly string[] {
    const spec = this.resolve(stored, known);
    const understood = pruneSpec(spec, known);
    return differingFields(spec, understood, this.resolve(understood, known), "spec");
  }

  /** The former names that decide a value. One that holds the default was most likely written by the server. */
  formerNamesInUse(stored: JsonObject): readonly Rename[] {
    const { schema, renamed, storedDefaults } = this.names;
    let spec = stored;
    return renamed.filter((rename) => {
      const [from, to] = [parsePath(rename.from), parsePath(rename.to)];
      const parent = commonParent(from, to);
      const bare = memberAt(storedDefaults, rename.from);
      const field = structuralOf(schemaAt(this.#served, from) ?? {});
      const fallback = bare === undefined || field === undefined ? bare : applyDefaults(bare, field);
      const own = (value: JsonValue | undefined): JsonValue | undefined => this.#withoutStoredDefaults(value, to);
      const isInUse = objectsAtPath(spec, parent).some((object) => {
        const [former, present] = [from, to].map((path) => memberAt(object, ...path.slice(parent.length)));
        return present === undefined && former !== undefined && !jsonEquals(own(former), own(fallback));
      });
      spec = moveField(spec, from, to, schema);
      return isInUse;
    });
  }

  /** The value of a field, without the defaults of the renamed fields inside it, which the served schema no longer has. */
  #withoutStoredDefaults(value: JsonValue | undefined, field: Path): JsonValue | undefined {
    return Object.entries(this.names.storedDefaults).reduce((rest, [name, stored]) => {
      const inner = parsePath(name).slice(field.length);
      const isInner = inner.length > 0 && isWithin(parsePath(name), field);
      const isStored = isInner && isJsonObject(rest) && jsonEquals(memberAt(rest, ...inner), stored);
      return isStored ? withValueAt(rest, inner, undefined) : rest;
    }, value);
  }

  /** The moves that give a resolved spec the names of another schema, in their order. */
  #movesTo(known: JsonObject): readonly (readonly [from: Path, to: Path])[] {
    const moves: (readonly [Path, Path])[] = [];
    for (const path of this.#history.length === 0 ? [] : pathsOf(known)) {
      const source = this.#aliasesOf(path).find((alias) => schemaAt(this.names.schema, alias) !== undefined);
      if (source === undefined || schemaAt(known, source) !== undefined) continue;
      const place = moves.reduce((moved, [from, to]) => rebase(moved, from, to), source);
      if (!jsonEquals(place, path)) moves.push([place, path]);
    }
    return moves;
  }

  /** A path, and then all others that its field has had. */
  #aliasesOf(path: Path): readonly Path[] {
    const found = new Set([formatPath(path)]);
    for (const alias of found) {
      for (const rename of found.size < maxAliases ? this.#history : []) {
        const [from, to] = [parsePath(rename.from), parsePath(rename.to)];
        found.add(formatPath(rebase(parsePath(alias), from, to))).add(formatPath(rebase(parsePath(alias), to, from)));
      }
    }
    return [...found].map(parsePath);
  }
}

const structurals = new WeakMap<JsonObject, StructuralSchema | undefined>();

function structuralOf(schema: JsonObject): StructuralSchema | undefined {
  if (!structurals.has(schema)) {
    // Below the root, it may have any type, and fields named `metadata` or `kind`.
    const parsed = parseStructuralSchema({ type: "object", properties: { spec: schema } }, { rules: "lenient" });
    structurals.set(schema, parsed.schema?.properties?.get("spec"));
  }
  return structurals.get(schema);
}

/** A spec without the fields that a schema lacks. */
export function pruneSpec(spec: JsonObject, schema: JsonObject): JsonObject {
  const structural = structuralOf(schema);
  return structural === undefined ? spec : objectAt(prune(spec, structural, { path: "spec" }).value);
}

/** The fields of `value` that `kept` lacks, and whose values are not those in `defaulted`. */
function differingFields(value: unknown, kept: unknown, defaulted: unknown, path: string): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  const at = (parent: unknown, name: string): JsonValue | undefined =>
    typeof parent === "object" && parent !== null && Object.hasOwn(parent, name)
      ? Reflect.get(parent, name)
      : undefined;
  return Object.entries(value).flatMap(([name, member]) => {
    const field = Array.isArray(value) ? `${path}[${name}]` : `${path}.${name}`;
    if (at(kept, name) !== undefined) return differingFields(member, at(kept, name), at(defaulted, name), field);
    return jsonEquals(member, at(defaulted, name)) ? [] : field;
  });
}

function withDefaults(spec: JsonObject, schema: JsonObject): JsonObject {
  const structural = structuralOf(schema);
  return structural === undefined ? spec : objectAt(applyDefaults(spec, structural));
}
