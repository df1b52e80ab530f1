import {
  dns1035Label,
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  type KubernetesObject,
  labelValue,
  numberAt,
  objectAt,
  objectsAt,
  qualifiedName,
  textAt,
  textsAt,
  type UserInfo,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { goObject } from "../../generic/go/internal-object.ts";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import {
  all,
  between,
  type Check,
  duplicates,
  each,
  fixed,
  fixedStruct,
  forbidden,
  inside,
  missing,
  named,
  namedRequired,
  numberIs,
  oneOf,
  oneOfRequired,
  refused,
  repeated,
  required,
  struct,
  unsupported,
  when,
} from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";
import { portNumber } from "./names.ts";
import { networkErrors } from "./networks.ts";
import { isExtendedResource } from "./resource-checks.ts";
import { taintEffectErrors } from "./selector-checks.ts";

/** Nodes, certificate requests, API services, flow control, device classes. */

const notReady: JsonObject = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };

function newNode(node: KubernetesObject): KubernetesObject {
  const taints = objectsAt(node, "spec", "taints");
  const isTold = taints.some(({ key, effect }) => key === notReady.key && effect === notReady.effect);
  return withNetworks(
    isTold ? node : (withValueAt(node, ["spec", "taints"], [...taints, notReady]) as KubernetesObject),
  );
}

/** Keeps `podCIDR` equal to the first of `podCIDRs`. If they disagree, `podCIDR` wins. */
function withNetworks(node: KubernetesObject): KubernetesObject {
  const [one, all] = [textAt(node, "spec", "podCIDR"), textsAt(node, "spec", "podCIDRs")];
  if (one !== "" && all[0] !== one) return withValueAt(node, ["spec", "podCIDRs"], [one]) as KubernetesObject;
  const [first] = all;
  return one === "" && first !== undefined ? (withValueAt(node, ["spec", "podCIDR"], first) as KubernetesObject) : node;
}

function nodeErrors(node: KubernetesObject): FieldError[] {
  const seen = new Set<string>();
  const taints = objectsAt(node, "spec", "taints").flatMap((taint, index) => {
    const field = `metadata.taints[${index}]`;
    const [key, effect] = [textAt(taint, "key"), textAt(taint, "effect")];
    const pair = `${key}:${effect}`;
    const isRepeated = seen.has(pair);
    seen.add(pair);
    return [
      ...qualifiedName(key).map((detail) => refused(`${field}.key`, key, detail)),
      ...named("value", labelValue)(taint, field),
      ...(effect === "" ? [missing(`${field}.effect`)] : taintEffectErrors(effect, `${field}.effect`)),
      ...(isRepeated
        ? [repeated(field, goObject(taint, "core.Taint"), "taints must be unique by key and effect pair")]
        : []),
    ];
  });
  const networks = textsAt(node, "spec", "podCIDRs").flatMap((range, index) =>
    networkErrors(range, `spec.podCIDRs[${index}]`),
  );
  return [...taints, ...networks];
}

function nodeChangeErrors(node: KubernetesObject, old: KubernetesObject): FieldError[] {
  const isChanged = (name: string): boolean => fixed(node, old, "spec", name).length > 0;
  const setOnce = Object.entries({ podCIDRs: "podCIDR", providerID: "providerID" })
    .filter(([name]) => valueAt(old, "spec", name) !== undefined && isChanged(name))
    .map(([name, word]) => forbidden(`spec.${name}`, `node updates may not change ${word} except from "" to valid`));
  return [
    ...nodeErrors(node),
    ...setOnce,
    ...(isChanged("externalID") ? [forbidden("spec.externalID", "may not be updated")] : []),
  ];
}

function flowSchemaErrors({ metadata, spec }: KubernetesObject): readonly FieldError[] {
  return all(
    numberIs("matchingPrecedence", (value) => value > 0, "must be a positive value"),
    numberIs("matchingPrecedence", (value) => value <= 10_000, "must not be greater than 10000"),
    numberIs(
      "matchingPrecedence",
      (value) => value !== 1 || metadata.name === "exempt",
      "only the schema named 'exempt' may have matchingPrecedence 1",
    ),
    inside("distinguisherMethod", (method, at) => {
      const [type, types] = [textAt(method, "type"), ["ByNamespace", "ByUser"]];
      return types.includes(type) ? [] : [unsupported(`${at}.type`, { Type: type }, types)];
    }),
    struct(
      "priorityLevelConfiguration",
      required("name", "must reference a priority level"),
      named("name", dns1123Subdomain),
    ),
    each("rules", required("subjects", "subjects must contain at least one value"), (rule, at) =>
      rule.resourceRules || rule.nonResourceRules
        ? []
        : [missing(at, "at least one of resourceRules and nonResourceRules has to be non-empty")],
    ),
  )(objectAt(spec), "spec");
}

