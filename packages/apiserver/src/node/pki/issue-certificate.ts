import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  verify,
  X509Certificate,
} from "node:crypto";
import { parseIpAddress } from "@slipway/objects/go";
import * as der from "./der.ts";

/** A certificate with its private key, both PEM (the key PKCS #8). */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

export interface CertificateSubject {
  readonly commonName: string;
  readonly organizations?: readonly string[] | undefined;
}

export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

export interface LeafRequest extends Validity {
  readonly subject: CertificateSubject;
  readonly usage: "server" | "client";
  readonly dnsNames?: readonly string[] | undefined;
  readonly ipAddresses?: readonly string[] | undefined;
}

const OID = {
  authorityKeyIdentifier: "2.5.29.35",
  basicConstraints: "2.5.29.19",
  clientAuth: "1.3.6.1.5.5.7.3.2",
  commonName: "2.5.4.3",
  ecdsaWithSha256: "1.2.840.10045.4.3.2",
  extKeyUsage: "2.5.29.37",
  keyUsage: "2.5.29.15",
  organization: "2.5.4.10",
  serverAuth: "1.3.6.1.5.5.7.3.1",
  subjectAltName: "2.5.29.17",
  subjectKeyIdentifier: "2.5.29.14",
} as const;

/** A new certificate authority (EC P-256) that may sign leaves and nothing else. */
export function issueAuthority(commonName: string, validity: Validity): KeyPair {
  const { publicKey, privateKey } = generateKeys();
  const name = encodeName({ commonName });
  const extensions = [
    extension(OID.basicConstraints, der.sequence(der.boolean(true), der.integer(Buffer.from([0]))), { critical: true }),
    extension(OID.keyUsage, der.bitString(Buffer.from([0b0000_0110]), 1), { critical: true }), // certificates, lists
    extension(OID.subjectKeyIdentifier, der.octetString(identifierOf(publicKey))),
  ];
  const unsigned = { ...validity, issuer: name, subject: name, publicKey, extensions, signer: privateKey };
  return { certificate: signCertificate(unsigned), key: exportKey(privateKey) };
}

/** A new key pair, its certificate signed by `authority`. */
export function issueLeaf(authority: KeyPair, request: LeafRequest): KeyPair {
  const { publicKey, privateKey } = generateKeys();
  const { raw } = new X509Certificate(authority.certificate);
  const certificate = signCertificate({
    notBefore: request.notBefore,
    notAfter: request.notAfter,
    issuer: subjectOf(raw),
    subject: encodeName(request.subject),
    publicKey,
    extensions: leafExtensions(request, publicKey, keyIdentifierIn(raw)),
    signer: createPrivateKey(authority.key),
  });
  return { certificate, key: exportKey(privateKey) };
}

/**
 * Issues a client certificate for the subject and the key of a PKCS #10 request (PEM). Requested extensions are ignored.
 *
 * @throws {Error} if the request is malformed, is not signed by its key, or asks for the group `system:masters`
 * @see RFC 2986, section 4
 */
export function signClientRequest(authority: KeyPair, request: string, validity: Validity): string {
  const none = new Uint8Array();
  const encoded = /-----BEGIN CERTIFICATE REQUEST-----([^-]*)/.exec(request)?.[1] ?? "";
  const [info = none, , signature = none] = der.elements(Buffer.from(encoded, "base64"));
  const [, subject = none, key = none] = der.elements(info);
  const publicKey = createPublicKey({ key: Buffer.from(key), format: "der", type: "spki" });
  const digests = publicKey.asymmetricKeyType === "ed25519" ? [null] : ["sha256", "sha384", "sha512"];
  if (!digests.some((digest) => verify(digest, info, publicKey, der.contentOf(signature).subarray(1)))) {
    throw new Error("the signature of the certificate request is invalid");
  }
  const { raw } = new X509Certificate(authority.certificate);
  const extensions = leafExtensions({ usage: "client" }, publicKey, keyIdentifierIn(raw));
  const signer = createPrivateKey(authority.key);
  const certificate = signCertificate({ ...validity, issuer: subjectOf(raw), subject, publicKey, extensions, signer });
  // Checked on the result, as the server will read it: a name can be encoded in several ways.
  if (new X509Certificate(certificate).subject.includes("system:masters")) {
    throw new Error("a certificate for the group system:masters is not allowed");
  }
  return certificate;
}

function generateKeys(): { readonly publicKey: KeyObject; readonly privateKey: KeyObject } {
  return generateKeyPairSync("ec", { namedCurve: "P-256" });
}

function exportKey(key: KeyObject): string {
  return key.export({ type: "pkcs8", format: "pem" }).toString();
}

