import { compareQuantities, type KubernetesObject, textAt, valueAt } from "@slipway/objects";
import { type AdmissionStep, type Review, refusal } from "../../generic/admission/chain.ts";
import { storageClassOf } from "../validation/core/persistent-volume-claim.ts";
import { quantityOf } from "../validation/core/resource-requirements.ts";
import { type ClassReader, findClass } from "./classes.ts";

/**
 * Lets a claim grow only if it is bound and its StorageClass allows expansion.
 *
 * @see Kubernetes, the PersistentVolumeClaimResize admission plugin
 */
export function persistentVolumeClaimResize(classes: ClassReader): AdmissionStep {
  return {
    async validate(_caller, review) {
      const { kind, operation, subresource, object } = review;
      const isClaim = kind.group === "" && kind.names.kind === "PersistentVolumeClaim" && subresource === "";
      if (isClaim && operation === "UPDATE" && object !== undefined) await requireExpansion(object, review, classes);
    },
  };
}

async function requireExpansion(claim: KubernetesObject, review: Review, classes: ClassReader): Promise<void> {
  const sizeOf = (of: KubernetesObject | undefined) =>
    quantityOf(valueAt(of, "spec", "resources", "requests", "storage"));
  if (compareQuantities(sizeOf(claim), sizeOf(review.oldObject)) <= 0) return;
  if (textAt(review.oldObject, "status", "phase") !== "Bound") {
    throw refusal(review, "Only bound persistent volume claims can be expanded");
  }
  const className = storageClassOf(claim) ?? "";
  const found = className === "" ? undefined : await findClass(classes, "StorageClass", className);
  if (found?.allowVolumeExpansion === true) return;
  throw refusal(
    review,
    "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize",
  );
}
