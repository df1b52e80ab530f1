import {
  ApiStatusError,
  badRequest,
  formatApiVersion,
  getMember,
  goQuote,
  isJsonObject,
  type JsonObject,
  JsonSyntaxError,
  type JsonValue,
  type KubernetesObject,
  parseApiVersion,
  readJson,
  SlipwayError,
  shorten,
  sortMembers,
  tellFirst,
  wireJson,
} from "@slipway/objects";
import { goKind } from "@slipway/objects/go";
import { dropNulls, type Pruned, prune } from "@slipway/objects/schema";
import { readYaml } from "@slipway/objects/yaml";
import { decodeMessage } from "../go/protobuf/decode-message.ts";
import { openEnvelope } from "../go/protobuf/envelope.ts";
import { ProtobufError } from "../go/protobuf/wire.ts";
import type { FieldValidation, Form, ReadObject } from "../kinds/kind.ts";
import { quoteBody, unsupportedMediaType } from "./body.ts";
import { decodeMetadata } from "./metadata.ts";

/** Maximum nesting depth of a body. Go allows 10,000; our limit is lower because later processing is recursive. */
export const maxBodyDepth = 512;

/** About two seconds of work for the YAML parser, which only handles complex input. The largest CRDs need a tenth. */
const maxYamlValues = 150_000;
/** Maximum number of characters of a key to quote in a message. */
const maxShownKey = 1_000;

export const protobufType = "application/vnd.kubernetes.protobuf";
export const textTypes = ["application/json", "application/yaml"] as const;
/** The media types listed in errors. Kubernetes lists protobuf even for kinds that do not accept it. */
const bodyTypes = [...textTypes, protobufType] as const;

interface ParsedBody {
  readonly value: JsonValue;
  readonly problems: readonly string[];
}

/**
 * Reads the options in the body of a deletion.
 *
 * @throws {ApiStatusError} `BadRequest`, `UnsupportedMediaType`
 */
export function decodeDeleteOptions(body: Uint8Array, type: string): JsonObject {
  if (type !== protobufType) {
    const value = parseText(body, type, badRequest).value ?? {};
    if (!isJsonObject(value)) throw badRequest(notAnObject(value));
    return value;
  }
  return fromProtobuf(badRequest, () => {
    const { apiVersion, kind, raw } = openEnvelope(body);
    const isOptions = kind === "" || kind === "DeleteOptions"; // the caller refuses what is something else
    return { ...(isOptions ? decodeMessage(raw, "meta.v1.DeleteOptions") : {}), apiVersion, kind };
  });
}

/**
 * Reports the decoding problems and returns the object. Strict throws, Warn adds warnings, and Ignore does nothing.
 *
 * @throws {ApiStatusError}
 */
export function acceptObject(
  { object, problems, refusal, refuse }: ReadObject,
  validation: FieldValidation,
  warn: (text: string) => void,
): KubernetesObject {
  reportProblems(problems, validation, warn, refuse);
  if (refusal !== undefined) throw refusal;
  return object;
}

function reportProblems(
  problems: readonly string[],
  validation: FieldValidation,
  warn: (text: string) => void,
  refuse: (text: string) => Error,
): void {
  if (problems.length === 0 || validation === "Ignore") return;
  if (validation === "Strict") throw refuse(`strict decoding error: ${tellFirst(problems).join(", ")}`);
  for (const problem of problems.slice(0, 100).flatMap(linesOfProblem).slice(0, 100)) warn(problem);
}

const yamlProblem = "yaml: unmarshal errors:\n  ";

/** Splits a go-yaml error so that each line becomes a separate warning. */
function linesOfProblem(problem: string): string[] {
  return problem.startsWith(yamlProblem) ? problem.slice(yamlProblem.length).split("\n  ") : [problem];
}

export function duplicateField(path: string): string {
  return `duplicate field "${path}"`;
}

export function unknownField(path: string): string {
  return `unknown field "${path}"`;
}

