import {
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  portName,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { parseAddress, parseNetwork, prefixContains } from "@slipway/objects/go";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import {
  all,
  below,
  type Check,
  each,
  forbidden,
  immutable,
  inside,
  invalidValue,
  missing,
  named,
  namedIfSet,
  namedRequired,
  required,
  struct,
  tooLong,
  unsupported,
} from "./checks.ts";
import { portErrors } from "./core/container.ts";
import { networkErrors } from "./ip-addresses.ts";
import type { KindRules } from "./kind-rules.ts";
import { labelSelector } from "./label-selector.ts";
import { portNumber, wildcardSubdomain } from "./names.ts";

const typedReference: Check = all(
  namedIfSet("apiGroup", dns1123Subdomain),
  namedRequired("kind", pathSegmentProblems),
  namedRequired("name", pathSegmentProblems),
);

const backend: Check = (value, at) => {
  const [resource, service] = [valueAt(value, "resource"), valueAt(value, "service")];
  if (resource !== undefined && service !== undefined) {
    return [invalidValue(at, "", "cannot set both resource and service backends")];
  }
  if (resource !== undefined) return inside("resource", typedReference)(value, at);
  if (service === undefined) return [invalidValue(at, "", "resource or service backend is required")];
  const name = textAt(service, "port", "name");
  const number = numberAt(service, "port", "number") ?? 0;
  const errors = inside("service", required("name"), named("name", dns1123Label))(value, at);
  if (name !== "" && number !== 0) return [...errors, invalidValue(at, "", "cannot set both port name & port number")];
  if (name !== "") return [...errors, ...portErrors(name, `${at}.service.port.name`)];
  if (number !== 0) return [...errors, ...portErrors(number, `${at}.service.port.number`)];
  return [...errors, missing(at, "port name or number is required")];
};

const wrongParts = ["//", "/./", "/../", "%2f", "%2F"] as const;
const wrongEnds = ["/..", "/."] as const;

const httpPath: Check = (value, at) => {
  const type = textAt(value, "pathType");
  const path = textAt(value, "path");
  const field = `${at}.path`;
  if (type === "") return [missing(`${at}.pathType`, "pathType must be specified")];
  const errors: FieldError[] = [];
  const types = ["Exact", "ImplementationSpecific", "Prefix"];
  if (!types.includes(type)) errors.push(unsupported(`${at}.pathType`, type, types));
  const mayBeEmpty = type !== "Exact" && type !== "Prefix";
  if (!path.startsWith("/") && !(mayBeEmpty && path === ""))
    errors.push(invalidValue(field, path, "must be an absolute path"));
  if (!mayBeEmpty) {
    errors.push(
      ...wrongParts
        .filter((part) => path.includes(part))
        .map((part) => invalidValue(field, path, `must not contain '${part}'`)),
    );
    errors.push(
      ...wrongEnds
        .filter((end) => path.endsWith(end))
        .map((end) => invalidValue(field, path, `cannot end with '${end}'`)),
    );
  }
  return [...errors, ...struct("backend", backend)(value, at)];
};

function hostErrors(host: string, at: string): FieldError[] {
  const rule = host.includes("*") ? wildcardSubdomain : dns1123Subdomain;
  return rule(host).map((detail) => invalidValue(at, host, detail));
}

const ingressRule: Check = (rule, at) => {
  const host = textAt(rule, "host");
  const field = `${at}.host`;
  const isAddress = host !== "" && parseAddress(host) !== undefined;
  return [
    ...(isAddress ? [invalidValue(field, host, "must be a DNS name, not an IP address")] : []),
    ...(host === "" ? [] : hostErrors(host, field)),
    ...inside("http", required("paths"), each("paths", httpPath))(rule, at),
  ];
};

function ingressErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const isEmpty = objectsAt(own, "rules").length === 0 && valueAt(own, "defaultBackend") === undefined;
  const detail = "either `defaultBackend` or `rules` must be specified";
  return [
    ...(isEmpty ? [invalidValue("spec", null, detail)] : []),
    ...inside("defaultBackend", backend)(own, "spec"),
    ...each("rules", ingressRule)(own, "spec"),
    ...each("tls", (tls, at) => [
      ...textsAt(tls, "hosts").flatMap((host, index) => hostErrors(host, `${at}.hosts[${index}]`)),
      ...named("secretName", dns1123Subdomain)(tls, at),
    ])(own, "spec"),
    ...(typeof own.ingressClassName === "string"
      ? dns1123Subdomain(own.ingressClassName).map((why) =>
          invalidValue("spec.ingressClassName", own.ingressClassName ?? "", why),
        )
      : []),
  ];
}

