import { goQuote } from "@slipway/objects";
import { parseIpAddress } from "@slipway/objects/go";

/** An absolute URL or absolute path, parsed as in Go. */
export interface RequestUrl {
  readonly scheme: string;
  /** With the port, and with brackets around an IPv6 address. */
  readonly host: string;
  readonly escapedPath: string;
  readonly query: string;
  /** The result of Go's `URL.String`. */
  readonly text: string;
}

/** A parse error, caught within this file. */
class UrlProblem extends Error {}

/** @returns the URL, or Go's error message */
export function parseRequestUrl(text: string): RequestUrl | string {
  try {
    // Kubernetes parses the URL twice. The first pass treats the fragment as part of the path or query.
    parse(text, true);
    const [address = "", ...fragments] = text.split("#");
    const url = parse(address, false);
    const fragment = fragments.join("#");
    return fragment === "" ? url : { ...url, text: `${url.text}#${fragment}` };
  } catch (error) {
    if (error instanceof UrlProblem) return `parse ${goQuote(text)}: ${error.message}`;
    throw error;
  }
}

/** With `isRequest`, a leading `//` starts a path rather than a host. */
function parse(text: string, isRequest: boolean): RequestUrl {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is refused
  if (/[\x00-\x1f\x7f]/.test(text)) throw new UrlProblem("net/url: invalid control character in URL");
  if (text === "") throw new UrlProblem("empty url");
  if (text === "*") return { scheme: "", host: "", escapedPath: "*", query: "", text };
  if (text.startsWith(":")) throw new UrlProblem("missing protocol scheme");
  const withScheme = /^([a-z][a-z\d+.-]*):(.*)$/is.exec(text);
  const scheme = (withScheme?.[1] ?? "").toLowerCase();
  const [rest = "", ...queries] = (withScheme?.[2] ?? text).split("?");
  const query = queries.join("?");
  const suffix = queries.length === 0 ? "" : `?${query}`;
  if (!rest.startsWith("/")) {
    if (scheme === "") throw new UrlProblem("invalid URI for request");
    return { scheme, host: "", escapedPath: "", query, text: `${scheme}:${rest}${suffix}` };
  }
  const hasAuthority = (scheme !== "" || (!isRequest && !rest.startsWith("///"))) && rest.startsWith("//");
  const [, authority = "", path = rest] = hasAuthority ? (/^\/\/([^/]*)(.*)$/s.exec(rest) ?? []) : [];
  const user = authority.slice(0, authority.lastIndexOf("@") + 1);
  const host = readHost(authority.slice(user.length), scheme);
  if (!/^[\w\-.:~!$&'()*+,;=%@]*$/.test(user)) throw new UrlProblem("net/url: invalid userinfo");
  unescapeBytes(user);
  const escapedPath = escapePath(path);
  const prefix = scheme === "" ? "" : `${scheme}:`;
  const address = user + escapeBytes(host, /[\w\-.~!$&'()*+,;=:[\]<>"]/) + escapedPath;
  const slashes = hasAuthority && address !== "" ? "//" : "";
  return { scheme, host, escapedPath, query, text: prefix + slashes + address + suffix };
}

function readHost(host: string, scheme: string): string {
  const bracket = host.lastIndexOf("[");
  if (bracket > 0) throw new UrlProblem("invalid IP-literal");
  if (bracket === 0) return readBracketed(host);
  const colon = scheme === "http" || scheme === "https" ? host.indexOf(":") : host.lastIndexOf(":");
  if (colon !== -1) checkPort(host.slice(colon));
  return unescapeHost(host);
}

function readBracketed(host: string): string {
  const end = host.lastIndexOf("]");
  if (end === -1) throw new UrlProblem("missing ']' in host");
  checkPort(host.slice(end + 1));
  const [literal = "", ...zone] = host.slice(1, end).split(/(?=%25)/);
  const name = unescapeHost(literal) + new TextDecoder().decode(unescapeBytes(zone.join("")));
  const address = parseIpAddress(name);
  if (typeof address === "string") throw new UrlProblem(`invalid host: ${address}`);
  if (address.bits === 32) throw new UrlProblem("invalid IP-literal");
  return `[${name}]${host.slice(end + 1)}`;
}

function checkPort(port: string): void {
  if (!/^(?::\d*)?$/.test(port)) throw new UrlProblem(`invalid port ${goQuote(port)} after host`);
}

/** In a host name, only non-ASCII bytes may be percent-encoded. */
function unescapeHost(host: string): string {
  const ascii = /%(?![89a-f][\da-f])(?:[\da-f]{2})/i.exec(host)?.[0];
  if (ascii !== undefined) throw new UrlProblem(`invalid URL escape ${goQuote(ascii)}`);
  const wrong = /[^\w\-.~!$&'()*+,;=:[\]<>"%\u0080-\uffff]/.exec(host)?.[0];
  if (wrong !== undefined) throw new UrlProblem(`invalid character ${goQuote(wrong)} in host name`);
  return host.includes("%") ? new TextDecoder().decode(unescapeBytes(host)) : host;
}

function unescapeBytes(text: string): Uint8Array {
  const wrong = /%(?![\da-f]{2}).{0,2}/is.exec(text)?.[0];
  if (wrong !== undefined) throw new UrlProblem(`invalid URL escape ${goQuote(wrong)}`);
  const latin1 = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
  const unescaped = latin1.replace(/%([\da-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return Uint8Array.from(unescaped, (character) => character.charCodeAt(0));
}

/** Keeps the original encoding if it is valid. */
function escapePath(path: string): string {
  const bytes = unescapeBytes(path);
  return /^[\w\-.~!$&'()*+,;=:@[\]/%]*$/.test(path) ? path : escapeBytes(bytes, /[\w\-.~$&+,/:;=@]/);
}

function escapeBytes(text: string | Uint8Array, plain: RegExp): string {
  const bytes = typeof text === "string" ? new TextEncoder().encode(text) : text;
  return Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    return plain.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  }).join("");
}

/** The name of the host and its port; both may be empty. */
export function splitHost(host: string): { readonly name: string; readonly port: string } {
  const [, name = host, port = ""] = /^(.*):(\d*)$/s.exec(host) ?? [];
  return { name: name.replace(/^\[(.*)\]$/s, "$1"), port };
}

/** Returns the values of each parameter in order, skipping malformed pairs. */
export function parseQuery(query: string): ReadonlyMap<string, readonly string[]> {
  const parameters = new Map<string, string[]>();
  for (const part of query.split("&")) {
    if (part === "" || part.includes(";") || /%(?![\da-f]{2})/i.test(part)) continue;
    const [name = "", ...values] = part.split("=");
    const [key, value] = [name, values.join("=")].map((text) =>
      new TextDecoder().decode(unescapeBytes(text.replaceAll("+", " "))),
    ) as [string, string];
    const known = parameters.get(key);
    if (known === undefined) parameters.set(key, [value]);
    else known.push(value);
  }
  return parameters;
}
