import {
  addQuantities,
  byCodeUnit,
  compareQuantities,
  type FieldError,
  formatQuantity,
  type GroupVersionKind,
  getMember,
  isJsonObject,
  type JsonValue,
  type KubeClient,
  type KubernetesObject,
  parseQuantity,
  type Quantity,
  SlipwayError,
  tellFirst,
} from "@slipway/objects";
import type { Definition } from "../definition.ts";
import { belongsTo, monitorNamespace, storedValues } from "../releases/release.ts";

const quotaKind: GroupVersionKind = { group: "", version: "v1", kind: "ResourceQuota" };
const field = "spec.resourceQuotas";

const zero: Quantity = parseQuantity("0");
/** Larger values, such as `1e999999999`, are unrealistic and slow to compute with. */
const most: Quantity = parseQuantity("9E");

/** ResourceQuota keys that take no `limits.` prefix. */
const countedAsTheyAre = new Set([
  "configmaps",
  "persistentvolumeclaims",
  "pods",
  "replicationcontrollers",
  "resourcequotas",
  "secrets",
  "services",
  "services.clusterip",
  "services.loadbalancers",
  "services.nodeports",
]);

/** Maps a resource name to its ResourceQuota key, as the tenant chart does. */
export function countedAs(name: string): string {
  if (name === "storage") return "requests.storage";
  return countedAsTheyAre.has(name) ? name : `limits.${name}`;
}

/** The key under which Kubernetes reports the use of a resource. Of extended resources and huge pages, it counts only requests. */
function usageKey(name: string): string {
  return isExtendedResource(name) || name.startsWith("hugepages-") ? `requests.${name}` : countedAs(name);
}

/** A resource that pods request, such as `nvidia.com/gpu`. The other names with a slash are keys of a ResourceQuota. */
export function isExtendedResource(name: string): boolean {
  return name.includes("/") && !/^(?:count\/|requests\.|limits\.)|(?:^|\.)(?:k8s|kubernetes)\.io\//.test(name);
}

const limitedByName = ["cpu", "memory", "ephemeral-storage", "storage"];

function isEnforced(name: string): boolean {
  return limitedByName.includes(name) || countedAsTheyAre.has(name) || isExtendedResource(name);
}

/** Warns of each new or changed quota that the tenant chart turns into a key under which Kubernetes counts nothing. */
export function quotaWarnings(release: KubernetesObject, before: KubernetesObject | undefined): readonly string[] {
  const had = before && quotasOf(before);
  const warnings = [...quotasOf(release)].flatMap(([name, amount]) => {
    const earlier = had?.get(name);
    if (isEnforced(name) || (earlier !== undefined && compareQuantities(earlier, amount) === 0)) return [];
    const plain = name.replace(/^(?:count\/|requests\.|limits\.)/, "");
    const remedy = isEnforced(plain)
      ? `Write "${plain}".`
      : "Put such a limit into a ResourceQuota of your own in the tenant's namespace.";
    // A key without a slash has to be one of Kubernetes' own.
    const fate = name.includes("/") ? "does not count" : "refuses together with the tenant's other quotas";
    return `${field}[${name}]: this limits nothing, because the tenant chart turns it into "${countedAs(name)}", which Kubernetes ${fate}. ${remedy}`;
  });
  return tellFirst(warnings);
}

type Amounts = ReadonlyMap<string, Quantity>;

/** What the release of a tenant asks for, by resource. */
export function quotasOf(release: KubernetesObject): Amounts {
  return readQuotas(storedValues(release)).amounts;
}

/** Whether a release claims any quota from an ancestor tenant. */
export function hasQuotas(release: KubernetesObject): boolean {
  const { amounts, errors } = readQuotas(storedValues(release));
  return amounts.size + errors.length > 0;
}

/** The parts of a tenant that matter for quotas. */
interface Tenant {
  /** Where it is declared: the namespace of its parent. */
  readonly declaredIn: string;
  /** The tenant's own namespace. */
  readonly opens: string;
  readonly quotas: Amounts;
}

/**
 * Validates a tenant's quotas. For each resource, the quota must fit in what is left at the nearest ancestor with a
 * quota for it, after subtracting other tenants' quotas and usage that has no quota of its own. A tenant may always
 * keep its previous quota.
 *
 * @param release the release to store
 * @param before the stored release; absent on create
 * @param present all releases
 */
export async function quotaErrors(
  definition: Definition,
  release: KubernetesObject,
  {
    before,
    present,
    client,
    signal,
  }: {
    readonly before?: KubernetesObject | undefined;
    readonly present: Iterable<KubernetesObject>;
    readonly client: Pick<KubeClient, "list">;
    readonly signal: AbortSignal;
  },
): Promise<readonly FieldError[]> {
  const wanted = readQuotas(storedValues(release));
  if (wanted.errors.length > 0) return wanted.errors;
  const had = before === undefined ? new Map<string, Quantity>() : quotasOf(before);
  const raised = [...wanted.amounts].filter(([name, amount]) => compareQuantities(amount, had.get(name) ?? zero) > 0);
  if (raised.length === 0) return [];

  const self = tenantOf(definition, release);
  const others = [...present].filter((each) => belongsTo(definition, each)).map((each) => tenantOf(definition, each));
  const tenants = new Map(others.filter(({ opens }) => opens !== self.opens).map((tenant) => [tenant.opens, tenant]));
  const bounded = raised
    .map(([name, amount]) => ({ name, amount, by: boundsOf(tenants, self, name) }))
    .filter(({ by }) => by !== undefined);
  if (bounded.length === 0) return [];

  const members = new Set(bounded.flatMap(({ name, by }) => (by === undefined ? [] : poolOf(by, tenants, name))));
  const items: KubernetesObject[] = [];
  for (const { opens } of members) items.push(...(await client.list(quotaKind, { namespace: opens, signal })).items);
  return bounded
    .sort((a, b) => byCodeUnit(a.name, b.name))
    .flatMap(({ name, amount, by }) => {
      const limit = by?.quotas.get(name);
      if (by === undefined || limit === undefined) return [];
      const given = allocatedBy(by, tenants, name);
      const used = sum(poolOf(by, tenants, name), ({ opens }) => usedIn(opens, usageKey(name), items));
      const left = [given, used].reduce((rest, taken) => addQuantities(rest, negative(taken)), limit);
      if (compareQuantities(amount, left) <= 0) return [];
      const [requested, remaining, allowed, allocated, inUse] = [amount, left, limit, given, used].map(formatQuantity);
      const detail =
        `requested ${requested} exceeds the parent tenant's remaining "${name}" quota of ${remaining} (parent allows ` +
        `${allowed}, ${allocated} already allocated to sibling tenants, ${inUse} currently in use by the parent pool); a ` +
        "child tenant may not be granted more quota than its parent has left";
      return [{ type: "FieldValueForbidden", field: `${field}[${name}]`, detail }] as const;
    });
}

