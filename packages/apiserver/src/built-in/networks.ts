import type { FieldError } from "@slipway/objects";
import { type AddressPrefix, type IpAddress, maskAddress, parseIpAddress } from "../go/ip-address.ts";
import { refused } from "./checks.ts";

/** Parses IP addresses and networks as Kubernetes does, with its error messages. */

/** Returns `undefined` for an invalid address. Accepts leading zeros, which {@link addressErrors} rejects. */
export function parseAddress(text: string): IpAddress | undefined {
  const ipv4Start = text.includes(".") ? text.lastIndexOf(":") + 1 : text.length;
  const address = parseIpAddress(text.slice(0, ipv4Start) + text.slice(ipv4Start).replace(/\b0+(?=\d)/g, ""));
  return typeof address === "string" || address.zone !== "" ? undefined : address;
}

const hasLeadingZeros = (text: string): boolean => /(?:^|[.:])0\d+(?:\.|$|\/)/.test(text) && text.includes(".");

export function addressErrors(text: string, at: string): FieldError[] {
  if (parseAddress(text) === undefined) {
    return [refused(at, text, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")];
  }
  if (hasLeadingZeros(text)) return [refused(at, text, "must not have leading 0s")];
  return /^::ffff:.*\./i.test(text) ? [refused(at, text, "must not be an IPv4-mapped IPv6 address")] : [];
}

export function parseNetwork(text: string): AddressPrefix | undefined {
  const [, host = "", length = ""] = /^(.*)\/(\d{1,3})$/.exec(text) ?? [];
  const address = parseAddress(host);
  return address === undefined || Number(length) > address.bits ? undefined : { address, length: Number(length) };
}

export function networkErrors(text: string, at: string): FieldError[] {
  const network = parseNetwork(text);
  if (network === undefined) {
    return [refused(at, text, "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)")];
  }
  if (hasLeadingZeros(text)) return [refused(at, text, "must not have leading 0s in IP or prefix length")];
  if (maskAddress(network).value === network.address.value) return [];
  return [refused(at, text, "must not have bits set beyond the prefix length")];
}
