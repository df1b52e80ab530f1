import { ApiStatusError } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import type { ServerHost } from "../../generic/host.ts";

/** The initial retry delay. It doubles with each attempt. */
const firstMs = 500;
const lastMs = 2_000;

/**
 * Retries `work` until it returns true or the signal aborts. Errors are logged and retried.
 *
 * @param what the log prefix, such as `namespace a: contents cannot be deleted yet`
 */
export async function untilDone(
  what: string,
  work: () => Promise<boolean>,
  { host, signal }: { readonly host: Pick<ServerHost, "logError">; readonly signal: AbortSignal },
): Promise<void> {
  for (let waitMs = firstMs; !signal.aborted; waitMs = Math.min(waitMs * 2, lastMs)) {
    try {
      if (await work()) return;
    } catch (error) {
      if (signal.aborted) return;
      host.logError(what, error);
    }
    await pause(waitMs, signal);
  }
}

/** A `catch` handler that treats a missing object as success. */
export function ignoreNotFound(error: unknown): undefined {
  if (ApiStatusError.isApiStatusError(error) && error.status.reason === "NotFound") return undefined;
  throw error;
}
