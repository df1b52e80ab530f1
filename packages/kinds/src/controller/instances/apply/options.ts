import type { DeployHost, ReadinessRule, ReadinessRules } from "@slipway/deploy";
import type { ChildRecord, PassCause, Reader } from "@slipway/deploy/engine";
import type { ApiResource, KubernetesObject, ObjectRef } from "@slipway/objects";
import type { HeldData } from "../../../record/children.ts";
import type { Parent } from "../../../record/owners.ts";

export interface ReconcileOptions {
  readonly parent: Parent;
  /** The `children` of the previous pass. */
  readonly recorded: readonly ChildRecord[];
  /** The objects with the parent's labels, from a cache. What is missing there is read from the cluster. */
  readonly cached: readonly KubernetesObject[];
  /**
   * Whether a name is known to have been free since the parent last changed. Such a child is not read, and its creation
   * fails with a conflict if the name has been taken meanwhile. Asked only about built-in kinds. @default none is known
   */
  readonly wasFree?: ((ref: ObjectRef) => Promise<boolean>) | undefined;
  /** The last states of Jobs that were deleted since the previous pass. @default none */
  readonly deleted?: readonly KubernetesObject[] | undefined;
  readonly kinds: readonly ApiResource[];
  /**
   * Why the input may differ from that of the previous pass, which decides when a dropped child is pruned: after an
   * `edit` of the parent at once, after a new `revision` of the code once all is ready, and for another cause not at all.
   */
  readonly cause: PassCause;
  /** Whether the input is only a part of the children. The others stay as they are. @default false */
  readonly isPartial?: boolean | undefined;
  /** Whether the objects that helm has rendered are only repaired, and not otherwise changed. @default false */
  readonly postponesCharts?: boolean | undefined;
  /** The name of the code that has made the input. */
  readonly revision?: string | undefined;
  /** Whether the input depends on other objects. A child without a record may then only seem unwanted. @default false */
  readonly readsCluster?: boolean | undefined;
  /** The uids of the children that are dropped only because a list has changed. They go at once, but data stays. @default none */
  readonly unlisted?: ReadonlySet<string | undefined> | undefined;
  /** Asked before a child is deleted for anything but an `edit`. @default no child holds data */
  readonly findData?: ((child: KubernetesObject) => Promise<HeldData | undefined>) | undefined;
  /** Called just before a child is pruned or replaced. `why` continues "because". */
  readonly onDeleting?: ((child: KubernetesObject, why: string) => Promise<void>) | undefined;
  /**
   * Reads a ConfigMap or Secret that a workload uses and that is no child, or returns `undefined` if that is not allowed.
   * `restarts` says whether the workload asks to be restarted when it changes. @default none is read
   */
  readonly readConfig?:
    | ((ref: ObjectRef, restarts: boolean) => Promise<KubernetesObject | "absent" | undefined>)
    | undefined;
  /**
   * Where passes note the uids of the Secrets that pods read. They salt the recorded checksums, so they must not be stored.
   * @default a Secret that is created anew counts as changed
   */
  readonly secretUids?: Map<string, readonly string[]> | undefined;
  /** For how long after its start a running Job may keep its successor waiting, in milliseconds. @default 0 */
  readonly deadlineMs?: number | undefined;
  /** The rule for one child, which goes before that for its kind. @default none */
  readonly ruleOf?: ((child: KubernetesObject) => ReadinessRule | undefined) | undefined;
  /** The largest fraction of the children that a revision may drop. With 1 it may drop all. @default 0.5 */
  readonly pruneLimit?: number | undefined;
  /** For a plan: whether to examine another's object as if it had been adopted. @default never */
  readonly mayAdopt?: ((live: KubernetesObject) => boolean) | undefined;
  /** Whether to dry-run new children too. A pass finds out by creating them. @default false */
  readonly checksCreations?: boolean | undefined;
  readonly readinessRules?: ReadinessRules | undefined;
  /** Reads pods and events, to which the client may have no rights. */
  readonly reader: Reader;
  /** How many children are worked on at once. @default 16 */
  readonly concurrency?: number | undefined;
  readonly host?: DeployHost | undefined;
  readonly signal?: AbortSignal | undefined;
}
