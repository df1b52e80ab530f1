import { goQuote } from "@slipway/objects";
import {
  type AddressPrefix,
  formatIpAddress,
  type IpAddress,
  isMappedIpv4,
  maskAddress,
  parseAddressPrefix,
  parseIpAddress,
  prefixContains,
} from "@slipway/objects/go";
import {
  add,
  type Cost,
  type Estimate,
  exactly,
  noOperand,
  PER_CHARACTER,
  scale,
  traversalCost,
  unitCost,
} from "../cost.ts";
import { defineFunction, type FunctionDefinition } from "../function.ts";
import { opaqueType, type Type } from "../type.ts";
import { EvaluationError, noSuchOverload, Opaque, type Result, sizeOf } from "../value.ts";

const ipType = opaqueType("net.IP");
const cidrType = opaqueType("net.CIDR");

export class Ip extends Opaque {
  readonly type: Type = ipType;
  readonly address: IpAddress;
  override readonly size: number;

  constructor(address: IpAddress) {
    super();
    this.address = address;
    this.size = address.bits / 8;
  }

  equals({ address }: Ip): boolean {
    return address.value === this.address.value && address.bits === this.address.bits;
  }
}

/** An IP address with the length of its network's prefix. */
export class Cidr extends Opaque {
  readonly type: Type = cidrType;
  readonly prefix: AddressPrefix;
  override readonly size: number;

  constructor(prefix: AddressPrefix) {
    super();
    this.prefix = prefix;
    this.size = Math.ceil(prefix.length / 8);
  }

  equals({ prefix }: Cidr): boolean {
    return prefix.length === this.prefix.length && new Ip(prefix.address).equals(new Ip(this.prefix.address));
  }

  /** Whether the network contains an address or, if `length` is given, a subnet. */
  contains(address: IpAddress, length: number = address.bits): boolean {
    return length >= this.prefix.length && prefixContains(this.prefix, address);
  }
}

export function formatCidr({ prefix }: Cidr): string {
  return `${formatIpAddress(prefix.address)}/${prefix.length}`;
}

function readIp(text: string): Ip | EvaluationError {
  const address = parseIpAddress(text);
  if (typeof address === "string") {
    return new EvaluationError(`IP Address ${goQuote(text)} parse error during conversion from string: ${address}`);
  }
  if (address.zone !== "") return new EvaluationError(`IP address ${goQuote(text)} with zone value is not allowed`);
  if (isMappedIpv4(address)) return new EvaluationError(`IPv4-mapped IPv6 address ${goQuote(text)} is not allowed`);
  return new Ip(address);
}

const CANNOT_READ_CIDR = "network address parse error during conversion from string: ";

function readCidr(text: string): Cidr | EvaluationError {
  const prefix = parseAddressPrefix(text);
  if (typeof prefix === "string") return new EvaluationError(CANNOT_READ_CIDR + CANNOT_READ_CIDR + prefix);
  if (!isMappedIpv4(prefix.address)) return new Cidr(prefix);
  return new EvaluationError(`${CANNOT_READ_CIDR}IPv4-mapped IPv6 address ${goQuote(text)} is not allowed`);
}

/** Whether an address is in one of the networks. */
function within(...networks: readonly string[]): (ip: Ip) => boolean {
  const prefixes = networks.map(readCidr).filter((network) => network instanceof Cidr);
  return ({ address }) => prefixes.some((prefix) => prefix.contains(address));
}

const isUnspecified = within("0.0.0.0/32", "::/128");
const isLoopback = within("127.0.0.0/8", "::1/128");
const isMulticast = within("224.0.0.0/4", "ff00::/8");
const isLinkLocalUnicast = within("169.254.0.0/16", "fe80::/10");
const isBroadcast = within("255.255.255.255/32");
const isLocalControl = within("224.0.0.0/24");

/** Ignores the IPv6 multicast flags, which are the third hex digit. */
function isLinkLocalMulticast(ip: Ip): boolean {
  const { bits, value } = ip.address;
  return bits === 32 ? isLocalControl(ip) : ((value >> 112n) & 0xff0fn) === 0xff02n;
}

/** As in Go, this includes private addresses. */
function isGlobalUnicast(ip: Ip): boolean {
  return ![isUnspecified, isLoopback, isMulticast, isLinkLocalUnicast, isBroadcast].some((test) => test(ip));
}

