/** What an instance's status says about its last change of revision. Each instance has its own, so no list of them is stored. */
import {
  conditionOf,
  formatJson,
  type JsonObject,
  type KubernetesObject,
  memberAt,
  objectAt,
  objectsAt,
  sortMembers,
  textAt,
  withValueAt,
} from "@slipway/objects";
import { hashOf } from "../definition/hash.ts";

export interface RevisionChange extends JsonObject {
  /**
   * What the change of revision has done to the instance.
   * - `Changed`: the instance was ready, and the revision has changed its children.
   * - `Unchanged`: it was ready, and its children have stayed as they were.
   * - `WasNotReady`: it was not ready, for a reason of its own.
   * - `Recovering`: an abandoned revision has broken it, and it has not been ready since.
   * - `Edited`: it was ready with the revision, and then its spec was edited, other than through `scale`.
   */
  readonly state: "Changed" | "Unchanged" | "WasNotReady" | "Recovering" | "Edited";
  /** With `Recovering`, the stable revision at that time. The state lapses once another one is stable. */
  readonly stable?: string | undefined;
  /** The `restartedAt` of the rollout that has moved the instance. */
  readonly rollout?: string | undefined;
  /** The field that the `scale` subresource writes, if the kind has one. */
  readonly replicasPath?: string | undefined;
  /** A hash of the rest of the spec, which tells scaling from an edit. */
  readonly specHash?: string | undefined;
  readonly move?: MoveNote | undefined;
  readonly tree?: TreeNote | undefined;
}

/** How the change began. An edit leaves this as it is. */
type MoveNote = {
  /** In milliseconds since 1970. */
  readonly atMs: number;
  /** Whether it led away from the stable revision. */
  readonly leftStable: boolean;
  /** Whether the instance was not ready, for a reason of its own. */
  readonly wasDown?: boolean | undefined;
  /** The uid and the generation that the instance had. */
  readonly specId?: string | undefined;
};

/** What an instance that nests others, or is nested, knows about its tree. An edit leaves it as it is. */
export interface TreeNote extends JsonObject {
  /** How the tree was when its turn began. It is `Broken` if a revision was to blame, and otherwise `Down`. */
  readonly was?: "Ready" | "Down" | "Broken" | undefined;
  /** The uid and the generation of the outermost ancestor when the tree's turn began. */
  readonly root?: string | undefined;
  /** How many of the nearest ancestors have to stay ready. The others were down already. @default all */
  readonly judges?: number | undefined;
  /** The state that the change had at first. */
  readonly state?: RevisionChange["state"] | undefined;
  /** With `Broken`: the stable revision, and since when the root had been down, in milliseconds since 1970. */
  readonly stable?: string | undefined;
  readonly downSinceMs?: number | undefined;
  /** The revisions that the tree took in its turn, by the names of their definitions. */
  readonly target?: Readonly<Record<string, string>> | undefined;
  /** When the instance took the revision. */
  readonly movedAt?: string | undefined;
  /** Whether the instance has come from a backup, and has not changed its revision since. */
  readonly isRestored?: boolean | undefined;
}

/**
 * An instance's last change of revision, with an edit that the controller has yet to report on. An edit clears no
 * instance that is down already.
 */
export function revisionChangeOf(instance: KubernetesObject): RevisionChange | undefined {
  const ready = conditionOf(instance, "Ready");
  const isEdited = ready !== undefined && ready.observedGeneration !== instance.metadata.generation;
  const stored = objectAt(instance, "status", "revisionChange");
  const change = stored.state === undefined ? undefined : (stored as RevisionChange); // only the controller writes it
  if (!isEdited || ready.status === "False" || isOnlyScaled(instance, change)) return change;
  const edited = { state: "Edited", ...(change?.move && { move: change.move }) } as const;
  return change?.tree ? { ...edited, rollout: change.rollout, tree: change.tree } : edited;
}

export function specHashOf(instance: KubernetesObject, replicasPath: string): string {
  const rest = withValueAt(objectAt(instance, "spec"), replicasPath.split(".").slice(2), 0);
  return hashOf(formatJson(sortMembers(rest)));
}

/** A hash of the spec that scaling leaves as it is. An instance without `scale` has none, and neither has one that is scaled to zero. */
export function unscaledSpecHashOf(instance: KubernetesObject): string | undefined {
  const path = textAt(instance, "status", "revisionChange", "replicasPath");
  return path === "" || memberAt(instance, ...path.split(".").slice(1)) === 0 ? undefined : specHashOf(instance, path);
}

/** Whether the spec is the one of the last pass, apart from a number of replicas above zero. */
export function differsOnlyInReplicas(instance: KubernetesObject): boolean {
  return unscaledSpecHashOf(instance) === textAt(instance, "status", "revisionChange", "specHash");
}

/**
 * Whether an instance's only edit was through `scale`. Scaling does not always leave an entry in `managedFields`, but
 * it takes the field from those who have edited it.
 */
function isOnlyScaled(instance: KubernetesObject, change: RevisionChange | undefined): boolean {
  if (change?.replicasPath === undefined || change.specHash !== specHashOf(instance, change.replicasPath)) return false;
  const [, ...field] = change.replicasPath.split(".").map((name) => `f:${name}`);
  return objectsAt(instance, "metadata", "managedFields").every(
    ({ subresource, fieldsV1 }) => subresource === "scale" || memberAt(fieldsV1, ...field) === undefined,
  );
}
