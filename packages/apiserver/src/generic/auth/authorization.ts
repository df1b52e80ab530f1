import type { UserInfo } from "@slipway/objects";
import { ApiStatusError, failure, forbidden, goQuote, parseFieldSelector, SlipwayError } from "@slipway/objects";
import type { RequestInfo, ResourceRequestInfo } from "../request/request-info.ts";

/** The request attributes that authorizers evaluate. */
export type Access = ResourceAccess | PathAccess;

export interface ResourceAccess {
  readonly isResource: true;
  /** May also be a verb that no HTTP request has, such as `impersonate` or `bind`. */
  readonly verb: string;
  /** `""` is the core group. */
  readonly apiGroup: string;
  /** `*`: any. */
  readonly apiVersion: string;
  /** Plural and lower case: `deployments`. */
  readonly resource: string;
  /** `""` for the object itself. */
  readonly subresource: string;
  /** `""` for cluster scope and for all namespaces. */
  readonly namespace: string;
  /** `""` for any. */
  readonly name: string;
}

/** Access to a non-resource URL, such as discovery or metrics. */
export interface PathAccess {
  readonly isResource: false;
  /** The HTTP method in lower case. */
  readonly verb: string;
  readonly path: string;
}

export interface Decision {
  readonly allowed: boolean;
  /** A human-readable reason, appended to Forbidden messages and returned in access reviews. */
  readonly reason?: string | undefined;
}

/**
 * Decides what a user may do. `true` and `false` are decisions without a reason. Rejects when it cannot decide.
 */
export type Authorizer = (user: UserInfo, access: Access) => Decision | boolean | Promise<Decision | boolean>;

/** Members may do everything; no authorizer is asked. */
export const mastersGroup = "system:masters";

export async function decide(authorizer: Authorizer, user: UserInfo, access: Access): Promise<Decision> {
  const decision = await authorizer(user, access);
  return typeof decision === "boolean" ? { allowed: decision } : decision;
}

/** @throws {ApiStatusError} `Forbidden` when the user may not do it */
export async function requireAccess(authorizer: Authorizer, user: UserInfo, access: Access): Promise<void> {
  const { allowed, reason } = await decide(authorizer, user, access);
  if (!allowed) throw accessRefused(user, access, reason);
}

/** What everybody may read, authenticated or not. */
const publicPaths: ReadonlySet<string> = new Set(["/healthz", "/livez", "/readyz", "/version", "/version/"]);

/** Members of `system:masters` may do everything; others may read the version and the health of the server. */
export function mastersOnly(): Authorizer {
  return ({ groups }, access) =>
    groups.includes(mastersGroup) || (!access.isResource && access.verb === "get" && publicPaths.has(access.path));
}

/** Returns the authorization attributes of a request. */
export function accessOf(info: RequestInfo): Access {
  const access = attributesOf(info);
  requests.set(access, info);
  return access;
}

const requests = new WeakMap<Access, RequestInfo>();

/** Returns `undefined` for an access that no URL describes, such as an impersonation. */
export function requestOf(access: Access): RequestInfo | undefined {
  return requests.get(access);
}

function attributesOf(info: RequestInfo): Access {
  const { verb } = info;
  if (!info.isResource) return { isResource: false, verb, path: info.path };
  const { apiGroup, apiVersion, resource, subresource, namespace } = info;
  return { isResource: true, verb, apiGroup, apiVersion, resource, subresource, namespace, name: requestedName(info) };
}

/**
 * Returns the name from the URL or field selector, so that a user restricted to one name can list that object. The
 * selector must be parsed exactly as the list parses it; one that only appeared to name an object would expose all of
 * them.
 */
export function requestedName({ verb, name, query }: Pick<ResourceRequestInfo, "verb" | "name" | "query">): string {
  const selector = query.get("fieldSelector");
  if (name !== "" || selector === null || (verb !== "list" && verb !== "watch")) return name;
  try {
    const exact = parseFieldSelector(selector).find(({ field, operator }) => {
      return field === "metadata.name" && operator === "=";
    });
    return exact?.value ?? "";
  } catch (error) {
    if (SlipwayError.isSlipwayError(error) && error.code === "INVALID_SELECTOR") return ""; // the list refuses it
    throw error;
  }
}

/** Builds a 403 with the message of Kubernetes' authorization filter. */
export function accessRefused(user: UserInfo, access: Access, reason = ""): ApiStatusError {
  const why = `${escapeHtml(describeRefusal(user, access))}${reason === "" ? "" : `: ${reason}`}`;
  if (!access.isResource) return new ApiStatusError(failure("Forbidden", `forbidden: ${why}`, {}));
  return forbidden({ group: access.apiGroup, resource: access.resource }, access.name, why);
}

function describeRefusal({ name }: UserInfo, access: Access): string {
  const start = `User ${goQuote(name)} cannot ${access.verb}`;
  if (!access.isResource) return `${start} path ${goQuote(access.path)}`;
  const { apiGroup, resource, subresource, namespace } = access;
  const what = goQuote(subresource === "" ? resource : `${resource}/${subresource}`);
  const where = namespace === "" ? "at the cluster scope" : `in the namespace ${goQuote(namespace)}`;
  return `${start} resource ${what} in API group ${goQuote(apiGroup)} ${where}`;
}

function escapeHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
