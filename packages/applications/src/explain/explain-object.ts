import { findReason, type ReadinessState, readinessOf, type Termination } from "@slipway/deploy";
import { refOfChild, type StoredFinding, storedFindingsOf } from "@slipway/deploy/engine";
import { readTerminations } from "@slipway/deploy/internal";
import {
  byCodeUnit,
  conditionOf,
  formatApiVersion,
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  objectsAt,
  SlipwayError,
  textAt,
  valueAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isInstance, isOfAction, keyOf, lastMoveOf, type RevisionMove, recentMoves } from "@slipway/objects/facts";
import { applicationGroup, type DerivedName, derivedNames } from "../derived-names.ts";
import { isWaitingForHook } from "../releases/waiting-hook.ts";
import { findParent, parentVerdict } from "./parent-verdict.ts";
import { isRelease, Relatives, recordedChildren } from "./relatives.ts";

const simulatedNode = { group: "", version: "v1", kind: "Node", namespace: "", name: "simulated" } as const;

interface Verdict {
  /** `missing`: recorded by its parent, but not in the cluster. `unknown`: it cannot be read. */
  readonly state: ReadinessState | "missing" | "unknown";
  readonly message: string;
}

export interface ObjectTree extends ObjectRef, Verdict {
  readonly children: readonly ObjectTree[];
}

export interface Explanation {
  readonly tree: ObjectTree;
  /** The objects that are not ready although all their descendants are, or for a reason of their own. */
  readonly causes: readonly (ObjectRef & Verdict)[];
  /** Why containers have ended, with the last lines of their logs. @default none has */
  readonly terminations?: readonly Termination[] | undefined;
  /** What the controller has found, if the object is an instance of a kind. @default nothing */
  readonly findings?: readonly StoredFinding[] | undefined;
  /** The instances in the tree that have lately taken a new revision, the newest first. @default none has */
  readonly newRevisions?: readonly RevisionMove[] | undefined;
  readonly derivedNames: readonly DerivedName[];
  /** Resources that could not be searched for children. */
  readonly unlisted: readonly string[];
  /** The releases that a hook holds up. Hooks are not in the tree. @default none */
  readonly waitingForHooks?: readonly ObjectKey[] | undefined;
  /** The releases for which no chart was installed, and what a stand-in has written. @default none */
  readonly simulated?: readonly ObjectKey[] | undefined;
  /** The objects that only count as ready because nothing reports on them. @default none */
  readonly unconfirmed?: readonly ObjectKey[] | undefined;
}

