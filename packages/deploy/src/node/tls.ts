import { X509Certificate } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import tls, { type ConnectionOptions } from "node:tls";
import { SlipwayError } from "@slipway/objects";
import type { TlsSettings } from "../client/kubeconfig.ts";
import type { Environment } from "./proxy.ts";

/** The context is shared by all connections, which would otherwise each parse the certificates and the key. */
export type TlsOptions = Pick<
  ConnectionOptions,
  "secureContext" | "servername" | "rejectUnauthorized" | "checkServerIdentity"
>;

/** @throws {SlipwayError} `USAGE` if a certificate or the key is invalid. */
export function tlsOptions(settings: TlsSettings, server: string, env: Environment): TlsOptions {
  const { ca, clientCertificate, clientKey, serverName, insecureSkipVerify } = settings;
  if (ca !== undefined) {
    usable(server, "the certificate authority is no PEM certificate. Correct certificate-authority.", () => {
      new X509Certificate(ca);
    });
  }
  const identity =
    clientCertificate === undefined || clientKey === undefined ? {} : { cert: clientCertificate, key: clientKey };
  const trusted = ca ?? (insecureSkipVerify ? undefined : systemAuthorities(env));
  const secureContext = usable(
    server,
    "the client certificate and its key do not fit, or are no PEM. Correct the user.",
    // As in kubectl, an intermediate or the server's own certificate can be what is trusted.
    () => tls.createSecureContext({ ...identity, ca: trusted, allowPartialTrustChain: true }),
  );
  return {
    secureContext,
    ...(serverName === undefined ? {} : { servername: serverName }),
    rejectUnauthorized: !insecureSkipVerify,
  };
}

/** kubectl meets an `https://` proxy with the cluster's TLS settings. A proxy that the system trusts is accepted too. */
export function proxyTlsOptions({ ca, serverName, ...rest }: TlsSettings, proxy: string, env: Environment): TlsOptions {
  const both = ca === undefined ? undefined : [ca, ...systemAuthorities(env)].join("\n");
  return {
    ...tlsOptions({ ...rest, ca: both }, proxy, env),
    checkServerIdentity: (host, certificate) =>
      tls.checkServerIdentity(serverName ?? host, certificate) && tls.checkServerIdentity(host, certificate),
  };
}

const systemBundles = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const systemFolders = ["/etc/ssl/certs", "/etc/pki/tls/certs"];

/** The authorities that Node trusts, and those of the system, which Node ignores unless it is started with a flag. */
function systemAuthorities(env: Environment): string[] {
  const folders = env.SSL_CERT_DIR ? env.SSL_CERT_DIR.split(delimiter) : systemFolders;
  const files = [
    ...(env.SSL_CERT_FILE ? [env.SSL_CERT_FILE] : systemBundles),
    ...folders.flatMap((folder) => ifReadable(() => readdirSync(folder)).map((name) => join(folder, name))),
    ...(process.env.NODE_EXTRA_CA_CERTS ? [process.env.NODE_EXTRA_CA_CERTS] : []),
  ];
  const inFiles = files.flatMap((file) =>
    ifReadable(
      () => readFileSync(file, "latin1").match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [],
    ),
  );
  // Node reads the macOS keychain since version 22.15.
  const { getCACertificates } = tls as { getCACertificates?: (type: string) => string[] };
  const inKeychain = process.platform === "darwin" ? (getCACertificates?.("system") ?? []) : [];
  const all = [...tls.rootCertificates, ...inFiles, ...inKeychain];
  return [...new Map(all.map((pem) => [pem.replace(/\s/g, ""), pem])).values()];
}

function ifReadable(read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch {
    return [];
  }
}

function usable<T>(server: string, problem: string, check: () => T): T {
  try {
    return check();
  } catch (cause) {
    throw new SlipwayError(`${server}: ${problem}`, { code: "USAGE", cause });
  }
}
