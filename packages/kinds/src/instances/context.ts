import type { DeployHost } from "@slipway/deploy";
import type { Reader } from "@slipway/deploy/engine";
import type { KubeClient, KubernetesObject, ObjectKey } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import type { ReconcileOutcome } from "../definition/outcome.ts";
import type { Revision } from "../definition/revision.ts";
import { type ChildRecords, indexChildren, recordedChildren } from "../record/children.ts";
import type { VerificationRequest } from "../record/verifications.ts";
import type { WasNameFree } from "./cache/free-names.ts";
import type { RunningKind } from "./cache/running-kind.ts";
import { type ChangeAsker, type PassCause, passCauseOf } from "./cause/pass-cause.ts";
import { InstanceWriter } from "./cluster/instance-writer.ts";
import { type InstanceRender, renderInstance } from "./render/render-instance.ts";
import type { RenderRequest } from "./render/render-request.ts";
import { restoredChildren } from "./restore/backup-record.ts";
import { isGeneratedSecretOf } from "./secrets/generated-secret.ts";

/** What differs between a pass, a preview and a deletion. */
interface PassOptions {
  /** Reads pods and events, to which the kind may have no rights. */
  readonly reader: Reader;
  /** How long the instance has waited for its children with this spec and this revision, in milliseconds. @default 0 */
  readonly waitedMs?: number | undefined;
  /** The last states of Jobs that were deleted since the previous pass. @default none */
  readonly deleted?: readonly KubernetesObject[] | undefined;
  /**
   * Whether a child's name was free in a recent list. A child whose name was free is not read. Its creation fails if
   * the name has been taken since.
   * @default all are read
   */
  readonly wasFree?: WasNameFree | undefined;
  /** How many children are worked on at once. @default 16 */
  readonly concurrency?: number | undefined;
  /** For a plan: whether to examine another's object as if it had been adopted. @default never */
  readonly mayAdopt?: ((live: KubernetesObject) => boolean) | undefined;
  /** Whether to dry-run new children too. A pass finds out by creating them. @default false */
  readonly checksCreations?: boolean | undefined;
  /** Who asks for the change. It is present only in a preview, which looks for all consequences. */
  readonly preview?: { readonly asker: ChangeAsker } | undefined;
  /** The writer of the instance's metadata. @default a new one */
  readonly writer?: InstanceWriter;
  /** The verifications that a release asks for. It is absent until a new leader has read the instance's release. */
  readonly verifying?: RequestedVerifications | undefined;
}

export interface RequestedVerifications {
  readonly request: VerificationRequest | undefined;
  /** The latest revision, which has the verifications that the instance's own lacks. */
  readonly latest: Revision | undefined;
  /** Finds the verifications whose failure counts against a release, even in a run that it has not asked for. */
  readonly findWatched?: () => VerificationRequest | undefined;
}

export interface UpcomingUniqueValues {
  /** By child, the values that only the instance's next revision marks. */
  readonly upcoming: ReadonlyMap<ObjectKey, readonly string[]>;
  /** The revisions whose marks of `unique` the pass knows. */
  readonly revisions: readonly string[];
}

/** What every step has at hand once an instance is rendered. `cached` leaves out the generated Secret. */
export interface PassContext extends RenderRequest, PassOptions {
  readonly rendered: InstanceRender;
  readonly kind: RunningKind;
  /** A client with the kind's own rights. */
  readonly client: KubeClient;
  /** What the previous pass, or a backup, has recorded about the children. */
  readonly recorded: ChildRecords;
  readonly cause: PassCause;
  readonly writer: InstanceWriter;
  /** The unique values that the next revision marks. It is absent in a preview, which takes no values. */
  readonly upcomingValues?: UpcomingUniqueValues | undefined;
  /** The server's answers to the writes so far. */
  readonly written: KubernetesObject[];
  readonly concurrency: number;
  readonly host: DeployHost;
  readonly signal: AbortSignal;
}

export function createPassContext(
  request: RenderRequest,
  rendered: InstanceRender,
  kind: RunningKind,
  options: PassOptions,
): PassContext {
  const { parent, revision, cached } = request;
  const { object: instance } = parent;
  const { childClient, host, signal } = kind.options;
  return {
    ...request,
    ...options,
    concurrency: options.concurrency ?? 16,
    writer: options.writer ?? new InstanceWriter(instance, kind),
    rendered,
    kind,
    client: childClient,
    cached: cached.filter((object) => !isGeneratedSecretOf(parent, object)),
    recorded: indexChildren([...recordedChildren(instance), ...restoredChildren(instance, rendered, kind)]),
    cause: passCauseOf(instance, revision.name, rendered, kind.state.definition),
    written: [],
    host: { now: host.now, random: Math.random, sleep: (ms) => pause(ms, signal) },
    signal,
  };
}

export function noteWrittenObject(object: KubernetesObject, { kind, written }: PassContext): void {
  kind.children.wrote(object);
  written.push(object);
}

/** Renders an instance outside its own pass. Returns the outcome instead if the render fails. */
export async function renderOutsidePass(
  request: RenderRequest,
  kind: RunningKind,
  options: PassOptions,
): Promise<PassContext | ReconcileOutcome> {
  const rendered = await renderInstance(request, kind);
  return "state" in rendered ? rendered : createPassContext(request, rendered, kind, options);
}
