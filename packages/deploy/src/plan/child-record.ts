import { type JsonObject, type ObjectRef, parseApiVersion } from "@slipway/objects";
import type { StatusNotes } from "../readiness/status-notes.ts";

/** What a parent remembers about a child, in its status. If that is lost, the next pass rebuilds it. */
export interface ChildRecord extends StatusNotes {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  /** The length of the longest chain of children that it waits for. @default 0 */
  readonly order?: number | undefined;
  /** On a custom child: the other custom kinds that it waits for, directly or not, each as `GROUP/KIND`. */
  readonly after?: readonly string[] | undefined;
  /** Present if other children wait for it. On a dropped child, it says that one of them may still be wanted. */
  readonly isAwaited?: boolean | undefined;
  /** Hashes of the dropped children that may depend on it; see `prune/prune-order.ts`. */
  readonly neededBy?: readonly string[] | undefined;
  /** Present if new code has asked a working parent for its pending deletion or change. */
  readonly byNewCode?: boolean | undefined;
  /** Present if it is no longer wanted. It says when it is deleted. */
  readonly prune?: "Now" | "WhenReady" | "AfterNextChange" | undefined;
  /** Present if no tenant has asked for its pending deletion (`prune` is `Now`) or change, which must then delete no data. */
  readonly sparesData?: boolean | undefined;
  /** A digest of its pending change, if a tenant's edit alone has asked for that; see `cause/child-cause.ts`. */
  readonly pendingEdit?: string | undefined;
  /** On a Job that runs at every upgrade: the one for which it has run; see `workloads/job-runs.ts`. */
  readonly upgrade?: string | undefined;
  /** On a Job with a time to live: a hash of its spec without the labels of its pods. */
  readonly jobWork?: string | undefined;
  /** Present if it keeps live values of immutable fields, or its pending change may. */
  readonly mayKeepValues?: boolean | undefined;
  /** Present while an undo has yet to reach it. */
  readonly awaitsUndo?: boolean | undefined;
  /** Present if the parent may no longer see or delete it. */
  readonly isLeftBehind?: boolean | undefined;
  /** How it is known to hold data. With `prune`, this is why it stays. */
  readonly holdsData?: string | undefined;
  /** Why it stays for now, if it cannot be ruled out that it holds data. */
  readonly mayHoldData?: string | undefined;
  /** Present on a dropped Namespace that goes once nothing can be seen in it. */
  readonly awaitsEmpty?: boolean | undefined;
  /** On a dropped StatefulSet: the names of the claims that will outlive it, without their ordinals. */
  readonly claimStems?: readonly string[] | undefined;
  /** Checksums of the values that a workload's pods have started with; see `workloads/stale-pods.ts`. */
  readonly startedConfig?: JsonObject | undefined;
  /** Checksums of the values whose change restarts a workload; see `workloads/follow-config.ts`. */
  readonly followedConfig?: JsonObject | undefined;
  /** Its conditions that have failed and not been fine since; see `status/failing-conditions.ts`. */
  readonly failing?: JsonObject | undefined;
  /** On a CronJob: when its parent took its present revision, which answers only for later runs. */
  readonly movedAt?: string | undefined;
  /** Present on a route that may replace another child, until it works; see `apply/new-routes.ts`. */
  readonly isNewRoute?: boolean | undefined;
  /** The child as it was when its parent's deletion began, if `post-delete` hooks are made from it. */
  readonly lastSeen?: JsonObject | undefined;
}

export function refOfChild({ apiVersion, kind, namespace = "", name }: ChildRecord): ObjectRef {
  const { group, version } = parseApiVersion(apiVersion);
  return { group, version, kind, namespace, name };
}
