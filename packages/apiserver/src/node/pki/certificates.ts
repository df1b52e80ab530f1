import { createPrivateKey, X509Certificate } from "node:crypto";
import { chmod, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { SlipwayError } from "@slipway/objects";
import { makeFolder } from "../files/make-folder.ts";
import { writeFileAtomically } from "../files/write-file.ts";
import {
  type CertificateSubject,
  issueAuthority,
  issueLeaf,
  type KeyPair,
  signClientRequest,
} from "./issue-certificate.ts";

export interface CertificatesOptions {
  /** The clock used for validity periods. */
  readonly now: () => Date;
}

/** The certificates that a local server needs for TLS and client authentication. */
export interface Certificates {
  /** PEM: signs the server's certificate and those of its clients. */
  readonly ca: string;
  /** PEM: the server's certificate. */
  readonly certificate: string;
  /** PEM: the server's key. */
  readonly key: string;
  /** The certificates renewed during this start. Renewing `ca` invalidates older kubeconfigs. */
  readonly renewed: readonly ("ca" | "server")[];
  /** Issues a client certificate, valid for one year, without storing it. Organizations are the client's groups. */
  issueClientCertificate(subject: CertificateSubject): Promise<KeyPair>;
  /** Issues a client certificate for a PKCS #10 request. */
  readonly signRequest: (request: string, validity: Validity) => string;
}

const DAY_MS = 24 * 60 * 60 * 1000;
/** A leaf is renewed while its authority has more than three years left, so it never outlives it. */
const AUTHORITY_LIFETIME_MS = 3650 * DAY_MS;
const LEAF_LIFETIME_MS = 365 * DAY_MS;
/**
 * Certificates are backdated so that kubeconfigs keep working if the clock is set back, for example after a suspend.
 * Backdating by a year keeps leaves below the 825 days that Apple's clients accept.
 */
const AUTHORITY_BACKDATED_MS = AUTHORITY_LIFETIME_MS;
const LEAF_BACKDATED_MS = LEAF_LIFETIME_MS;
/** A clock that shows an earlier time is wrong: this code did not exist. */
const EARLIEST_TIME_MS = Date.UTC(2026, 0, 1);

/**
 * Loads the certificates in `folder` (`ca.crt`, `ca.key`, `server.crt`, `server.key`; keys have mode 0600). Regenerates
 * any that are missing, unusable or in the last third of their lifetime. A new CA invalidates everything else, so the
 * current one is kept if only the clock is wrong.
 *
 * @throws {SlipwayError} `READ_FAILED` if an existing file cannot be read or the folder is not writable.
 */
export async function openCertificates(folder: string, options: CertificatesOptions): Promise<Certificates> {
  await ensureFolder(folder);
  const [ca, server] = await Promise.all([readPair(folder, "ca"), readPair(folder, "server")]);
  const { renewed, ...pairs } = renewCertificates({ ca, server }, loopbackServer, options.now());
  for (const name of renewed) await writePair(folder, name, pairs[name]);
  return {
    ca: pairs.ca.certificate,
    ...pairs.server,
    renewed,
    signRequest: (request, validity) => signClientRequest(pairs.ca, request, validity),
    issueClientCertificate: async (subject) =>
      issueLeaf(pairs.ca, { ...leafValidity(options.now()), usage: "client", subject }),
  };
}

/** The names in a server's certificate. */
export interface ServerNames {
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
}

const loopbackServer: ServerNames = {
  commonName: "slipway",
  dnsNames: ["localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc"],
  ipAddresses: ["127.0.0.1", "::1"],
};

export interface KeptCertificates {
  readonly ca?: KeyPair | undefined;
  readonly server?: KeyPair | undefined;
}

export interface RenewedCertificates {
  readonly ca: KeyPair;
  readonly server: KeyPair;
  /** The certificates that were renewed. Renewing the CA also renews the server's certificate. */
  readonly renewed: readonly ("ca" | "server")[];
}

/** Returns the CA and server certificates, renewing any that are unusable or close to expiry. */
export function renewCertificates(kept: KeptCertificates, names: ServerNames, now: Date): RenewedCertificates {
  const renewed: ("ca" | "server")[] = [];
  const keep = (name: "ca" | "server", isUsable: (pair: KeyPair) => boolean, issue: () => KeyPair): KeyPair => {
    const pair = kept[name];
    if (pair !== undefined && isUsable(pair)) return pair;
    renewed.push(name);
    return issue();
  };
  const ca = keep(
    "ca",
    (pair) => isUsableAuthority(pair, now),
    () => issueAuthority("slipway-ca", authorityValidity(now)),
  );
  const { commonName, dnsNames, ipAddresses } = names;
  const server = keep(
    "server",
    (pair) => isUsableServer(pair, ca, names, now),
    () => issueLeaf(ca, { ...leafValidity(now), usage: "server", subject: { commonName }, dnsNames, ipAddresses }),
  );
  return { ca, server, renewed };
}

interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

function authorityValidity(now: Date): Validity {
  return {
    notBefore: new Date(now.getTime() - AUTHORITY_BACKDATED_MS),
    notAfter: new Date(now.getTime() + AUTHORITY_LIFETIME_MS),
  };
}

function leafValidity(now: Date): Validity {
  return {
    notBefore: new Date(now.getTime() - LEAF_BACKDATED_MS),
    notAfter: new Date(now.getTime() + LEAF_LIFETIME_MS),
  };
}

function isUsableAuthority(pair: KeyPair, now: Date): boolean {
  const certificate = parsePair(pair);
  if (certificate?.ca !== true || !certificate.verify(certificate.publicKey)) return false;
  // A clock earlier than EARLIEST_TIME_MS is wrong, so ignore the start date until it is corrected.
  const isValidYet = hasBegun(certificate, now) || now.getTime() < EARLIEST_TIME_MS;
  return isValidYet && leftMs(certificate, now) >= AUTHORITY_LIFETIME_MS / 3;
}

function isUsableServer(pair: KeyPair, authority: KeyPair, names: ServerNames, now: Date): boolean {
  const certificate = parsePair(pair);
  if (certificate === undefined || !hasBegun(certificate, now)) return false;
  if (leftMs(certificate, now) < LEAF_LIFETIME_MS / 3) return false;
  return (
    certificate.verify(new X509Certificate(authority.certificate).publicKey) &&
    names.dnsNames.every((name) => certificate.checkHost(name, { subject: "never" }) !== undefined) &&
    names.ipAddresses.every((address) => certificate.checkIP(address) !== undefined)
  );
}

/** Returns `undefined` for an invalid certificate or a mismatched key, such as after a crash between two writes. */
function parsePair(pair: KeyPair): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(pair.certificate);
    return certificate.checkPrivateKey(createPrivateKey(pair.key)) ? certificate : undefined;
  } catch {
    return undefined;
  }
}

