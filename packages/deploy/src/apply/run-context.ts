import type { KubeClient } from "@slipway/objects";
import type { DeployHost } from "../live/timing.ts";
import type { DeployEvent } from "./events.ts";

/** What all steps of one run share. */
export interface RunContext {
  readonly client: KubeClient;
  readonly host: DeployHost;
  /** The field manager of the set. */
  readonly manager: string;
  readonly concurrency: number;
  readonly signal: AbortSignal | undefined;
  /** Milliseconds until the run times out; 0 once it has. */
  readonly remainingMs: () => number;
  /** Whether the run was interrupted or has lost its lease. No new work may start then. */
  readonly isStopping: () => boolean;
  readonly emit: (event: DeployEvent) => void;
}
