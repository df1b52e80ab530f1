import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import type { VerifiedCertificate } from "../../generic/request/request.ts";

/** A verified client certificate and its expiry. A connection can outlive its certificate. */
export interface PeerCertificate {
  readonly certificate: VerifiedCertificate;
  readonly validToMs: number;
}

/** The parts of a TLS socket that are read; the socket of an HTTP/2 session is a proxy that has them. */
export type PeerSocket = Pick<TLSSocket, "authorized" | "getPeerCertificate">;

/** Who may sign client certificates: PEM, one certificate or several. */
export interface ClientAuthorities {
  /** Of users. */
  readonly clientCa: string;
  /** The CA for front proxies, which name the user in headers. @default no front proxies */
  readonly frontProxyCa?: string | undefined;
}

/**
 * The client certificate of a connection, `undefined` when there is none or its chain did not verify against the
 * server's authorities (signature, dates, and use for client authentication).
 *
 * `authorized` alone proves nothing: it is also true of a resumed session without any certificate.
 */
export function readPeerCertificate(socket: PeerSocket, authorities: ClientAuthorities): PeerCertificate | undefined {
  if (!socket.authorized) return undefined;
  const peer = socket.getPeerCertificate(true);
  // Several common names: the last one, as Go reads it.
  const commonName = valuesOf(peer.subject?.CN).at(-1);
  const validToMs = Date.parse(peer.valid_to);
  if (commonName === undefined || commonName === "" || Number.isNaN(validToMs)) return undefined;
  const authority = authorityOf(peer, authorities);
  if (authority === undefined) return undefined;
  return {
    certificate: {
      authority,
      commonName,
      organizations: valuesOf(peer.subject.O),
      sha256: peer.fingerprint256.replaceAll(":", "").toLowerCase(),
    },
    validToMs,
  };
}

export function certificateAt(peer: PeerCertificate | undefined, now: Date): VerifiedCertificate | undefined {
  return peer !== undefined && now.getTime() <= peer.validToMs ? peer.certificate : undefined;
}

/** Maximum number of certificates between a leaf and its CA. */
const maxChainLength = 10;

/**
 * Determines which CA signed the certificate; TLS only verified it against all of them together. Each link is verified
 * again, because the client controls the chain it sends.
 */
function authorityOf(peer: DetailedPeerCertificate, authorities: ClientAuthorities): VerifiedCertificate["authority"] {
  if (authorities.frontProxyCa === undefined) return "client";
  const [clients, proxies] = [parseBundle(authorities.clientCa), parseBundle(authorities.frontProxyCa)];
  let link = peer;
  for (let length = 0; length < maxChainLength; length++) {
    const certificate = new X509Certificate(link.raw);
    const isSignedBy = (issuer: X509Certificate): boolean =>
      certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
    if (clients.some(isSignedBy)) return proxies.some(isSignedBy) ? "both" : "client";
    if (proxies.some(isSignedBy)) return "front-proxy";
    const { issuerCertificate: issuer } = link;
    if (issuer === undefined || issuer === link || !isSignedBy(new X509Certificate(issuer.raw))) return undefined;
    link = issuer;
  }
  return undefined;
}

function parseBundle(pem: string): X509Certificate[] {
  const texts = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return texts.map((text) => new X509Certificate(text));
}

/** Node returns an array for repeated attributes, although its types declare a string. */
function valuesOf(value: string | readonly string[] | undefined): readonly string[] {
  if (value === undefined) return [];
  return typeof value === "string" ? [value] : value;
}
