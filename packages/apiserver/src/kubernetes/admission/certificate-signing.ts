import { jsonEquals } from "@slipway/objects";
import type { AdmissionStep } from "../../generic/admission/chain.ts";
import type { Authorizer } from "../../generic/auth/authorization.ts";
import { isSigningRequest, requireSigner } from "./signers.ts";

/**
 * Requires permission on the signer to sign a CertificateSigningRequest.
 *
 * @see Kubernetes, the CertificateSigning admission plugin
 */
export function certificateSigning(authorize: Authorizer): AdmissionStep {
  return {
    async validate({ user }, review) {
      const { subresource, object, oldObject } = review;
      if (!isSigningRequest(review) || subresource !== "status") return;
      if (!jsonEquals(object?.status ?? {}, oldObject?.status ?? {}))
        await requireSigner(authorize, user, "sign", review);
    },
  };
}
