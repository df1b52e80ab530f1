import type { ApiResource, KubernetesObject } from "@slipway/objects";
import type { DeployHost } from "../live/timing.ts";
import type { ReadinessRules } from "../readiness/readiness.ts";
import type { Reader } from "../readiness/reasons.ts";
import type { ChildRecord, Parent } from "./children.ts";

export interface ReconcileOptions {
  readonly parent: Parent;
  /** The `children` of the previous pass. */
  readonly recorded: readonly ChildRecord[];
  /** The objects with the parent's labels, from a cache. What is missing there is read from the cluster. */
  readonly cached: readonly KubernetesObject[];
  /** The last states of Jobs that were deleted since the previous pass. @default none */
  readonly deleted?: readonly KubernetesObject[] | undefined;
  readonly kinds: readonly ApiResource[];
  /**
   * Why the input may differ from that of the previous pass, which decides when a dropped child is pruned: after an
   * `edit` of the parent at once, after a new `revision` of the code once all is ready, and for another cause not at all.
   */
  readonly cause: "edit" | "revision" | "other";
  /** The largest fraction of the children that a revision may drop. With 1 it may drop all. @default 0.5 */
  readonly pruneLimit?: number | undefined;
  readonly readinessRules?: ReadinessRules | undefined;
  /** Reads pods and events, to which the client may have no rights. */
  readonly reader: Reader;
  readonly host?: DeployHost | undefined;
  readonly signal?: AbortSignal | undefined;
}
