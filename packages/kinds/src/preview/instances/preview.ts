/** What a preview of one instance needs, and what it finds. */

import type { Reader, RequestChange } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import type { Revision } from "../../definition/revision.ts";
import type { RunningKind } from "../../instances/cache/running-kind.ts";
import type { TransientFault } from "../../instances/cluster/faults.ts";
import type { PassContext } from "../../instances/context.ts";
import type { HookPreview } from "../../instances/hooks/plan-hooks.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";
import type { RenderRequest } from "../../instances/render/render-request.ts";
import type { InstanceEffects } from "../../release/stored/kind.ts";
import type { AncestorChanges } from "./changes-above.ts";
import type { ChildChange, PlannedConsequence } from "./describe-plan.ts";
import type { AddRunningSecrets } from "./running-secrets.ts";

/** What a revision or an edit would do to one instance, and to those that it nests. Secret values are masked. */
export interface InstancePreview {
  /** The instance, as `namespace/name`. */
  readonly instance: string;
  /** Why the instance would stall. `isNew` unless it is stalled for that reason already. */
  readonly failure?: { readonly reason: string; readonly message: string; readonly isNew: boolean } | undefined;
  /** The instance's uid, if a right to read was missing, so that it was not rendered and nothing else is known. */
  readonly unrendered?: { readonly uid: string } | undefined;
  /** What `need` lacks, or a kind that the cluster does not serve. The changes are then only those that can be made without it. */
  readonly waits?: string | undefined;
  /** Risks that no wave can see, such as pods that keep old values. @default none */
  readonly warnings?: readonly string[] | undefined;
  /** What the change costs. An instance that would fail has those that could be found. @default none */
  readonly consequences?: readonly PlannedConsequence[] | undefined;
  /** The texts of the consequences for data. @default none */
  readonly data?: readonly string[] | undefined;
  /** The workloads that the instance would gain, as `previewsForReader` names them. @default none */
  readonly newWorkloads?: readonly string[] | undefined;
  /** How much more CPU, memory and storage the instance would request. @default the same as today */
  readonly requests?: readonly RequestChange[] | undefined;
  /** Each name of an object that has a secret in it, and what `previewsForReader` shows in its place. @default none */
  readonly maskedNames?: readonly (readonly [string, string])[] | undefined;
  /** The hooks that would run, in their order. @default none */
  readonly hooks?: readonly HookPreview[] | undefined;
  /** A sentence for each action that the instance would gain or lose. @default none */
  readonly actions?: readonly string[] | undefined;
  /** A sentence for each hook and action that would change without running. @default none */
  readonly unrun?: readonly string[] | undefined;
  /** What the scheduler needs to know about a revision. It is absent for an edit, and if the preview has failed. */
  readonly effects?: InstanceEffects | undefined;
  /** The changes to the instance's children. It is empty if they stay as they are. */
  readonly changes: readonly ChildChange[];
}

/** A preview, and whether its failure may pass by itself. */
export interface PreviewAttempt extends InstancePreview {
  /** The objects that the instance's hooks would create and keep. @default none */
  readonly newHooks?: readonly ObjectRef[] | undefined;
  /** The unique values that the instance would ask for. @default none */
  readonly values?: readonly UniqueValue[] | undefined;
  readonly fault?: TransientFault | undefined;
}

interface UniqueValue {
  readonly value: string;
  /** The value in words, with secrets masked. */
  readonly description: string;
  /** Whether the instance is ready without the value today. */
  readonly isNew: boolean;
  readonly isDuplicate: boolean;
}

export interface PreviewFailure extends Pick<InstancePreview, "consequences"> {
  readonly reason: string;
  readonly message: string;
  readonly fault?: TransientFault | undefined;
  /** Whether the change brings the failure. @default true, unless the instance is stalled for that reason already */
  readonly isNew?: boolean | undefined;
}

export interface InstancePreviewOptions {
  readonly reader: Reader;
  /** Finds the running code's secrets, which must be masked wherever differences are shown. */
  readonly addRunningSecrets?: AddRunningSecrets | undefined;
  /** Opens the kind of a nested instance. @default nested instances are not previewed */
  readonly findNested?: FindNestedKind | undefined;
  /** The instance as the cluster has it, if the previewed one is edited. @default it is not edited */
  readonly stored?: KubernetesObject | undefined;
  /** What the instances above this one are about to change. @default it is the outermost instance of the preview */
  readonly above?: AncestorChanges | undefined;
  /** Hears what the outermost render looks up. */
  readonly onRead?: RenderRequest["onRead"];
  readonly onPlan?: OpenedKind["onPlan"];
}

/** A kind whose instances can be previewed one by one. */
export interface OpenedKind {
  readonly kind: RunningKind;
  /** The revision that an instance runs when the change reaches it. A new one has no `status`. */
  revisionFor(instance: KubernetesObject): Promise<Revision | undefined>;
  /** Hears the plan for each of the kind's instances. */
  readonly onPlan?: ((plan: PassPlan, context: PassContext) => void) | undefined;
  readonly addRunningSecrets?: AddRunningSecrets | undefined;
}

/** Opens the kind of a nested instance. Resolves to `undefined` for any other object, and rejects if the kind cannot be read. */
export type FindNestedKind = (ref: ObjectRef) => Promise<OpenedKind | undefined>;