const oldClass = "kubernetes.io/ingress.class";

/** Checked only on create, because existing objects may have both the annotation and the field. */
function oldClassErrors(ingress: KubernetesObject): FieldError[] {
  const [annotation, name] = [ingress.metadata.annotations?.[oldClass], textAt(ingress, "spec", "ingressClassName")];
  if (annotation === undefined || name === "" || annotation === name) return [];
  return [invalidValue(`annotations.${oldClass}`, annotation, "must match `ingressClassName` when both are specified")];
}

const policyPort: Check = (value, at) => {
  const [port, end] = [valueAt(value, "port"), numberAt(value, "endPort")];
  const protocol = textAt(value, "protocol");
  const known = ["TCP", "UDP", "SCTP"];
  const field = `${at}.endPort`;
  const errors = protocol === "" || known.includes(protocol) ? [] : [unsupported(`${at}.protocol`, protocol, known)];
  if (typeof port === "string") {
    if (end !== undefined) errors.push(invalidValue(field, end, "may not be specified when `port` is non-numeric"));
    return [...errors, ...portName(port).map((detail) => invalidValue(`${at}.port`, port, detail))];
  }
  if (typeof port !== "number") {
    if (end !== undefined) errors.push(invalidValue(field, end, "may not be specified when `port` is not specified"));
    return errors;
  }
  errors.push(...portNumber(port).map((detail) => invalidValue(`${at}.port`, port, detail)));
  if (end === undefined) return errors;
  if (end < port) errors.push(invalidValue(field, port, "must be greater than or equal to `port`"));
  return [...errors, ...portNumber(end).map((detail) => invalidValue(field, end, detail))];
};

const ipBlock: Check = (block, at) => {
  const cidr = textAt(block, "cidr");
  if (cidr === "") return [missing(`${at}.cidr`)];
  const errors = networkErrors(cidr, `${at}.cidr`);
  const network = parseNetwork(cidr);
  if (network === undefined) return errors;
  return [
    ...errors,
    ...textsAt(block, "except").flatMap((except, index) => {
      const field = `${at}.except[${index}]`;
      const part = parseNetwork(except);
      const isInside = part !== undefined && prefixContains(network, part.address) && part.length > network.length;
      const outside =
        part === undefined || isInside ? [] : [invalidValue(field, except, "must be a strict subset of `cidr`")];
      return [...networkErrors(except, field), ...outside];
    }),
  ];
};

const peer: Check = (value, at) => {
  const given = ["podSelector", "namespaceSelector", "ipBlock"].filter((name) => isJsonObject(valueAt(value, name)));
  return [
    ...inside("podSelector", labelSelector)(value, at),
    ...inside("namespaceSelector", labelSelector)(value, at),
    ...inside("ipBlock", ipBlock)(value, at),
    ...(given.length === 0 ? [missing(at, "must specify a peer")] : []),
    ...(given.length > 1 && given.includes("ipBlock")
      ? [forbidden(at, "may not specify both ipBlock and another peer")]
      : []),
  ];
};

const networkPolicy: Check = all(
  struct("podSelector", labelSelector),
  each("ingress", each("ports", policyPort), each("from", peer)),
  each("egress", each("ports", policyPort), each("to", peer)),
  (spec, at) => {
    const known = ["Ingress", "Egress"];
    return textsAt(spec, "policyTypes").flatMap((type, index) =>
      known.includes(type) ? [] : [unsupported(`${below(at, "policyTypes")}[${index}]`, type, known)],
    );
  },
);

