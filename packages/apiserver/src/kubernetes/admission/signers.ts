import { forbidden, goQuote, textAt, type UserInfo } from "@slipway/objects";
import type { Review } from "../../generic/admission/chain.ts";
import { type Authorizer, decide } from "../../generic/auth/authorization.ts";
import { groupResource } from "../../generic/kinds/kind.ts";

const apiGroup = "certificates.k8s.io";

export function isSigningRequest({ kind }: Review): boolean {
  return kind.group === apiGroup && kind.names.kind === "CertificateSigningRequest";
}

/** Throws unless the user may use `verb` on the signer of a CertificateSigningRequest. */
export async function requireSigner(
  authorize: Authorizer,
  user: UserInfo,
  verb: "approve" | "sign",
  { kind, name, object, oldObject }: Review,
): Promise<void> {
  const signer = textAt(oldObject ?? object, "spec", "signerName");
  if (await mayUseSigner(authorize, user, verb, signer)) return;
  throw forbidden(
    groupResource(kind),
    name,
    `user not permitted to ${verb} requests with signerName ${goQuote(signer)}`,
  );
}

async function mayUseSigner(authorize: Authorizer, user: UserInfo, verb: string, signer: string): Promise<boolean> {
  const access = { verb, apiGroup, apiVersion: "*", resource: "signers", subresource: "", namespace: "" };
  for (const name of [signer, signer.replace(/\/.*/s, "/*")]) {
    if ((await decide(authorize, user, { isResource: true, ...access, name })).allowed) return true;
  }
  return false;
}
