import {
  badRequest,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
} from "@slipway/objects";
import { referredName } from "../published.ts";
import { goType } from "../rules.ts";
import { version } from "./names.ts";

/** The published schema of a request body. */
export interface PublishedType {
  readonly schema: JsonObject;
  /** Those that `schema` refers to. */
  readonly definitions?: Readonly<Record<string, JsonObject>> | undefined;
}

/** @throws {ApiStatusError} `BadRequest` for the first value of the wrong type, with Go's JSON decoder message */
export function checkTypes(sent: KubernetesObject, { schema, definitions = {} }: PublishedType): KubernetesObject {
  const why = wrongMember(sent, schema, { definitions, struct: sent.kind, path: [] });
  if (why === undefined) return sent;
  throw badRequest(`${sent.kind} in version "${version}" cannot be handled as a ${sent.kind}: ${why}`);
}

interface Place {
  readonly definitions: Readonly<Record<string, JsonObject>>;
  /** The type whose field this is. */
  readonly struct: string;
  readonly path: readonly string[];
}

function wrongMember(value: JsonObject, schema: JsonObject, place: Place): string | undefined {
  const { properties } = schema;
  for (const [name, member] of Object.entries(isJsonObject(properties) ? properties : {})) {
    const given = getMember(value, name) ?? null;
    if (given === null || !isJsonObject(member)) continue;
    const why = wrongValue(given, member, { ...place, path: [...place.path, name] });
    if (why !== undefined) return why;
  }
  return undefined;
}

function wrongValue(value: JsonValue, schema: JsonObject, place: Place): string | undefined {
  const wrong = `json: cannot unmarshal ${goType(value)} into Go struct field ${place.struct}.${place.path.join(".")} of type ${nameOf(schema)}`;
  const reference = referredName(schema);
  const definition = reference === undefined ? undefined : place.definitions[reference];
  if (reference !== undefined && definition !== undefined) {
    return isJsonObject(value) ? wrongMember(value, definition, { ...place, struct: lastOf(reference) }) : wrong;
  }
  const { items, additionalProperties } = schema;
  if (isJsonObject(items)) return isJsonArray(value) ? firstWrong(value, items, place) : wrong;
  if (isJsonObject(additionalProperties)) {
    return isJsonObject(value) ? firstWrong(Object.values(value), additionalProperties, place) : wrong;
  }
  return typeof value === "string" ? undefined : wrong;
}

function firstWrong(values: readonly (JsonValue | undefined)[], schema: JsonObject, place: Place): string | undefined {
  for (const value of values) {
    const why = value === undefined || value === null ? undefined : wrongValue(value, schema, place);
    if (why !== undefined) return why;
  }
  return undefined;
}

function nameOf(schema: JsonObject): string {
  const reference = referredName(schema);
  if (reference !== undefined) return `${version}.${lastOf(reference)}`;
  if (isJsonObject(schema.items)) return `[]${nameOf(schema.items)}`;
  if (isJsonObject(schema.additionalProperties)) return `map[string]${nameOf(schema.additionalProperties)}`;
  return schema.format === "byte" ? "[]uint8" : "string";
}

const lastOf = (name: string): string => name.slice(name.lastIndexOf(".") + 1);
