import type { InFlightCounts } from "./in-flight.ts";
import type { RequestInfo } from "./request-info.ts";

/** The metric labels of a request, as in kube-apiserver. */
export interface RequestLabels {
  /** `GET`, `LIST`, `WATCH`, `POST`, `PUT`, `PATCH`, `APPLY`, `DELETE`, …, or `other` for an unknown verb. */
  readonly verb: string;
  /** `All`, `""`, or `invalid`. */
  readonly dryRun: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  /** For a non-resource request, this is the path if it is a well-known one. */
  readonly subresource: string;
  readonly scope: "" | "cluster" | "namespace" | "resource";
}

/** Requests with the same labels. */
export interface RequestSeries {
  /** Records a response's status, latency and size. */
  answered(code: number, seconds: number, bytes: number): void;
  /** Records that the server rejected or terminated the request to protect itself. */
  terminated(code: number): void;
  /** Records that the client disconnected before the response. */
  aborted(): void;
  /** A watch begins, or ends. */
  longRunning(change: 1 | -1): void;
}

/** Values sampled on each scrape. */
export interface ServerGauges {
  readonly inFlight: InFlightCounts;
  readonly objects: readonly { readonly group: string; readonly resource: string; readonly count: number }[];
}

/**
 * Collects the server's metrics. Per-request methods are cheap, and none throw. Create one with `createMetrics` from
 * `@slipway/apiserver/node`.
 */
export interface ServerMetrics {
  /** Called once per combination of labels; the server caches the result. */
  series(labels: RequestLabels): RequestSeries;
  /** Returns the counter to increment for each watch event of the kind. The server caches it. */
  watchEvents(kind: { readonly group: string; readonly version: string; readonly resource: string }): { count: number };
  /** The answer to `/metrics`. */
  expose(gauges: ServerGauges): Promise<{ readonly contentType: string; readonly body: string }>;
}

/** The paths allowed as label values. Allowing others would let clients create unbounded cardinality. */
const namedPaths: ReadonlySet<string> = new Set([
  "/api",
  "/apis",
  "/healthz",
  "/livez",
  "/metrics",
  "/openapi/v2",
  "/openapi/v3",
  "/readyz",
  "/version",
]);
/** The subresources allowed as label values. Others are not served and would create unbounded cardinality. */
const namedSubresources: ReadonlySet<string> = new Set([
  "approval",
  "attach",
  "binding",
  "ephemeralcontainers",
  "eviction",
  "exec",
  "finalize",
  "log",
  "portforward",
  "proxy",
  "resize",
  "scale",
  "status",
  "token",
]);
const reportedVerbs: ReadonlySet<string> = new Set(["DELETE", "GET", "LIST", "PATCH", "POST", "PUT", "WATCH", "APPLY"]);

/** Returns `""` for non-resource requests. */
function scopeOf(info: RequestInfo): RequestLabels["scope"] {
  if (!info.isResource) return "";
  if (info.name !== "" || info.verb === "create") return "resource";
  return info.namespace === "" ? "cluster" : "namespace";
}

/** The verb of a request in logs: the HTTP method, but LIST, WATCH and APPLY by their own names. */
export function reportedVerb(method: string, info: RequestInfo | undefined, contentType: string | undefined): string {
  if (info?.isResource === true) {
    if (info.verb === "watch") return "WATCH";
    if (info.verb === "list") return "LIST";
    if (info.verb === "patch" && contentType === "application/apply-patch+yaml") return "APPLY";
  }
  return method === "HEAD" ? "GET" : method;
}

/**
 * Returns the labels for a request.
 *
 * @param isServed Whether the kind is served. If not, its names are arbitrary client input and are omitted.
 */
export function requestLabels(
  method: string,
  info: RequestInfo,
  contentType: string | undefined,
  isServed: boolean,
): RequestLabels {
  const verb = reportedVerb(method, info, contentType);
  const named = info.isResource && isServed ? info : undefined;
  return {
    verb: reportedVerbs.has(verb) ? verb : "other",
    dryRun: dryRunOf(info.query),
    group: named?.apiGroup ?? "",
    version: named?.apiVersion ?? "",
    resource: named?.resource ?? "",
    subresource: subresourceOf(info, isServed),
    scope: scopeOf(info),
  };
}

function subresourceOf(info: RequestInfo, isServed: boolean): string {
  if (!info.isResource) return namedPaths.has(info.path) ? info.path : "";
  return isServed && namedSubresources.has(info.subresource) ? info.subresource : "";
}

function dryRunOf(query: URLSearchParams): string {
  if (query.size === 0 || !query.has("dryRun")) return "";
  return query.getAll("dryRun").every((value) => value === "All") ? "All" : "invalid";
}
