/** What `lookup` and `list` may read. The controller and a render without a cluster both follow it. */
import {
  byCodeUnit,
  formatLabelRequirement,
  isJsonArray,
  isJsonObject,
  type JsonValue,
  type KubernetesObject,
  type LabelOperator,
  type LabelSelector,
  labelValue,
  parseLabelSelector,
  qualifiedName,
  SlipwayError,
} from "@slipway/objects";
import type { KindSpec } from "../definition/kind-definition.ts";
import { hasRight, type KindRight, type KindRights } from "../definition/rights.ts";
import type { AllowedLookup, ResourceScope } from "./object-source.ts";
import { RenderFailure, RightsDropped } from "./render-failure.ts";
import type { Lookup } from "./renderer.ts";

/** The most objects that `list` may find, which is as many as a render may have children. */
const MAX_LISTED = 1000;

export interface ReadBounds extends Pick<KindSpec, "reads" | "fixedReads" | "clusterReads"> {
  /** The instance's namespace, or `""` if it is cluster-scoped. */
  readonly namespace: string;
  /** The rights that the code was published with. @default the present ones */
  readonly declared?: KindRights | undefined;
}

export function describeLookup({ resource, name, selector }: Lookup): string {
  const quoted = JSON.stringify(resource);
  return selector === undefined ? `lookup(${quoted}, ${JSON.stringify(name)})` : `list(${quoted})`;
}

/**
 * Says what a call reads. The sandbox checks some of this too, but the module runs there, so it is not trusted.
 *
 * @throws {RenderFailure} if the call is not allowed, or its resource is not served yet.
 */
export function selectionOf(lookup: Lookup, scope: ResourceScope, bounds: ReadBounds): AllowedLookup {
  const call = describeLookup(lookup);
  const meant = placeAsDeclared(lookup, scope !== "Cluster", bounds);
  if (!isDeclared(lookup, bounds)) throw new RenderFailure("NotAllowed", `${call}: add the resource to reads.`);
  if (
    (lookup.name === "" && lookup.selector === undefined) ||
    [lookup.name, lookup.namespace ?? ""].some((text) => /^\.\.?$|[/%]/.test(text) || !text.isWellFormed())
  ) {
    throw new RenderFailure("NotAllowed", `${call}: no object can have that name.`);
  }
  if (scope === "not served")
    throw new RenderFailure("Waiting", `${call}: the cluster does not serve that resource yet`);
  const place = meant ?? namespaceOfLookup(lookup, scope !== "Cluster", bounds);
  if ("refusal" in place) {
    const mayBeAllowed = scope === "unknown" && "namespace" in namespaceOfLookup(lookup, false, bounds);
    if (mayBeAllowed) return selectionOf(lookup, "Cluster", bounds);
    throw new RenderFailure("NotAllowed", place.refusal);
  }
  const selector = lookup.selector === undefined ? undefined : selectorOf(lookup);
  if (typeof selector === "string") throw new RenderFailure("RenderFailed", selector);
  return { lookup, namespace: place.namespace, selector };
}

/**
 * Where a call reads by the entries that its code was published with, so that other entries cannot send it to another namespace.
 *
 * @throws {RightsDropped} if it may no longer read there.
 */
function placeAsDeclared(
  lookup: Lookup,
  isNamespaced: boolean,
  bounds: ReadBounds,
): { readonly namespace: string } | undefined {
  const { declared, namespace: own } = bounds;
  if (declared === undefined) return undefined;
  const meant = namespaceOfLookup(lookup, isNamespaced, { ...declared, namespace: own });
  if ("refusal" in meant) return undefined;
  const present = namespaceOfLookup({ ...lookup, ...meant }, isNamespaced, bounds);
  if ("namespace" in present && present.namespace === meant.namespace) return meant;
  const open: KindRight = { setting: "reads", resource: lookup.resource };
  if (hasRight(declared, { ...open, ...meant })) throw new RightsDropped([{ ...open, ...meant }]);
  throw new RightsDropped([isNamespaced || own === "" ? open : { ...open, scope: "Cluster" }]);
}

function isDeclared({ resource }: Lookup, { reads = [], fixedReads = [] }: ReadBounds): boolean {
  return reads.includes(resource) || fixedReads.some((each) => each.resource === resource);
}

