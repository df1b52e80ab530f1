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
import { goObject } from "../../../generic/go/internal-object.ts";
import {
  append,
  type Check,
  duplicateValue,
  forbidden,
  inside,
  invalidValue,
  missing,
  namedIfSet,
  oneOf,
  oneOfRequired,
  unsupported,
} from "../checks.ts";
import { addressErrors, networkErrors } from "../ip-addresses.ts";
import type { KindRules } from "../kind-rules.ts";
import { portErrors } from "./container.ts";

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
      errors.push(...dns1123Label(name).map((detail) => invalidValue(`${field}.name`, name, detail)));
      if (names.has(name)) errors.push(duplicateValue(`${field}.name`, name));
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
    return nodePort && isRepeated ? [duplicateValue(`spec.ports[${index}].nodePort`, nodePort)] : [];
  });
}

function repeatedPorts(spec: JsonObject): FieldError[] {
  const seen = new Set<string>();
  return objectsAt(spec, "ports").flatMap((port, index) => {
    const [protocol, number] = [textAt(port, "protocol"), numberAt(port, "port") ?? 0];
    const key = `${protocol}/${number}`;
    if (seen.has(key)) {
      return [duplicateValue(`spec.ports[${index}]`, goObject({ protocol, port: number }, "core.ServicePort"))];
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
      ...(name === "" ? [] : dns1123Subdomain(name).map((detail) => invalidValue("spec.externalName", name, detail))),
    ];
  }
  return (type === "NodePort" || type === "LoadBalancer") && isHeadless(spec)
    ? [invalidValue(field, "None", `may not be set to 'None' for ${type} services`)]
    : [];
}

const affinityConfig: Check = (config, at) => {
  const seconds = numberAt(config, "clientIP", "timeoutSeconds");
  const field = `${at}.clientIP.timeoutSeconds`;
  if (seconds === undefined) return [missing(field)];
  if (seconds > 0 && seconds <= 86_400) return [];
  return [invalidValue(field, seconds, "must be greater than 0 and less than 86400")];
};

export function addressFieldErrors(spec: JsonObject): FieldError[] {
  if (spec.type === "ExternalName") return [];
  const all = textsAt(spec, "clusterIPs");
  const isOther = textAt(spec, "clusterIP") !== "" && all.length > 0 && all[0] !== spec.clusterIP;
  const errors = isOther ? [invalidValue("spec.clusterIPs", all, "first value must match `clusterIP`")] : [];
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
      invalidValue("spec.ipFamilyPolicy", "RequireDualStack", "this cluster is not configured for dual-stack services"),
    );
  }
  for (const [index, family] of textsAt(spec, "ipFamilies").entries()) {
    if (family !== "IPv4")
      errors.push(invalidValue(`spec.ipFamilies[${index}]`, family, "not configured on this cluster"));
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
    errors.push(invalidValue("spec.healthCheckNodePort", check, detail));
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
    errors.push(
      invalidValue("spec.externalTrafficPolicy", policy, "may only be set for externally-accessible services"),
    );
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
    errors.push(invalidValue("spec.clusterIPs[0]", addresses, "may not change once set"));
  }
  const [balancer, oldBalancer] = [valueAt(spec, "loadBalancerClass"), valueAt(before, "loadBalancerClass")];
  const isBalanced = textAt(spec, "type") === "LoadBalancer" && textAt(before, "type") === "LoadBalancer";
  if (isBalanced && balancer !== oldBalancer) {
    errors.push(invalidValue("spec.loadBalancerClass", balancer ?? null, "may not change once set"));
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

/** Resets the status to an empty `loadBalancer`. */
function withoutBalancer(service: KubernetesObject): KubernetesObject {
  return withValueAt(service, ["status"], { loadBalancer: {} }) as KubernetesObject;
}

export const serviceRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Service": {
    name: dns1123Label,
    prepareForCreate: withoutBalancer,
    prepareForUpdate: (service) =>
      textAt(service, "spec", "type") === "LoadBalancer"
        ? service
        : (withValueAt(service, ["status", "loadBalancer"], {}) as KubernetesObject),
    validate: serviceErrors,
    validateUpdate: serviceChangeErrors,
    validateStatusUpdate: balancerStatusErrors,
    warnings: ({ spec }) =>
      textsAt(spec, "externalIPs").length === 0
        ? []
        : ["spec.externalIPs is deprecated and may no longer be implemented in some clusters"],
  },
};
