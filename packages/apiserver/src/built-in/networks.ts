import type { FieldError } from "@slipway/objects";
import { refused } from "./checks.ts";

/** Parses IP addresses and networks as Kubernetes does, with its error messages. */

export interface Address {
  readonly family: "IPv4" | "IPv6";
  readonly bits: bigint;
}

/** Returns `undefined` for an invalid address. Accepts leading zeros, which {@link addressErrors} rejects. */
export function parseAddress(text: string): Address | undefined {
  return text.includes(":") ? parseV6(text) : parseV4(text);
}

function parseV4(text: string): Address | undefined {
  const parts = text.split(".");
  if (parts.length !== 4 || !parts.every((part) => /^\d{1,}$/.test(part) && Number(part) <= 255)) return undefined;
  return { family: "IPv4", bits: parts.reduce((bits, part) => (bits << 8n) | BigInt(Number(part)), 0n) };
}

function parseV6(text: string): Address | undefined {
  const [head = "", tail, more] = text.split("::");
  if (more !== undefined) return undefined;
  const left = groupsOf(head);
  const right = tail === undefined ? [] : groupsOf(tail);
  if (left === undefined || right === undefined) return undefined;
  const missing = 8 - left.length - right.length;
  if (tail === undefined ? missing !== 0 : missing < 1) return undefined;
  const groups = [...left, ...Array.from({ length: missing }, () => 0), ...right];
  return { family: "IPv6", bits: groups.reduce((bits, group) => (bits << 16n) | BigInt(group), 0n) };
}

function groupsOf(text: string): number[] | undefined {
  if (text === "") return [];
  const groups: number[] = [];
  const parts = text.split(":");
  for (const [index, part] of parts.entries()) {
    const embedded = index === parts.length - 1 && part.includes(".") ? parseV4(part) : undefined;
    if (embedded !== undefined) groups.push(Number(embedded.bits >> 16n), Number(embedded.bits & 0xffffn));
    else if (/^[0-9a-fA-F]{1,4}$/.test(part)) groups.push(Number.parseInt(part, 16));
    else return undefined;
  }
  return groups;
}

const hasLeadingZeros = (text: string): boolean => /(?:^|[.:])0\d+(?:\.|$|\/)/.test(text) && text.includes(".");

export function addressErrors(text: string, at: string): FieldError[] {
  if (parseAddress(text) === undefined) {
    return [refused(at, text, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")];
  }
  if (hasLeadingZeros(text)) return [refused(at, text, "must not have leading 0s")];
  return /^::ffff:.*\./i.test(text) ? [refused(at, text, "must not be an IPv4-mapped IPv6 address")] : [];
}

export interface Network {
  readonly address: Address;
  readonly prefix: number;
}

export function parseNetwork(text: string): Network | undefined {
  const [, host = "", length = ""] = /^(.*)\/(\d{1,3})$/.exec(text) ?? [];
  const address = parseAddress(host);
  const prefix = Number(length);
  if (address === undefined || length === "" || prefix > widthOf(address)) return undefined;
  return { address, prefix };
}

const widthOf = ({ family }: Address): number => (family === "IPv4" ? 32 : 128);

export function networkErrors(text: string, at: string): FieldError[] {
  const network = parseNetwork(text);
  if (network === undefined) {
    return [refused(at, text, "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)")];
  }
  if (hasLeadingZeros(text)) return [refused(at, text, "must not have leading 0s in IP or prefix length")];
  const start = { ...network.address, bits: startOf(network) };
  if (start.bits === network.address.bits) return [];
  const detail = `must not have bits set beyond the prefix length`;
  return [refused(at, text, detail)];
}

function startOf({ address, prefix }: Network): bigint {
  const free = BigInt(widthOf(address) - prefix);
  return (address.bits >> free) << free;
}

export function contains(network: Network, address: Address): boolean {
  if (network.address.family !== address.family) return false;
  const free = BigInt(widthOf(address) - network.prefix);
  return network.address.bits >> free === address.bits >> free;
}

export function formatV4(bits: bigint): string {
  return [24n, 16n, 8n, 0n].map((shift) => Number((bits >> shift) & 0xffn)).join(".");
}
