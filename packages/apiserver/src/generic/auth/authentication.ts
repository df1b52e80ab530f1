import type { UserInfo } from "@slipway/objects";
import { ApiStatusError, failure } from "@slipway/objects";
import type { ApiRequest } from "../request/request.ts";
import { type ServiceAccountTokens, TokenError } from "./service-account-tokens.ts";

/**
 * Identifies the sender of a request. Resolves to `undefined` if there are no credentials that it understands, and
 * rejects with `Unauthorized` if they are invalid.
 */
export type Authenticator = (request: ApiRequest) => Promise<UserInfo | undefined>;

const authenticated = "system:authenticated";
const unauthenticated = "system:unauthenticated";

export function unauthorized(): ApiStatusError {
  return new ApiStatusError(failure("Unauthorized", "Unauthorized"));
}

/** The common name is the user, the organizations are the groups (Kubernetes, x509 client certificates). */
export function certificateAuthenticator(): Authenticator {
  return async ({ certificate }) => {
    if (certificate === undefined || certificate.authority === "front-proxy" || certificate.commonName === "") {
      return undefined;
    }
    return {
      name: certificate.commonName,
      groups: withAuthenticated(certificate.organizations),
      extra: { "authentication.kubernetes.io/credential-id": [`X509SHA256=${certificate.sha256}`] },
    };
  };
}

/** Fixed bearer tokens. An unknown one is refused. */
export function tokenAuthenticator(users: ReadonlyMap<string, UserInfo>): Authenticator {
  return async (request) => {
    const token = bearerToken(request);
    if (token === undefined) return undefined;
    const user = users.get(token);
    if (user === undefined) throw unauthorized();
    return { ...user, groups: withAuthenticated(user.groups) };
  };
}

/** Tokens that the cluster has signed for its ServiceAccounts. */
export function serviceAccountAuthenticator(tokens: Pick<ServiceAccountTokens, "review">): Authenticator {
  return async (request) => {
    const token = bearerToken(request);
    if (token === undefined) return undefined;
    try {
      const reviewed = await tokens.review(token);
      if (reviewed !== undefined) return reviewed.user;
    } catch (error) {
      if (!(error instanceof TokenError)) throw error;
    }
    throw unauthorized();
  };
}

/** `undefined` when the request has none. */
export function bearerToken({ headers }: ApiRequest): string | undefined {
  const [scheme = "", token = ""] = (headers.authorization ?? "").trim().split(" ", 2);
  return scheme.toLowerCase() === "bearer" && token !== "" ? token : undefined;
}

/**
 * Treats requests without credentials as `system:anonymous`, subject to authorization. Invalid credentials are still
 * rejected.
 */
export function orAnonymous(authenticate: Authenticator): Authenticator {
  return async (request) => (await authenticate(request)) ?? { name: "system:anonymous", groups: [unauthenticated] };
}

/** Whether the user is authenticated. */
export function isKnown({ groups }: UserInfo): boolean {
  return !groups.includes(unauthenticated);
}

/** Uses the first authenticator that identifies the user. A rejection is thrown only if no other one succeeds. */
export function firstOf(authenticators: readonly Authenticator[]): Authenticator {
  return async (request) => {
    let refusal: ApiStatusError | undefined;
    for (const authenticate of authenticators) {
      try {
        const user = await authenticate(request);
        if (user !== undefined) return user;
      } catch (error) {
        if (!ApiStatusError.isApiStatusError(error)) throw error;
        refusal ??= error;
      }
    }
    if (refusal !== undefined) throw refusal;
    return undefined;
  };
}

/**
 * Rejects cross-site browser requests, because browsers attach the user's certificate automatically. Other clients send
 * neither of these headers. A proxy such as `kubectl proxy` is responsible for the pages behind it. A page cannot pose
 * as a proxy: the proxy's header triggers a CORS preflight, which is never granted.
 *
 * @throws {ApiStatusError} `Forbidden`
 * @see Fetch Metadata Request Headers, Sec-Fetch-Site
 */
export function refuseForeignPage({ headers }: ApiRequest): void {
  const { origin, host = "", "sec-fetch-site": site } = headers;
  const isForeign =
    (site !== undefined && site !== "same-origin" && site !== "none") ||
    (origin !== undefined && origin.toLowerCase() !== `https://${host.toLowerCase()}`);
  if (!isForeign || headers["x-forwarded-for"] !== undefined) return;
  const page = origin === undefined || origin === "null" ? "another site" : origin;
  throw new ApiStatusError(
    failure(
      "Forbidden",
      `forbidden: a page of ${page} has sent this request. Use kubectl, or a page behind kubectl proxy`,
    ),
  );
}

export function withAuthenticated(groups: readonly string[]): readonly string[] {
  return groups.includes(authenticated) || groups.includes(unauthenticated) ? groups : [...groups, authenticated];
}
