import type { UserInfo } from "@slipway/objects";
import * as generic from "../generic/auth/authorization.ts";
import type { RequestInfo } from "../generic/request/request-info.ts";

interface RequestParts {
  /** @deprecated It is empty for an access that no URL describes, such as an impersonation. */
  readonly query: URLSearchParams;
}

interface ResourceParts extends RequestParts {
  /** @deprecated Use the other members. */
  readonly path: string;
  /** @deprecated Use `subresource`. */
  readonly rest: string;
}

/** An `Access` that also has the members of a `RequestInfo`. */
export type RequestAccess = (generic.ResourceAccess & ResourceParts) | (generic.PathAccess & RequestParts);

/** Declared as methods, whose parameters are bivariant, so that a function of a `RequestInfo` fits. */
export interface Deciders {
  access(user: UserInfo, access: generic.Access): ReturnType<generic.Authorizer>;
  request(user: UserInfo, access: RequestAccess): ReturnType<generic.Authorizer>;
  allows(access: RequestAccess): boolean;
}

/** Decides what a user may do. `true` and `false` are decisions without a reason. Rejects when it cannot decide. */
export type Authorizer = Deciders["access"];

/** The added members are not enumerable, so they do not reach access reviews or cache keys. */
export function withRequest(access: generic.Access): RequestAccess {
  const info = generic.requestOf(access);
  const query = { value: info?.query ?? new URLSearchParams() };
  const parts = access.isResource
    ? { query, path: { value: info?.path ?? "" }, rest: { value: info?.isResource === true ? info.rest : "" } }
    : { query };
  return Object.defineProperties({ ...access }, parts as PropertyDescriptorMap) as RequestAccess;
}

export function givingRequests(authorize: Deciders["request"]): generic.Authorizer {
  return (user, access) => authorize(user, withRequest(access));
}

type RequestAuthorizer = (user: UserInfo, info: RequestInfo) => Promise<boolean>;

/** Members of `system:masters` may do everything; others may read the version and the health of the server. */
export function mastersOnly(): RequestAuthorizer & generic.Authorizer {
  const authorize = generic.mastersOnly();
  // Only a real RequestInfo gets a promise: a caller that expects a boolean would take one for a yes.
  const either: generic.Authorizer = (user, access) =>
    Object.keys(access).includes("query") ? Promise.resolve(authorize(user, access)) : authorize(user, access);
  return either as RequestAuthorizer & generic.Authorizer;
}
