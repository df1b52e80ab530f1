/**
 * The schema that a CRD serves for a spec with renamed fields. It accepts the former names too, and its title says how to
 * read them, because a title is the one place for data that reaches tenants through OpenAPI.
 */
import {
  getMember,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  listAt,
  memberAt,
  objectAt,
  textAt,
  textsAt,
  withValueAt,
} from "@slipway/objects";
import { commonParent, formatPath, keywordsTo, type Path, parsePath, rebase, schemaAt } from "./field-paths.ts";

/** One entry of the setting `renamed`. */
export interface Rename extends JsonObject {
  readonly from: string;
  readonly to: string;
}

/** What a served schema says about itself. */
export interface SpecNames {
  /** The author's schema, which has only the present names. */
  readonly schema: JsonObject;
  /** The renames, in the order in which they are resolved: outer fields first, and a field's latest former name first. */
  readonly renamed: readonly Rename[];
  /** By former name, the default that the server has stored under it. */
  readonly storedDefaults: JsonObject;
}

interface Note extends Omit<SpecNames, "schema"> {
  /** The edits that lead from the served schema back to the author's. */
  readonly edits: readonly Edit[];
}

interface Edit {
  readonly at: Path;
  readonly value?: JsonValue | undefined;
}

const titlePrefix = "slipway/renamed/v1 ";

/** Adds the former names of fields to the author's schema. `present` is the schema that is served now. */
export function servedSchema(schema: JsonObject, given: readonly Rename[] = [], present: JsonObject = {}): JsonObject {
  const depthOf = ({ to }: Rename): number => parsePath(to).length;
  const renamed = given.toReversed().toSorted((a, b) => depthOf(a) - depthOf(b));
  if (renamed.length === 0) return schema;
  const formersOf = (name: string): Path[] =>
    renamed.filter(({ to }) => to === name).map(({ from }) => parsePath(from));
  const served = [...new Set(renamed.map(({ to }) => to))].reduceRight(
    (partial, name) =>
      withFormerNames(withoutDefault(partial, parsePath(name)), parsePath(name), formersOf(name), schema),
    schema,
  );
  const earlier = readSpecNames(present);
  const storedDefaults = renamed.flatMap(({ from, to }) => {
    const value =
      getMember(earlier.storedDefaults, from) ??
      defaultAt(earlier.schema, parsePath(from)) ??
      defaultAt(earlier.schema, withFormerParents(parsePath(from), renamed)) ??
      defaultAt(schema, parsePath(to));
    return value === undefined ? [] : [[from, value] as const];
  });
  const edits = editsBetween({ ...served, title: titlePrefix }, schema, []);
  const note: Note = { renamed, storedDefaults: Object.fromEntries(storedDefaults), edits };
  return { ...served, title: titlePrefix + JSON.stringify(note) };
}

export function readSpecNames(served: JsonObject): SpecNames {
  const title = textAt(served, "title");
  const plain = { schema: served, renamed: [], storedDefaults: {} };
  if (!title.startsWith(titlePrefix)) return plain;
  try {
    const { edits, ...names }: Note = JSON.parse(title.slice(titlePrefix.length));
    return { ...names, schema: edits.reduce((schema, { at, value }) => withValueAt(schema, at, value), served) };
  } catch {
    return plain; // somebody has edited the title
  }
}

function withFormerParents(path: Path, renamed: readonly Rename[]): Path {
  return renamed.reduceRight((moved, { from, to }) => rebase(moved, parsePath(to), parsePath(from)), path);
}

/** What a field gets if it is left out, together with as many of its parents as have a default. */
function defaultAt(schema: JsonObject, path: Path): JsonValue | undefined {
  return path
    .map((_, index) => memberAt(schemaAt(schema, path.slice(0, index + 1)), "default", ...path.slice(index + 1)))
    .find((value) => value !== undefined);
}

/** A schema in which no default fills the field in, because that would win over a former name. */
function withoutDefault(schema: JsonObject, name: Path): JsonObject {
  const own = schemaAt(schema, name)?.default;
  return name.reduce((rest, _, index) => {
    const [outer, below] = [name.slice(0, index + 1), name.slice(index + 1)];
    const whole = schemaAt(schema, outer)?.default;
    const value = memberAt(whole, ...below);
    if (value === undefined) return rest;
    // A parent keeps the other fields of its default if the field's own default makes up for the loss.
    const kept =
      below.length > 0 && jsonEquals(value, own) ? withValueAt(objectAt(whole), below, undefined) : undefined;
    return withValueAt(rest, [...keywordsTo(schema, outer), "default"], kept);
  }, schema);
}

/**
 * Lets a schema accept one field under its former names too.
 * @param original the author's schema, which says what is required
 */
function withFormerNames(schema: JsonObject, name: Path, formers: readonly Path[], original: JsonObject): JsonObject {
  const former = { ...schemaAt(schema, name), description: `Deprecated: use spec.${formatPath(name)}.` };
  const parent = commonParent(name, ...formers);
  const below = (path: Path): Path => path.slice(parent.length);
  let object = optional(schemaAt(schema, parent) ?? {}, below(name));
  for (const path of formers) object = withField(object, below(path), former);
  const needed = demandsOf(schemaAt(original, parent) ?? {}, below(name));
  if (needed !== undefined) {
    const anyOf = [needed, ...formers.map((path) => requiring(below(path)))];
    object = { ...object, allOf: [...listAt(object, "allOf"), { anyOf }] };
  }
  return parent.length === 0 ? object : withValueAt(schema, keywordsTo(schema, parent), object);
}

/** The schema of an object in which nothing demands the field at `path`. */
function optional(object: JsonObject, [step, ...rest]: Path): JsonObject {
  if (step === undefined) return object;
  const field = optional(objectAt(object, "properties", step), rest);
  const staysRequired = rest.length > 0 && textsAt(field, "required").length > 0;
  const required = textsAt(object, "required").filter((name) => name !== step || staysRequired);
  const changed = withValueAt(object, ["properties", step], field);
  return withValueAt(changed, ["required"], required.length > 0 ? required : undefined);
}

function withField(object: JsonObject, [step, ...rest]: Path, field: JsonObject): JsonObject {
  if (step === undefined) return field;
  const inner = schemaAt(object, [step]) ?? { type: "object", description: "Deprecated." };
  return withValueAt(object, ["properties", step], withField(inner, rest, field));
}

/** What the schema of an object requires on the way to a field, if anything. */
function demandsOf(object: JsonObject, [step, ...rest]: Path): JsonObject | undefined {
  if (step === undefined) return undefined;
  const field = objectAt(object, "properties", step);
  const inner = demandsOf(field, rest);
  const isRequired = textsAt(object, "required").includes(step) && field.default === undefined;
  if (!isRequired && inner === undefined) return undefined;
  return { ...(isRequired && { required: [step] }), ...(inner && { properties: { [step]: inner } }) };
}

function requiring([step = "", ...rest]: Path): JsonObject {
  return { required: [step], ...(rest.length > 0 && { properties: { [step]: requiring(rest) } }) };
}

function editsBetween(before: JsonValue | undefined, after: JsonValue | undefined, at: Path): readonly Edit[] {
  if (!isJsonObject(before) || !isJsonObject(after)) return jsonEquals(before, after) ? [] : [{ at, value: after }];
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((name) =>
    editsBetween(getMember(before, name), getMember(after, name), [...at, name]),
  );
}
