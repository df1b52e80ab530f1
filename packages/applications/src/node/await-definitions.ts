import type { ServerHost } from "@slipway/apiserver/generic";
import { type KubeClient, SlipwayError } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import { formatGoDuration } from "@slipway/objects/go";
import { definitionKind } from "../definition.ts";

export interface AwaitDefinitionsOptions {
  readonly client: Pick<KubeClient, "listMetadata">;
  readonly host: Pick<ServerHost, "now">;
  readonly tell: (line: string) => void;
  readonly signal: AbortSignal;
}

const firstPauseMs = 1_000;
const pauseGrowth = 1.5;
const longestPauseMs = 120_000;
const patienceMs = 30 * 60_000;

/**
 * Waits until ApplicationDefinitions can be listed, reporting failures and retrying.
 *
 * @throws the cluster's error after 30 minutes, or the abort reason of `signal`.
 */
export async function awaitDefinitions({ client, host, tell, signal }: AwaitDefinitionsOptions): Promise<void> {
  const begun = host.now().getTime();
  for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(pauseMs * pauseGrowth, longestPauseMs)) {
    try {
      await client.listMetadata(definitionKind, { signal });
      return;
    } catch (error) {
      signal.throwIfAborted();
      if (!SlipwayError.isSlipwayError(error)) throw error;
      if (host.now().getTime() - begun >= patienceMs) {
        const message = `failed to list ApplicationDefinitions after ${formatGoDuration(toNanoseconds(patienceMs))}: ${error.message}`;
        throw new SlipwayError(message, { code: error.code, cause: error });
      }
      tell(
        `Failed to list ApplicationDefinitions (retrying in ${formatGoDuration(toNanoseconds(pauseMs))}): ${error.message}`,
      );
      await pause(pauseMs, signal);
      signal.throwIfAborted();
    }
  }
}

function toNanoseconds(ms: number): bigint {
  return BigInt(Math.round(ms)) * 1_000_000n;
}