/** Collects an object and its descendants with their readiness, as far as the user may read them. */
export async function explainObject(
  root: KubernetesObject,
  client: KubeClient,
  signal: AbortSignal,
  now: Date = new Date(),
): Promise<Explanation> {
  const relatives = new Relatives(client, await client.kinds({ signal }), signal);
  const seen = new Set([formatObjectKey(refOf(root))]);

  const objects: KubernetesObject[] = [];
  const failedByItself = new Set<string>();
  const waitingForHooks: ObjectKey[] = [];
  const simulated: ObjectKey[] = [];
  const unconfirmed: ObjectKey[] = [];

  let node: Promise<KubernetesObject | undefined> | undefined;
  async function hasSimulatedNode(): Promise<boolean> {
    node ??= client.get(simulatedNode, { signal }).catch(() => undefined); // tenants may not read nodes
    return (await node) !== undefined;
  }

  async function expand(object: KubernetesObject, parent: KubernetesObject | undefined): Promise<ObjectTree> {
    const key = formatObjectKey(refOf(object));
    objects.push(object);
    if (hasOwnFailure(object)) failedByItself.add(key);
    if (isHeldUpByHook(object)) waitingForHooks.push(key);
    if (isSimulated(object) || hasStandIn(object)) simulated.push(key);
    const children: ObjectTree[] = [];
    for (const ref of await relatives.childrenOf(object)) {
      if (seen.has(formatObjectKey(ref))) continue;
      seen.add(formatObjectKey(ref));
      children.push(await visit(ref, object));
    }
    const { state, message, isUnconfirmed } = await verdictUnder(parent, object, hasSimulatedNode);
    if (isUnconfirmed) unconfirmed.push(key);
    const needsReason = state !== "ready" && children.every((child) => child.state === "ready");
    // Events only add detail, and the user may not be allowed to read them.
    const reason = needsReason ? await findReason(object, client, { signal }).catch(() => undefined) : undefined;
    return { ...refOf(object), state, message: withReason(message, reason, object), children };
  }

  async function visit(ref: ObjectRef, parent: KubernetesObject): Promise<ObjectTree> {
    try {
      const metadata = ref.kind === "Secret" ? await relatives.metadataOf(ref) : undefined;
      const object =
        metadata === undefined
          ? await client.get(ref, { signal })
          : { apiVersion: formatApiVersion(ref.group, ref.version), kind: ref.kind, metadata };
      return object === undefined
        ? { ...ref, state: "missing", message: "not found in the cluster", children: [] }
        : expand(object, parent);
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      return { ...ref, state: "unknown", message: error.message, children: [] };
    }
  }

  const tree = await expand(root, await findParent(root, client, signal));
  const blameless = new Set([...objects.filter(isOfAction).map(keyOf), ...deletedOnPurpose(tree, objects)]);
  const causes = causesOf(without(blameless, tree), failedByItself);
  const causeKeys = new Set(causes.map(formatObjectKey));
  // A pod in a crash loop may be ready at this moment.
  const suspects = objects.filter(
    (each) =>
      causeKeys.has(formatObjectKey(refOf(each))) ||
      (each.kind === "Pod" && textAt(each, "status", "phase") === "Running"),
  );
  const terminations = await readTerminations(suspects, client, { signal });
  const findings = storedFindingsOf(root);
  const moves = objects.flatMap((each) => lastMoveOf(each) ?? []);
  const newRevisions = recentMoves(moves, root, now);
  return {
    tree,
    causes,
    ...(findings.length > 0 && { findings }),
    ...(newRevisions.length > 0 && { newRevisions }),
    ...(terminations.length > 0 && { terminations }),
    derivedNames: namesOf(tree),
    unlisted: [...relatives.unlisted].sort(byCodeUnit),
    waitingForHooks,
    simulated,
    unconfirmed,
  };
}

function withReason(message: string, reason: string | undefined, { metadata }: KubernetesObject): string {
  if (reason === undefined || reason.includes(message)) return message;
  return `${message}; ${reason.replace(`${metadata.name}: `, "")}`;
}

/** The verdict that the object's parent goes by. */
async function verdictUnder(
  parent: KubernetesObject | undefined,
  object: KubernetesObject,
  hasSimulatedNode: () => Promise<boolean>,
): Promise<Verdict & { readonly isUnconfirmed: boolean }> {
  const recorded = parentVerdict(object, parent);
  const { state, basis } = recorded ?? readinessOf(object);
  if (state === "terminating" && hasOwnFailure(object))
    return { state, message: textAt(conditionOf(object, "Stalled"), "message"), isUnconfirmed: false };
  const isOfChart = parent !== undefined && (isRelease(refOf(parent)) || refOf(parent).group === applicationGroup);
  // Helm does not wait for custom objects, and in a simulated cluster their operators will never report.
  if (
    isOfChart &&
    state === "waiting" &&
    basis === "silence" &&
    !isRelease(refOf(object)) &&
    (await hasSimulatedNode())
  ) {
    return { state: "ready", message: "unconfirmed: no operator runs in this simulated cluster", isUnconfirmed: true };
  }
  const verdict = recorded ?? verdictOf(object);
  if (hasStandIn(object) && verdict.state === "ready")
    return { state, message: "simulated by a stand-in", isUnconfirmed: false };
  return { ...verdict, isUnconfirmed: verdict.state === "ready" && basis === "silence" };
}

