import { ApiStatusError, failure, unknownResource } from "@slipway/objects";
import { isNamespaceKind, type ServedKind } from "../kinds/kind.ts";
import type { ApiRequest } from "../request/request.ts";
import type { ResourceRequestInfo, Verb } from "../request/request-info.ts";

const verbsOfCollections: ReadonlySet<Verb> = new Set(["list", "watch", "create", "deletecollection"]);
const verbsOfObjects: ReadonlySet<Verb> = new Set(["get", "watch", "update", "patch", "delete"]);

/**
 * Rejects a request that matches no route, for kinds with their own routes.
 *
 * @throws {ApiStatusError} `NotFound` for the path, `MethodNotAllowed`, `UnsupportedMediaType`, `NotAcceptable`
 * @see Kubernetes, apiserver's APIInstaller, and go-restful's route selection
 */
export function checkRoute(request: ApiRequest, info: ResourceRequestInfo, kind: ServedKind): void {
  requireAddress(info, kind);
  if (request.method === "HEAD" || !hasRoute(info, kind)) throw methodHasNoRoute();
  if (info.verb === "patch" && !takesBody(request, kind)) {
    throw refusal("UnsupportedMediaType", "415: Unsupported Media Type");
  }
  if (canAnswer(request, answerTypes)) return;
  throw notAcceptable(canWatch(info, kind) ? [...answerTypes, ...streamTypes] : answerTypes);
}

/**
 * Applies the route checks to the version document, and to discovery for groups whose kinds have their own routes.
 *
 * @throws {ApiStatusError} `NotFound`, `MethodNotAllowed`, `NotAcceptable`
 */
export function checkDocumentRoute(request: ApiRequest, path: string, kinds: readonly ServedKind[]): void {
  const [root = "", ...rest] = path.split("/").filter((part) => part !== "");
  const [group, version, ...below] = root === "api" ? ["", ...rest] : rest;
  const isVersion = root === "version";
  if (isVersion && group !== undefined) throw unknownResource();
  const isDocument =
    (root === "api" || root === "apis") &&
    below.length === 0 &&
    kinds.some(
      (kind) =>
        kind.dialect.hasOwnRoutes && kind.group === group && (version === undefined || kind.version === version),
    );
  if (!isVersion && !isDocument) return;
  if (request.method !== "GET") throw methodHasNoRoute();
  const types = isVersion ? ["application/json"] : answerTypes;
  if (!canAnswer(request, types)) throw notAcceptable(types);
}

function notAcceptable(types: readonly string[]): ApiStatusError {
  return refusal("NotAcceptable", `406: Not Acceptable\n\nAvailable representations: ${types.join(", ")}`);
}

/**
 * Builds the error for an HTTP method that maps to no verb, such as OPTIONS.
 *
 * @throws {ApiStatusError} `NotFound` if the path does not exist.
 */
export function unknownMethod(info: ResourceRequestInfo, kind: ServedKind): ApiStatusError {
  requireAddress(info, kind);
  return methodHasNoRoute();
}

/** A namespaced object's path must include its namespace. A collection may omit it to span all namespaces. */
function requireAddress(info: ResourceRequestInfo, kind: ServedKind): void {
  const { namespace, name, subresource, rest } = info;
  // A Namespace is authorized as if it were inside itself. Under any other path, rights in one namespace would reach the rest.
  const home = isNamespaceKind(kind) ? name : "";
  const placed = kind.namespaced ? namespace !== "" || name === "" : namespace === home;
  const known = subresource === "" || kind.subresources?.some((below) => below.name === subresource) === true;
  if (!placed || !known || rest !== "") throw unknownResource();
}

function hasRoute({ verb, namespace, name, subresource }: ResourceRequestInfo, kind: ServedKind): boolean {
  const below = kind.subresources?.find((candidate) => candidate.name === subresource);
  if (below !== undefined) return below.verbs.some((own) => own === verb);
  if (!kind.verbs.includes(verb)) return false;
  if (name !== "") return verbsOfObjects.has(verb);
  return verbsOfCollections.has(verb) && (!kind.namespaced || namespace !== "" || verb === "list" || verb === "watch");
}

/** Server-side apply always has a route, even if the handler then rejects it. */
function takesBody({ headers }: ApiRequest, kind: ServedKind): boolean {
  const types = [
    ...Object.keys(kind.dialect.patches),
    "application/strategic-merge-patch+json",
    "application/apply-patch+yaml",
  ];
  return mediaTypes(headers["content-type"]).some((type) => type === "*/*" || types.includes(type));
}

function canWatch({ verb }: ResourceRequestInfo, { verbs }: ServedKind): boolean {
  return (verb === "list" || verb === "watch") && verbs.includes("watch");
}

const answerTypes = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];
const streamTypes = ["application/json;stream=watch", "application/vnd.kubernetes.protobuf;stream=watch"];

/** Partial wildcards such as `application/*` do not match. Parameters and quality values are ignored. */
function canAnswer({ headers }: ApiRequest, types: readonly string[]): boolean {
  const { accept = "" } = headers;
  return accept === "" || mediaTypes(accept).some((type) => type === "*/*" || types.includes(type));
}

function mediaTypes(header = ""): string[] {
  return header.split(",").map((clause) => (clause.split(";", 1)[0] ?? "").trim());
}

function methodHasNoRoute(): ApiStatusError {
  return refusal("MethodNotAllowed", "the server does not allow this method on the requested resource");
}

function refusal(reason: Parameters<typeof failure>[0], message: string): ApiStatusError {
  return new ApiStatusError(failure(reason, message, {}));
}
