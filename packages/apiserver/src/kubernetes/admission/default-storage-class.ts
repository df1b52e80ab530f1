import { type KubernetesObject, withValueAt } from "@slipway/objects";
import type { AdmissionStep, Review } from "../../generic/admission/chain.ts";
import { storageClassOf } from "../validation/core/persistent-volume-claim.ts";
import { type ClassReader, defaultClass, isMarkedBy } from "./classes.ts";
import { mutatingStep } from "./mutating-step.ts";

/**
 * Gives a new claim without a class the default StorageClass.
 *
 * @see Kubernetes, the DefaultStorageClass admission plugin
 */
export function defaultStorageClass(classes: ClassReader): AdmissionStep {
  return mutatingStep({ "/persistentvolumeclaims": (claim, review) => withStorageClass(claim, review, classes) });
}

const storageMarks = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
] as const;

async function withStorageClass(
  claim: KubernetesObject,
  { operation }: Review,
  classes: ClassReader,
): Promise<KubernetesObject> {
  if (operation !== "CREATE" || storageClassOf(claim) !== undefined) return claim;
  const found = await defaultClass(classes, "StorageClass", isMarkedBy(...storageMarks));
  if (found === undefined) return claim;
  return withValueAt(claim, ["spec", "storageClassName"], found.metadata.name) as KubernetesObject;
}
