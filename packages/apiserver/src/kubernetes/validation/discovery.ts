import {
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  type KubernetesObject,
  objectsAt,
  qualifiedName,
  textAt,
  textsAt,
} from "@slipway/objects";
import { parseAddress } from "@slipway/objects/go";
import { type Check, duplicates, each, invalidValue, missing, named, namedIfSet, oneOfRequired } from "./checks.ts";
import { specialAddressErrors } from "./core/endpoints.ts";
import { addressErrors } from "./ip-addresses.ts";
import type { KindRules } from "./kind-rules.ts";

/** Validates a fully qualified domain name, which may end with a dot. */
function domainErrors(address: string, field: string): FieldError[] {
  if (address === "") return [missing(field)];
  const name = address.replace(/\.$/, "");
  const problems = dns1123Subdomain(name);
  if (problems.length > 0) return [invalidValue(field, name, problems.join())];
  if (!name.includes("."))
    return [invalidValue(field, name, "should be a domain with at least two segments separated by dots")];
  const label = name.split(".").find((part) => dns1123Label(part).length > 0);
  return label === undefined ? [] : [invalidValue(field, label, dns1123Label(label).join())];
}

const addressTypes = ["FQDN", "IPv4", "IPv6"] as const;

function sliceErrors(slice: KubernetesObject): FieldError[] {
  const type = textAt(slice, "addressType");
  const errors = [...oneOfRequired("addressType", addressTypes)(slice, "")];
  const endpoint: Check = (value, at) => [
    ...addresses(value, at),
    ...namedIfSet("nodeName", dns1123Subdomain)(value, at),
    ...named("hostname", dns1123Label)(value, at),
  ];
  const addresses: Check = (value, at) => {
    const addresses = textsAt(value, "addresses");
    if (addresses.length === 0) return [missing(`${at}.addresses`, "must contain at least 1 address")];
    return addresses.flatMap((address, index) => {
      const field = `${at}.addresses[${index}]`;
      if (type === "FQDN") return domainErrors(address, field);
      const invalid = addressErrors(address, field);
      const family = parseAddress(address)?.bits === 32 ? "IPv4" : "IPv6";
      if (invalid.length > 0) return invalid;
      if (type !== "" && family !== type) {
        return [invalidValue(`${at}.addresses`, address, `must be an ${type} address`)];
      }
      return specialAddressErrors(address, field);
    });
  };
  const ports: Check = (port, at) => [
    ...named("name", dns1123Label)(port, at),
    ...oneOfRequired("protocol", ["SCTP", "TCP", "UDP"])(port, at),
    ...namedIfSet("appProtocol", qualifiedName)(port, at),
  ];
  const portNames = objectsAt(slice, "ports").map((port) => textAt(port, "name"));
  return errors.length > 0
    ? errors
    : [
        ...each("endpoints", endpoint)(slice, ""),
        ...each("ports", ports)(slice, ""),
        ...duplicates(portNames, (index) => `ports[${index}].name`),
      ];
}

export const discoveryRules: Readonly<Record<string, KindRules>> = {
  "discovery.v1.EndpointSlice": {
    warnings: (slice) =>
      textAt(slice, "addressType") === "FQDN" ? ["spec.addressType: FQDN endpoints are deprecated"] : [],
    validate: sliceErrors,
    validateUpdate: (object, old) => {
      const isSame = textAt(object, "addressType") === textAt(old, "addressType");
      const change = invalidValue("addressType", textAt(object, "addressType"), "field is immutable");
      return [...sliceErrors(object), ...(isSame ? [] : [change])];
    },
  },
};
