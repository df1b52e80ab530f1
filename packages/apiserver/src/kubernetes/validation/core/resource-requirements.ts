import {
  compareQuantities,
  type FieldError,
  formatQuantity,
  type JsonObject,
  type JsonValue,
  objectAt,
  objectsAt,
  parseQuantity,
  type Quantity,
  qualifiedName,
  SlipwayError,
  shorten,
  tellFirst,
  textAt,
  valueAt,
} from "@slipway/objects";
import { podResources } from "@slipway/objects/kubernetes";
import { append, below, forbidden, invalidValue, missing, notFound, unsupported } from "../checks.ts";

/** Validates names and amounts of resources. */

const zero = parseQuantity("0");

export function quantityOf(value: JsonValue | undefined): Quantity {
  return value === undefined ? zero : parseQuantity(String(value));
}

/** Approximates a quantity as a float, for computing ratios. */
export function toNumber({ unscaled, exponent }: Quantity): number {
  return Number(`${unscaled}e${exponent}`);
}

function isHugePages(name: string): boolean {
  return name.startsWith("hugepages-");
}

const standardResources: ReadonlySet<string> = new Set(
  (
    "cpu memory ephemeral-storage requests.cpu requests.memory requests.ephemeral-storage limits.cpu limits.memory " +
    "limits.ephemeral-storage pods resourcequotas services replicationcontrollers secrets configmaps " +
    "persistentvolumeclaims storage requests.storage services.nodeports services.loadbalancers"
  ).split(" "),
);
const containerResources: readonly string[] = ["cpu", "memory", "ephemeral-storage"];
const integerResources: ReadonlySet<string> = new Set(
  "pods resourcequotas services replicationcontrollers secrets configmaps persistentvolumeclaims services.nodeports services.loadbalancers".split(
    " ",
  ),
);

export function resourceNameErrors(name: string, at: string): FieldError[] {
  const problems = qualifiedName(name).map((detail) => invalidValue(at, name, detail));
  if (problems.length > 0 || name.includes("/")) return problems;
  const isStandard = standardResources.has(name) || isHugePages(name) || /^requests\.hugepages-/.test(name);
  return isStandard ? [] : [invalidValue(at, name, "must be a standard resource type or fully qualified")];
}

/** Whether the resource has a domain other than kubernetes.io. */
export function isExtendedResource(name: string): boolean {
  return name.includes("/") && !/(?:^|\.)kubernetes\.io\//.test(name) && !name.startsWith("requests.");
}

