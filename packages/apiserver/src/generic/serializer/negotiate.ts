import { ApiStatusError, badRequest, failure } from "@slipway/objects";
import type { IncludeObject } from "./table.ts";

/** The requested transformation of a response, if any. */
type Transform =
  | { readonly as: "Object" }
  | {
      readonly as: "Table";
      readonly version: "v1" | "v1beta1";
      /** The raw, unvalidated value. {@link includeObjectOf} parses it. */
      readonly includeObject: string;
    }
  | { readonly as: "PartialObjectMetadata" | "PartialObjectMetadataList"; readonly version: "v1" | "v1beta1" };

/** The serialization format of a response. */
export type Format = "json" | "yaml" | "protobuf";

export const contentTypes: Readonly<Record<Format, string>> = {
  json: "application/json",
  yaml: "application/yaml",
  protobuf: "application/vnd.kubernetes.protobuf",
};

export interface Representation {
  readonly transform: Transform;
  readonly format: Format;
  /** Whether JSON is indented. */
  readonly pretty: boolean;
}

interface PlainOptions {
  /** Whether the document can be encoded as protobuf. @default true */
  readonly hasProtobuf?: boolean;
}

interface Clause {
  readonly type: string;
  readonly parameters: ReadonlyMap<string, string>;
  readonly quality: number;
}

const plain: Transform = { as: "Object" };

const noParameters: Clause["parameters"] = new Map();

/**
 * Parses an `Accept` header into clauses, stably sorted by descending quality. As in Kubernetes (goautoneg), matching
 * is case-sensitive, and quality 0 means last choice rather than unacceptable.
 */
export function parseAccept(header: string | undefined): readonly Clause[] {
  const clauses: Clause[] = [];
  for (const part of (header ?? "").split(",")) {
    if (!part.includes(";")) {
      const type = part.trim();
      if (type !== "") clauses.push({ type, parameters: noParameters, quality: 1 });
      continue;
    }
    const [type = "", ...rest] = part.split(";").map((piece) => piece.trim());
    if (type === "") continue;
    const parameters = new Map<string, string>();
    for (const piece of rest) {
      const equals = piece.indexOf("=");
      if (equals > 0) parameters.set(piece.slice(0, equals).trim(), piece.slice(equals + 1).trim());
    }
    const quality = Number(parameters.get("q") ?? "1");
    clauses.push({ type, parameters, quality: Number.isFinite(quality) ? quality : 1 });
  }
  return clauses.toSorted((a, b) => b.quality - a.quality);
}

const formats: ReadonlyMap<string, Format> = new Map([
  ["application/json", "json"],
  ["application/*", "json"],
  ["*/*", "json"],
  ["application/yaml", "yaml"],
  [contentTypes.protobuf, "protobuf"],
]);

/** The media types listed in errors. Kubernetes lists protobuf even for kinds that it cannot encode that way. */
const acceptedTypes = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
const acceptedWatchTypes = "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";

/**
 * What `Accept` asks for. Clauses that cannot be served are skipped, as kube-apiserver skips them: another media
 * type, or a transformation that does not exist.
 *
 * @throws {ApiStatusError} `NotAcceptable` when no clause is left.
 */
export function negotiate(
  headers: Readonly<Record<string, string | undefined>>,
  query: URLSearchParams,
  { hasTables = true }: { readonly hasTables?: boolean | undefined } = {},
): Representation {
  const { accept = "" } = headers;
  if (accept === "") return { transform: plain, format: "json", pretty: wantsPretty(headers, query, undefined) };
  for (const clause of parseAccept(accept)) {
    const format = formats.get(clause.type);
    if (format === undefined) continue;
    const transform = streams(clause, format) ? transformOf(clause, query) : undefined;
    if (transform?.as === "Table" && !hasTables) continue;
    // Only metadata has the same protobuf message for every kind.
    if (format === "protobuf" && (transform?.as === "Object" || transform?.as === "Table")) continue;
    if (transform !== undefined) return { transform, format, pretty: wantsPretty(headers, query, clause) };
  }
  throw notAcceptable(acceptedTypes);
}

/**
 * Negotiates the representation for a watch. Watches stream JSON only; YAML is not supported.
 *
 * @throws {ApiStatusError} `NotAcceptable`
 */
export function negotiateWatch(
  headers: Readonly<Record<string, string | undefined>>,
  query: URLSearchParams,
): Representation {
  const representation = negotiate(headers, query);
  if (representation.format === "yaml") throw notAcceptable(acceptedWatchTypes);
  return representation;
}

