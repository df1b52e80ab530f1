import {
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  qualifiedName,
  textAt,
  textMapAt,
  textsAt,
  validateLabels,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { parseAddress } from "@slipway/objects/go";
import { goObject } from "../../generic/go/internal-object.ts";
import {
  append,
  type Check,
  duplicates,
  each,
  forbidden,
  inside,
  missing,
  named,
  namedIfSet,
  oneOf,
  oneOfRequired,
  refused,
  repeated,
  required,
  unsupported,
} from "./checks.ts";
import { portErrors } from "./container-checks.ts";
import type { KindRules } from "./kind-rules.ts";
import { addressErrors, networkErrors } from "./networks.ts";

/** Service, Endpoints and EndpointSlice. service-addresses.ts allocates addresses and ports. */

export function isHeadless(spec: JsonObject): boolean {
  return textAt(spec, "clusterIP") === "None" || textsAt(spec, "clusterIPs")[0] === "None";
}

function servicePortErrors(spec: JsonObject): FieldError[] {
  const names = new Set<string>();
  const ports = objectsAt(spec, "ports");
  return ports.flatMap((port, index) => {
    const field = `spec.ports[${index}]`;
    const name = textAt(port, "name");
    const errors: FieldError[] = [];
    if (name === "") errors.push(...(ports.length > 1 ? [missing(`${field}.name`)] : []));
    else {
      errors.push(...dns1123Label(name).map((detail) => refused(`${field}.name`, name, detail)));
      if (names.has(name)) errors.push(repeated(`${field}.name`, name));
      names.add(name);
    }
    return [
      ...errors,
      ...portErrors(numberAt(port, "port") ?? 0, `${field}.port`),
      ...oneOfRequired("protocol", ["SCTP", "TCP", "UDP"])(port, field),
      ...portErrors(valueAt(port, "targetPort"), `${field}.targetPort`),
      ...namedIfSet("appProtocol", qualifiedName)(port, field),
    ];
  });
}

function repeatedNodePorts(ports: readonly JsonObject[]): FieldError[] {
  const seen = new Set<string>();
  return ports.flatMap(({ protocol, nodePort }, index) => {
    const isRepeated = seen.has(`${protocol}/${nodePort}`);
    seen.add(`${protocol}/${nodePort}`);
    return nodePort && isRepeated ? [repeated(`spec.ports[${index}].nodePort`, nodePort)] : [];
  });
}

function repeatedPorts(spec: JsonObject): FieldError[] {
  const seen = new Set<string>();
  return objectsAt(spec, "ports").flatMap((port, index) => {
    const [protocol, number] = [textAt(port, "protocol"), numberAt(port, "port") ?? 0];
    const key = `${protocol}/${number}`;
    if (seen.has(key)) {
      return [repeated(`spec.ports[${index}]`, goObject({ protocol, port: number }, "core.ServicePort"))];
    }
    seen.add(key);
    return [];
  });
}

/** Whether the service can be reached from outside of the cluster. */
export function isReachable(spec: JsonObject): boolean {
  const type = textAt(spec, "type");
  return (
    type === "NodePort" || type === "LoadBalancer" || (type === "ClusterIP" && textsAt(spec, "externalIPs").length > 0)
  );
}

function typeErrors(spec: JsonObject): FieldError[] {
  const type = textAt(spec, "type");
  const field = "spec.clusterIPs[0]";
  if (type === "ExternalName") {
    const name = textAt(spec, "externalName").replace(/\.$/, "");
    const given = ["clusterIPs", "ipFamilies", "ipFamilyPolicy"].filter((each) => valueAt(spec, each) !== undefined);
    return [
      ...given.map((each) => forbidden(`spec.${each}`, "may not be set for ExternalName services")),
      ...(name === "" ? [missing("spec.externalName")] : []),
      ...(name === "" ? [] : dns1123Subdomain(name).map((detail) => refused("spec.externalName", name, detail))),
    ];
  }
  return (type === "NodePort" || type === "LoadBalancer") && isHeadless(spec)
    ? [refused(field, "None", `may not be set to 'None' for ${type} services`)]
    : [];
}

const affinityConfig: Check = (config, at) => {
  const seconds = numberAt(config, "clientIP", "timeoutSeconds");
  const field = `${at}.clientIP.timeoutSeconds`;
  if (seconds === undefined) return [missing(field)];
  if (seconds > 0 && seconds <= 86_400) return [];
  return [refused(field, seconds, "must be greater than 0 and less than 86400")];
};

export function addressFieldErrors(spec: JsonObject): FieldError[] {
  if (spec.type === "ExternalName") return [];
  const all = textsAt(spec, "clusterIPs");
  const isOther = textAt(spec, "clusterIP") !== "" && all.length > 0 && all[0] !== spec.clusterIP;
  const errors = isOther ? [refused("spec.clusterIPs", all, "first value must match `clusterIP`")] : [];
  for (const [index, family] of textsAt(spec, "ipFamilies").entries()) {
    if (!["IPv4", "IPv6"].includes(family))
      errors.push(unsupported(`spec.ipFamilies[${index}]`, family, ["IPv4", "IPv6"]));
  }
  errors.push(...oneOf("ipFamilyPolicy", ["PreferDualStack", "RequireDualStack", "SingleStack"])(spec, "spec"));
  const addresses = all.flatMap((address, index) =>
    address === "None" ? [] : addressErrors(address, `spec.clusterIPs[${index}]`),
  );
  append(errors, addresses);
  if (errors.length > 0) return errors;
  // A headless service without a selector may have any family.
  if (isHeadless(spec) && Object.keys(objectAt(spec, "selector")).length === 0) return [];
  if (spec.ipFamilyPolicy === "RequireDualStack") {
    errors.push(
      refused("spec.ipFamilyPolicy", "RequireDualStack", "this cluster is not configured for dual-stack services"),
    );
  }
  for (const [index, family] of textsAt(spec, "ipFamilies").entries()) {
    if (family !== "IPv4") errors.push(refused(`spec.ipFamilies[${index}]`, family, "not configured on this cluster"));
  }
  return errors;
}

function trafficErrors(spec: JsonObject): FieldError[] {
  const type = textAt(spec, "type");
  const errors: FieldError[] = [
    ...oneOf("internalTrafficPolicy", ["Cluster", "Local"])(spec, "spec"),
    ...oneOf("trafficDistribution", ["PreferClose", "PreferSameZone", "PreferSameNode"])(spec, "spec"),
  ];
  const isBalanced = type === "LoadBalancer";
  const check = numberAt(spec, "healthCheckNodePort") ?? 0;
  if (check !== 0 && !(isBalanced && textAt(spec, "externalTrafficPolicy") === "Local")) {
    const detail = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    errors.push(refused("spec.healthCheckNodePort", check, detail));
  }
  const onlyBalanced = "may only be used when `type` is 'LoadBalancer'";
  const ranges = textsAt(spec, "loadBalancerSourceRanges");
  if (ranges.length > 0 && !isBalanced) errors.push(forbidden("spec.LoadBalancerSourceRanges", onlyBalanced));
  errors.push(
    ...ranges.flatMap((range, index) => networkErrors(range.trim(), `spec.LoadBalancerSourceRanges[${index}]`)),
  );
  if (valueAt(spec, "allocateLoadBalancerNodePorts") !== undefined && !isBalanced) {
    errors.push(forbidden("spec.allocateLoadBalancerNodePorts", onlyBalanced));
  }
  if (valueAt(spec, "loadBalancerClass") !== undefined && !isBalanced) {
    errors.push(forbidden("spec.loadBalancerClass", onlyBalanced));
  }
  if (isBalanced) errors.push(...namedIfSet("loadBalancerClass", qualifiedName)(spec, "spec"));
  const policy = textAt(spec, "externalTrafficPolicy");
  if (policy !== "" && !isReachable(spec)) {
    errors.push(refused("spec.externalTrafficPolicy", policy, "may only be set for externally-accessible services"));
  } else {
    errors.push(...oneOf("externalTrafficPolicy", ["Cluster", "Local"])(spec, "spec"));
  }
  return errors;
}

function serviceErrors(service: KubernetesObject): FieldError[] {
  const spec = objectAt(service, "spec");
  const type = textAt(spec, "type");
  const ports = objectsAt(spec, "ports");
  const errors = ports.length === 0 && !isHeadless(spec) && type !== "ExternalName" ? [missing("spec.ports")] : [];
  const nodePort = "may not be used when `type` is 'ClusterIP'";
  return [
    ...errors,
    ...typeErrors(spec),
    ...servicePortErrors(spec),
    ...validateLabels(textMapAt(spec, "selector"), "spec.selector"),
    ...oneOfRequired("sessionAffinity", ["ClientIP", "None"])(spec, "spec"),
    ...inside("sessionAffinityConfig", affinityConfig)(spec, "spec"),
    ...addressFieldErrors(spec),
    ...textsAt(spec, "externalIPs").flatMap((address, index) => addressErrors(address, `spec.externalIPs[${index}]`)),
    ...oneOfRequired("type", ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"])(spec, "spec"),
    ...(type === "ClusterIP"
      ? ports.flatMap((port, index) =>
          (numberAt(port, "nodePort") ?? 0) === 0 ? [] : [forbidden(`spec.ports[${index}].nodePort`, nodePort)],
        )
      : []),
    ...repeatedPorts(spec),
    ...repeatedNodePorts(ports),
    ...trafficErrors(spec),
  ];
}

function serviceChangeErrors(service: KubernetesObject, old: KubernetesObject): FieldError[] {
  const [spec, before] = [objectAt(service, "spec"), objectAt(old, "spec")];
  const errors: FieldError[] = [];
  const keeps = textAt(spec, "type") !== "ExternalName" && textAt(before, "type") !== "ExternalName";
  const [addresses, oldAddresses] = [textsAt(spec, "clusterIPs"), textsAt(before, "clusterIPs")];
  if (keeps && oldAddresses[0] !== undefined && addresses[0] !== oldAddresses[0]) {
    errors.push(refused("spec.clusterIPs[0]", addresses, "may not change once set"));
  }
  const [balancer, oldBalancer] = [valueAt(spec, "loadBalancerClass"), valueAt(before, "loadBalancerClass")];
  const isBalanced = textAt(spec, "type") === "LoadBalancer" && textAt(before, "type") === "LoadBalancer";
  if (isBalanced && balancer !== oldBalancer) {
    errors.push(refused("spec.loadBalancerClass", balancer ?? null, "may not change once set"));
  }
  return [...errors, ...serviceErrors(service)];
}

function balancerStatusErrors(service: KubernetesObject): FieldError[] {
  const field = "status.loadBalancer.ingress";
  const ingress = objectsAt(service, "status", "loadBalancer", "ingress");
  const isBalanced = textAt(service, "spec", "type") === "LoadBalancer";
  if (ingress.length > 0 && !isBalanced)
    return [forbidden(field, "may only be used when `spec.type` is 'LoadBalancer'")];
  return ingress.flatMap((each, index) => {
    const address = textAt(each, "ip");
    return address === "" ? [] : addressErrors(address, `${field}[${index}].ip`);
  });
}

const endpointAddress: Check = (address, at) => {
  const ip = textAt(address, "ip");
  const errors = addressErrors(ip, `${at}.ip`);
  return [
    ...errors,
    ...named("hostname", dns1123Label)(address, at),
    ...namedIfSet("nodeName", dns1123Subdomain)(address, at),
    ...(parseAddress(ip) === undefined
      ? [refused(`${at}.ip`, ip, "must be a valid IP address")]
      : specialAddressErrors(ip, `${at}.ip`)),
  ];
};

/** Rejects unspecified, loopback and link-local endpoint addresses. */
function specialAddressErrors(ip: string, at: string): FieldError[] {
  const address = parseAddress(ip);
  if (address === undefined) return [];
  const isV4 = address.bits === 32;
  const top = isV4 ? address.value >> 24n : undefined;
  if (address.value === 0n) return [refused(at, ip, `may not be unspecified (${isV4 ? "0.0.0.0" : "::"})`)];
  if (top === 127n || (!isV4 && address.value === 1n)) {
    return [refused(at, ip, "may not be in the loopback range (127.0.0.0/8, ::1/128)")];
  }
  const isLinkLocal = isV4 ? address.value >> 16n === 0xa9fen : address.value >> 118n === 0x3fan;
  if (isLinkLocal) return [refused(at, ip, "may not be in the link-local range (169.254.0.0/16, fe80::/10)")];
  const isMulticast = isV4 ? address.value >> 8n === 0xe00000n : address.value >> 112n === 0xff02n;
  return isMulticast ? [refused(at, ip, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)")] : [];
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

/** Validates a fully qualified domain name, which may end with a dot. */
function domainErrors(address: string, field: string): FieldError[] {
  if (address === "") return [missing(field)];
  const name = address.replace(/\.$/, "");
  const problems = dns1123Subdomain(name);
  if (problems.length > 0) return [refused(field, name, problems.join())];
  if (!name.includes("."))
    return [refused(field, name, "should be a domain with at least two segments separated by dots")];
  const label = name.split(".").find((part) => dns1123Label(part).length > 0);
  return label === undefined ? [] : [refused(field, label, dns1123Label(label).join())];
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
        return [refused(`${at}.addresses`, address, `must be an ${type} address`)];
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

/** Resets the status to an empty `loadBalancer`. */
function withoutBalancer(service: KubernetesObject): KubernetesObject {
  return withValueAt(service, ["status"], { loadBalancer: {} }) as KubernetesObject;
}

export const serviceRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Endpoints": {
    check: (object) => each("subsets", subset)(object, ""),
  },
  "core.v1.Service": {
    name: dns1123Label,
    create: withoutBalancer,
    update: (service) =>
      textAt(service, "spec", "type") === "LoadBalancer"
        ? service
        : (withValueAt(service, ["status", "loadBalancer"], {}) as KubernetesObject),
    check: serviceErrors,
    checkUpdate: serviceChangeErrors,
    checkStatus: balancerStatusErrors,
    warnings: ({ spec }) =>
      textsAt(spec, "externalIPs").length === 0
        ? []
        : ["spec.externalIPs is deprecated and may no longer be implemented in some clusters"],
  },
  "discovery.v1.EndpointSlice": {
    warnings: (slice) =>
      textAt(slice, "addressType") === "FQDN" ? ["spec.addressType: FQDN endpoints are deprecated"] : [],
    check: sliceErrors,
    checkUpdate: (object, old) => {
      const isSame = textAt(object, "addressType") === textAt(old, "addressType");
      const change = refused("addressType", textAt(object, "addressType"), "field is immutable");
      return [...sliceErrors(object), ...(isSame ? [] : [change])];
    },
  },
};
