import { isEmptySelector, type JsonObject, type KubernetesObject, notFound, selectorMatches } from "@slipway/objects";
import { type Form, isNamespaceKind, type ServedKind } from "../kinds/kind.ts";
import type { Review } from "./chain.ts";

/** Selects the requests that a webhook, policy or binding applies to. Defaults have already been applied. */
export interface MatchConstraints {
  /** @default all requests */
  readonly resourceRules?: readonly ResourceRule[] | undefined;
  readonly excludeResourceRules?: readonly ResourceRule[] | undefined;
  /** @default "Exact" */
  readonly matchPolicy?: string | undefined;
  readonly namespaceSelector?: JsonObject | undefined;
  readonly objectSelector?: JsonObject | undefined;
}

export interface ResourceRule {
  readonly operations: readonly string[];
  readonly apiGroups: readonly string[];
  readonly apiVersions: readonly string[];
  /** `pods`, `pods/log`, `pods/*`, `*`. */
  readonly resources: readonly string[];
  /** @default any name */
  readonly resourceNames?: readonly string[] | undefined;
  /** @default "*" */
  readonly scope?: string | undefined;
}

/** The cluster state needed for matching. */
export interface MatchSurroundings {
  /** Returns the current namespace, or `undefined` if it does not exist. */
  findNamespace(name: string): Promise<KubernetesObject | undefined>;
  /** All kinds that are served. */
  kinds(): readonly ServedKind[];
}

/**
 * Matches a review and converts it to the rule's version. With `matchPolicy: Equivalent`, a rule for `v1` also matches
 * a `v2` request for the same objects, and sees them as `v1`.
 *
 * @returns `undefined` if the request does not match
 * @throws {ApiStatusError} `NotFound` if matching needs the labels of a missing namespace
 */
export async function matchReview(
  review: Review,
  constraints: MatchConstraints,
  surroundings: MatchSurroundings,
): Promise<Review | undefined> {
  const { resourceRules = [], excludeResourceRules = [], objectSelector = {}, namespaceSelector = {} } = constraints;
  if (!objectMatches(objectSelector, review)) return undefined;
  const candidates = constraints.matchPolicy === "Equivalent" ? equivalents(review, surroundings.kinds()) : [];
  const find = (rules: readonly ResourceRule[]): ServedKind | undefined => {
    const matches = (kind: ServedKind) => (rule: ResourceRule) => ruleMatches(rule, kind, review);
    if (rules.some(matches(review.kind))) return review.kind;
    // Rule order takes precedence over version order.
    for (const rule of rules) for (const kind of candidates) if (matches(kind)(rule)) return kind;
    return undefined;
  };
  if (find(excludeResourceRules) !== undefined) return undefined;
  const kind = resourceRules.length === 0 ? review.kind : find(resourceRules);
  if (kind === undefined || !(await namespaceMatches(namespaceSelector, review, surroundings))) return undefined;
  return inVersion(review, kind);
}

/** These kinds bypass webhooks and policies, so that a broken configuration can always be fixed. */
export function isExempt({ kind: { group, names } }: Review): boolean {
  return group === "admissionregistration.k8s.io" && exemptKinds.has(names.kind);
}

const exemptKinds: ReadonlySet<string> = new Set([
  "MutatingAdmissionPolicy",
  "MutatingAdmissionPolicyBinding",
  "MutatingWebhookConfiguration",
  "ValidatingAdmissionPolicy",
  "ValidatingAdmissionPolicyBinding",
  "ValidatingWebhookConfiguration",
]);

/** Returns the object's name, or `""` if it only has a `generateName` or is deleted as part of a collection. */
export function nameOf({ operation, subresource, object, name }: Review): string {
  return operation === "CREATE" && subresource === "" ? (object?.metadata.name ?? "") : name;
}

/** Returns the object's namespace. For a Namespace, that is its own name. */
export function namespaceOf(review: Review): string {
  return isNamespaceKind(review.kind) ? nameOf(review) : review.namespace;
}

/** Converts the review's objects to an equivalent kind. */
export async function inVersion(review: Review, kind: ServedKind): Promise<Review> {
  if (kind === review.kind) return review;
  const { kind: asked, requestKind = asked, object, oldObject, subresource } = review;
  const isShownAsItself = formOf(asked, subresource) === asked;
  const convert = async (value: KubernetesObject | undefined): Promise<KubernetesObject | undefined> =>
    value === undefined || !isShownAsItself ? value : asked.family?.convert(value, kind);
  return { ...review, kind, requestKind, object: await convert(object), oldObject: await convert(oldObject) };
}

/** Returns the form of the reviewed object, such as Scale for `scale`. */
export function formOf(kind: ServedKind, subresource: string): Form {
  return kind.subresources?.find(({ name }) => name === subresource)?.form ?? kind;
}

function equivalents({ kind, subresource }: Review, kinds: readonly ServedKind[]): readonly ServedKind[] {
  if (kind.family === undefined) return [];
  return kinds.filter(
    (other) =>
      other !== kind &&
      other.family === kind.family &&
      (subresource === "" || other.subresources?.some(({ name }) => name === subresource)),
  );
}

function ruleMatches(rule: ResourceRule, kind: ServedKind, review: Review): boolean {
  const { resourceNames = [] } = rule;
  return (
    scopeMatches(rule.scope, review) &&
    listed(rule.operations, review.operation) &&
    listed(rule.apiGroups, kind.group) &&
    listed(rule.apiVersions, kind.version) &&
    rule.resources.some((resource) => resourceMatches(resource, kind.names.plural, review.subresource)) &&
    (resourceNames.length === 0 || resourceNames.includes(nameOf(review)))
  );
}

function listed(names: readonly string[], name: string): boolean {
  return names.includes("*") || names.includes(name);
}

function resourceMatches(rule: string, resource: string, subresource: string): boolean {
  const slash = rule.indexOf("/");
  const [wanted, below] = slash === -1 ? [rule, ""] : [rule.slice(0, slash), rule.slice(slash + 1)];
  return (wanted === "*" || wanted === resource) && (below === "*" || below === subresource);
}

function scopeMatches(scope = "*", { kind, namespace }: Review): boolean {
  const isInCluster = isNamespaceKind(kind) || namespace === "";
  return scope === "*" || (scope === "Cluster") === isInCluster;
}

/** An update also matches on the old labels, so removing them does not bypass the selector. */
function objectMatches(selector: JsonObject, { object, oldObject }: Review): boolean {
  if (isEmptySelector(selector)) return true;
  return [object, oldObject].some(
    (each) => each !== undefined && selectorMatches(selector, each.metadata?.labels ?? {}),
  );
}

async function namespaceMatches(
  selector: JsonObject,
  review: Review,
  surroundings: MatchSurroundings,
): Promise<boolean> {
  const { kind, subresource, object } = review;
  const namespace = namespaceOf(review);
  const isNamespace = isNamespaceKind(kind);
  if (isEmptySelector(selector) || (namespace === "" && !isNamespace)) return true;
  const isWritten = isNamespace && subresource === "" && object !== undefined;
  const found = isWritten ? object : await surroundings.findNamespace(namespace);
  if (found === undefined) throw notFound({ group: "", resource: "namespaces" }, namespace);
  return selectorMatches(selector, found.metadata.labels ?? {});
}
