/** A key that signs and verifies tokens. */
export interface SigningKey {
  /** The key ID, included in each token. */
  readonly id: string;
  /** The public key as a JWK (RFC 7517). */
  readonly publicKey: Readonly<Record<string, string>>;
  sign(text: string): Promise<Uint8Array>;
  verify(text: string, signature: Uint8Array): Promise<boolean>;
}

/** RS256, because some services support no other algorithm. */
const algorithm = { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" } as const;
export const signatureAlgorithm = "RS256";

/** A new key as PKCS #8 (DER). */
export async function createSigningKey(): Promise<Uint8Array> {
  const size = { modulusLength: 2048, publicExponent: Uint8Array.of(1, 0, 1) };
  const { privateKey } = await crypto.subtle.generateKey({ ...algorithm, ...size }, true, ["sign", "verify"]);
  return new Uint8Array(await crypto.subtle.exportKey("pkcs8", privateKey));
}

/**
 * Imports a key from {@link createSigningKey}. The key ID is derived as in kube-apiserver.
 *
 * @throws {Error} if the bytes are not an RSA key
 */
export async function readSigningKey(pkcs8: Uint8Array): Promise<SigningKey> {
  const privateKey = await crypto.subtle.importKey("pkcs8", pkcs8, algorithm, true, ["sign"]);
  const { n = "", e = "" } = await crypto.subtle.exportKey("jwk", privateKey);
  const publicKey = await crypto.subtle.importKey("jwk", { kty: "RSA", n, e }, algorithm, true, ["verify"]);
  const spki = await crypto.subtle.exportKey("spki", publicKey);
  const id = toBase64Url(new Uint8Array(await crypto.subtle.digest("SHA-256", spki)));
  return {
    id,
    publicKey: { use: "sig", kty: "RSA", kid: id, alg: signatureAlgorithm, n, e },
    async sign(text) {
      return new Uint8Array(await crypto.subtle.sign(algorithm, privateKey, new TextEncoder().encode(text)));
    },
    verify: (text, signature) => crypto.subtle.verify(algorithm, publicKey, signature, new TextEncoder().encode(text)),
  };
}

/** @see RFC 4648, section 5; without padding */
export function toBase64Url(bytes: Uint8Array): string {
  let binary = "";
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replace("==", "").replace("=", "");
}

/** Returns `undefined` if the text is not valid base64url. */
export function fromBase64Url(text: string): Uint8Array | undefined {
  if (!/^[\w-]*$/.test(text)) return undefined;
  try {
    return Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (character) =>
      character.charCodeAt(0),
    );
  } catch {
    return undefined;
  }
}
