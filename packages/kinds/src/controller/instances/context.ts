/** What a pass knows: at its start, once the instance is rendered, and once its children are planned. */
import type { DeployHost, Target } from "@slipway/deploy";
import type { ChildRecord, Reader } from "@slipway/deploy/engine";
import type { KubeClient, KubernetesObject, ObjectKey } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import type { Revision } from "../../definition/revision.ts";
import { indexChildren, recordedChildren } from "../../record/children.ts";
import type { Parent } from "../../record/owners.ts";
import type { ChildEntry } from "./apply/applied-values.ts";
import type { ChildReadiness, Wait } from "./apply/child-readiness.ts";
import type { PassPlan } from "./apply/plan-pass.ts";
import type { ChildProblem, Refusal } from "./apply/refusal.ts";
import type { WasFree } from "./cache/free-names.ts";
import type { RenderInputs } from "./cache/pass-cache.ts";
import type { SeenDeletion } from "./deletion/seen-deletions.ts";
import type { InstanceHooks } from "./hooks/instance-hooks.ts";
import type { PassHooks } from "./hooks/pass-hooks.ts";
import type { InstanceMemory } from "./instance-memory.ts";
import type { InstanceWriter } from "./instance-writer.ts";
import { restoredChildren } from "./ownership/restore-instance.ts";
import { causeOf, type PassCause } from "./prune/pass-cause.ts";
import type { Rendered, RenderRequest } from "./render/render-instance.ts";
import type { RunningKind } from "./running-kind.ts";
import { isSecretOf } from "./secrets/generated-secret.ts";

/** What every step of one pass over an instance has at hand. */
export interface InstancePass {
  readonly instance: KubernetesObject;
  readonly parent: Parent;
  /** The revision that the instance should run, if that is stored. */
  readonly revision: Revision | undefined;
  /** Present on a deleted instance, whose hooks come from it once one has failed. */
  readonly stable?: Revision | undefined;
  readonly kind: RunningKind;
  readonly memory: InstanceMemory;
  readonly deletion: SeenDeletion | undefined;
  readonly inputs: RenderInputs;
  /** The instance's children and its generated Secret, by uid. The pass adds what it writes. */
  readonly objects: Map<string | undefined, KubernetesObject>;
  /** How long the instance has waited for its children with this spec and this revision, in milliseconds. */
  readonly waitedMs: number;
  readonly wasFree: WasFree | undefined;
  readonly reader: () => Reader;
  /** How many requests the pass may have under way at once. */
  readonly concurrency: () => number;
}

/** What differs between a pass, a preview and a deletion. */
interface Occasion {
  /** Reads pods and events, to which the kind may have no rights. */
  readonly reader: Reader;
  /** How long the instance has waited for its children with this spec and this revision, in milliseconds. @default 0 */
  readonly waitedMs?: number | undefined;
  /** The last states of Jobs that were deleted since the previous pass. @default none */
  readonly deleted?: readonly KubernetesObject[] | undefined;
  /** A child whose name was free is not read. Its creation fails if the name has been taken since. @default all are read */
  readonly wasFree?: WasFree | undefined;
  /** How many children are worked on at once. @default 16 */
  readonly concurrency?: number | undefined;
  /** For a plan: whether to examine another's object as if it had been adopted. @default never */
  readonly mayAdopt?: ((live: KubernetesObject) => boolean) | undefined;
  /** Whether to dry-run new children too. A pass finds out by creating them. @default false */
  readonly checksCreations?: boolean | undefined;
}

/** What every step has at hand once an instance is rendered. `cached` leaves out the generated Secret. */
export interface PassContext extends RenderRequest, Occasion {
  readonly rendered: Rendered;
  readonly kind: RunningKind;
  /** It has the kind's own rights. */
  readonly client: KubeClient;
  /** What the previous pass, or a backup, has recorded about the children. */
  readonly recorded: ReadonlyMap<ObjectKey, ChildRecord>;
  /** Why the render may differ from the previous one, which decides when a dropped child is pruned. */
  readonly cause: PassCause;
  /** Whether the render stands for only a part of the children. The others stay as they are. */
  readonly isPartial: boolean;
  /** The server's answers to the writes so far. */
  readonly written: KubernetesObject[];
  readonly concurrency: number;
  readonly host: DeployHost;
  readonly signal: AbortSignal;
}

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
  refusal?: Refusal | undefined;
  waitingFor?: Wait | undefined;
}

export function createContext(
  request: RenderRequest,
  rendered: Rendered,
  kind: RunningKind,
  occasion: Occasion,
): PassContext {
  const { parent, revision, cached } = request;
  const { object: instance } = parent;
  const { childClient, host, signal } = kind.options;
  return {
    ...request,
    ...occasion,
    concurrency: occasion.concurrency ?? 16,
    rendered,
    kind,
    client: childClient,
    cached: cached.filter((object) => !isSecretOf(parent, object)),
    recorded: indexChildren([...recordedChildren(instance), ...restoredChildren(instance, rendered, kind.state.kinds)]),
    cause: causeOf(instance, revision.name, rendered),
    isPartial: rendered.needs !== undefined || rendered.charts?.isPostponed === true,
    written: [],
    host: { now: host.now, random: Math.random, sleep: (ms) => pause(ms, signal) },
    signal,
  };
}

export function noteWritten(object: KubernetesObject, { kind, written }: PassContext): void {
  kind.children.wrote(object);
  written.push(object);
}
