import { invalid, type KubernetesObject, objectsAt, valueAt } from "@slipway/objects";
import type { AdmissionStep } from "../../generic/admission/chain.ts";
import { forbidden } from "../validation/checks.ts";

const group = "resource.k8s.io";
const label = "resource.kubernetes.io/admin-access";

/** Allows a ResourceClaim or its template to request admin access to devices only in a namespace that opts in. */
export function deviceAdminAccess(
  findNamespace: (name: string) => Promise<KubernetesObject | undefined>,
): AdmissionStep {
  return {
    async validate(_caller, { kind, operation, namespace, name, object }) {
      if (kind.group !== group || operation !== "CREATE") return;
      const claim = kind.names.kind === "ResourceClaimTemplate" ? object?.spec : object;
      const requests = objectsAt(claim, "spec", "devices", "requests");
      const index = requests.findIndex((request) => valueAt(request, "exactly", "adminAccess") === true);
      if (index < 0 || (await findNamespace(namespace))?.metadata.labels?.[label] === "true") return;
      const detail = `admin access to devices requires the \`${label}: true\` label on the containing namespace`;
      throw invalid({ group, kind: kind.names.kind }, name, [
        forbidden(`spec.devices.requests[${index}].adminAccess`, detail),
      ]);
    },
  };
}
