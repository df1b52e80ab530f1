import type { Controller } from "@slipway/controller";
import { validatingPolicies } from "@slipway/controller/kinds";
import { numberAt } from "@slipway/objects";
import { findTypeWarnings } from "../generic/admission/policies/type-warnings.ts";
import type { Catalog } from "../generic/catalog.ts";

/**
 * Type-checks each ValidatingAdmissionPolicy against the kinds it matches, and reports warnings in its status.
 *
 * @see Kubernetes, pkg/controller/validatingadmissionpolicystatus
 */
export function policyTypeController(catalog: Pick<Catalog, "kinds">): Controller {
  return {
    name: "validatingadmissionpolicy-status",
    watches: [{ kind: validatingPolicies }],
    async reconcile({ name }, cluster) {
      const policy = cluster.objects(validatingPolicies).get("", name);
      const generation = policy?.metadata.generation ?? 0;
      if (policy === undefined || generation <= (numberAt(policy, "status", "observedGeneration") ?? 0))
        return undefined;
      const warnings = findTypeWarnings(policy, catalog.kinds);
      const typeChecking = warnings.length === 0 ? {} : { expressionWarnings: warnings.map((each) => ({ ...each })) };
      const { apiVersion, kind } = policy;
      await cluster.client.apply(
        { apiVersion, kind, metadata: { name }, status: { observedGeneration: generation, typeChecking } },
        { fieldManager: this.name, force: true, subresource: "status", signal: cluster.signal },
      );
      return undefined;
    },
  };
}