export function containerResourceNameErrors(name: string, at: string): FieldError[] {
  const errors = resourceNameErrors(name, at);
  if (!name.includes("/")) {
    const isStandard = containerResources.includes(name) || isHugePages(name);
    return isStandard ? errors : [...errors, invalidValue(at, name, "must be a standard resource for containers")];
  }
  if (isExtendedResource(name) || /(?:^|\.)kubernetes\.io\//.test(name)) return errors;
  return [...errors, invalidValue(at, name, "doesn't follow extended resource name standard")];
}

export function resourceValueErrors(name: string, value: JsonValue, at: string): FieldError[] {
  const amount = quantityOf(value);
  const errors: FieldError[] = [];
  if (compareQuantities(amount, zero) < 0) errors.push(invalidValue(at, value, "must be greater than or equal to 0"));
  const countsWhole = integerResources.has(name) || isExtendedResource(name);
  if (countsWhole && !isWhole(amount)) errors.push(invalidValue(at, value, "must be an integer"));
  return errors;
}

export function isWhole({ unscaled, exponent }: Quantity): boolean {
  return exponent >= 0 || unscaled % 10n ** BigInt(-exponent) === 0n;
}

/** Whether limits may be higher than requests. */
function isOvercommitAllowed(name: string): boolean {
  const isNative = !name.includes("/") || /(?:^|\.)kubernetes\.io\//.test(name);
  return isNative && !isHugePages(name);
}

function hugePagesErrors(name: string, value: JsonValue, at: string): FieldError[] {
  if (!isHugePages(name)) return [];
  const page = pageSize(name);
  if (page > 0n && toInteger(quantityOf(value)) % page === 0n) return [];
  return [invalidValue(at, value, `${formatQuantity(quantityOf(value))} is not positive integer multiple of ${name}`)];
}

/** Zero if the name does not end in a quantity. */
function pageSize(name: string): bigint {
  try {
    return toInteger(parseQuantity(name.slice("hugepages-".length)));
  } catch (error) {
    if (SlipwayError.isSlipwayError(error)) return 0n;
    throw error;
  }
}

/** Further trailing zeros do not affect whether a 64-bit integer divides an amount. */
const maxZeros = 64;

function toInteger({ unscaled, exponent }: Quantity): bigint {
  return exponent >= 0 ? unscaled * 10n ** BigInt(Math.min(exponent, maxZeros)) : unscaled / 10n ** BigInt(-exponent);
}

type NameErrors = (name: string, at: string) => readonly FieldError[];

/** @param claims names that `claims` may refer to */
export function requirementErrors(
  requirements: JsonObject,
  at: string,
  claims: ReadonlySet<string>,
  nameErrors: NameErrors = containerResourceNameErrors,
): FieldError[] {
  const limits = objectAt(requirements, "limits");
  const requests = objectAt(requirements, "requests");
  const errors: FieldError[] = [];
  for (const [name, value = null] of Object.entries(limits)) {
    const field = `${at}.limits[${name}]`;
    errors.push(...nameErrors(name, field), ...resourceValueErrors(name, value, field));
    errors.push(...hugePagesErrors(name, value, field));
  }
  for (const [name, value = null] of Object.entries(requests)) {
    const field = `${at}.requests[${name}]`;
    errors.push(...nameErrors(name, field), ...resourceValueErrors(name, value, field));
    errors.push(...limitErrors(name, value, limits[name], at), ...hugePagesErrors(name, value, field));
  }
  const names = [...Object.keys(limits), ...Object.keys(requests)];
  if (names.some(isHugePages) && !names.includes("cpu") && !names.includes("memory")) {
    errors.push(forbidden(at, "HugePages require cpu or memory"));
  }
  append(errors, claimErrors(requirements, `${at}.claims`, claims));
  return errors;
}

function limitErrors(name: string, request: JsonValue, limit: JsonValue | undefined, at: string): FieldError[] {
  const overcommits = isOvercommitAllowed(name);
  if (limit === undefined) {
    return overcommits ? [] : [missing(`${at}.limits`, "Limit must be set for non overcommitable resources")];
  }
  const order = compareQuantities(quantityOf(request), quantityOf(limit));
  if (order === 0 || (order < 0 && overcommits)) return [];
  const relation = overcommits ? "must be less than or equal to" : "must be equal to";
  return [invalidValue(`${at}.requests`, request, `${relation} ${name} limit of ${limit}`)];
}

function claimErrors(requirements: JsonObject, at: string, claims: ReadonlySet<string>): FieldError[] {
  return objectsAt(requirements, "claims").flatMap((claim, index) => {
    const name = textAt(claim, "name");
    const field = `${at}[${index}]`;
    if (name === "") return [missing(field)];
    return claims.has(name) ? [] : [notFound(field, name, knownClaims(claims))];
  });
}

function knownClaims(claims: ReadonlySet<string>): string {
  const known =
    claims.size === 0
      ? " which is empty"
      : `: ${tellFirst([...claims])
          .map((name) => shorten(name, 100))
          .join(", ")}`;
  return `must be one of the names in pod.spec.resourceClaims${known}`;
}

const podResourceNames: readonly string[] = ["cpu", "hugepages-", "memory"];

/** Validates the resources of the whole pod against those of its containers. */
export function podRequirementErrors(spec: JsonObject, at: string, claims: ReadonlySet<string>): FieldError[] {
  const resources = valueAt(spec, "resources");
  if (resources === undefined) return [];
  const own = objectAt(spec, "resources");
  const field = below(at, "resources");
  const nameErrors: NameErrors = (name, place) => {
    const errors = resourceNameErrors(name, place);
    const isKnown = name === "cpu" || name === "memory" || isHugePages(name);
    return errors.length > 0 || isKnown ? errors : [unsupported(place, name, podResourceNames)];
  };
  const errors = [
    ...(own.claims === undefined
      ? []
      : [forbidden(`${field}.claims`, "claims may not be set for Resources at pod-level")]),
    ...requirementErrors(own, field, claims, nameErrors),
  ];
  const requests = objectAt(own, "requests");
  for (const [name, used] of Object.entries(podResources(spec, "requests"))) {
    const request = requests[name];
    if (request === undefined || compareQuantities(quantityOf(used), quantityOf(request)) <= 0) continue;
    const detail = `must be greater than or equal to aggregate container requests of ${used}`;
    errors.push(invalidValue(`${field}.requests[${name}]`, request, detail));
  }
  return errors;
}
