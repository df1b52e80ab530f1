import type { UserInfo } from "@slipway/objects";
import type { Transport, TransportRequest } from "./transport.ts";

/** The group that servers add to every authenticated user. */
const authenticated = "system:authenticated";

/**
 * Adds impersonation headers for `user` to each request. The server decides whether to allow it.
 * @see Kubernetes, "User impersonation"
 */
export function actingAs(transport: Transport, { name, uid, groups, extra = {} }: UserInfo): Transport {
  const extras = Object.entries(extra).map(([key, values]) => [`impersonate-extra-${encodeKey(key)}`, values]);
  const headers: TransportRequest["headers"] = {
    "impersonate-user": name,
    ...(uid === undefined ? {} : { "impersonate-uid": uid }),
    "impersonate-group": groups.filter((group) => group !== authenticated),
    ...Object.fromEntries(extras),
  };
  return { send: (request) => transport.send({ ...request, headers: { ...request.headers, ...headers } }) };
}

/** Header names are case-insensitive ASCII. */
function encodeKey(key: string): string {
  return encodeURIComponent(key).replace(/[()]/g, (character) => `%${character.charCodeAt(0).toString(16)}`);
}