/** The namespace that a call reads in, `""` for none or all, or why it may not. */
export function namespaceOfLookup(
  lookup: Lookup,
  isNamespaced: boolean,
  { reads = [], fixedReads = [], clusterReads = [], namespace: own }: ReadBounds,
): { readonly namespace: string } | { readonly refusal: string } {
  const fixed = fixedReads.filter(({ resource }) => resource === lookup.resource).map((each) => each.namespace);
  const isOpen = reads.includes(lookup.resource);
  const refuse = (fact: string): { refusal: string } => ({ refusal: `${describeLookup(lookup)}: ${fact}` });
  const confined = 'an instance sees only its own namespace. Anything wider needs scope: "Cluster".';
  if (!isNamespaced) {
    if (!isOpen) return refuse("the resource is cluster-scoped, so its entry in reads cannot have a namespace.");
    if (own === "" || clusterReads.includes(lookup.resource)) return { namespace: "" };
    return refuse(`${confined} Write { resource: "${lookup.resource}", scope: "Cluster" } in reads.`);
  }
  const namespace = lookup.namespace || (!isOpen && fixed.length === 1 ? (fixed[0] ?? "") : own);
  if (fixed.includes(namespace)) return { namespace };
  if (!isOpen) return refuse(`reads allows this resource only in ${fixed.join(" and ")}. Name that namespace.`);
  if (own !== "" && namespace !== own) {
    return refuse(`${confined} For one fixed namespace, add { resource, namespace } to reads.`);
  }
  return namespace === "" && lookup.selector === undefined ? refuse("name the object's namespace.") : { namespace };
}

/** The selector of a call of `list`, or what is wrong with it. */
export function selectorOf(lookup: Lookup): LabelSelector | string {
  try {
    const given: JsonValue = JSON.parse(lookup.selector ?? '""');
    return parseLabelSelector(typeof given === "string" ? given : requirementsOf(given).join(","));
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return `${describeLookup(lookup)}: the selector is invalid: ${error.message}`;
  }
}

const operators: ReadonlyMap<unknown, LabelOperator> = new Map([
  ["In", "in"],
  ["NotIn", "notin"],
  ["Exists", "exists"],
  ["DoesNotExist", "!"],
]);

/** The requirements of a selector, as texts. Keys and values may be a tenant's, so each is checked first. */
function requirementsOf(selector: JsonValue): string[] {
  if (!isJsonObject(selector)) return invalid('write a text such as "team=shop", labels, or a LabelSelector.');
  const { matchLabels, matchExpressions, ...plain } = selector;
  const [labels, expressions] = [matchLabels ?? {}, matchExpressions ?? []];
  if (!isJsonObject(labels) || !isJsonArray(expressions) || !expressions.every(isJsonObject)) {
    return invalid("matchLabels must be a map, and matchExpressions a list of objects.");
  }
  return [
    ...[...Object.entries(plain), ...Object.entries(labels)].map(([key, value]) =>
      requirement(key, "In", [value ?? null]),
    ),
    ...expressions.map(({ key, operator, values }) => requirement(key, operator, values ?? [])),
  ];
}

function requirement(key: JsonValue | undefined, name: JsonValue | undefined, given: JsonValue): string {
  if (typeof key !== "string" || qualifiedName(key).length > 0) invalid(`${JSON.stringify(key)} is not a label's key.`);
  const operator = operators.get(name) ?? invalid(`${key}: the operator must be In, NotIn, Exists or DoesNotExist.`);
  const values = (isJsonArray(given) ? given : [given]).map((value) =>
    typeof value === "string" && labelValue(value).length === 0
      ? value
      : invalid(`${key}: ${JSON.stringify(value)} is not a label's value.`),
  );
  if (values.length > 0 !== (operator === "in" || operator === "notin")) {
    invalid(`${key}: In and NotIn need values, and the other operators take none.`);
  }
  return formatLabelRequirement({ key, operator, values });
}

function invalid(fact: string): never {
  throw new SlipwayError(fact, { code: "INVALID_SELECTOR" });
}

/**
 * Returns what `list` has found, by namespace and name.
 *
 * @throws {RenderFailure} if there are too many objects.
 */
export function sortListedObjects(lookup: Lookup, found: readonly KubernetesObject[]): KubernetesObject[] {
  if (found.length > MAX_LISTED) {
    const fact = `${describeLookup(lookup)} finds ${found.length} objects, and the limit is ${MAX_LISTED}.`;
    throw new RenderFailure("RenderFailed", `${fact} Narrow the selector.`);
  }
  return found.toSorted(
    ({ metadata: a }, { metadata: b }) =>
      byCodeUnit(a.namespace ?? "", b.namespace ?? "") || byCodeUnit(a.name ?? "", b.name ?? ""),
  );
}
