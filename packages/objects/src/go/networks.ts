import { type AddressPrefix, type IpAddress, parseIpAddress } from "./ip-address.ts";

/** Parses an IP address as Kubernetes does, which accepts leading zeros. Returns `undefined` if it is invalid. */
export function parseAddress(text: string): IpAddress | undefined {
  const ipv4Start = text.includes(".") ? text.lastIndexOf(":") + 1 : text.length;
  const address = parseIpAddress(text.slice(0, ipv4Start) + text.slice(ipv4Start).replace(/\b0+(?=\d)/g, ""));
  return typeof address === "string" || address.zone !== "" ? undefined : address;
}

/** Parses a CIDR network whose address {@link parseAddress} accepts. */
export function parseNetwork(text: string): AddressPrefix | undefined {
  const [, host = "", length = ""] = /^(.*)\/(\d{1,3})$/.exec(text) ?? [];
  const address = parseAddress(host);
  return address === undefined || Number(length) > address.bits ? undefined : { address, length: Number(length) };
}