const usages = (
  "any,cert sign,client auth,code signing,content commitment,crl sign,data encipherment,decipher only,digital signature," +
  "email protection,encipher only,ipsec end system,ipsec tunnel,ipsec user,key agreement,key encipherment,microsoft sgc," +
  "netscape sgc,ocsp signing,s/mime,server auth,signing,timestamping"
).split(",");

function signerErrors(signer: string): FieldError[] {
  const field = "spec.signerName";
  if (signer === "") return [missing(field)];
  const [domain = "", ...path] = signer.split("/");
  if (path.length !== 1 || path[0] === "") {
    return [refused(field, signer, "must be a fully qualified domain and path of the form 'example.com/signer-name'")];
  }
  const tooShort = domain.includes(".") ? [] : ["should be a domain with at least two segments separated by dots"];
  return [...dns1123Subdomain(domain), ...tooShort].map((detail) => refused(field, domain, detail));
}

function requestErrors({ spec }: KubernetesObject): FieldError[] {
  const request = textAt(spec, "request");
  const signer = textAt(spec, "signerName");
  const given = textsAt(spec, "usages");
  const isPem = atob(request).includes("-----BEGIN CERTIFICATE REQUEST-----");
  return [
    ...(isPem
      ? []
      : [refused("spec.request", request === "" ? null : request, "PEM block type must be CERTIFICATE REQUEST")]),
    ...(given.length === 0 ? [missing("spec.usages")] : []),
    ...given.flatMap((usage, index) =>
      usages.includes(usage) ? [] : [unsupported(`spec.usages[${index}]`, usage, usages)],
    ),
    ...duplicates(given, (index) => `spec.usages[${index}]`),
    ...signerErrors(signer),
    ...((numberAt(spec, "expirationSeconds") ?? 600) < 600
      ? [
          refused(
            "spec.expirationSeconds",
            valueAt(spec, "expirationSeconds") ?? 0,
            "may not specify a duration less than 600 seconds (10 minutes)",
          ),
        ]
      : []),
  ];
}

function apiServiceErrors(service: KubernetesObject): FieldError[] {
  const spec = objectAt(service, "spec");
  const [group, version] = [textAt(spec, "group"), textAt(spec, "version")];
  const expected = `${version}.${group}`;
  const nameRule = (name: string): string[] =>
    name === expected ? [] : [`must be \`spec.version+"."+spec.group\`: "${expected}"`];
  const errors = ["generateName", "name"].flatMap((field) =>
    named(field, nameRule)(objectAt(service, "metadata"), "metadata"),
  );
  if (group === "" && version !== "v1") {
    errors.push(missing("spec.group", "only v1 may have an empty group and it better be legacy kube"));
  }
  errors.push(...named("group", dns1123Subdomain)(spec, "spec"));
  errors.push(...dns1035Label(version).map((detail) => refused("spec.version", version, detail)));
  const priority = numberAt(spec, "groupPriorityMinimum") ?? 0;
  const order = numberAt(spec, "versionPriority") ?? 0;
  if (priority <= 0 || priority > 20_000) {
    errors.push(refused("spec.groupPriorityMinimum", priority, "must be positive and less than 20000"));
  }
  if (order <= 0 || order > 1_000)
    errors.push(refused("spec.versionPriority", order, "must be positive and less than 1000"));
  const field = "spec.insecureSkipTLSVerify";
  if (valueAt(spec, "service") === undefined) {
    if (textAt(spec, "caBundle") !== "")
      errors.push(
        refused(
          "spec.caBundle",
          `${atob(textAt(spec, "caBundle")).length} bytes`,
          "local APIServices may not have a caBundle",
        ),
      );
    if (spec.insecureSkipTLSVerify === true)
      errors.push(refused(field, true, "local APIServices may not have insecureSkipTLSVerify"));
    return errors;
  }
  const isContradiction = spec.insecureSkipTLSVerify === true && textAt(spec, "caBundle") !== "";
  errors.push(...struct("service", required("namespace"), required("name"))(spec, "spec"));
  const port = numberAt(spec, "service", "port") ?? 443;
  errors.push(...portNumber(port).map((detail) => refused("spec.service.port", port, `port is not valid: ${detail}`)));
  return isContradiction ? [...errors, refused(field, true, "may not be true if caBundle is present")] : errors;
}