export function missingKind(object: string): string {
  return `Object 'Kind' is missing in '${object}'`;
}

/** `Widget in version "v1" cannot be handled as a Widget: <why>`, for an object whose kind is known. */
export function cannotBeHandled(object: JsonObject, { names, version }: Form, why: string): string {
  const sentKind = typeof object.kind === "string" ? object.kind : names.kind;
  const sentVersion = typeof object.apiVersion === "string" ? object.apiVersion : "";
  const readVersion = sentVersion === "" ? version : parseApiVersion(sentVersion).version;
  return `${sentKind} in version "${readVersion}" cannot be handled as a ${names.kind}: ${why}`;
}

/** The error message for a body that is not a recognizable object. */
export function unrecognized({ names }: Form, bytes: Uint8Array, why: string): string {
  return `the object provided is unrecognized (must be of type ${names.kind}): ${why} (${quoteBody(bytes)})`;
}

const versionAndKind =
  'struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';

export function notAnObject(value: JsonValue): string {
  return value === null
    ? missingKind("null")
    : `couldn't get version/kind; json parse error: json: cannot unmarshal ${goKind(value)} into Go value of type ${versionAndKind}`;
}

export function parseText(body: Uint8Array, type: string, refuse: (why: string) => Error): ParsedBody {
  switch (type) {
    case "application/json":
      return parseJsonText(new TextDecoder("utf-8", { ignoreBOM: true }).decode(body), refuse);
    case "application/yaml":
      return parseYamlText(strictUtf8(body, refuse), refuse);
    default:
      throw unsupportedMediaType(bodyTypes);
  }
}

/** Go's YAML parser rejects invalid UTF-8, whereas its JSON parser replaces it. */
function strictUtf8(body: Uint8Array, refuse: (why: string) => Error): string {
  try {
    return new TextDecoder("utf-8", { ignoreBOM: true, fatal: true }).decode(body);
  } catch (cause) {
    if (!(cause instanceof TypeError)) throw cause;
    const refusal = refuse("yaml: invalid leading UTF-8 octet");
    refusal.cause = cause;
    throw refusal;
  }
}

function parseJsonText(text: string, refuse: (why: string) => Error): ParsedBody {
  try {
    const { value, duplicates } = readJson(text, { maxDepth: maxBodyDepth });
    return { value, problems: duplicates.map(duplicateField) };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    throw refuse(`couldn't get version/kind; json parse error: ${error.reason}`);
  }
}

export function parseYamlText(text: string, refuse: (why: string) => Error): ParsedBody {
  const duplicates: string[] = [];
  if (isEmptyYaml(text)) return { value: null, problems: [] };
  try {
    const value = readYaml(text, {
      source: "body",
      maxDepth: maxBodyDepth,
      maxValues: maxYamlValues,
      onDuplicateKey: (key, line) =>
        duplicates.push(`line ${line}: key ${goQuote(shorten(key, maxShownKey))} already set in map`),
    });
    return { value, problems: duplicates.length === 0 ? [] : [yamlProblem + tellFirst(duplicates).join("\n  ")] };
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    throw refuse(`yaml: ${error.message}`);
  }
}

