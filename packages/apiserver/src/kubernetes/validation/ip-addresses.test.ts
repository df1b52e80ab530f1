import { formatIpAddress, parseAddress, parseNetwork, prefixContains } from "@slipway/objects/go";
import { expect, test } from "vitest";
import { addressErrors, networkErrors } from "./ip-addresses.ts";

const details = (errors: readonly { readonly detail?: string | undefined }[]): (string | undefined)[] =>
  errors.map(({ detail }) => detail);

test.for(["10.0.0.1", "::", "::1", "2001:db8::ffff", "64:ff9b::192.0.2.33"])("%s is an address", (text) => {
  expect(addressErrors(text, "ip")).toEqual([]);
});

test.for([
  ["10.0.0", "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"],
  ["10.0.0.256", "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"],
  ["1::2::3", "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"],
  ["1.2.3.4::", "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"],
  ["fe80::1%eth0", "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"],
  ["64:ff9b::010.0.0.1", "must not have leading 0s"],
  ["10.0.01.1", "must not have leading 0s"],
  ["::ffff:10.0.0.1", "must not be an IPv4-mapped IPv6 address"],
] as const)("%s is rejected: %s", ([text, detail]) => {
  expect(details(addressErrors(text, "ip"))).toEqual([detail]);
});

test("a network holds the addresses that share its prefix", () => {
  const network = parseNetwork("10.96.0.0/16");
  const holds = (text: string): boolean => {
    const address = parseAddress(text);
    return network !== undefined && address !== undefined && prefixContains(network, address);
  };
  expect(["10.96.0.1", "10.96.255.255", "10.97.0.0", "::1"].map(holds)).toEqual([true, true, false, false]);
  expect(networkErrors("10.96.0.0/16", "cidr")).toEqual([]);
  expect(networkErrors("10.96.0.0/33", "cidr")).toHaveLength(1);
  const address = parseAddress("10.96.1.2");
  expect(address && formatIpAddress(address)).toBe("10.96.1.2");
});