function leafExtensions(
  request: Pick<LeafRequest, "usage" | "dnsNames" | "ipAddresses">,
  publicKey: KeyObject,
  issuerKey: Uint8Array | undefined,
): Buffer[] {
  const purpose = der.objectIdentifier(request.usage === "server" ? OID.serverAuth : OID.clientAuth);
  const names = [
    ...(request.dnsNames ?? []).map((name) => der.implicit(2, Buffer.from(name, "ascii"))),
    ...(request.ipAddresses ?? []).map((address) => der.implicit(7, addressBytes(address))),
  ];
  return [
    extension(OID.basicConstraints, der.sequence(), { critical: true }),
    extension(OID.keyUsage, der.bitString(Buffer.from([0b1000_0000]), 7), { critical: true }), // signatures
    extension(OID.extKeyUsage, der.sequence(purpose)),
    extension(OID.subjectKeyIdentifier, der.octetString(identifierOf(publicKey))),
    ...(issuerKey === undefined
      ? []
      : [extension(OID.authorityKeyIdentifier, der.sequence(der.implicit(0, issuerKey)))]),
    ...(names.length > 0 ? [extension(OID.subjectAltName, der.sequence(...names))] : []),
  ];
}

interface Unsigned extends Validity {
  readonly issuer: Uint8Array;
  readonly subject: Uint8Array;
  readonly publicKey: KeyObject;
  readonly extensions: readonly Buffer[];
  readonly signer: KeyObject;
}

/** @see RFC 5280, section 4.1 */
function signCertificate({ notBefore, notAfter, issuer, subject, publicKey, extensions, signer }: Unsigned): string {
  const algorithm = der.sequence(der.objectIdentifier(OID.ecdsaWithSha256));
  const body = der.sequence(
    der.explicit(0, der.integer(Buffer.from([2]))), // version 3
    der.integer(serialNumber()),
    algorithm,
    issuer,
    der.sequence(der.time(notBefore), der.time(notAfter)),
    subject,
    publicKey.export({ type: "spki", format: "der" }),
    der.explicit(3, der.sequence(...extensions)),
  );
  const certificate = der.sequence(body, algorithm, der.bitString(sign("sha256", body, signer)));
  const lines = certificate.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN CERTIFICATE-----\n${lines.join("\n")}\n-----END CERTIFICATE-----\n`;
}

function extension(id: string, value: Buffer, { critical = false } = {}): Buffer {
  return der.sequence(der.objectIdentifier(id), ...(critical ? [der.boolean(true)] : []), der.octetString(value));
}

/** One relative name per value: a server reads several organizations as several groups. */
function encodeName({ commonName, organizations = [] }: CertificateSubject): Buffer {
  const attribute = (id: string, value: string): Buffer =>
    der.set(der.sequence(der.objectIdentifier(id), der.utf8String(value)));
  return der.sequence(
    ...organizations.map((organization) => attribute(OID.organization, organization)),
    attribute(OID.commonName, commonName),
  );
}

/** Returns the subject's raw bytes, because clients compare the names in a chain byte for byte. */
function subjectOf(certificate: Uint8Array): Uint8Array {
  const [body = certificate] = der.elements(certificate);
  // After version, serial number, algorithm, issuer and validity.
  const subject = der.elements(body)[5];
  if (subject === undefined) throw new TypeError("the certificate of the authority has no subject");
  return subject;
}

/** Reads the CA's subject key identifier, if any. It cannot be recomputed, as other tools may use another hash. */
function keyIdentifierIn(certificate: Buffer): Uint8Array | undefined {
  const id = der.objectIdentifier(OID.subjectKeyIdentifier);
  const at = certificate.indexOf(id);
  if (at === -1) return undefined;
  const [wrapped = id] = der.elements(der.sequence(certificate.subarray(at + id.length)));
  return der.contentOf(der.contentOf(wrapped));
}

function identifierOf(publicKey: KeyObject): Buffer {
  return createHash("sha1")
    .update(publicKey.export({ type: "spki", format: "der" }))
    .digest();
}

function addressBytes(text: string): Buffer {
  const address = parseIpAddress(text);
  if (typeof address === "string") throw new RangeError(address);
  return Buffer.from(address.value.toString(16).padStart(address.bits / 4, "0"), "hex");
}

/** 16 bytes, positive and without leading zero. @see RFC 5280, section 4.1.2.2 */
function serialNumber(): Buffer {
  const bytes = randomBytes(16);
  bytes.writeUInt8((bytes.readUInt8(0) & 0x3f) | 0x40, 0);
  return bytes;
}
