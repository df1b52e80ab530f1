import { type KubernetesObject, valueAt, withValueAt } from "@slipway/objects";
import type { AdmissionStep, Review } from "../../generic/admission/chain.ts";
import { type ClassReader, defaultClass, isMarkedBy } from "./classes.ts";
import { mutatingStep } from "./mutating-step.ts";

/**
 * Gives a new Ingress without a class the default IngressClass.
 *
 * @see Kubernetes, the DefaultIngressClass admission plugin
 */
export function defaultIngressClass(classes: ClassReader): AdmissionStep {
  return mutatingStep({
    "networking.k8s.io/ingresses": (ingress, review) => withIngressClass(ingress, review, classes),
  });
}

async function withIngressClass(
  ingress: KubernetesObject,
  { operation }: Review,
  classes: ClassReader,
): Promise<KubernetesObject> {
  const isNamed =
    valueAt(ingress, "spec", "ingressClassName") !== undefined ||
    ingress.metadata.annotations?.["kubernetes.io/ingress.class"] !== undefined;
  if (operation !== "CREATE" || isNamed) return ingress;
  const found = await defaultClass(classes, "IngressClass", isMarkedBy("ingressclass.kubernetes.io/is-default-class"));
  if (found === undefined) return ingress;
  return withValueAt(ingress, ["spec", "ingressClassName"], found.metadata.name) as KubernetesObject;
}
