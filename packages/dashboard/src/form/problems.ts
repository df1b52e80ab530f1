import { getMember, isJsonArray, isJsonObject, type JsonValue } from "@slipway/objects";
import type { ApiError } from "../api.ts";
import type { Path } from "./changes.ts";
import { controlFor, memberSchema, type Schema } from "./schema.ts";
import { plainMessage } from "./wording.ts";

/** What the server says about a field, and the nearest field that the form shows. */
export interface Problem {
  readonly field: string;
  readonly message: string;
  /** The id of that field's element. */
  readonly at: string;
}

export const nameId = "field-name";

export function idOf(path: Path): string {
  return `field-spec${path.map((name) => `/${encodeURIComponent(name)}`).join("")}`;
}

/** What a refused write says about the fields of `spec`. */
export function problemsOf(error: ApiError, schema: Schema, spec: JsonValue): Problem[] {
  // Unknown fields have no causes of their own. For a patch, the message first quotes the whole object, credentials included.
  const unknown =
    /strict decoding error: ((?:unknown field "(?:\\.|[^"\\])*"(?:, )?)+)$/.exec(error.message)?.[1] ?? "";
  const names = [...unknown.matchAll(/"((?:\\.|[^"\\])*)"/g)];
  const causes =
    names.length > 0
      ? names.map(([, field = ""]) => ({ field, message: "There is no such field. Correct or remove it in the YAML." }))
      : error.causes.filter(({ field, message }) => field !== "" && !message.includes(rulesSkipped));
  return causes.map(({ field, message }) => ({
    field,
    message: plainMessage(message),
    at: fieldIdFor(field, schema, spec),
  }));
}

/** The server adds this note to other causes. It names nothing to correct. */
const rulesSkipped = "some validation rules were not checked";

/** @param field such as `spec.users[app].roles[0]` or `spec.users.app.roles[0]` */
export function fieldIdFor(field: string, schema: Schema, spec: JsonValue): string {
  if (field === "metadata.name") return nameId;
  const dotted = `${field.replace(/\[([^\]]*)\]/g, ".$1")}.`;
  return idOf(dotted.startsWith("spec.") ? nearest(dotted.slice("spec.".length), schema, spec) : []);
}

function nearest(rest: string, schema: Schema, value: JsonValue | undefined): Path {
  const control = controlFor(schema, value);
  const hasEntries = control === "map" || control === "list";
  const names = Object.keys(control === "group" ? (schema.properties ?? {}) : hasEntries ? (value ?? {}) : {});
  // Keys can have dots in them, so the longest that fits is the one.
  const [name] = names.filter((each) => rest.startsWith(`${each}.`)).sort((a, b) => b.length - a.length);
  if (name === undefined) return [];
  const member = isJsonArray(value) ? value[Number(name)] : isJsonObject(value) ? getMember(value, name) : undefined;
  const inner = control === "list" ? schema.items : memberSchema(schema, name);
  return [name, ...nearest(rest.slice(name.length + 1), inner ?? {}, member)];
}
