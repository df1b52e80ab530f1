import type { KubernetesObject } from "@slipway/objects";
import type { AdmissionStep, Review } from "../../generic/admission/chain.ts";

type Mutation = (object: KubernetesObject, review: Review) => KubernetesObject | Promise<KubernetesObject>;

/** A step that mutates the objects of some resources, keyed by `group/plural`. It ignores their subresources. */
export function mutatingStep(mutations: Readonly<Record<string, Mutation>>): AdmissionStep {
  return {
    async mutate(_caller, review) {
      const { kind, subresource, object } = review;
      if (object === undefined || subresource !== "") return undefined;
      return mutations[`${kind.group}/${kind.names.plural}`]?.(object, review);
    },
  };
}
