import type { Target } from "@slipway/deploy";
import type { ChildRecord } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectKey } from "@slipway/objects";
import type { ChildReadiness } from "./apply/child-readiness.ts";
import type { InstanceWriter } from "./cluster/instance-writer.ts";
import type { PassContext } from "./context.ts";
import type { DueHook } from "./hooks/hook-ids.ts";
import type { HookRunner } from "./hooks/hook-runner.ts";
import type { InstanceHooks } from "./hooks/instance-hooks.ts";
import type { ChildEntry } from "./plan/applied-values.ts";
import type { PassPlan } from "./plan/plan-pass.ts";
import type { ActionReport } from "./status/action-status.ts";
import type { ChildProblem, Refusal } from "./status/refusals.ts";
import type { Wait } from "./timing.ts";

/** A planned pass over the children, and what its steps have done so far. */
export interface ChildPass extends PassContext {
  readonly plan: PassPlan;
  /** The wanted children, in the order of applying. */
  readonly targets: readonly Target[];
  readonly writer: InstanceWriter;
  readonly hookStore: InstanceHooks | undefined;
  readonly readiness: ChildReadiness;
  /** The children, with what this pass has written. */
  readonly live: Map<ObjectKey, KubernetesObject>;
  /** What to record about the children that are in their wanted state. */
  readonly entries: Map<ObjectKey, ChildEntry>;
  /** The children whose change is left to a later pass. */
  readonly deferred: Set<ObjectKey>;
  /** Those among them whose predecessors are being deleted. */
  readonly leaving: Target[];
  readonly problems: ChildProblem[];
  /** The running Jobs, by the key of the successor that waits for each. */
  readonly predecessors: Map<ObjectKey, readonly Wait[]>;
  /** The next `status.children`. */
  readonly children: Map<ObjectKey, ChildRecord>;
  hooks?: PassHooks | undefined;
  actions?: ActionReport | undefined;
  refusal?: Refusal | undefined;
  waitingFor?: Wait | undefined;
}

export interface PassHooks {
  readonly runner: HookRunner;
  /** The hooks that are not also children, and their runs in the present install or upgrade. */
  readonly own: readonly Target[];
  readonly due: readonly DueHook[];
  /** The children that are also `pre-` hooks. They are applied as children, before the other hooks. */
  readonly early: readonly ObjectKey[];
  /** Whether a `pre-` hook was pending when the pass began. Nothing is pruned then. */
  readonly blocksChildren: boolean;
  blocks(child: ObjectKey): boolean;
}
