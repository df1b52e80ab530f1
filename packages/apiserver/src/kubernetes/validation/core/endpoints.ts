import {
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  numberAt,
  objectsAt,
  qualifiedName,
  textAt,
} from "@slipway/objects";
import { parseAddress } from "@slipway/objects/go";
import { type Check, each, invalidValue, missing, named, namedIfSet, oneOfRequired, required } from "../checks.ts";
import { addressErrors } from "../ip-addresses.ts";
import type { KindRules } from "../kind-rules.ts";
import { portErrors } from "./container.ts";

const endpointAddress: Check = (address, at) => {
  const ip = textAt(address, "ip");
  const errors = addressErrors(ip, `${at}.ip`);
  return [
    ...errors,
    ...named("hostname", dns1123Label)(address, at),
    ...namedIfSet("nodeName", dns1123Subdomain)(address, at),
    ...(parseAddress(ip) === undefined
      ? [invalidValue(`${at}.ip`, ip, "must be a valid IP address")]
      : specialAddressErrors(ip, `${at}.ip`)),
  ];
};

/** Rejects unspecified, loopback and link-local endpoint addresses. */
export function specialAddressErrors(ip: string, at: string): FieldError[] {
  const address = parseAddress(ip);
  if (address === undefined) return [];
  const isV4 = address.bits === 32;
  const top = isV4 ? address.value >> 24n : undefined;
  if (address.value === 0n) return [invalidValue(at, ip, `may not be unspecified (${isV4 ? "0.0.0.0" : "::"})`)];
  if (top === 127n || (!isV4 && address.value === 1n)) {
    return [invalidValue(at, ip, "may not be in the loopback range (127.0.0.0/8, ::1/128)")];
  }
  const isLinkLocal = isV4 ? address.value >> 16n === 0xa9fen : address.value >> 118n === 0x3fan;
  if (isLinkLocal) return [invalidValue(at, ip, "may not be in the link-local range (169.254.0.0/16, fe80::/10)")];
  const isMulticast = isV4 ? address.value >> 8n === 0xe00000n : address.value >> 112n === 0xff02n;
  return isMulticast
    ? [invalidValue(at, ip, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)")]
    : [];
}

const subset: Check = (value, at) => {
  const ports = objectsAt(value, "ports");
  const isEmpty = objectsAt(value, "addresses").length + objectsAt(value, "notReadyAddresses").length === 0;
  return [
    ...(isEmpty ? [missing(at, "must specify `addresses` or `notReadyAddresses`")] : []),
    ...each("addresses", endpointAddress)(value, at),
    ...each("notReadyAddresses", endpointAddress)(value, at),
    ...each("ports", (port, place) => [
      ...(ports.length > 1 ? required("name")(port, place) : []),
      ...named("name", dns1123Label)(port, place),
      ...portErrors(numberAt(port, "port") ?? 0, `${place}.port`),
      ...oneOfRequired("protocol", ["SCTP", "TCP", "UDP"])(port, place),
      ...namedIfSet("appProtocol", qualifiedName)(port, place),
    ])(value, at),
  ];
};

export const endpointsRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Endpoints": {
    validate: (object) => each("subsets", subset)(object, ""),
  },
};
