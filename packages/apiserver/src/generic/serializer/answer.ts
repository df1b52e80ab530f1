import {
  ApiStatusError,
  failure,
  formatApiVersion,
  goYaml,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  type LongText,
  SlipwayError,
  type Status,
  unclassified,
  wireJson,
  wireText,
} from "@slipway/objects";
import { encodeMeta, encodeMetadataItem, encodeMetadataList } from "../go/protobuf/encode-meta.ts";
import type { Form, ObjectType } from "../kinds/kind.ts";
import type { ListResult } from "../kinds/objects.ts";
import { defaultColumns } from "../kinds/printer-columns.ts";
import type { ApiRequest, ApiResponse } from "../request/request.ts";
import { joinedBytes, joinedPieces } from "./joined-bytes.ts";
import { contentTypes, type Format, includeObjectOf, plainRepresentation, type Representation } from "./negotiate.ts";
import type { SharedTexts } from "./shared-texts.ts";
import { toPartialObjectMetadata, toTable } from "./table.ts";

type Written = Pick<Representation, "format" | "pretty">;

/** Compact JSON ends with a newline; indented JSON does not. Very large values are always JSON, which is valid YAML. */
function writtenText(value: JsonValue, { format, pretty }: Written): string | LongText {
  const isIndented = pretty && format === "json";
  const text = wireText(value, isIndented);
  if (isIndented) return text;
  if (typeof text !== "string") return text.within("", "\n");
  return format === "yaml" ? goYaml(value) : `${text}\n`;
}

/** Builds a response with `value` in the negotiated format, JSON by default. */
export function jsonResponse(
  status: number,
  value: JsonValue,
  options: { readonly format?: Format; readonly pretty?: boolean; readonly headers?: ApiResponse["headers"] } = {},
): ApiResponse {
  const { format = "json", pretty = false } = options;
  const headers = { "content-type": contentTypes[format], ...options.headers };
  if (format === "protobuf" && isJsonObject(value)) return { status, headers, body: encodeMeta(value) };
  const text = writtenText(value, { format, pretty });
  return {
    status,
    headers,
    body: typeof text === "string" ? text : joinedBytes(text),
    content: () => value,
  };
}

/**
 * Converts any error to a Status. Unexpected errors become a 500 without internal details. A full disk is reported
 * explicitly, as kube-apiserver does when etcd is out of space.
 */
export function toStatus(error: unknown, requestId: string): Status {
  if (ApiStatusError.isApiStatusError(error)) return error.status;
  if (SlipwayError.isSlipwayError(error) && error.code === "STORAGE_UNAVAILABLE") {
    return failure("ServiceUnavailable", "the storage of the server is not available; try again later");
  }
  if (isDiskFull(error)) {
    return unclassified(
      "the disk of the server is full, and nothing was stored: make room there, or delete objects, which still works",
    ).status;
  }
  return failure(
    "InternalError",
    `Internal error occurred: the server log has the details under request ${requestId}`,
    { causes: [{ message: `request ${requestId}` }] },
  );
}

function isDiskFull(error: unknown): boolean {
  return SlipwayError.isSlipwayError(error) && error.code === "DISK_FULL";
}

export function statusResponse(status: Status, request: ApiRequest, query: URLSearchParams): ApiResponse {
  const retryAfter = status.details?.retryAfterSeconds;
  return jsonResponse(status.code, status, {
    ...(plainRepresentation(request.headers, query) ?? { format: "json", pretty: true }),
    headers: retryAfter === undefined ? {} : { "retry-after": String(retryAfter) },
  });
}

/** Converts an object to the requested representation. */
export function representObject(
  object: KubernetesObject,
  resource: Form,
  representation: Representation,
  now: Date,
): JsonObject {
  const { transform } = representation;
  switch (transform.as) {
    case "Object":
      return object;
    case "Table":
      return toTable([object], resource.table ?? defaultColumns, {
        now,
        resourceVersion: object.metadata.resourceVersion ?? "",
        includeObject: includeObjectOf(transform.includeObject),
        apiVersion: `meta.k8s.io/${transform.version}`,
      });
    case "PartialObjectMetadata":
      return toPartialObjectMetadata(object, `meta.k8s.io/${transform.version}`);
    case "PartialObjectMetadataList":
      throw resource.dialect.refuseShape(transform.as);
    default:
      return assertNever(transform);
  }
}

/** Returns a list response without its items. */
function representEmptyList(list: ListResult, resource: Form, { transform }: Representation, now: Date): JsonObject {
  const metadata: JsonObject = {
    resourceVersion: list.resourceVersion,
    ...(list.continue === undefined ? {} : { continue: list.continue }),
    ...(list.remainingItemCount === undefined ? {} : { remainingItemCount: list.remainingItemCount }),
  };
  switch (transform.as) {
    case "Object":
      return resource.dialect.printList(listType(resource), metadata, []);
    case "Table":
      return toTable([], resource.table ?? defaultColumns, {
        now,
        resourceVersion: list.resourceVersion,
        continue: list.continue,
        remainingItemCount: list.remainingItemCount,
        includeObject: includeObjectOf(transform.includeObject),
        apiVersion: `meta.k8s.io/${transform.version}`,
      });
    case "PartialObjectMetadataList":
      return {
        kind: "PartialObjectMetadataList",
        apiVersion: `meta.k8s.io/${transform.version}`,
        metadata,
        items: null, // as Go prints a list that was never filled
      };
    case "PartialObjectMetadata":
      throw resource.dialect.refuseShape(transform.as);
    default:
      return assertNever(transform);
  }
}