/** Negotiates the format for a document that supports no transformations, such as discovery. */
export function negotiateDocument(
  headers: Readonly<Record<string, string | undefined>>,
  query: URLSearchParams,
  options?: PlainOptions,
): Pick<Representation, "format" | "pretty"> {
  const plainly = plainRepresentation(headers, query, options);
  if (plainly === undefined) throw notAcceptable(acceptedTypes);
  return plainly;
}

function notAcceptable(types: string): ApiStatusError {
  return new ApiStatusError(failure("NotAcceptable", `only the following media types are accepted: ${types}`));
}

function transformOf({ parameters }: Clause, query: URLSearchParams): Transform | undefined {
  if (isPlain(parameters)) return plain;
  const [as, version] = [parameters.get("as"), parameters.get("v")];
  if (parameters.get("g") !== "meta.k8s.io" || (version !== "v1" && version !== "v1beta1")) return undefined;
  switch (as) {
    case "Table":
      return { as, version, includeObject: query.get("includeObject") ?? "" };
    case "PartialObjectMetadata":
    case "PartialObjectMetadataList":
      return { as, version };
    default:
      return undefined;
  }
}

/** Whether no transformation is requested. Any one of the three parameters requests one. */
function isPlain(parameters: Clause["parameters"]): boolean {
  return !["as", "v", "g"].some((name) => parameters.has(name));
}

/** The only supported `stream` value is `watch`, and only with JSON. */
function streams({ parameters }: Clause, format: Format): boolean {
  const stream = parameters.get("stream") ?? "";
  return stream === "" || (stream === "watch" && format !== "yaml");
}

/**
 * Parses `includeObject`, which selects how much of the object a row includes. An invalid value is rejected only when a
 * table is rendered.
 *
 * @throws {ApiStatusError} `BadRequest`
 */
export function includeObjectOf(value: string): IncludeObject {
  switch (value) {
    case "":
    case "Metadata":
      return "Metadata";
    case "Object":
    case "None":
      return value;
    default:
      throw badRequest(
        `Unable to convert to Table as requested: includeObject: Invalid value: ${JSON.stringify(value)}: ` +
          "must be 'Metadata', 'Object', 'None', or empty",
      );
  }
}

/** What Go's strconv.ParseBool takes for true. */
const goTrue: ReadonlySet<string> = new Set(["1", "t", "T", "true", "True", "TRUE"]);

/** People at a terminal or a browser get indented JSON, programs do not, unless `pretty` says so. */
function wantsPretty(
  headers: Readonly<Record<string, string | undefined>>,
  query: URLSearchParams,
  clause: Clause | undefined,
): boolean {
  if (clause?.parameters.get("pretty") === "1") return true;
  const asked = query.get("pretty") ?? "";
  if (asked !== "") return goTrue.has(asked);
  return /^(curl|Wget|Mozilla\/5\.0)/.test(headers["user-agent"] ?? "");
}

/** Negotiates a format without transformations. Returns `undefined` if none is acceptable. */
export function plainRepresentation(
  headers: Readonly<Record<string, string | undefined>>,
  query: URLSearchParams,
  { hasProtobuf = true }: PlainOptions = {},
): Pick<Representation, "format" | "pretty"> | undefined {
  const { accept = "" } = headers;
  if (accept === "") return { format: "json", pretty: wantsPretty(headers, query, undefined) };
  for (const clause of parseAccept(accept)) {
    const isServed = isPlain(clause.parameters) && (clause.parameters.get("sv") ?? "") === "";
    const format = isServed ? formats.get(clause.type) : undefined;
    if (format === undefined || !streams(clause, format) || (format === "protobuf" && !hasProtobuf)) continue;
    return { format, pretty: wantsPretty(headers, query, clause) };
  }
  return undefined;
}

/**
 * Picks the response type for a document with its own media types. Returns `undefined` if `Accept` matches none.
 *
 * @param types maps requested types to response types; the first entry is used for wildcards
 */
export function acceptedType(accept: string | undefined, types: Readonly<Record<string, string>>): string | undefined {
  const [byDefault] = Object.values(types);
  if (accept === undefined || accept === "") return byDefault;
  for (const { type } of parseAccept(accept)) {
    if (type === "*/*" || type === "application/*") return byDefault;
    if (Object.hasOwn(types, type)) return types[type];
  }
  return undefined;
}
