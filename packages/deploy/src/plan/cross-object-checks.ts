import {
  ApiStatusError,
  formatObjectKey,
  formatReference,
  isJsonArray,
  type KubernetesObject,
  memberAt,
  type ObjectKey,
  referenceOf,
} from "@slipway/objects";
import { isNamespace, isService, keyOf } from "@slipway/objects/facts";
import { CONCURRENCY, mapBounded } from "../live/timing.ts";
import { type Change, isWrite, type Removal } from "../model/change.ts";
import type { Target } from "../model/target.ts";
import { findWebhookBackend } from "../model/webhook-backends.ts";
import { asRefusal, blocked, type ExamineContext } from "./examine-context.ts";
import { unchecked } from "./examine-creation.ts";
import { isAboutProbe, probe } from "./probe.ts";

export interface Settled {
  readonly changes: readonly Change[];
  readonly removals: readonly Removal[];
  /** The members to prune before an object is applied, because it needs what they hold. */
  readonly predecessors: ReadonlyMap<ObjectKey, readonly ObjectKey[]>;
}

/** A dry run judges each object against the cluster as it is. This accounts for what the rest of the run changes. */
export async function settleTogether(
  examined: readonly Change[],
  removals: readonly Removal[],
  context: ExamineContext,
): Promise<Settled> {
  const doomed = removals.filter(({ action }) => action === "delete");
  const services = await listServices(examined, context);
  const predecessors = new Map<ObjectKey, readonly ObjectKey[]>();
  const successors = new Map<ObjectKey, Target>();
  const changes = await mapBounded(examined, CONCURRENCY, async (change): Promise<Change> => {
    const { target } = change;
    if (change.action === "unchanged") return change;
    const held = findHeld(target, services);
    const staying = held.find(({ holder }) => !doomed.some(({ ref }) => formatObjectKey(ref) === keyOf(holder)));
    if (staying !== undefined) {
      const reason = `${formatReference(referenceOf(staying.holder))} holds its ${staying.what}. Free it first, or choose another.`;
      return { action: "blocked", target, reason, conflicts: [] };
    }
    const isRefusedCreation = change.action === "blocked" && change.isCreation === true;
    // Webhooks name the rival, as ingress controllers do for a host that is taken.
    const rivals = isRefusedCreation
      ? sameKind(target, doomed).filter(({ ref }) => names(change.reason, `${ref.namespace}/${ref.name}`))
      : [];
    const keys = [
      ...new Set([...held.map(({ holder }) => keyOf(holder)), ...rivals.map(({ ref }) => formatObjectKey(ref))]),
    ];
    if (keys.length > 0) predecessors.set(target.key, keys);
    for (const key of keys) successors.set(key, target);
    if (!isRefusedCreation) return change;
    if (rivals.length > 0) return unchecked(target, "its predecessor is in the way");
    return held.length > 0 ? probeWithoutAddresses(target, context) : reconsider(change, examined, doomed);
  });
  const explained = removals.map((removal) => {
    const successor = successors.get(formatObjectKey(removal.ref));
    return successor === undefined
      ? removal
      : { ...removal, reason: `deleted first, because ${formatReference(successor.ref)} needs what it holds` };
  });
  return { changes, removals: explained, predecessors };
}

function sameKind({ ref }: Target, removals: readonly Removal[]): readonly Removal[] {
  return removals.filter((other) => other.ref.group === ref.group && other.ref.kind === ref.kind);
}

function names(message: string, name: string): boolean {
  return message.split(/[\s"',;:()]+/).some((word) => word === name || word === `${name}.`);
}

/** What only one Service of a cluster can have. */
function addressesOf(service: KubernetesObject): readonly string[] {
  const [ports, addresses] = ["ports", "clusterIPs"].map((name) => {
    const list = memberAt(service, "spec", name);
    return isJsonArray(list) ? list : [];
  });
  const nodePorts = [
    ...(ports ?? []).map((port) => memberAt(port, "nodePort")),
    memberAt(service, "spec", "healthCheckNodePort"),
  ];
  return [
    ...nodePorts.filter(Boolean).map((port) => `node port ${port}`),
    ...[memberAt(service, "spec", "clusterIP"), ...(addresses ?? [])]
      .filter((ip) => ip && ip !== "None")
      .map((ip) => `cluster IP ${ip}`),
  ];
}

/** Reads the Services only if a change asks for a fixed address: in all namespaces, or else in those of the changes. */
async function listServices(
  changes: readonly Change[],
  { client, signal }: ExamineContext,
): Promise<readonly KubernetesObject[]> {
  const refs = changes
    .filter(
      ({ action, target }) => action !== "unchanged" && isService(target.ref) && addressesOf(target.body).length > 0,
    )
    .map(({ target }) => target.ref);
  const [kind] = refs;
  if (kind === undefined) return [];
  const list = (namespace: string) => client.list(kind, { namespace, signal }).catch(asRefusal);
  const all = await list("");
  const lists = ApiStatusError.isApiStatusError(all)
    ? await Promise.all(Array.from(new Set(refs.map(({ namespace }) => namespace)), list))
    : [all];
  return lists.flatMap((each) => (ApiStatusError.isApiStatusError(each) ? [] : each.items));
}

function findHeld(
  { key, ref, body }: Target,
  services: readonly KubernetesObject[],
): readonly { holder: KubernetesObject; what: string }[] {
  const wanted = isService(ref) ? addressesOf(body) : [];
  if (wanted.length === 0) return [];
  return services.flatMap((holder) => {
    const what = keyOf(holder) === key ? undefined : addressesOf(holder).find((address) => wanted.includes(address));
    return what === undefined ? [] : [{ holder, what }];
  });
}

async function probeWithoutAddresses(
  target: Target,
  { client, host, manager, signal }: ExamineContext,
): Promise<Change> {
  const answer = await probe(target.body, client, { fieldManager: manager, host, signal });
  return ApiStatusError.isApiStatusError(answer) && !isAboutProbe(answer)
    ? blocked(target, answer)
    : { action: "create", target };
}

/** Lets a refused creation go ahead if an earlier stage of the run may remove the cause. */
function reconsider(
  change: Extract<Change, { action: "blocked" }>,
  changes: readonly Change[],
  doomed: readonly Removal[],
): Change {
  const { target, reason } = change;
  const backend = findWebhookBackend(
    reason,
    changes.map((each) => each.target),
  );
  if (backend !== undefined) return unchecked(target, `the webhook of ${formatReference(backend.ref)} does not answer`);
  const gate = changes.filter(isWrite).find(({ target: { ref } }) => {
    if (isNamespace(ref)) return ref.name === target.ref.namespace && reason.includes("violates PodSecurity");
    if (ref.group !== "" || ref.namespace !== target.ref.namespace) return false;
    if (ref.kind === "LimitRange") return /usage per (?:Container|Pod|PersistentVolumeClaim)|failed quota/.test(reason);
    return ref.kind === "ResourceQuota" && reason.includes("quota: ") && names(reason, ref.name);
  });
  if (gate !== undefined) return unchecked(target, `this run changes ${formatReference(gate.target.ref)}`);
  const users = reason.includes("exceeded quota")
    ? sameKind(target, doomed).map(({ ref }) => formatReference(ref))
    : [];
  if (users.length === 0) return change;
  return {
    ...change,
    reason: `${reason}. ${users.join(", ")} would only be pruned afterwards. Raise the quota, or prune it in a run of its own.`,
  };
}