/** Whether the document has only comments and at most a null. */
function isEmptyYaml(text: string): boolean {
  return /^(?:null|~)?$/.test(text.replace(/^[ \t]*#.*$/gm, "").trim());
}

export function fromProtobuf<T>(refuse: (why: string) => Error, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    throw refuse(error.message);
  }
}

/** The apiVersion and the kind of an object, `""` for one that is missing. They must be strings. */
export function readIdentity(
  value: JsonObject,
  refuse: (why: string) => Error,
): { readonly apiVersion: string; readonly kind: string } {
  const apiVersion = getMember(value, "apiVersion") ?? "";
  const kind = getMember(value, "kind") ?? "";
  if (typeof apiVersion === "string" && apiVersion.split("/", 3).length > 2) {
    throw refuse(`unexpected GroupVersion string: ${apiVersion}`);
  }
  const notText = (member: JsonValue, field: string): Error =>
    refuse(
      `couldn't get version/kind; json parse error: json: cannot unmarshal ${goKind(member)} into Go struct field .${field} of type string`,
    );
  if (typeof apiVersion !== "string") throw notText(apiVersion, "apiVersion");
  if (typeof kind !== "string") throw notText(kind, "kind");
  return { apiVersion, kind };
}

/** Fills in a missing apiVersion and kind from the URL. */
export function withIdentity(
  value: JsonObject,
  form: Form,
  refuse: (why: string) => Error,
): JsonObject & { readonly apiVersion: string; readonly kind: string } {
  const { apiVersion, kind } = readIdentity(value, refuse);
  return {
    ...value,
    apiVersion: apiVersion === "" ? formatApiVersion(form.group, form.version) : apiVersion,
    kind: kind === "" ? form.names.kind : kind,
  };
}

/** Returns a problem for each unknown field that is preserved. */
export function keptUnknownFields(object: KubernetesObject, { unknownFields }: Form): string[] {
  return unknownFields === undefined ? [] : unknownFields(object).map(unknownField);
}

/** The same for an update or a patch, which is not blamed for the fields that were already stored. */
export function addedUnknownFields(
  object: KubernetesObject,
  current: KubernetesObject | undefined,
  form: Form,
): string[] {
  const before = new Set(current && keptUnknownFields(current, form));
  return keptUnknownFields(object, form).filter((problem) => !before.has(problem));
}

export function isOfForm({ apiVersion, kind }: JsonObject, { group, version, names }: Form): boolean {
  return apiVersion === formatApiVersion(group, version) && kind === names.kind;
}

/**
 * Decodes the metadata as Go does and prunes fields that are not in the schema.
 *
 * @param path the metadata path used in errors
 * @param nulls how to handle nulls that the schema does not allow
 * @returns the object and the paths of the pruned fields
 */
export function readFields(
  value: JsonObject & { readonly kind?: JsonValue | undefined },
  form: Form,
  path: "ObjectMeta" | "ObjectMeta.metadata",
  describe: (why: string) => string,
  nulls: "drop" | "keep" = "drop",
): { readonly object: KubernetesObject; readonly unknown: readonly string[] } {
  const { metadata, unknown } = decodeMetadata(getMember(value, "metadata"), path, describe);
  const apiVersion = formatApiVersion(form.group, form.version);
  const object = { ...value, apiVersion, kind: String(value.kind), metadata };
  // There is no schema for an object of another kind, so leave it as is. It is rejected later.
  if (form.schema === undefined || object.kind !== form.names.kind) return { object, unknown };
  const refuse = (why: string): Error => badRequest(describe(why));
  const pruned = prune(object, form.schema, {
    isResourceRoot: true,
    embedded: {
      metadata: (embedded, at) => readEmbeddedMetadata(embedded, at, refuse),
      name(text, at) {
        if (typeof text !== "string") throw refuse(`${at}: Invalid value: ${wireJson(text)}: must be a string`);
      },
    },
  });
  const read = nulls === "drop" ? dropNulls(pruned.value, form.schema) : pruned.value;
  return {
    object: read as KubernetesObject,
    unknown: [...unknown, ...pruned.unknown],
  };
}

/** The metadata of a resource inside the object is read like the object's own. */
function readEmbeddedMetadata(embedded: JsonValue, at: string, refuse: (why: string) => Error): Pruned {
  const fits = (message: string): string => `${at}: Invalid value: ${wireJson(sortMembers(embedded))}: ${message}`;
  try {
    const { metadata, unknown } = decodeMetadata(embedded, "ObjectMeta", fits, at);
    return { value: metadata, unknown };
  } catch (error) {
    throw ApiStatusError.isApiStatusError(error) ? refuse(error.message) : error;
  }
}
