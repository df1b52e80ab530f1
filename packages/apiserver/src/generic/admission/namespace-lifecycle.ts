import { isJsonObject, type KubernetesObject, notFound } from "@slipway/objects";
import { isNamespaceKind } from "../kinds/kind.ts";
import type { Caller } from "../kinds/objects.ts";
import { type AdmissionStep, type Review, refusal } from "./chain.ts";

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
      const { operation, kind, name } = review;
      if (operation !== "DELETE") await requireNamespace(findNamespace, caller, review);
      else if (isNamespaceKind(kind) && immortal.has(name)) throw refusal(review, "this namespace may not be deleted");
      return undefined;
    },
  };
}

/**
 * Refuses a new object whose namespace was deleted while earlier steps, such as webhooks, were running. Kubernetes covers
 * this race by waiting five seconds before it empties a namespace.
 */
export function namespaceStillExists(findNamespace: FindNamespace): AdmissionStep {
  return {
    async validate(caller, review) {
      if (review.operation === "CREATE") await requireNamespace(findNamespace, caller, review);
    },
  };
}

async function requireNamespace(findNamespace: FindNamespace, caller: Caller, review: Review): Promise<void> {
  const { operation, kind, namespace } = review;
  // Access reviews are allowed for namespaces that do not exist yet.
  if (!kind.namespaced || kind.names.kind === "LocalSubjectAccessReview") return;
  const found = await findNamespace(caller, namespace);
  if (found === undefined) throw notFound({ group: "", resource: "namespaces" }, namespace);
  if (operation === "UPDATE" || !isTerminating(found)) return;
  const why = `unable to create new content in namespace ${namespace} because it is being terminated`;
  const message = `namespace ${namespace} is being terminated`;
  throw refusal(review, why, [{ reason: "NamespaceTerminating", message, field: "metadata.namespace" }]);
}

function isTerminating({ metadata, status }: KubernetesObject): boolean {
  return metadata.deletionTimestamp !== undefined || (isJsonObject(status) && status.phase === "Terminating");
}
