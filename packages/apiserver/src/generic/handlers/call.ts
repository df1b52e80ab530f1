import type { Offer } from "../catalog.ts";
import type { ServerHost } from "../host.ts";
import type { Caller } from "../kinds/objects.ts";
import type { Target } from "../registry/write-object.ts";
import type { ApiRequest, ApiResponse } from "../request/request.ts";
import type { ResourceRequestInfo } from "../request/request-info.ts";

/** A request that has been routed to its kind. Passed to every handler. */
export interface Call {
  readonly request: ApiRequest;
  readonly info: ResourceRequestInfo;
  readonly caller: Caller;
  readonly target: Target;
  /** The kind's catalog entry. */
  readonly offer: Offer;
  readonly host: ServerHost;
  /** Identifies the request in errors. */
  readonly requestId: string;
  /** If present, incremented for each event that a watch sends. */
  readonly sentEvents?: { count: number } | undefined;
}

export type Handler = (call: Call) => Promise<ApiResponse>;
