import type { ApiResource, KubeClient } from "@slipway/objects";

/** How a take-over reaches the cluster: with the rights of the user who runs the command. */
export interface Access {
  readonly client: KubeClient;
  readonly kinds: readonly ApiResource[];
  readonly signal: AbortSignal;
}
