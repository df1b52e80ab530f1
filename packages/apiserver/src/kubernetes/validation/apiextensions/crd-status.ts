import {
  type Condition,
  conditionOf,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  withCondition,
} from "@slipway/objects";
import type { NameClash } from "../../../generic/catalog.ts";
import { approvalOf, isProtectedGroup } from "./crd-spec.ts";

/**
 * Computes a CRD's status from its name conflicts. Once established, a CRD stays established under its accepted names.
 *
 * @see Kubernetes, the naming, establishing and API approval controllers of apiextensions
 */
export function definitionStatus(definition: KubernetesObject, clashes: readonly NameClash[], now: string): JsonObject {
  const status = objectAt(definition, "status");
  const wasEstablished = conditionOf(definition, "Established")?.status === "True";
  // Like Kubernetes, report only the last conflict found.
  const clash = clashes.at(-1);
  const accepted: Condition =
    clash === undefined
      ? { type: "NamesAccepted", status: "True", reason: "NoConflicts", message: "no conflicts found" }
      : {
          type: "NamesAccepted",
          status: "False",
          reason: `${clash.field.charAt(0).toUpperCase()}${clash.field.slice(1)}Conflict`,
          message: `${JSON.stringify(clash.name)} is already in use`,
        };
  const established: Condition =
    clash === undefined || wasEstablished
      ? {
          type: "Established",
          status: "True",
          reason: "InitialNamesAccepted",
          message: "the initial names have been accepted",
        }
      : { type: "Established", status: "False", reason: "NotAccepted", message: "not all names are accepted" };
  const conditions = [accepted, established, ...approvalCondition(definition)];
  return {
    ...status,
    conditions: conditions.reduce(
      (all, condition) => withCondition(all, condition, now),
      objectsAt(status, "conditions"),
    ),
    acceptedNames: acceptedNames(
      objectAt(objectAt(definition, "spec"), "names"),
      objectAt(status, "acceptedNames"),
      clashes,
    ),
  };
}

/** Accepts the requested names. A conflicting name keeps its previously accepted value. */
function acceptedNames(asked: JsonObject, before: JsonObject, clashes: readonly NameClash[]): JsonObject {
  const isFree = (field: string): boolean => clashes.every((clash) => clash.field !== field);
  const names: Record<string, JsonValue | undefined> = {};
  for (const field of ["plural", "singular", "shortNames", "kind", "listKind"]) {
    names[field] = (isFree(field) ? asked : before)[field];
  }
  return { ...names, categories: asked.categories };
}

function approvalCondition(definition: KubernetesObject): Condition[] {
  if (!isProtectedGroup(textAt(objectAt(definition, "spec"), "group"))) return [];
  const type = "KubernetesAPIApprovalPolicyConformant";
  const annotation = definition.metadata.annotations?.["api-approved.kubernetes.io"] ?? "";
  return approvalOf(definition) === "approved"
    ? [{ type, status: "True", reason: "ApprovedAnnotation", message: `approved in ${annotation}` }]
    : [{ type, status: "False", reason: "UnapprovedAnnotation", message: `not approved: "${annotation}"` }];
}

/** Returns the CRD with `spec.names` replaced by the accepted names, if it has any. */
export function withAcceptedNames(definition: KubernetesObject): KubernetesObject {
  const accepted = objectAt(objectAt(definition, "status"), "acceptedNames");
  if (textAt(accepted, "plural") === "") return definition;
  return { ...definition, spec: { ...objectAt(definition, "spec"), names: accepted } };
}

const cleanup = "customresourcecleanup.apiextensions.k8s.io";

export function isEstablished(definition: KubernetesObject): boolean {
  return conditionOf(definition, "Established")?.status === "True";
}

/** Whether the definition waits for its objects to be deleted. */
export function waitsForObjects({ metadata }: KubernetesObject): boolean {
  return metadata.deletionTimestamp !== undefined && metadata.finalizers?.includes(cleanup) === true;
}

/** Marks a deleted CRD as terminating, which keeps it until its custom resources are gone. */
export function markedForCleanup(definition: KubernetesObject, old: KubernetesObject): KubernetesObject {
  const { deletionGracePeriodSeconds: _, ...metadata } = definition.metadata;
  const { deletionTimestamp = "", finalizers = [] } = metadata;
  const status = objectAt(definition, "status");
  const message = "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon";
  const condition: Condition = { type: "Terminating", status: "True", reason: "InstanceDeletionPending", message };
  return {
    ...definition,
    metadata: {
      ...metadata,
      generation: old.metadata.generation,
      finalizers: old.metadata.deletionTimestamp === undefined ? [...new Set([...finalizers, cleanup])] : finalizers,
    },
    status: { ...status, conditions: withCondition(objectsAt(status, "conditions"), condition, deletionTimestamp) },
  };
}

export function withoutCleanup(definition: KubernetesObject): KubernetesObject {
  const { metadata } = definition;
  return {
    ...definition,
    metadata: { ...metadata, finalizers: metadata.finalizers?.filter((name) => name !== cleanup) },
  };
}

/** Adds the current storage version to `status.storedVersions`. */
export function withStoredVersions(definition: KubernetesObject): KubernetesObject {
  const known = textsAt(definition, "status", "storedVersions");
  const stored = objectsAt(definition, "spec", "versions").find((version) => version.storage === true);
  const name = textAt(stored, "name");
  if (stored === undefined || known.includes(name)) return definition;
  return { ...definition, status: { ...objectAt(definition, "status"), storedVersions: [...known, name] } };
}
