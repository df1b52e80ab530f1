import { type KubernetesObject, unknownResource } from "@slipway/objects";
import { type AdmissionStep, refusal } from "../../generic/admission/chain.ts";
import type { Catalog } from "../../generic/catalog.ts";
import type { ServedKind } from "../../generic/kinds/kind.ts";
import { terminatingMessage } from "./custom-kinds.ts";

/**
 * Refuses a CustomResourceDefinition that would take away a kind that the server depends on.
 *
 * @param given the definitions that the server was started with; a stored one may replace them
 */
export function keepGivenKinds(
  given: readonly KubernetesObject[],
  kindsOf: (definition: KubernetesObject) => readonly ServedKind[],
): AdmissionStep {
  const describeKinds = (definition: KubernetesObject): string[] =>
    kindsOf(definition).map(
      ({ names, version, namespaced }) =>
        `${names.kind} ${version} with scope ${namespaced ? "Namespaced" : "Cluster"}`,
    );
  return {
    async validate(_caller, review) {
      const { kind, name, object, subresource } = review;
      if (kind.group !== "apiextensions.k8s.io" || object === undefined || subresource !== "") return;
      const replaced = given.find(({ metadata }) => metadata.name === name);
      if (replaced === undefined) return;
      const served = describeKinds(object);
      const missing = describeKinds(replaced).find((needed) => !served.includes(needed));
      if (missing === undefined) return;
      throw refusal(review, `spec: this server depends on ${missing}; keep serving it in the definition`);
    },
  };
}

/** Refuses a new object whose definition was deleted while earlier steps, such as webhooks, were running. */
export function definitionStillExists(
  catalog: () => Catalog,
  findDefinition: (name: string) => Promise<KubernetesObject | undefined>,
): AdmissionStep {
  return {
    async validate(_caller, review) {
      const { group, version, names } = review.kind;
      const current = catalog().find(group, version, names.plural)?.kind;
      if (review.operation !== "CREATE" || current === review.kind) return;
      if (current === undefined) throw unknownResource();
      const definition = await findDefinition(`${names.plural}.${group}`);
      if (definition?.metadata.deletionTimestamp !== undefined) throw refusal(review, terminatingMessage);
    },
  };
}