export function listType({ group, version, names }: Form): ObjectType {
  return { apiVersion: formatApiVersion(group, version), kind: names.listKind ?? `${names.kind}List` };
}

/** Builds a list response item by item, which avoids one huge string and reuses each item's cached serialization. */
export function listResponse(
  list: ListResult,
  resource: Form,
  representation: Representation,
  now: Date,
  texts: SharedTexts,
): ApiResponse {
  const outer = representEmptyList(list, resource, representation, now);
  const { format, transform } = representation;
  if (format === "protobuf" && transform.as === "PartialObjectMetadataList") {
    const { version } = transform;
    const items = list.items.map((item) => texts.bytesOf(item, version, () => encodeMetadataItem(item, version)));
    const body = joinedPieces(encodeMetadataList(outer, version, items).values());
    return { status: 200, headers: { "content-type": contentTypes[format] }, body };
  }
  if (list.items.length === 0) return jsonResponse(200, outer, representation);
  const member = representation.transform.as === "Table" ? "rows" : "items";
  const marks = listMarks(member, representation);
  const text = [...writtenText({ ...outer, [member]: [] }, representation)].join("");
  const at = text.indexOf(marks.empty); // nothing else in a list can look like it
  const itemText = itemWriter(resource, representation, now, texts);
  const pieces = function* (): Generator<string> {
    yield text.slice(0, at) + marks.before;
    let isFirst = true;
    for (const item of list.items) {
      if (!isFirst) yield marks.between;
      isFirst = false;
      const written = itemText(item);
      if (typeof written === "string") yield written;
      else yield* written;
    }
    yield marks.after + text.slice(at + marks.empty.length);
  };
  return {
    status: 200,
    headers: { "content-type": contentTypes[format] },
    body: joinedBytes(pieces()),
  };
}

/** Returns the format's syntax for the list `member`: its empty form, prefix, separator and suffix. */
function listMarks(
  member: string,
  { format, pretty }: Written,
): { readonly empty: string; readonly before: string; readonly between: string; readonly after: string } {
  if (format === "yaml") return { empty: `\n${member}: []\n`, before: `\n${member}:\n`, between: "", after: "" };
  if (!pretty) return { empty: `"${member}":[]`, before: `"${member}":[`, between: ",", after: "]" };
  return { empty: `"${member}": []`, before: `"${member}": [\n    `, between: ",\n    ", after: "\n  ]" };
}

/** Returns a function that serializes one list item. */
function itemWriter(
  resource: Form,
  { transform, format, pretty }: Representation,
  now: Date,
  texts: SharedTexts,
): (item: KubernetesObject) => string | LongText {
  const isPlain = format === "json" && !pretty;
  const { cells } = resource.table ?? defaultColumns;
  if (isPlain && transform.as === "Object") {
    return (item) => {
      const text = texts.of(item);
      return typeof text === "string" ? resource.dialect.printItem(text, item) : text;
    };
  }
  if (isPlain && transform.as === "Table" && transform.version === "v1" && isWithMetadata(transform.includeObject)) {
    return (item) => around(`{"cells":${wireJson(cells(item, now))},"object":`, texts.ofMetadata(item), "}");
  }
  return (item) => {
    const value = itemValue(item, resource, transform, now);
    const text = wireText(value, pretty && format === "json");
    if (typeof text !== "string") return format === "yaml" ? text.within("- ", "\n") : text;
    if (format === "yaml") return goYaml([value]);
    return pretty ? text.replaceAll("\n", "\n    ") : text; // in JSON no string holds a line feed
  };
}

function isWithMetadata(includeObject: string): boolean {
  return includeObjectOf(includeObject) === "Metadata";
}

function around(before: string, text: string | LongText, after: string): string | LongText {
  return typeof text === "string" ? before + text + after : text.within(before, after);
}

function itemValue(
  item: KubernetesObject,
  resource: Form,
  transform: Representation["transform"],
  now: Date,
): JsonValue {
  if (transform.as === "Object") return onlyItem(resource.dialect.printList(listType(resource), {}, [item]).items);
  const apiVersion = `meta.k8s.io/${transform.version}`;
  if (transform.as !== "Table") return toPartialObjectMetadata(item, apiVersion);
  const includeObject = includeObjectOf(transform.includeObject);
  const options = { now, resourceVersion: "", includeObject, apiVersion };
  return onlyItem(toTable([item], resource.table ?? defaultColumns, options).rows);
}

function onlyItem(list: JsonValue | undefined): JsonValue {
  return isJsonArray(list) ? (list[0] ?? null) : null;
}

function assertNever(value: never): never {
  throw new TypeError(`unhandled case: ${JSON.stringify(value)}`);
}
