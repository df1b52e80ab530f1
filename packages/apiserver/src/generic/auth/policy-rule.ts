import {
  Budget,
  byCodeUnit,
  getMember,
  goQuote,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  shorten,
} from "@slipway/objects";
import type { Access } from "./authorization.ts";

/** A rule of a Role or ClusterRole. It allows every combination of what it lists; `*` stands for everything. */
export interface PolicyRule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  /** `pods`, `pods/log`, `*\/status`. */
  readonly resources: readonly string[];
  /** Empty: all objects. */
  readonly resourceNames: readonly string[];
  /** A trailing `*` matches any suffix. */
  readonly nonResourceURLs: readonly string[];
}

export function readRules(role: JsonObject): readonly PolicyRule[] {
  return objectsOf(role, "rules").map((rule) => ({
    verbs: textsOf(rule, "verbs"),
    apiGroups: textsOf(rule, "apiGroups"),
    resources: textsOf(rule, "resources"),
    resourceNames: textsOf(rule, "resourceNames"),
    nonResourceURLs: textsOf(rule, "nonResourceURLs"),
  }));
}

/** The objects in a list; none when there is no such list. */
export function objectsOf(object: JsonObject, name: string): readonly JsonObject[] {
  return listOf(getMember(object, name)).filter(isJsonObject);
}

function textsOf(object: JsonObject, name: string): readonly string[] {
  return listOf(getMember(object, name)).filter((item) => typeof item === "string");
}

function listOf(value: JsonValue | undefined): readonly JsonValue[] {
  return isJsonArray(value) ? value : [];
}

export function ruleAllows(rule: PolicyRule, access: Access): boolean {
  if (!hasOrAll(rule.verbs, access.verb)) return false;
  if (!access.isResource) return rule.nonResourceURLs.some((url) => coversUrl(url, access.path));
  const { apiGroup, resource, subresource, name } = access;
  return (
    hasOrAll(rule.apiGroups, apiGroup) &&
    coversResource(rule.resources, resource, subresource) &&
    (rule.resourceNames.length === 0 || rule.resourceNames.includes(name))
  );
}

function hasOrAll(list: readonly string[], wanted: string): boolean {
  return list.includes("*") || list.includes(wanted);
}

function coversResource(resources: readonly string[], resource: string, subresource: string): boolean {
  if (subresource === "") return hasOrAll(resources, resource);
  return hasOrAll(resources, `${resource}/${subresource}`) || resources.includes(`*/${subresource}`);
}

function coversUrl(url: string, path: string): boolean {
  if (url === path) return true;
  let end = url.length;
  while (url[end - 1] === "*") end--;
  return end < url.length && path.startsWith(url.slice(0, end));
}

/**
 * Returns the permissions in `wanted` that `owned` does not cover. Each rule has one verb, one resource and at most one
 * name. Stops after the first thousand.
 *
 * @see Kubernetes, Covers in component-helpers' auth/rbac/validation
 */
export function missingRules(
  owned: readonly PolicyRule[],
  wanted: readonly PolicyRule[],
  budget: Budget = new Budget(),
): PolicyRule[] {
  const missing: PolicyRule[] = [];
  for (const rule of wanted) {
    for (const target of targetsOf(rule)) {
      budget.spend(comparisonSteps(owned));
      const candidates = owned.filter((each) => coversTarget(each, target));
      for (const single of actionsOn(target, rule)) {
        budget.spend(comparisonSteps(candidates));
        if (!candidates.some((each) => coversAction(each, single)) && missing.push(single) === maxMissing)
          return missing;
      }
    }
  }
  return missing;
}

/** A rule of 2 kB can stand for millions of permissions. The largest default role has fewer than this. */
const maxMissing = 1_000;
const wordsPerStep = 20;

function comparisonSteps(rules: readonly PolicyRule[]): number {
  let words = 0;
  for (const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } of rules) {
    words += verbs.length + apiGroups.length + resources.length + resourceNames.length + nonResourceURLs.length;
  }
  return 2 + words / wordsPerStep;
}

const emptyRule: PolicyRule = { verbs: [], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: [] };

/** Each resource and each URL of a rule. */
function* targetsOf({ apiGroups, resources, nonResourceURLs }: PolicyRule): Generator<PolicyRule> {
  for (const group of apiGroups) {
    for (const resource of resources) yield { ...emptyRule, apiGroups: [group], resources: [resource] };
  }
  for (const url of nonResourceURLs) yield { ...emptyRule, nonResourceURLs: [url] };
}

/** The target with each verb and each name of a rule. */
function* actionsOn(target: PolicyRule, { verbs, resourceNames }: PolicyRule): Generator<PolicyRule> {
  for (const verb of verbs) {
    if (resourceNames.length === 0 || target.nonResourceURLs.length > 0) yield { ...target, verbs: [verb] };
    else for (const name of resourceNames) yield { ...target, verbs: [verb], resourceNames: [name] };
  }
}

function coversTarget(rule: PolicyRule, single: PolicyRule): boolean {
  return (
    single.apiGroups.every((group) => hasOrAll(rule.apiGroups, group)) &&
    single.resources.every((path) => {
      const slash = path.indexOf("/");
      return hasOrAll(rule.resources, path) || (slash !== -1 && rule.resources.includes(`*${path.slice(slash)}`));
    }) &&
    single.nonResourceURLs.every((url) => rule.nonResourceURLs.some((own) => coversUrl(own, url)))
  );
}

function coversAction(rule: PolicyRule, single: PolicyRule): boolean {
  return (
    single.verbs.every((verb) => hasOrAll(rule.verbs, verb)) &&
    // A rule limited to named objects does not cover a rule for all objects.
    (rule.resourceNames.length === 0 ||
      (single.resourceNames.length > 0 && single.resourceNames.every((name) => rule.resourceNames.includes(name))))
  );
}

/** Formats the result of {@link missingRules} as kube-apiserver does, with one line per resource. */
export function describeMissing(rules: readonly PolicyRule[]): string {
  const compact = new Map<string, PolicyRule>();
  for (const rule of rules.map(withShortWords)) {
    const { verbs, ...rest } = rule;
    const key = JSON.stringify(rule.nonResourceURLs.length > 0 ? rule : rest);
    compact.set(key, { ...rule, verbs: [...(compact.get(key)?.verbs ?? []), ...verbs] });
  }
  return [...new Set([...compact.values()].map(describeRule))].sort(byCodeUnit).join("\n");
}

function withShortWords(rule: PolicyRule): PolicyRule {
  const lists = Object.entries(rule).map(([name, words]) => [name, words.map((word: string) => shorten(word, 300))]);
  return Object.fromEntries(lists);
}

function describeRule({ apiGroups, resources, nonResourceURLs, resourceNames, verbs }: PolicyRule): string {
  const parts = Object.entries({
    APIGroups: apiGroups,
    Resources: resources,
    NonResourceURLs: nonResourceURLs,
    ResourceNames: resourceNames,
    Verbs: verbs,
  });
  const given = parts.filter(([, values]) => values.length > 0);
  return `{${given.map(([name, values]) => `${name}:${quotedList(values)}`).join(", ")}}`;
}

/** As Go's `%q` prints a list: `["a" "b"]`. */
export function quotedList(texts: readonly string[]): string {
  return `[${texts.map(goQuote).join(" ")}]`;
}
