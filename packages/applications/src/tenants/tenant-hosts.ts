import type { AdmissionStep } from "@slipway/apiserver/generic";
import { type FieldError, forbidden, invalid, type KubeClient, labelValue, textAt } from "@slipway/objects";
import { applicationGroup, isTenant } from "../derived-names.ts";
import { privilegedGroups } from "./names.ts";
import { inheritedHost } from "./tenant-chart.ts";

const trustedGroups = [...privilegedGroups, "system:serviceaccounts:cozy-system", "system:serviceaccounts:kube-system"];

/**
 * Guards the domain of a Tenant in the embedded cluster. Only administrators may choose it, or a tenant could claim the
 * traffic of a neighbour. A Cozystack cluster has a ValidatingAdmissionPolicy for that.
 */
export function tenantHosts(client: () => Pick<KubeClient, "get">): AdmissionStep {
  return {
    async validate({ user, signal }, { kind, namespace, name, object, oldObject }) {
      if (object === undefined || kind.group !== applicationGroup || !isTenant(kind.names)) return;
      const chosen = textAt(object, "spec", "host");
      const isChanged = chosen !== textAt(oldObject, "spec", "host");
      if (isChanged && !trustedGroups.some((group) => user.groups.includes(group))) {
        const reason =
          "only cluster administrators may set or change spec.host. Without it, a tenant gets a subdomain of its parent";
        throw forbidden({ group: kind.group, resource: kind.names.plural }, name, reason);
      }
      if (oldObject !== undefined && !isChanged) return;
      const home = { group: "", version: "v1", kind: "Namespace", namespace: "", name: namespace };
      const host = chosen || inheritedHost(name, await client().get(home, { signal }));
      const errors = labelValue(host).map(
        (problem): FieldError => ({
          type: "FieldValueInvalid",
          field: chosen === "" ? "metadata.name" : "spec.host",
          value: chosen || name,
          detail: `the host "${host}" becomes a label of the tenant's namespace: ${problem}`,
        }),
      );
      if (errors.length > 0) throw invalid({ group: kind.group, kind: kind.names.kind }, name, errors);
    },
  };
}
