import {
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  type UserInfo,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import { duplicates, forbidden, invalidValue, missing, unsupported } from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";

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
    return [
      invalidValue(field, signer, "must be a fully qualified domain and path of the form 'example.com/signer-name'"),
    ];
  }
  const tooShort = domain.includes(".") ? [] : ["should be a domain with at least two segments separated by dots"];
  return [...dns1123Subdomain(domain), ...tooShort].map((detail) => invalidValue(field, domain, detail));
}

function requestErrors({ spec }: KubernetesObject): FieldError[] {
  const request = textAt(spec, "request");
  const signer = textAt(spec, "signerName");
  const given = textsAt(spec, "usages");
  const isPem = atob(request).includes("-----BEGIN CERTIFICATE REQUEST-----");
  return [
    ...(isPem
      ? []
      : [invalidValue("spec.request", request === "" ? null : request, "PEM block type must be CERTIFICATE REQUEST")]),
    ...(given.length === 0 ? [missing("spec.usages")] : []),
    ...given.flatMap((usage, index) =>
      usages.includes(usage) ? [] : [unsupported(`spec.usages[${index}]`, usage, usages)],
    ),
    ...duplicates(given, (index) => `spec.usages[${index}]`),
    ...signerErrors(signer),
    ...((numberAt(spec, "expirationSeconds") ?? 600) < 600
      ? [
          invalidValue(
            "spec.expirationSeconds",
            valueAt(spec, "expirationSeconds") ?? 0,
            "may not specify a duration less than 600 seconds (10 minutes)",
          ),
        ]
      : []),
  ];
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

/** The certificates themselves are not read. */
function trustBundleErrors({ metadata: { name = "" }, spec }: KubernetesObject): FieldError[] {
  const signer = textAt(spec, "signerName");
  const prefix = signer && `${signer.replaceAll("/", ":")}:`;
  const problems = name.startsWith(prefix)
    ? dns1123Subdomain(name.slice(prefix.length))
    : [`must begin with ${prefix}, after its signer`];
  return [
    ...problems.map((detail) => invalidValue("metadata.name", name, detail)),
    ...(signer === "" ? [] : signerErrors(signer)),
  ];
}

export const certificatesRules: Readonly<Record<string, KindRules>> = {
  "certificates.v1.ClusterTrustBundle": { name: pathSegmentProblems, validate: trustBundleErrors },
  "certificates.v1.CertificateSigningRequest": {
    name: pathSegmentProblems,
    prepareForCreate: withRequester,
    prepareForUpdate: (request, old) => withValueAt(request, ["spec"], valueAt(old, "spec")) as KubernetesObject,
    prepareForStatusUpdate: (request, old, now, sent) => withTimes(withOwnConditions(request, old, sent), old, now),
    validate: requestErrors,
    validateStatusUpdate: requestStatusErrors,
  },
};
