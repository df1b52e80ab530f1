import type { AdmissionStep } from "../../generic/admission/chain.ts";
import type { Authorizer } from "../../generic/auth/authorization.ts";
import { isSigningRequest, requireSigner } from "./signers.ts";

/**
 * Requires permission on the signer to approve a CertificateSigningRequest.
 *
 * @see Kubernetes, the CertificateApproval admission plugin
 */
export function certificateApproval(authorize: Authorizer): AdmissionStep {
  return {
    async validate({ user }, review) {
      if (isSigningRequest(review) && review.subresource === "approval")
        await requireSigner(authorize, user, "approve", review);
    },
  };
}
