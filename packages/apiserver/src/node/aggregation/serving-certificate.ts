import { X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createSecureContext } from "node:tls";
import { SlipwayError } from "@slipway/objects";
import { issueAuthority, issueLeaf, type KeyPair } from "../pki/issue-certificate.ts";
import type { FactsOptions } from "./cluster-facts.ts";
import { followFiles } from "./reloaded-files.ts";

/** Calls `use` with a certificate, resolves, and calls it again after each renewal. */
export type CertificateSource = (use: (pair: KeyPair) => void, facts: FactsOptions) => Promise<void>;

/** A certificate in two PEM files. Rejects with `READ_FAILED` or `USAGE`. */
export function certificateInFiles(certificateFile: string, keyFile: string): CertificateSource {
  const toPair = ([certificate = "", key = ""]: readonly string[]): KeyPair => {
    try {
      createSecureContext({ cert: Buffer.from(certificate), key: Buffer.from(key) });
      return { certificate, key };
    } catch (cause) {
      const message = `${certificateFile}, ${keyFile}: not a PEM certificate and its private key. Check both files.`;
      throw new SlipwayError(message, { code: "USAGE", cause });
    }
  };
  return (use, facts) => followFiles([certificateFile, keyFile], (texts) => use(toPair(texts)), facts);
}

/** `apiserver.crt` and `apiserver.key` in a directory. A self-signed pair is written there if both are missing. */
export function certificateInDirectory(directory: string): CertificateSource {
  const [certificateFile, keyFile] = [join(directory, "apiserver.crt"), join(directory, "apiserver.key")];
  return async (use, facts) => {
    if (!existsSync(certificateFile) && !existsSync(keyFile)) {
      const { certificate, key } = issueForLocalhost(facts.host.now());
      await mkdir(directory, { recursive: true });
      await writeFile(keyFile, key, { mode: 0o600 });
      await writeFile(certificateFile, certificate);
    }
    await certificateInFiles(certificateFile, keyFile)(use, facts);
  };
}

/** For trying the server out: a self-signed certificate that is kept in memory. */
export const temporaryCertificate: CertificateSource = async (use, { host }) => use(issueForLocalhost(host.now()));

const yearMs = 365 * 24 * 60 * 60 * 1_000;

function issueForLocalhost(now: Date): KeyPair {
  const validity = { notBefore: new Date(now.getTime() - yearMs), notAfter: new Date(now.getTime() + yearMs) };
  const authority = issueAuthority("slipway-serve", validity);
  const { certificate, key } = issueLeaf(authority, {
    ...validity,
    usage: "server",
    subject: { commonName: "localhost" },
    dnsNames: ["localhost"],
    ipAddresses: ["127.0.0.1"],
  });
  return { certificate: certificate + authority.certificate, key };
}

/** A certificate for certain server names (SNI). */
export interface NamedCertificate {
  readonly source: CertificateSource;
  /** Host names, or patterns such as `*.example.com`. If empty, the names in the certificate. */
  readonly names: readonly string[];
}

/** Returns a function that finds the first certificate for a server name. */
export async function followNamedCertificates(
  certificates: readonly NamedCertificate[],
  facts: FactsOptions,
): Promise<(serverName: string) => KeyPair | undefined> {
  const pairs = new Map<NamedCertificate, KeyPair>();
  for (const each of certificates) await each.source((pair) => pairs.set(each, pair), facts);
  return (serverName) => {
    const patterns = [serverName, serverName.replace(/^[^.]+/, "*")].map((name) => name.toLowerCase());
    return [...pairs].find(([{ names }, { certificate }]) =>
      names.length === 0
        ? new X509Certificate(certificate).checkHost(serverName) !== undefined
        : names.some((name) => patterns.includes(name)),
    )?.[1];
  };
}

/** The certificates of a base64-encoded PEM bundle, as in a Secret or a `caBundle`. Unparsable ones are left out. */
export function parseBundle(base64: string): X509Certificate[] {
  const blocks = Buffer.from(base64, "base64")
    .toString()
    .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  return (blocks ?? []).flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      return [];
    }
  });
}
