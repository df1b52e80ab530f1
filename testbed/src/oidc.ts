import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ClusterFiles } from "./cluster-files.ts";

export interface OidcOptions {
  /** Where the provider serves HTTPS on 127.0.0.1. Its issuer has that address, or the node's in a cluster with pods. */
  readonly port: number;
  readonly clientId: string;
  /** PEM: signs the provider's certificate. */
  readonly ca: string;
}

/** Writes the provider's authority to a file, and returns the flags with which kube-apiserver trusts the provider. */
export async function oidcFlags(
  { pki }: ClusterFiles,
  address: string,
  oidc: OidcOptions | undefined,
): Promise<Record<string, string>> {
  if (oidc === undefined) return {};
  const caFile = join(pki, "oidc-ca.crt");
  await writeFile(caFile, oidc.ca);
  return {
    "oidc-issuer-url": `https://${address}:${oidc.port}`,
    "oidc-client-id": oidc.clientId,
    "oidc-ca-file": caFile,
    "oidc-username-claim": "email",
    "oidc-groups-claim": "groups",
    "oidc-groups-prefix": "oidc:",
  };
}
