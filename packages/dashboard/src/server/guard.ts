/** Who may talk to the dashboard. Each check throws a {@link Refusal}. */
import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";

export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** A site that points its own name at 127.0.0.1 sends that name. Any port will do, since tunnels change it. */
export function checkHost({ headers }: IncomingMessage): void {
  if (!/^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?$/i.test(headers.host ?? ""))
    throw new Refusal(403, "The dashboard answers only as 127.0.0.1 or localhost.");
}

/** Admits only requests with the token of the printed link. */
export function checkToken({ headers }: IncomingMessage, token: string): void {
  if (headers.origin !== undefined && headers.origin !== `http://${headers.host}`) throw otherSite();
  const hash = (text: string): Buffer => createHash("sha256").update(text).digest();
  if (!timingSafeEqual(hash(String(headers["slipway-token"] ?? "")), hash(token)))
    throw new Refusal(401, "Open the link that slipway printed.");
}

/**
 * Refuses the requests that other sites make a browser send. They may carry its cookies, but no header of our own.
 *
 * @param origin the dashboard's own, which is unknown behind a login proxy
 */
export function checkOwnPage({ headers }: IncomingMessage, origin?: string): void {
  const site = headers["sec-fetch-site"] ?? "same-origin";
  if (headers["slipway-token"] === undefined || site !== "same-origin") throw otherSite();
  if (origin !== undefined && (headers.origin ?? origin) !== origin)
    throw new Refusal(403, `The dashboard answers only its own page, at ${origin}.`);
}

/** Returns the bearer token that a login proxy has added. */
export function forwardedToken(request: IncomingMessage): string {
  checkOwnPage(request);
  const { headers } = request;
  const token = /^Bearer +(\S+)$/i.exec(headers.authorization ?? "")?.[1] ?? headers["x-forwarded-access-token"];
  if (typeof token !== "string" || token === "") throw new Refusal(401, "The login proxy has sent no bearer token.");
  return token;
}

function otherSite(): Refusal {
  return new Refusal(403, "The dashboard answers only its own page.");
}
