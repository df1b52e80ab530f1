import { createCipheriv, createDecipheriv, createHash, hkdfSync, randomBytes } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { LoginOptions } from "./options.ts";

const format = "v1";
/** Browsers drop a cookie above 4,096 bytes. */
const partLength = 3800;
/** All parts must fit into the 128 KiB of headers that the server accepts, or the user could not even sign out. */
const maxParts = 24;
const [ivBytes, tagBytes] = [12, 16];

export class CookieTooLargeError extends Error {}

/**
 * Keeps a value in the browser, compressed, encrypted and spread over as many cookies as it needs. The server stores
 * nothing, so every replica can read it. Joined, the cookies read `FORMAT.COUNT.DATA`.
 */
export class SealedCookie<Value> {
  readonly #prefix: string;
  readonly #attributes: string;
  readonly #maxAge: string;
  readonly #key: Buffer;

  /** @param maxAgeSeconds by default, the cookies end with the browser's session */
  constructor(purpose: string, { sessionKey, publicUrl, issuerUrl, clientId }: LoginOptions, maxAgeSeconds?: number) {
    const { protocol, href } = new URL(publicUrl);
    const isSecure = protocol === "https:";
    // Dashboards that share a host or a key neither overwrite nor accept each other's cookies.
    const site = createHash("sha256").update([href, issuerUrl, clientId].join(" ")).digest("hex");
    // Browsers let no other host, not even a subdomain, set a cookie whose name begins with `__Host-`.
    this.#prefix = `${isSecure ? "__Host-" : ""}slipway-${site.slice(0, 6)}-${purpose}-`;
    this.#attributes = `Path=/; HttpOnly; SameSite=Lax${isSecure ? "; Secure" : ""}`;
    this.#maxAge = maxAgeSeconds === undefined ? "" : `; Max-Age=${maxAgeSeconds}`;
    this.#key = Buffer.from(hkdfSync("sha256", sessionKey, site, `${format} ${purpose}`, 32));
  }

  /** Returns `undefined` if the value is absent, incomplete, altered or sealed with another key. */
  read(request: IncomingMessage): Value | undefined {
    const parts = this.#partsIn(request);
    const [version, count, first = ""] = parts[0]?.split(".") ?? [];
    if (version !== format) return undefined;
    const sealed = Buffer.from(first + parts.slice(1, Number(count)).join(""), "base64url");
    try {
      const decipher = createDecipheriv("aes-256-gcm", this.#key, sealed.subarray(0, ivBytes), {
        authTagLength: tagBytes,
      });
      decipher.setAuthTag(sealed.subarray(-tagBytes));
      const packed = Buffer.concat([decipher.update(sealed.subarray(ivBytes, -tagBytes)), decipher.final()]);
      return JSON.parse(inflateRawSync(packed).toString());
    } catch {
      return undefined;
    }
  }

  /** @throws {CookieTooLargeError} */
  write(response: ServerResponse, value: Value): void {
    const iv = randomBytes(ivBytes);
    const cipher = createCipheriv("aes-256-gcm", this.#key, iv);
    const packed = deflateRawSync(JSON.stringify(value));
    const text = Buffer.concat([iv, cipher.update(packed), cipher.final(), cipher.getAuthTag()]).toString("base64url");
    const count = Math.ceil(text.length / partLength);
    if (count > maxParts)
      throw new CookieTooLargeError(
        `the tokens need ${text.length} bytes of cookies, and ${maxParts * partLength} fit`,
      );
    const parts = Array.from({ length: count }, (_, index) => text.slice(index * partLength, (index + 1) * partLength));
    this.#replace(response, parts.with(0, `${format}.${count}.${parts[0]}`));
  }

  clear(response: ServerResponse): void {
    this.#replace(response, []);
  }

  #replace(response: ServerResponse, parts: readonly string[]): void {
    for (const [index, before] of this.#partsIn(response.req).entries()) {
      const value = parts[index]?.concat(this.#maxAge) ?? (before === undefined ? undefined : "; Max-Age=0");
      if (value !== undefined)
        response.appendHeader("set-cookie", `${this.#prefix}${index}=${value}; ${this.#attributes}`);
    }
  }

  #partsIn({ headers }: IncomingMessage): (string | undefined)[] {
    const cookies = (headers.cookie ?? "").split(/; */);
    return Array.from({ length: maxParts }, (_, index) => {
      const start = `${this.#prefix}${index}=`;
      return cookies.find((cookie) => cookie.startsWith(start))?.slice(start.length);
    });
  }
}
