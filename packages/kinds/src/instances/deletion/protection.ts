import { hasReason } from "@slipway/controller";
import {
  builtInScope,
  type Condition,
  formatReference,
  type JsonObject,
  type KubernetesObject,
  type ObjectRef,
  objectsAt,
  parseApiVersion,
  protectedLabel,
  removeCondition,
  setCondition,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isProtected } from "@slipway/objects/internal";
import { formatKey, instanceLabel } from "../../definition/names.ts";
import { protectionBinding, servesProtectionPolicy } from "../../definition/protection-policy.ts";
import { resourceOf } from "../cache/resources.ts";
import type { RunningKind, RunningKindOptions } from "../cache/running-kind.ts";
import { findParent } from "../cluster/find-parent.ts";
import { protectingField } from "./protected-by.ts";

const type = "Protected";
const reinstall = "An administrator can run: slipway install --kinds";

/** Sets the condition `Protected` in a status, which says what could still harm the instance. Only one that asks for protection has it. */
export async function withProtectedCondition(
  instance: KubernetesObject,
  status: JsonObject,
  now: string,
  kind: RunningKind,
): Promise<JsonObject> {
  const conditions = objectsAt(status, "conditions") as readonly Condition[]; // only this controller writes them
  kind.protectors.forget(formatKey(instance.metadata));
  const field = protectingField(instance, kind.state.crd);
  if (field === undefined && (instance.metadata.labels?.[protectedLabel] ?? "false") === "false")
    return { ...status, conditions: removeCondition(conditions, type) };
  const found = await examine(instance, field, kind).catch((error: unknown): Condition => {
    if (!hasReason(error, "Forbidden")) throw error;
    return { type, status: "Unknown", reason: "NotAllowed", message: `${(error as Error).message}. ${reinstall}` }; // checked
  });
  const condition = { ...found, observedGeneration: instance.metadata.generation };
  return { ...status, conditions: setCondition(conditions, condition, now) };
}

async function examine(
  instance: KubernetesObject,
  field: string | undefined,
  { options, protectors }: RunningKind,
): Promise<Condition> {
  if (field !== undefined && instance.metadata.labels?.[protectedLabel] === undefined) {
    const message = `${field} is true, but the cluster does not let the controller set the label ${protectedLabel}.`;
    return { type, status: "False", reason: "NotAllowed", message };
  }
  if (!isProtected(instance)) {
    const remedy = field === undefined ? "" : ` Remove the label, so that it follows ${field}.`;
    const message = `Only the value "true" of the label ${protectedLabel} protects the instance.${remedy}`;
    return { type, status: "False", reason: "InvalidValue", message };
  }
  const { client, signal } = options;
  const kinds = await client.kinds({ signal });
  const read = async (ref: ObjectRef): Promise<KubernetesObject | undefined> => {
    const served = resourceOf(ref, kinds);
    if (served === undefined) return undefined;
    const place = { ...ref, version: served.version, namespace: served.namespaced ? ref.namespace : "" };
    protectors.add(formatKey(instance.metadata), place);
    protectors.watch([served]);
    return client.get(place, { signal });
  };
  if (!servesProtectionPolicy(kinds) || (await read(protectionBinding)) === undefined) {
    const message = `The cluster lacks the policy ${protectionBinding.name}, which needs Kubernetes 1.30. ${reinstall}`;
    return { type, status: "False", reason: "NotEnforced", message };
  }
  const { namespace: name } = instance.metadata;
  const home = name ? await read({ group: "", version: "v1", kind: "Namespace", namespace: "", name }) : undefined;
  const above = await findParentRef(instance, options);
  const gaps = [
    { object: home, reason: "NamespaceNotProtected", effect: "deletes this instance" },
    { object: above && (await read(above)), reason: "ParentNotProtected", effect: "deletes its other children" },
  ].flatMap(({ object, reason, effect }) => {
    if (object === undefined || isProtected(object)) return [];
    const fact = `${formatReference(refOf(object))} is not protected, and deleting it ${effect}`;
    return { reason, message: `${fact}. Give it the label ${protectedLabel}=true.` };
  });
  const message = gaps.map((gap) => gap.message).join(" ");
  return { type, status: gaps.length === 0 ? "True" : "False", reason: gaps[0]?.reason ?? type, message };
}

/** Finds the instance that nests this one. A cluster-scoped or kept child has no owner reference, so that may take a search. */
async function findParentRef(instance: KubernetesObject, options: RunningKindOptions): Promise<ObjectRef | undefined> {
  const { labels = {}, ownerReferences = [], namespace = "" } = instance.metadata;
  if (labels[instanceLabel] === undefined) return undefined;
  const owner = ownerReferences.find(({ controller }) => controller === true);
  const ref = owner && { ...parseApiVersion(owner.apiVersion), kind: owner.kind, name: owner.name, namespace };
  if (ref !== undefined && builtInScope(ref) === undefined) return ref;
  const parent = await findParent(instance, options);
  return parent && refOf(parent.object);
}