const classParameters: Check = all(typedReference, (reference, at) => {
  const [scope, namespace] = [valueAt(reference, "scope"), valueAt(reference, "namespace")];
  const field = `${at}.namespace`;
  if (scope === undefined) return [missing(`${at}.scope`)];
  if (scope === "Cluster") {
    return namespace === undefined ? [] : [forbidden(field, "`parameters.scope` is set to 'Cluster'")];
  }
  if (scope !== "Namespace") return [unsupported(`${at}.scope`, scope, ["Cluster", "Namespace"])];
  return namespace === undefined ? [missing(field, "`parameters.scope` is set to 'Namespace'")] : [];
});

/** Validates a domain-prefixed path such as `acme.io/foo`. */
export function domainPathErrors(text: string, at: string): FieldError[] {
  if (text === "") return [missing(at)];
  const [host = "", path = ""] = [text.split("/", 1)[0], text.slice(text.indexOf("/") + 1)];
  if (!text.includes("/") || host === "" || path === "") {
    return [invalidValue(at, text, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  }
  return dns1123Subdomain(host).map((detail) => invalidValue(at, host, detail));
}

const specOf = (object: JsonObject): JsonObject => objectAt(object, "spec");

const ingressClassErrors = (object: KubernetesObject): FieldError[] => [
  ...(textAt(object, "spec", "controller").length > 250 ? [tooLong("spec.controller", 250)] : []),
  ...domainPathErrors(textAt(object, "spec", "controller"), "spec.controller"),
  ...inside("parameters", classParameters)(specOf(object), "spec"),
];

function serviceRangeErrors(object: KubernetesObject): FieldError[] {
  const ranges = textsAt(object, "spec", "cidrs");
  if (ranges.length === 0) return [missing("spec.cidrs", "at least one CIDR required")];
  const families = ranges.map((range) => parseNetwork(range)?.address.bits);
  const isTwice = families.length === 2 && families[0] !== undefined && families[0] === families[1];
  const detail = "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64";
  return [
    ...ranges.flatMap((range, index) => networkErrors(range, `spec.cidrs[${index}]`)),
    ...(isTwice ? [invalidValue("spec.cidrs", ranges, detail)] : []),
  ];
}

export const networkingRules: Readonly<Record<string, KindRules>> = {
  "networking.v1.IPAddress": {
    name: (name) =>
      parseAddress(name) === undefined ? ["must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"] : [],
    validate: (object) => [
      ...(valueAt(object, "spec", "parentRef") === undefined ? [missing("spec.parentRef")] : []),
      ...inside("parentRef", required("resource"), required("name"))(specOf(object), "spec"),
    ],
    validateUpdate: (object, old) => immutable(object, old, "spec", "parentRef"),
  },
  "networking.v1.Ingress": {
    validate: (object) => [...ingressErrors(object), ...oldClassErrors(object)],
    validateUpdate: ingressErrors,
    warnings: ({ metadata }) =>
      metadata.annotations?.[oldClass] === undefined
        ? []
        : [`annotation "${oldClass}" is deprecated, please use 'spec.ingressClassName' instead`],
  },
  "networking.v1.IngressClass": {
    validate: ingressClassErrors,
    validateUpdate: (object, old) => {
      const [controller, before] = [textAt(object, "spec", "controller"), textAt(old, "spec", "controller")];
      const change = invalidValue("spec.controller", controller, "field is immutable");
      return [...(controller === before ? [] : [change]), ...ingressClassErrors(object)];
    },
  },
  "networking.v1.NetworkPolicy": { validate: (object) => networkPolicy(specOf(object), "spec") },
  "networking.v1.ServiceCIDR": {
    validate: serviceRangeErrors,
    validateUpdate: (object, old) => {
      const [ranges, before] = [textsAt(object, "spec", "cidrs"), textsAt(old, "spec", "cidrs")];
      const changes = before.flatMap((range, index) => {
        const given = ranges[index] ?? null;
        return given === range ? [] : [invalidValue(`spec.cidrs[${index}]`, given, "field is immutable")];
      });
      return changes.length > 0 ? changes : serviceRangeErrors(object);
    },
  },
};