function containsIp({ prefix }: Cidr, ip: Ip | EvaluationError): Result {
  return ip instanceof Ip ? new Cidr(prefix).contains(ip.address) : noSuchOverload;
}

function containsCidr(cidr: Cidr, other: Cidr | EvaluationError): Result {
  return other instanceof Cidr ? cidr.contains(other.prefix.address, other.prefix.length) : noSuchOverload;
}

const addressSize: Estimate = { min: 4, max: 16 };

/** The cost of `containsIP` and `containsCIDR`, including parsing a string argument. */
function comparisonCost(isNetwork: boolean, isText: boolean): Cost {
  return {
    actual: ([cidr = null, other = null]) => {
      const compared = Math.ceil(2 * sizeOf(cidr) * PER_CHARACTER);
      const again = isNetwork ? Math.ceil(sizeOf(cidr) * PER_CHARACTER) + 1 : 0;
      return compared + again + (isText ? Math.ceil(sizeOf(other) * PER_CHARACTER) : 0);
    },
    estimate: ([, { size } = noOperand]) => ({
      cost: add(
        scale(add(addressSize, addressSize), PER_CHARACTER),
        isNetwork ? add(scale(addressSize, PER_CHARACTER), exactly(1)) : exactly(0),
        isText ? scale(size, PER_CHARACTER) : exactly(0),
      ),
    }),
  };
}

const readCost = traversalCost(PER_CHARACTER);

export const addresses: readonly FunctionDefinition[] = [
  defineFunction("ip", {
    "(string) net.IP": { call: readIp, cost: readCost },
    "net.CIDR.() net.IP": { call: ({ prefix }: Cidr) => new Ip(prefix.address), cost: unitCost },
  }),
  defineFunction("isIP", { "(string) bool": (text: string) => readIp(text) instanceof Ip }, readCost),
  defineFunction(
    "ip.isCanonical",
    {
      "(string) bool": (text: string) => {
        const ip = readIp(text);
        return ip instanceof Ip ? formatIpAddress(ip.address) === text : ip;
      },
    },
    traversalCost(2 * PER_CHARACTER),
  ),
  defineFunction("family", { "net.IP.() int": ({ address }: Ip) => (address.bits === 32 ? 4n : 6n) }),
  defineFunction("isUnspecified", { "net.IP.() bool": isUnspecified }),
  defineFunction("isLoopback", { "net.IP.() bool": isLoopback }),
  defineFunction("isLinkLocalMulticast", { "net.IP.() bool": isLinkLocalMulticast }),
  defineFunction("isLinkLocalUnicast", { "net.IP.() bool": isLinkLocalUnicast }),
  defineFunction("isGlobalUnicast", { "net.IP.() bool": isGlobalUnicast }),
  defineFunction("cidr", { "(string) net.CIDR": readCidr }, readCost),
  defineFunction("isCIDR", { "(string) bool": (text: string) => readCidr(text) instanceof Cidr }, readCost),
  defineFunction(
    "containsIP",
    {
      "net.CIDR.(string) bool": {
        call: (cidr: Cidr, text: string) => containsIp(cidr, readIp(text)),
        cost: comparisonCost(false, true),
      },
      "net.CIDR.(net.IP) bool": containsIp,
    },
    comparisonCost(false, false),
  ),
  defineFunction(
    "containsCIDR",
    {
      "net.CIDR.(string) bool": {
        call: (cidr: Cidr, text: string) => containsCidr(cidr, readCidr(text)),
        cost: comparisonCost(true, true),
      },
      "net.CIDR.(net.CIDR) bool": containsCidr,
    },
    comparisonCost(true, false),
  ),
  defineFunction("masked", {
    "net.CIDR.() net.CIDR": ({ prefix }: Cidr) => new Cidr({ ...prefix, address: maskAddress(prefix) }),
  }),
  defineFunction("prefixLength", { "net.CIDR.() int": ({ prefix }: Cidr) => BigInt(prefix.length) }),
  defineFunction("string", {
    "(net.IP) string": ({ address }: Ip) => formatIpAddress(address),
    "(net.CIDR) string": formatCidr,
  }),
];
