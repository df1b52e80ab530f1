import type { JsonValue, UserInfo } from "@slipway/objects";
import type { RequestInfo } from "./request-info.ts";

/** The log entry for a completed request. */
export interface RequestLogEntry {
  readonly verb: string;
  /** Path and query, with sensitive values replaced by `***`. */
  readonly uri: string;
  readonly latencyMs: number;
  readonly userAgent: string;
  readonly auditId: string;
  /** Address and port of the peer; `""` when the request came over no connection. */
  readonly sourceAddress: string;
  /** The status of the answer; 499 when the client did not wait for it. */
  readonly status: number;
  /** Audit annotations added by admission. @default none */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** What is asked for. @default it could not be read */
  readonly info?: RequestInfo | undefined;
  /** Who has proved to send the request. @default nobody */
  readonly sender?: UserInfo | undefined;
  /** As whom the sender acts. @default it was not found out, or is not allowed */
  readonly user?: UserInfo | undefined;
  /** The authorizer's decision. @default it was not asked */
  readonly decision?: { readonly allowed: boolean; readonly reason?: string | undefined } | undefined;
  /** Decodes the request body, which may contain secrets. Returns `undefined` if it is absent or malformed. */
  readonly requestObject?: (() => JsonValue | undefined) | undefined;
  /** Returns the response body, which may contain secrets. @default the response is a stream or plain text */
  readonly responseObject?: (() => JsonValue) | undefined;
}

/** Names the object that the server wrote under its own identity for a request: `HelmRelease/NAMESPACE/NAME`. */
export const backendObjectAnnotation = "slipway/backend-object";

/** Called for every request. Must not throw. */
export type RequestLog = (entry: RequestLogEntry) => void;

/** Parameters whose values say nothing about objects. */
const harmless: ReadonlySet<string> = new Set([
  "allowWatchBookmarks",
  "dryRun",
  "fieldManager",
  "fieldValidation",
  "force",
  "gracePeriodSeconds",
  "hash",
  "includeObject",
  "limit",
  "orphanDependents",
  "pretty",
  "propagationPolicy",
  "resourceVersion",
  "resourceVersionMatch",
  "sendInitialEvents",
  "timeout",
  "timeoutSeconds",
  "verbose",
  "exclude",
  "watch",
]);
/** Parameters that can reveal object names and contents. */
const telling: ReadonlySet<string> = new Set(["continue", "fieldSelector", "labelSelector"]);
const sensitiveResources: ReadonlySet<string> = new Set(["secrets", "tenantsecrets", "tokenreviews"]);

/** Whether the request is about credentials. Logs show neither its bodies nor its selectors. */
export function isSensitive(info: RequestInfo | undefined): boolean {
  return info?.isResource === true && (sensitiveResources.has(info.resource) || info.subresource === "token");
}

/**
 * Redacts a URL for logging. Values of unknown parameters are hidden, because they could contain tokens. So are
 * selectors on sensitive resources.
 */
export function loggedUri(url: string, info: RequestInfo | undefined): string {
  const question = url.indexOf("?");
  if (question === -1) return url;
  const shown = url
    .slice(question + 1)
    .split("&")
    .map((part) => {
      const equals = part.indexOf("=");
      if (equals === -1 || equals === part.length - 1) return part;
      const name = part.slice(0, equals);
      return harmless.has(name) || (telling.has(name) && !isSensitive(info)) ? part : `${name}=***`;
    });
  return `${url.slice(0, question)}?${shown.join("&")}`;
}