/** The tenants whose usage counts against the quota of `owner`: itself, and descendants without a quota of their own. */
function poolOf(owner: Tenant, tenants: ReadonlyMap<string, Tenant>, resource: string): Tenant[] {
  return [...tenants.values()].filter(
    (each) => each === owner || (!each.quotas.has(resource) && boundsOf(tenants, each, resource) === owner),
  );
}

/** How much `owner` has handed down. A child counts with at least what it has handed down itself, even after it was lowered. */
function allocatedBy(owner: Tenant, tenants: ReadonlyMap<string, Tenant>, resource: string): Quantity {
  const children = new Map<Tenant | undefined, Tenant[]>();
  for (const tenant of tenants.values()) {
    if (!tenant.quotas.has(resource)) continue;
    const parent = boundsOf(tenants, tenant, resource);
    const siblings = children.get(parent) ?? [];
    siblings.push(tenant);
    children.set(parent, siblings);
  }
  const allocated = (parent: Tenant): Quantity =>
    sum(children.get(parent) ?? [], (child) => {
      const [own, below] = [child.quotas.get(resource) ?? zero, allocated(child)];
      return compareQuantities(below, own) > 0 ? below : own;
    });
  return allocated(owner);
}

function tenantOf(definition: Definition, release: KubernetesObject): Tenant {
  return {
    declaredIn: release.metadata.namespace ?? "",
    opens: monitorNamespace(definition, release),
    quotas: quotasOf(release),
  };
}

/**
 * Returns the nearest ancestor with a quota for `resource`. The root tenant is declared in its own namespace and has no
 * parent.
 */
function boundsOf(tenants: ReadonlyMap<string, Tenant>, tenant: Tenant, resource: string): Tenant | undefined {
  let { declaredIn, opens } = tenant;
  while (declaredIn !== opens) {
    const parent = tenants.get(declaredIn);
    if (parent?.quotas.has(resource)) return parent;
    opens = declaredIn;
    declaredIn = parent?.declaredIn ?? namespaceAbove(opens);
  }
  return undefined;
}

/** Where a deleted tenant was declared, judging by its namespace. Its children can outlive it, and still count. */
function namespaceAbove(namespace: string): string {
  const above = namespace.split("-").slice(0, -1).join("-");
  if (above === "tenant") return "tenant-root";
  return above.startsWith("tenant-") ? above : namespace;
}

interface ReadQuotas {
  /** The valid quotas. */
  readonly amounts: Amounts;
  readonly errors: readonly FieldError[];
}

function readQuotas(values: JsonValue | undefined): ReadQuotas {
  const quotas = isJsonObject(values) ? getMember(values, "resourceQuotas") : undefined;
  const amounts = new Map<string, Quantity>();
  const errors: FieldError[] = [];
  for (const [name, value] of Object.entries(isJsonObject(quotas) ? quotas : {})) {
    const wrong = (detail: string) =>
      errors.push({ type: "FieldValueInvalid", field: `${field}[${name}]`, value: value ?? null, detail });
    if (value === undefined || value === null) continue;
    try {
      const amount = parseQuantity(typeof value === "object" ? "" : String(value));
      if (compareQuantities(amount, zero) < 0) wrong("must be greater than or equal to 0");
      else if (compareQuantities(amount, most) > 0) wrong(`must be no more than ${formatQuantity(most)}`);
      else amounts.set(name, amount);
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      wrong(error.message);
    }
  }
  return { amounts, errors };
}

function sum<T>(items: readonly T[], amountOf: (item: T) => Quantity | undefined): Quantity {
  return items.reduce((total, item) => addQuantities(total, amountOf(item) ?? zero), zero);
}

function negative({ unscaled, exponent, format }: Quantity): Quantity {
  return { unscaled: -unscaled, exponent, format };
}

/** Uses the highest usage among the namespace's quotas, because the others may cover fewer objects. */
function usedIn(namespace: string, resource: string, quotas: readonly KubernetesObject[]): Quantity {
  return quotas
    .filter(({ metadata }) => metadata.namespace === namespace)
    .map(({ status }) => {
      const used = isJsonObject(status) ? getMember(status, "used") : undefined;
      const amount = isJsonObject(used) ? getMember(used, resource) : undefined;
      return typeof amount === "string" ? parseQuantity(amount) : zero;
    })
    .reduce((highest, amount) => (compareQuantities(amount, highest) > 0 ? amount : highest), zero);
}
