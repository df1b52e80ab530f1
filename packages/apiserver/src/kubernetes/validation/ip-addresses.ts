import type { FieldError } from "@slipway/objects";
import { maskAddress, parseAddress, parseNetwork } from "@slipway/objects/go";
import { invalidValue } from "./checks.ts";

/** Validates IP addresses and networks, with Kubernetes' error messages. */

const hasLeadingZeros = (text: string): boolean => /(?:^|[.:])0\d+(?:\.|$|\/)/.test(text) && text.includes(".");

export function addressErrors(text: string, at: string): FieldError[] {
  if (parseAddress(text) === undefined) {
    return [invalidValue(at, text, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")];
  }
  if (hasLeadingZeros(text)) return [invalidValue(at, text, "must not have leading 0s")];
  return /^::ffff:.*\./i.test(text) ? [invalidValue(at, text, "must not be an IPv4-mapped IPv6 address")] : [];
}

export function networkErrors(text: string, at: string): FieldError[] {
  const network = parseNetwork(text);
  if (network === undefined) {
    return [invalidValue(at, text, "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)")];
  }
  if (hasLeadingZeros(text)) return [invalidValue(at, text, "must not have leading 0s in IP or prefix length")];
  if (maskAddress(network).value === network.address.value) return [];
  return [invalidValue(at, text, "must not have bits set beyond the prefix length")];
}
