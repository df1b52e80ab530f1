import { forbidden, goQuote, jsonEquals, textAt, type UserInfo } from "@slipway/objects";
import type { AdmissionStep, Review } from "../../generic/admission/chain.ts";
import { type Authorizer, decide, mastersGroup } from "../../generic/auth/authorization.ts";
import { groupResource } from "../../generic/kinds/kind.ts";

const apiGroup = "certificates.k8s.io";
const clientSigner = "kubernetes.io/kube-apiserver-client";

/**
 * Requires permission on the signer to approve or sign a CertificateSigningRequest, and refuses requests for a client
 * certificate in the group `system:masters`.
 *
 * @see Kubernetes, the admission plugins CertificateApproval, CertificateSigning and CertificateSubjectRestriction
 */
export function certificateAdmission(authorize: Authorizer): AdmissionStep {
  return {
    async validate({ user }, review) {
      const { kind, name, object, oldObject } = review;
      if (kind.group !== apiGroup || kind.names.kind !== "CertificateSigningRequest") return;
      const signer = textAt(oldObject ?? object, "spec", "signerName");
      const refuse = (why: string): Error => forbidden(groupResource(kind), name, why);
      if (oldObject === undefined && signer === clientSigner && namesMasters(textAt(object, "spec", "request"))) {
        throw refuse(`use of ${signer} signer with ${mastersGroup} group is not allowed`);
      }
      const verb = signerVerb(review);
      if (verb === undefined || (await mayUseSigner(authorize, user, verb, signer))) return;
      throw refuse(`user not permitted to ${verb} requests with signerName ${goQuote(signer)}`);
    },
  };
}

function signerVerb({ subresource, object, oldObject }: Review): "approve" | "sign" | undefined {
  if (subresource === "approval") return "approve";
  return subresource === "status" && !jsonEquals(object?.status ?? {}, oldObject?.status ?? {}) ? "sign" : undefined;
}

async function mayUseSigner(authorize: Authorizer, user: UserInfo, verb: string, signer: string): Promise<boolean> {
  const access = { verb, apiGroup, apiVersion: "*", resource: "signers", subresource: "", namespace: "" };
  for (const name of [signer, signer.replace(/\/.*/s, "/*")]) {
    if ((await decide(authorize, user, { isResource: true, ...access, name })).allowed) return true;
  }
  return false;
}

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
