/** An instance of a kind judges its children by rules that only its controller can run, and records the result. */
import type { Readiness } from "@slipway/deploy";
import { type ChildRecord, recordedReadiness, refOfChild } from "@slipway/deploy/engine";
import {
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  parseApiVersion,
  SlipwayError,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { recordedChildren } from "./relatives.ts";

/** `undefined` if the parent has noted nothing about the object's status. */
export function parentVerdict(object: KubernetesObject, parent: KubernetesObject | undefined): Readiness | undefined {
  const key = formatObjectKey(refOf(object));
  const isObject = (child: ChildRecord): boolean => formatObjectKey(refOfChild(child)) === key;
  const record = parent && recordedChildren(parent).find(isObject);
  const hasNotes =
    record !== undefined && (record.readiness ?? record.waits ?? record.reported ?? record.outdated) !== undefined;
  return hasNotes ? recordedReadiness(object, record) : undefined;
}

/** The object's controller, if the user may read it. */
export async function findParent(
  { metadata: { ownerReferences = [], namespace = "" } }: KubernetesObject,
  client: KubeClient,
  signal: AbortSignal,
): Promise<KubernetesObject | undefined> {
  const owner = ownerReferences.find(({ controller }) => controller === true);
  if (owner === undefined) return undefined;
  const { group, version } = parseApiVersion(owner.apiVersion);
  const served = (await client.kinds({ signal })).find((each) => each.group === group && each.kind === owner.kind);
  if (served === undefined) return undefined;
  try {
    const ref = { group, version, kind: owner.kind, name: owner.name, namespace: served.namespaced ? namespace : "" };
    return await client.get(ref, { signal });
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return undefined;
  }
}
