/** Sorts the errors of requests: what is retried, what may pass by itself, and what is an answer. */

import { judge, type Reader } from "@slipway/deploy/engine";
import { ApiStatusError, type KubeClient } from "@slipway/objects";
import { exceedsQuota, hasStatusCode, isDenial } from "@slipway/objects/facts";

/**
 * A cause of a failed request that may pass by itself.
 * - `outage`: the server or a webhook does not answer properly.
 * - `authorization`: a right is missing, as all are for a moment on a server that has just started.
 * - `quota`: a ResourceQuota is full. It counts a deleted object for a moment longer.
 */
export type TransientFault = "outage" | "authorization" | "quota";

/**
 * The messages with which admission answers 403 while its caches lag. The plugin that guards owner references learns of
 * a new kind within 30 seconds.
 */
const admissionLags = /not yet ready to handle request|status unknown for quota|cannot find RESTMapping/;

export function transientFaultOf(error: unknown): TransientFault | undefined {
  if (exceedsQuota(error)) return "quota";
  if (!ApiStatusError.isApiStatusError(error)) return judge(error) === "retry" ? "outage" : undefined;
  if (isDenial(error)) return undefined;
  if (judge(error) === "retry" || hasStatusCode(error, 401, 408)) return "outage";
  if (!hasStatusCode(error, 403)) return undefined;
  if (admissionLags.test(error.message)) return "outage";
  return /User ".*" cannot /.test(error.message) ? "authorization" : undefined;
}

/** Whether a request has lost a race or was told to slow down, so that a retry needs no report. */
export function isRetriedSilently(error: unknown): boolean {
  return ApiStatusError.isApiStatusError(error) && hasStatusCode(error, 409, 429) && !isDenial(error);
}

/** Whether admission, validation or a missing right has refused a write. */
export function isWriteRefusal(error: unknown): error is ApiStatusError {
  return hasStatusCode(error, 400, 403, 422) && transientFaultOf(error) !== "outage";
}

/** For `catch`: ignores a refusal, and rejects with any other error. */
export function unlessRefused(error: unknown): undefined {
  if (!isWriteRefusal(error)) throw error;
}

/** For `catch`: answers a missing right with `fallback`, and rejects with any other error. */
export function ifForbidden<Result>(fallback: () => Result | Promise<Result>): (error: unknown) => Promise<Result> {
  return async (error) => (hasStatusCode(error, 403) ? fallback() : Promise.reject(error));
}

/** Lists Events, autoscalers or claims. Either client may be the one with the right. */
export function listWithEitherClient(reader: Reader, client: KubeClient): KubeClient["list"] {
  return (kind, options) => reader.list(kind, options).catch(ifForbidden(() => client.list(kind, options)));
}

/** The amounts of the quota that has refused a write, by counter. Kubernetes has them only in its message. */
export function exceededQuotaOf(error: unknown): Readonly<Record<"used" | "limits", ReadonlyMap<string, number>>> {
  const message = ApiStatusError.isApiStatusError(error) ? error.message : "";
  const [, used = "", limited = ""] = /exceeded quota: .*, used: (\S+), limited: (\S+)$/.exec(message) ?? [];
  return { used: amountsOf(used), limits: amountsOf(limited) };
}

/** Parses the amounts in a quota's message, such as `count/services=2,services=1k`. */
function amountsOf(list: string): ReadonlyMap<string, number> {
  const pairs = list.split(",").map((pair) => pair.split("="));
  return new Map(pairs.map(([name = "", amount = ""]) => [name, Number(amount.replace(/k$/, "000"))]));
}
