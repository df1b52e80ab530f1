import { goQuote } from "./go-quote.ts";

/** An IPv4 or IPv6 address, like Go's `netip.Addr`. */
export interface IpAddress {
  /** 32 or 128. */
  readonly bits: number;
  readonly value: bigint;
  /** `eth0` in `fe80::1%eth0`; empty when there is none. */
  readonly zone: string;
}

/** @returns the address, or the error message of Go's `netip.ParseAddr` */
export function parseIpAddress(text: string): IpAddress | string {
  const refuse = (why: string, at = ""): string =>
    `ParseAddr(${goQuote(text)}): ${why}${at === "" ? "" : ` (at ${goQuote(at)})`}`;
  const first = /[.:%]/.exec(text)?.[0];
  if (first === undefined) return refuse("unable to parse IP");
  if (first === "%") return refuse("missing IPv6 address");
  if (first === ".") {
    const value = readIpv4(text, refuse);
    return typeof value === "string" ? value : { bits: 32, value, zone: "" };
  }
  const percent = text.indexOf("%");
  const zone = percent === -1 ? "" : text.slice(percent + 1);
  if (percent !== -1 && zone === "") return refuse("zone must be a non-empty string");
  const value = readIpv6(percent === -1 ? text : text.slice(0, percent), refuse);
  return typeof value === "string" ? value : { bits: 128, value, zone };
}

type Refuse = (why: string, at?: string) => string;

function readIpv4(text: string, refuse: Refuse): bigint | string {
  let value = 0n;
  let octet = "";
  let octets = 1;
  for (let index = 0; index < text.length; index += 1) {
    const character = text.charAt(index);
    if (/\d/.test(character)) {
      if (octet === "0") return refuse("IPv4 field has octet with leading zero");
      octet += character;
      if (Number(octet) > 255) return refuse("IPv4 field has value >255");
      continue;
    }
    if (character !== ".") return refuse("unexpected character", text.slice(index));
    if (octet === "" || index === text.length - 1) {
      return refuse("IPv4 field must have at least one digit", text.slice(index));
    }
    if (octets === 4) return refuse("IPv4 address too long");
    value = (value << 8n) | BigInt(octet);
    octet = "";
    octets += 1;
  }
  return octets < 4 ? refuse("IPv4 address too short") : (value << 8n) | BigInt(octet);
}

function readIpv6(text: string, refuse: Refuse): bigint | string {
  const groups: bigint[] = [];
  /** The index of the group that follows `::`, or -1. */
  let gap = text.startsWith("::") ? 0 : -1;
  let rest = gap === 0 ? text.slice(2) : text;
  while (groups.length < 8 && !(rest === "" && gap === groups.length)) {
    const [digits = ""] = /^[\da-f]*/i.exec(rest) ?? [];
    if (digits.length > 4) return refuse("each group must have 4 or less digits", rest);
    if (digits === "") return refuse("each colon-separated field must have at least one digit", rest);
    if (rest[digits.length] === ".") {
      if (gap === -1 && groups.length !== 6) {
        return refuse("embedded IPv4 address must replace the final 2 fields of the address", rest);
      }
      if (groups.length > 6) {
        return refuse("too many hex fields to fit an embedded IPv4 at the end of the address", rest);
      }
      const embedded = readIpv4(rest, refuse);
      if (typeof embedded === "string") return embedded;
      groups.push(embedded >> 16n, embedded & 0xffffn);
      rest = "";
      break;
    }
    groups.push(BigInt(`0x${digits}`));
    rest = rest.slice(digits.length);
    if (rest === "") break;
    if (!rest.startsWith(":")) return refuse("unexpected character, want colon", rest);
    if (rest === ":") return refuse("colon must be followed by more characters", rest);
    rest = rest.slice(1);
    if (!rest.startsWith(":")) continue;
    if (gap !== -1) return refuse("multiple :: in address", rest);
    gap = groups.length;
    rest = rest.slice(1);
  }
  if (rest !== "") return refuse("trailing garbage after address", rest);
  if (groups.length < 8 && gap === -1) return refuse("address string too short");
  if (groups.length === 8 && gap !== -1) return refuse("the :: must expand to at least one field of zeros");
  if (gap !== -1) groups.splice(gap, 0, ...new Array<bigint>(8 - groups.length).fill(0n));
  return groups.reduce((value, group) => (value << 16n) | group, 0n);
}

/** Whether this is an IPv4-mapped IPv6 address, such as `::ffff:1.2.3.4`. */
export function isMappedIpv4({ bits, value }: IpAddress): boolean {
  return bits === 128 && value >> 32n === 0xffffn;
}

/** Returns the canonical form: lowercase, with `::` for the longest run of zeros. */
export function formatIpAddress({ bits, value }: IpAddress): string {
  const size = bits === 32 ? 8n : 16n;
  const count = bits === 32 ? 4 : 8;
  const groups = Array.from(
    { length: count },
    (_, index) => (value >> (size * BigInt(count - 1 - index))) & ((1n << size) - 1n),
  );
  if (bits === 32) return groups.join(".");
  const text = groups.map((group) => group.toString(16)).join(":");
  const zeros = [...text.matchAll(/(?<![^:])0(?::0)+(?![^:])/g)].map((match) => ({
    at: match.index,
    length: match[0].length,
  }));
  const longest = zeros.reduce((best, next) => (next.length > best.length ? next : best), { at: 0, length: 0 });
  if (longest.length === 0) return text;
  const [before, after] = [text.slice(0, longest.at), text.slice(longest.at + longest.length)];
  return `${before.replace(/:$/, "")}::${after.replace(/^:/, "")}`;
}

export interface AddressPrefix {
  readonly address: IpAddress;
  /** The prefix length in bits. */
  readonly length: number;
}

/**
 * Parses a CIDR such as `10.0.0.0/8`, or returns the error message of Go's `netip.ParsePrefix`.
 *
 * @returns why `text` is no prefix such as `10.0.0.0/8`, in Go's words
 */
export function parseAddressPrefix(text: string): AddressPrefix | string {
  const refuse = (why: string): string => `netip.ParsePrefix(${goQuote(text)}): ${why}`;
  const slash = text.lastIndexOf("/");
  if (slash === -1) return refuse("no '/'");
  const address = parseIpAddress(text.slice(0, slash));
  if (typeof address === "string") return refuse(address);
  if (address.zone !== "") return refuse("IPv6 zones cannot be present in a prefix");
  const length = text.slice(slash + 1);
  if (!/^(?:0|[1-9]\d*)$/.test(length)) return refuse(`bad bits after slash: ${goQuote(length)}`);
  return Number(length) > address.bits ? refuse("prefix length out of range") : { address, length: Number(length) };
}

/** Returns the network address by clearing the host bits. */
export function maskAddress({ address, length }: AddressPrefix): IpAddress {
  const host = BigInt(address.bits - length);
  return { ...address, value: (address.value >> host) << host };
}

export function prefixContains({ address, length }: AddressPrefix, { bits, value }: IpAddress): boolean {
  const host = BigInt(address.bits - length);
  return bits === address.bits && value >> host === address.value >> host;
}
