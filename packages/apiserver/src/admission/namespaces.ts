import { isJsonObject, type KubernetesObject, notFound } from "@slipway/objects";
import { isNamespaceKind } from "../kinds/kind.ts";
import type { Caller } from "../kinds/objects.ts";
import { type AdmissionStep, refusal } from "./chain.ts";

/** The namespace as it is now, or `undefined` when there is none. */
export type FindNamespace = (caller: Caller, name: string) => Promise<KubernetesObject | undefined>;

/** The namespaces that can never be deleted. */
const immortal: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public"]);

/**
 * Blocks creating objects in a missing or terminating namespace, and deleting protected namespaces. All other deletions
 * are allowed.
 * @see Kubernetes, the NamespaceLifecycle admission plugin
 */
export function namespaceLifecycle(findNamespace: FindNamespace): AdmissionStep {
  return {
    async mutate(caller, review) {
      const { operation, kind, namespace, name } = review;
      if (operation === "DELETE") {
        if (!isNamespaceKind(kind) || !immortal.has(name)) return undefined;
        throw refusal(review, "this namespace may not be deleted");
      }
      // Access reviews are allowed for namespaces that do not exist yet.
      if (!kind.namespaced || kind.names.kind === "LocalSubjectAccessReview") return undefined;
      const found = await findNamespace(caller, namespace);
      if (found === undefined) throw notFound({ group: "", resource: "namespaces" }, namespace);
      if (operation === "UPDATE" || !isTerminating(found)) return undefined;
      const why = `unable to create new content in namespace ${namespace} because it is being terminated`;
      const message = `namespace ${namespace} is being terminated`;
      throw refusal(review, why, [{ reason: "NamespaceTerminating", message, field: "metadata.namespace" }]);
    },
  };
}

function isTerminating({ metadata, status }: KubernetesObject): boolean {
  return metadata.deletionTimestamp !== undefined || (isJsonObject(status) && status.phase === "Terminating");
}
