import type { KindWeight, ObjectRef } from "@slipway/objects";
import type { DeployHost } from "../live/timing.ts";
import type { Conflict, ConflictPolicy } from "../model/conflicts.ts";
import type { DeploySet } from "../model/set.ts";
import type { Target } from "../model/target.ts";

export interface PlanOptions {
  readonly set: DeploySet;
  /** Dry-run new objects too, so that the plan shows what the server would reject. @default true */
  readonly checksCreations?: boolean | undefined;
  /** Estimate the change of an object that the user may not write, instead of blocking it. Not for a run. @default false */
  readonly estimates?: boolean | undefined;
  /** Adopt objects that another tool manages. @default false */
  readonly adopts?: boolean | undefined;
  /** Whether the members of another set are taken over even without `adopts`. @default never */
  readonly adoptsFrom?: ((set: DeploySet) => boolean) | undefined;
  /** Field managers whose fields become the set's, besides those of kubectl apply. @default none */
  readonly takesFrom?: readonly string[] | undefined;
  /** Whether an object may be deleted and recreated to change an immutable field. @default never */
  readonly mayRecreate?: ((ref: ObjectRef) => boolean) | undefined;
  /** Whether to delete and create an object even if it could stay, for example to run a Job again. @default never */
  readonly recreates?: ((ref: ObjectRef) => boolean) | undefined;
  /** Whether a Namespace, a definition or a volume may be deleted. @default never */
  readonly mayDelete?: ((ref: ObjectRef) => boolean) | undefined;
  /** What to do about fields of other managers. @default they are left to autoscalers, and reported otherwise */
  readonly policyOf?: ((conflict: Conflict, ref: ObjectRef) => ConflictPolicy | undefined) | undefined;
  /** Delete everything when the input is empty. @default false */
  readonly allowEmpty?: boolean | undefined;
  /** The maximum fraction of the set that one run may delete. @default 0.5 */
  readonly pruneLimit?: number | undefined;
  /** Delete what is no longer in the input. @default true */
  readonly prunes?: boolean | undefined;
  /** An object that may not be deleted stays in the set, instead of blocking the run. @default false */
  readonly keepsUndeletable?: boolean | undefined;
  /** Work on these objects of the input only. The others stay as they are, and nothing is deleted. @default all */
  readonly selects?: ((target: Target) => boolean) | undefined;
  /** Only adopt existing objects that are not yet in the set, or have moved to another tool. Implies `adopts` and deletes nothing. @default false */
  readonly onlyAdopts?: boolean | undefined;
  /** Create the home namespace if it is missing. It joins the set only if it is created this way. @default false */
  readonly createsNamespace?: boolean | undefined;
  /**
   * The name of the set is only a default, such as the name of a folder. An existing set of that name is then refused if it
   * seems to belong to another project or environment: if the input drops all its workloads, for example.
   * @default false
   */
  readonly isNameImplicit?: boolean | undefined;
  /** The run goes back to an earlier revision, so it starts rollback hooks in place of upgrade hooks. @default false */
  readonly isRollback?: boolean | undefined;
  /** Run the Helm hooks of the input. @default true */
  readonly runsHooks?: boolean | undefined;
  /** Label every object with `applyset.kubernetes.io/part-of`. Nothing is ever pruned by that label. @default false */
  readonly applySetLabels?: boolean | undefined;
  /** The maximum number of objects that are worked on at once. @default 16 */
  readonly concurrency?: number | undefined;
  /** Called when a request of `createPlan` is retried. */
  readonly onWarning?: ((message: string) => void) | undefined;
  /** Weights for kinds of the caller's own. */
  readonly weights?: readonly KindWeight[] | undefined;
  readonly host?: DeployHost | undefined;
  readonly signal?: AbortSignal | undefined;
}
