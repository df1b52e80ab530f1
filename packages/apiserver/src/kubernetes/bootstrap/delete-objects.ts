import { type KubernetesObject, parseLabelSelector } from "@slipway/objects";
import type { AdmissionStep } from "../../generic/admission/chain.ts";
import type { Catalog } from "../../generic/catalog.ts";
import type { Caller, ListRequest } from "../../generic/kinds/objects.ts";
import { deleteObjects, readerOf, type Target } from "../../generic/registry/write-object.ts";

/** The parts of a server that controllers need in order to write objects directly. */
export interface ServedObjects {
  readonly catalog: Catalog;
  readonly admission: readonly AdmissionStep[];
}

/**
 * Deletes all objects of a kind.
 *
 * @param namespace `""` for all namespaces or a cluster-scoped kind
 * @returns the objects that remain, for example because of finalizers
 */
export async function deleteAllObjects(
  caller: Caller,
  target: Target,
  namespace: string,
): Promise<readonly KubernetesObject[]> {
  const all: ListRequest = { namespace, labels: parseLabelSelector(""), fields: [] };
  const how = { dryRun: false, fieldManager: "kube-controller-manager", propagationPolicy: "Background" } as const;
  await deleteObjects(caller, target, all, how);
  return (await readerOf(target, "list").list(caller, all)).items;
}
