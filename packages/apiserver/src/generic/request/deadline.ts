import { badRequest } from "@slipway/objects";
import { parseGoDuration } from "@slipway/objects/go";
import type { ApiResponse } from "./request.ts";

/**
 * Returns the query's `timeout`, capped at `maxMs`. A timeout of zero or less is treated as unset.
 *
 * @throws {ApiStatusError} `BadRequest` if the value is not a Go duration.
 */
export function deadlineMs(query: URLSearchParams, maxMs: number): number {
  const asked = query.get("timeout") ?? "";
  if (asked === "") return maxMs;
  let askedMs: number;
  try {
    askedMs = Number(parseGoDuration(asked)) / 1e6;
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    throw badRequest(`invalid timeout specified in the request URL - ${cause.message}`);
  }
  return askedMs > 0 ? Math.min(askedMs, maxMs) : maxMs;
}

/** To the letter what kube-apiserver sends: a Status without kind and apiVersion, as plain text. */
export function deadlineExceeded(): ApiResponse {
  return {
    status: 504,
    headers: { "content-type": "text/plain; charset=utf-8" },
    body: `${JSON.stringify({
      metadata: {},
      status: "Failure",
      message: "Timeout: request did not complete within the allotted timeout",
      reason: "Timeout",
      details: {},
      code: 504,
    })}\n`,
  };
}

/** Never sent. Logs and metrics record 499 for a client that disconnected early, as proxies do. */
export function clientGone(): ApiResponse {
  return { status: 499, headers: {} };
}