function priorityLevelErrors({ metadata, spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const response = all(oneOfRequired("type", ["Queue", "Reject"]), (value, at) => {
    const [type, queuing] = [textAt(value, "type"), valueAt(value, "queuing")];
    const field = `${at}.queuing`;
    if (type === "Reject" && queuing !== undefined) {
      return [forbidden(field, "must be nil if limited.limitResponse.type is not Limited")];
    }
    const isMissing = type === "Queue" && queuing === undefined;
    return isMissing ? [missing(field, "must not be empty if limited.limitResponse.type is Limited")] : [];
  });
  const limited = all(
    numberIs("nominalConcurrencyShares", (shares) => shares >= 0, "must be a non-negative integer"),
    struct("limitResponse", response),
    between("lendablePercent", 0, 100),
    numberIs("borrowingLimitPercent", (percent) => percent >= 0, "if specified, must be a non-negative integer"),
  );
  const type = textAt(own, "type");
  const isMisnamed = (type === "Exempt") !== (metadata.name === "exempt");
  return [
    ...(isMisnamed ? [refused("spec.type", type, "must be 'Exempt' if and only if `name` is 'exempt'")] : []),
    ...oneOfRequired("type", ["Exempt", "Limited"])(own, "spec"),
    ...(type === "Exempt" && own.limited ? [forbidden("spec.limited", "must be nil if the type is not Limited")] : []),
    ...(type === "Limited" && own.exempt ? [forbidden("spec.exempt", "must be nil if the type is Limited")] : []),
    ...(type === "Limited"
      ? all(required("limited", "must not be empty when type is Limited"), inside("limited", limited))(own, "spec")
      : []),
  ];
}

const deviceRequest: Check = all(
  namedRequired("deviceClassName", dns1123Subdomain),
  each("selectors", required("cel")),
  oneOf("allocationMode", ["All", "ExactCount"]),
  when(
    ({ allocationMode }) => allocationMode === "All",
    numberIs("count", (count) => count === 0, "must not be specified when allocationMode is 'All'"),
  ),
  when(
    ({ allocationMode }) => allocationMode === "ExactCount",
    numberIs("count", (count) => count > 0, "must be greater than zero"),
  ),
);

const requestedDevices: Check = all(
  inside("exactly", deviceRequest),
  each("firstAvailable", namedRequired("name", dns1123Label), deviceRequest),
);

const claimSpec: Check = struct(
  "devices",
  each(
    "requests",
    (request, at) =>
      dns1123Label(textAt(request, "name")).map((why) => refused(`${at}.name`, textAt(request, "name"), why)),
    (request, at) => {
      const given = ["exactly", "firstAvailable"].filter((name) => valueAt(request, name) !== undefined);
      const detail = "exactly one of `exactly` or `firstAvailable` is required";
      if (given.length === 0) return [missing(at, detail)];
      return given.length === 1
        ? requestedDevices(request, at)
        : [refused(at, null, `${detail}, but multiple fields are set`)];
    },
  ),
  (devices, at) =>
    duplicates(
      objectsAt(devices, "requests").map((request) => textAt(request, "name")),
      (index) => `${at}.requests[${index}]`,
    ),
  each("constraints", ({ matchAttribute, distinctAttribute }, at) => {
    const detail = 'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set';
    return (matchAttribute ?? distinctAttribute) === undefined ? [missing(at, detail)] : [];
  }),
  each("config", required("opaque")),
);

const deviceClassSpec: Check = all(
  each("selectors", required("cel")),
  each("config", required("opaque")),
  named("extendedResourceName", (name) => (isExtendedResource(name) ? [] : ["must be a valid extended resource name"])),
);

/** Groups that this server serves are available. For the others, a controller sets the condition. */
function newApiService(service: KubernetesObject): KubernetesObject {
  const local = {
    type: "Available",
    status: "True",
    lastTransitionTime: service.metadata.creationTimestamp,
    reason: "Local",
    message: "Local APIServices are always available",
  };
  const isLocal = valueAt(service, "spec", "service") === undefined;
  return withValueAt(service, ["status"], isLocal ? { conditions: [local] } : {}) as KubernetesObject;
}

/** The requester is the authenticated user, whatever the request says. */
function withRequester(request: KubernetesObject, { name, uid = "", groups, extra = {} }: UserInfo): KubernetesObject {
  const { username: _n, uid: _u, groups: _g, extra: _e, ...spec } = objectAt(request, "spec");
  const requester = {
    username: name,
    ...(uid === "" ? {} : { uid }),
    groups,
    ...(Object.keys(extra).length === 0 ? {} : { extra }),
  };
  return { ...request, spec: { ...spec, ...requester }, status: {} };
}

function withTimes(request: KubernetesObject, old: KubernetesObject, now: string): KubernetesObject {
  const conditions = objectsAt(request, "status", "conditions");
  if (conditions.length === 0) return request;
  const before = objectsAt(old, "status", "conditions");
  const timed = conditions.map((condition) => {
    const same = before.find(({ type, status }) => type === condition.type && status === condition.status);
    const { lastUpdateTime = now, lastTransitionTime = same?.lastTransitionTime ?? now } = condition;
    return { ...condition, lastUpdateTime: lastUpdateTime ?? now, lastTransitionTime: lastTransitionTime ?? now };
  });
  return withValueAt(request, ["status", "conditions"], timed) as KubernetesObject;
}

/** `/approval` changes only the conditions. */
export function withApproval(request: KubernetesObject, old: KubernetesObject, now: string): KubernetesObject {
  const conditions = valueAt(withTimes(request, old, now), "status", "conditions");
  const kept = { ...request, spec: old.spec, status: old.status ?? {} };
  return withValueAt(kept, ["status", "conditions"], conditions) as KubernetesObject;
}

const decisions = ["Approved", "Denied"] as const;

function conditionsOf(request: KubernetesObject, kind: string): readonly JsonObject[] {
  return objectsAt(request, "status", "conditions").filter(({ type }) => type === kind);
}

/** `/status` can also change conditions, except `Approved` and `Denied`. */
function withOwnConditions(request: KubernetesObject, old: KubernetesObject, sent: KubernetesObject): KubernetesObject {
  const kept = new Map(decisions.map((type) => [String(type), [...conditionsOf(old, type)]]));
  const conditions = objectsAt(sent, "status", "conditions").map((condition) => {
    const type = textAt(condition, "type");
    return conditionsOf(sent, type).length === conditionsOf(old, type).length
      ? (kept.get(type)?.shift() ?? condition)
      : condition;
  });
  const value = conditions.length === 0 ? undefined : conditions;
  return withValueAt(request, ["status", "conditions"], value) as KubernetesObject;
}

/** The `Approved`, `Denied` and `Failed` conditions cannot be removed. */
export function lostDecisionErrors(request: KubernetesObject, old: KubernetesObject): FieldError[] {
  return [...decisions, "Failed"].flatMap((type) =>
    conditionsOf(request, type).length < conditionsOf(old, type).length
      ? [forbidden("status.conditions", `updates may not remove a condition of type "${type}"`)]
      : [],
  );
}

function requestStatusErrors(request: KubernetesObject, old: KubernetesObject): FieldError[] {
  const before = textAt(old, "status", "certificate");
  return [
    ...lostDecisionErrors(request, old),
    ...decisions.flatMap((type) =>
      conditionsOf(request, type).length > conditionsOf(old, type).length
        ? [forbidden("status.conditions", `updates may not add a condition of type "${type}"`)]
        : [],
    ),
    ...(before !== "" && before !== textAt(request, "status", "certificate")
      ? [forbidden("status.certificate", "updates may not modify existing certificate content")]
      : []),
  ];
}

export const clusterRules: Readonly<Record<string, KindRules>> = {
  "apiregistration.v1.APIService": {
    name: pathSegmentProblems,
    create: newApiService,
    check: apiServiceErrors,
  },
  "certificates.v1.CertificateSigningRequest": {
    name: pathSegmentProblems,
    create: withRequester,
    update: (request, old) => withValueAt(request, ["spec"], valueAt(old, "spec")) as KubernetesObject,
    updateStatus: (request, old, now, sent) => withTimes(withOwnConditions(request, old, sent), old, now),
    check: requestErrors,
    checkStatus: requestStatusErrors,
  },
  "core.v1.Node": {
    keepsStatus: true,
    accept: withNetworks,
    create: newNode,
    update: withNetworks,
    check: nodeErrors,
    checkUpdate: nodeChangeErrors,
  },
  "flowcontrol.v1.FlowSchema": { check: flowSchemaErrors },
  "flowcontrol.v1.PriorityLevelConfiguration": { check: priorityLevelErrors },
  "resource.v1.DeviceClass": {
    name: (name) => dns1123Subdomain(name).map((detail) => detail.replace("253 characters", "253 bytes")),
    check: ({ spec }) => deviceClassSpec(objectAt(spec), "spec"),
  },
  "resource.v1.ResourceClaim": {
    check: ({ spec }) => claimSpec(objectAt(spec), "spec"),
    checkUpdate: (object, old) => fixedStruct("resource.ResourceClaimSpec", object, old, "spec"),
  },
  "resource.v1.ResourceClaimTemplate": {
    check: ({ spec }) => claimSpec(objectAt(spec, "spec"), "spec.spec"),
    checkUpdate: (object, old) => [
      ...claimSpec(objectAt(object, "spec", "spec"), "spec.spec"),
      ...fixedStruct("resource.ResourceClaimTemplateSpec", object, old, "spec"),
    ],
  },
  "resource.v1.ResourceSlice": { check: ({ spec }) => named("driver", dns1123Subdomain)(objectAt(spec), "spec") },
};