function hasBegun(certificate: X509Certificate, now: Date): boolean {
  return Date.parse(certificate.validFrom) <= now.getTime();
}

function leftMs(certificate: X509Certificate, now: Date): number {
  return Date.parse(certificate.validTo) - now.getTime();
}

async function readPair(folder: string, name: string): Promise<KeyPair | undefined> {
  const [certificate, key] = await Promise.all([
    readIfPresent(join(folder, `${name}.crt`)),
    readIfPresent(join(folder, `${name}.key`)),
  ]);
  if (certificate === undefined || key === undefined) return undefined;
  await closeToOthers(join(folder, `${name}.key`));
  return { certificate, key };
}

async function writePair(folder: string, name: string, pair: KeyPair): Promise<KeyPair> {
  try {
    await writeFileAtomically(join(folder, `${name}.key`), pair.key, 0o600);
    await writeFileAtomically(join(folder, `${name}.crt`), pair.certificate, 0o644);
  } catch (cause) {
    throw unusable(folder, cause);
  }
  return pair;
}

async function ensureFolder(folder: string): Promise<void> {
  try {
    await makeFolder(folder);
  } catch (cause) {
    throw unusable(folder, cause);
  }
}

async function readIfPresent(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, "utf8");
  } catch (cause) {
    if (isNotFound(cause)) return undefined;
    throw unusable(path, cause);
  }
}

/** A copied or restored folder may have lost the modes. */
async function closeToOthers(path: string): Promise<void> {
  try {
    if (((await stat(path)).mode & 0o077) !== 0) await chmod(path, 0o600);
  } catch (cause) {
    throw unusable(path, cause);
  }
}

function isNotFound(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "ENOENT";
}

function unusable(path: string, cause: unknown): SlipwayError {
  const reason = cause instanceof Error && "code" in cause ? ` (${String(cause.code)})` : "";
  return new SlipwayError(
    `${path}: certificates cannot be read or written there${reason}. Check the path and its permissions.`,
    { code: "READ_FAILED", cause },
  );
}
