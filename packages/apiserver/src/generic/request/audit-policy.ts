import {
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  SlipwayError,
  type UserInfo,
} from "@slipway/objects";
import type { RequestInfo } from "./request-info.ts";

const levels = ["None", "Metadata", "Request", "RequestResponse"];
const stages = ["RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"];

export interface AuditRule {
  readonly level: string;
  readonly omitManagedFields: boolean;
  readonly omitStages: readonly string[];
  readonly users: readonly string[];
  readonly userGroups: readonly string[];
  readonly verbs: readonly string[];
  readonly namespaces: readonly string[];
  readonly nonResourceURLs: readonly string[];
  readonly resources: readonly Resources[];
}

interface Resources {
  readonly group: string;
  readonly resources: readonly string[];
  readonly resourceNames: readonly string[];
}

/** @throws {SlipwayError} `USAGE` if the policy is invalid */
export function readAuditRules(policy: JsonValue): readonly AuditRule[] {
  if (!isJsonObject(policy) || policy.apiVersion !== "audit.k8s.io/v1" || policy.kind !== "Policy") {
    throw wrong("it must have kind Policy and apiVersion audit.k8s.io/v1");
  }
  const omitted = stagesAt(policy, "the policy");
  const rules = isJsonArray(policy.rules) ? policy.rules : [];
  if (rules.length === 0) throw wrong("it must have at least one rule");
  return rules.map((rule, index) => {
    const at = `rules[${index}]`;
    if (!isJsonObject(rule)) throw wrong(`${at} must be an object`);
    const level = rule.level;
    if (typeof level !== "string" || !levels.includes(level)) {
      throw wrong(`${at}.level must be one of ${levels.join(", ")}`);
    }
    const [nonResourceURLs, namespaces] = [textsIn(rule, "nonResourceURLs", at), textsIn(rule, "namespaces", at)];
    const resources = listIn(rule, "resources", at).map((each, place) =>
      readResources(each, `${at}.resources[${place}]`),
    );
    if (nonResourceURLs.length > 0 && resources.length + namespaces.length > 0) {
      throw wrong(`${at} cannot combine nonResourceURLs with resources or namespaces`);
    }
    return {
      level,
      omitManagedFields: (rule.omitManagedFields ?? policy.omitManagedFields) === true,
      omitStages: [...omitted, ...stagesAt(rule, at)],
      users: textsIn(rule, "users", at),
      userGroups: textsIn(rule, "userGroups", at),
      verbs: textsIn(rule, "verbs", at),
      namespaces,
      nonResourceURLs,
      resources,
    };
  });
}

function readResources(value: JsonValue, at: string): Resources {
  if (!isJsonObject(value)) throw wrong(`${at} must be an object`);
  const { group = "" } = value;
  if (typeof group !== "string") throw wrong(`${at}.group must be a string`);
  return { group, resources: textsIn(value, "resources", at), resourceNames: textsIn(value, "resourceNames", at) };
}

function stagesAt(value: JsonObject, at: string): readonly string[] {
  const omitted = textsIn(value, "omitStages", at);
  if (omitted.some((each) => !stages.includes(each)))
    throw wrong(`${at}: omitStages may only contain ${stages.join(", ")}`);
  return omitted;
}

function listIn(value: JsonObject, name: string, at: string): readonly JsonValue[] {
  const list = value[name] ?? [];
  if (!isJsonArray(list)) throw wrong(`${at}.${name} must be a list`);
  return list;
}

function textsIn(value: JsonObject, name: string, at: string): readonly string[] {
  return listIn(value, name, at).map((each) => {
    if (typeof each !== "string") throw wrong(`${at}.${name} must be a list of strings`);
    return each;
  });
}

function wrong(why: string): SlipwayError {
  return new SlipwayError(`the audit policy cannot be used: ${why}`, { code: "USAGE" });
}

/** An empty list matches everything. */
export function ruleMatches(rule: AuditRule, info: RequestInfo, user: UserInfo | undefined): boolean {
  const { users, userGroups, verbs, namespaces, nonResourceURLs, resources } = rule;
  if (users.length > 0 && !users.includes(user?.name ?? "")) return false;
  if (userGroups.length > 0 && !user?.groups.some((group) => userGroups.includes(group))) return false;
  if (verbs.length > 0 && !verbs.includes(info.verb)) return false;
  if (namespaces.length + resources.length > 0) {
    if (!info.isResource || (namespaces.length > 0 && !namespaces.includes(info.namespace))) return false;
    return resources.length === 0 || resources.some((each) => isOneOf(each, info));
  }
  return (
    nonResourceURLs.length === 0 || (!info.isResource && nonResourceURLs.some((pattern) => isBelow(info.path, pattern)))
  );
}

function isBelow(path: string, pattern: string): boolean {
  return pattern.endsWith("*") ? path.startsWith(pattern.slice(0, -1)) : path === pattern;
}

function isOneOf(
  { group, resources, resourceNames }: Resources,
  { apiGroup, resource, subresource, name }: Extract<RequestInfo, { readonly isResource: true }>,
): boolean {
  if (group !== apiGroup) return false;
  if (resources.length === 0) return true;
  if (resourceNames.length > 0 && !resourceNames.includes(name)) return false;
  const own = subresource === "" ? [resource] : [`${resource}/${subresource}`, `*/${subresource}`];
  return ["*", `${resource}/*`, ...own].some((pattern) => resources.includes(pattern));
}