/** The general readiness rules, plus what the platform's own kinds report in other ways. */
export function verdictOf(object: KubernetesObject): Verdict {
  const ref = refOf(object);
  const isReleased = ref.group === applicationGroup || isRelease(ref);
  const { basis: _, ...general } = readinessOf(object, { reportsConditions: isReleased });
  if (general.state === "terminating") return general;
  if (ref.group === "cozystack.io" && ref.kind === "WorkloadMonitor") return monitorVerdict(object) ?? general;
  if (!isReleased) return general;
  if (isRelease(ref) && valueAt(object, "spec", "suspend") === true) {
    return { state: "waiting", message: "suspended: Flux applies no changes until spec.suspend is removed" };
  }
  const conditions = objectsAt(object, "status", "conditions");
  const unmet = conditions.find(
    ({ type, status }) => (type === "Ready" && status !== "True") || (type === "WorkloadsReady" && status === "False"),
  );
  if (unmet === undefined && isSimulated(object)) {
    return { ...general, message: "simulated: no chart is installed" };
  }
  if (unmet === undefined)
    return conditions.length > 0 ? general : { state: "waiting", message: "Flux has not reported a status yet" };
  const hasFailed = general.state === "failed" || textAt(unmet, "reason").endsWith("Failed");
  return { state: hasFailed ? "failed" : "waiting", message: textAt(unmet, "message") };
}

function hasStandIn({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.["slipway/simulated"] !== undefined;
}

function isSimulated(object: KubernetesObject): boolean {
  return isRelease(refOf(object)) && textAt(object, "status", "lastAttemptedRevision").endsWith("+simulated");
}

/** A release that is suspended or being deleted is explained by that instead. */
function isHeldUpByHook(object: KubernetesObject): boolean {
  const isActive = object.metadata.deletionTimestamp === undefined && valueAt(object, "spec", "suspend") !== true;
  return isRelease(refOf(object)) && isActive && isWaitingForHook(object);
}

/** `undefined` until the monitor's operator has checked it. */
function monitorVerdict(monitor: KubernetesObject): Verdict | undefined {
  const operational = valueAt(monitor, "status", "operational");
  if (operational === undefined) return undefined;
  if (operational === true) return { state: "ready", message: "operational" };
  const available = valueAt(monitor, "status", "availableReplicas") ?? 0;
  return { state: "waiting", message: `not operational: ${available} replicas available` };
}

/** Whether it has stalled for a reason other than its children, such as code that throws. */
function hasOwnFailure(object: KubernetesObject): boolean {
  const stalled = conditionOf(object, "Stalled");
  return (
    stalled?.status === "True" && stalled.reason !== "Waiting" && valueAt(object, "status", "children") !== undefined
  );
}

function causesOf({ children, ...node }: ObjectTree, failedByItself: ReadonlySet<string>): Explanation["causes"] {
  // A ready workload may keep failed Pods or Jobs around. A ready release, however, only says that it was installed.
  if (node.state === "ready" && node.group !== applicationGroup && !isRelease(node)) return [];
  const below = children.flatMap((child) => causesOf(child, failedByItself));
  if (failedByItself.has(formatObjectKey(node))) return [node, ...below];
  return below.length > 0 || node.state === "ready" || node.state === "unknown" ? below : [node];
}

/** The children that have gone with a deleted parent, the completed Jobs that were cleaned up, and what an instance has pruned. */
function deletedOnPurpose(tree: ObjectTree, objects: readonly KubernetesObject[]): readonly ObjectKey[] {
  const byKey = new Map(objects.map((each) => [keyOf(each), each]));
  function search(node: ObjectTree): readonly ObjectKey[] {
    const parent = byKey.get(formatObjectKey(node));
    if (parent === undefined) return [];
    const needed = recordedChildren(parent).filter((each) => !(each.isComplete || each.isLeftBehind || each.prune));
    const neededKeys = new Set(needed.map((each) => formatObjectKey(refOfChild(each))));
    return node.children.flatMap((child) => {
      const key = formatObjectKey(child);
      // A deleted parent waits for the children that are still going.
      const isMeant = parent.metadata.deletionTimestamp
        ? child.state === "missing"
        : isInstance(parent) && !neededKeys.has(key) && (child.state === "missing" || child.state === "terminating");
      return isMeant ? key : search(child);
    });
  }
  return search(tree);
}

/** Leaves out the branches that cannot be a cause. */
function without(keys: ReadonlySet<ObjectKey>, tree: ObjectTree): ObjectTree {
  const children = tree.children.filter((child) => !keys.has(formatObjectKey(child)));
  return { ...tree, children: children.map((child) => without(keys, child)) };
}

function namesOf(tree: ObjectTree): readonly DerivedName[] {
  const release = tree.group === applicationGroup ? tree.children.find(isRelease) : undefined;
  return release === undefined ? [] : derivedNames(tree, release.name.slice(0, -tree.name.length));
}
