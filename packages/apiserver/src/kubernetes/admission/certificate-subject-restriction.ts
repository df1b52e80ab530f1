import { forbidden, textAt } from "@slipway/objects";
import type { AdmissionStep } from "../../generic/admission/chain.ts";
import { mastersGroup } from "../../generic/auth/authorization.ts";
import { groupResource } from "../../generic/kinds/kind.ts";
import { isSigningRequest } from "./signers.ts";

const clientSigner = "kubernetes.io/kube-apiserver-client";

/**
 * Refuses requests for a client certificate in the group `system:masters`.
 *
 * @see Kubernetes, the CertificateSubjectRestriction admission plugin
 */
export const certificateSubjectRestriction: AdmissionStep = {
  async validate(_caller, review) {
    const { kind, name, object, oldObject } = review;
    if (!isSigningRequest(review) || oldObject !== undefined) return;
    if (textAt(object, "spec", "signerName") !== clientSigner || !namesMasters(textAt(object, "spec", "request")))
      return;
    throw forbidden(
      groupResource(kind),
      name,
      `use of ${clientSigner} signer with ${mastersGroup} group is not allowed`,
    );
  },
};

/** Searches all PEM blocks without parsing their DER, and ignores the zero bytes of wide string encodings. */
function namesMasters(request: string): boolean {
  const lines = atob(request).split("\n");
  const blocks = lines
    .filter((line) => !line.includes(":"))
    .join("")
    .split("-----");
  return blocks.some((block) => {
    const digits = block.replace(/[^A-Za-z0-9+/]/g, "");
    const der = atob(digits.length % 4 === 1 ? digits.slice(0, -1) : digits);
    return der.replaceAll("\0", "").includes(mastersGroup);
  });
}
