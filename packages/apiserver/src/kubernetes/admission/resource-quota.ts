import {
  ApiStatusError,
  addQuantities,
  byCodeUnit,
  compareQuantities,
  formatQuantity,
  type GroupVersionKind,
  type JsonPatchOperation,
  type KubeClient,
  type KubernetesObject,
  parseQuantity,
  type Quantity,
  valueAt,
} from "@slipway/objects";
import { type Amounts, parseAmounts, sumAmounts } from "@slipway/objects/kubernetes";
import { type AdmissionStep, type Review, refusal } from "../../generic/admission/chain.ts";
import { groupResource } from "../../generic/kinds/kind.ts";
import { isCounted, isInScopes, isTerminating, limits, missingAmounts, usageOf } from "./quota-usage.ts";

const kind: GroupVersionKind = { group: "", version: "v1", kind: "ResourceQuota" };

/** A write waiting for quota evaluation. */
interface Claimant {
  readonly review: Review & { readonly object: KubernetesObject };
  readonly accept: () => void;
  readonly refuse: (error: unknown) => void;
}

/** A quota and its usage, including the writes admitted so far. */
interface Account {
  readonly quota: KubernetesObject;
  readonly hard: Amounts;
  readonly used: Amounts;
}

export interface QuotaOptions {
  readonly client: Pick<KubeClient, "list" | "patch">;
  readonly now: () => Date;
}

/**
 * Rejects writes that would exceed a ResourceQuota. Usage is recorded in the quota's status before the object is
 * stored, so concurrent writes cannot overcommit. If the write then fails, the charge remains until the quota
 * controller recounts. This must be the last admission step.
 *
 * @see Kubernetes, the ResourceQuota admission plugin
 */
export function resourceQuotas({ client, now }: QuotaOptions): AdmissionStep {
  /** Writes that arrived during an evaluation, by namespace. They are batched into one quota update. */
  const waiting = new Map<string, Claimant[]>();
  const quotasIn = async (namespace: string): Promise<readonly KubernetesObject[]> =>
    (await client.list(kind, { namespace })).items;

  const serve = async (namespace: string): Promise<void> => {
    for (;;) {
      const claimants = waiting.get(namespace) ?? [];
      if (claimants.length === 0) break;
      waiting.set(namespace, []);
      try {
        await settle(claimants, await quotasIn(namespace));
      } catch (error) {
        for (const { refuse } of claimants) refuse(error);
      }
    }
    waiting.delete(namespace);
  };

  /** Admits, in order, the writes that fit every quota, and records the new usage. */
  const settle = async (claimants: readonly Claimant[], quotas: readonly KubernetesObject[]): Promise<void> => {
    const before = quotas.map(accountOf);
    let accounts: readonly Account[] = before;
    const fitting: Claimant[] = [];
    for (const claimant of claimants) {
      try {
        const after = charge(accounts, claimant.review, now());
        if (!claimant.review.how.dryRun) accounts = after;
        fitting.push(claimant);
      } catch (error) {
        claimant.refuse(error);
      }
    }
    const changed = accounts.filter((account, index) => account !== before[index]);
    const overtaken = (await Promise.all(changed.map(write))).filter((name) => name !== undefined);
    if (overtaken.length > 0) {
      // Retry only the quotas that conflicted; the others are already charged.
      const present = await quotasIn(quotas[0]?.metadata.namespace ?? "");
      return settle(
        fitting,
        present.filter(({ metadata }) => overtaken.includes(metadata.name ?? "")),
      );
    }
    for (const { accept } of fitting) accept();
  };

  /** @returns the quota's name if the update conflicted */
  const write = async ({ quota, used }: Account): Promise<string | undefined> => {
    const { namespace = "", name = "", resourceVersion = "" } = quota.metadata;
    const operations: readonly JsonPatchOperation[] = [
      { op: "replace", path: "/metadata/resourceVersion", value: resourceVersion },
      { op: "add", path: "/status/used", value: formatAmounts(used) },
    ];
    try {
      await client.patch({ ...kind, namespace, name, subresource: "status" }, operations, {
        fieldManager: "kube-apiserver",
      });
      return undefined;
    } catch (error) {
      if (ApiStatusError.isApiStatusError(error) && error.status.reason === "Conflict") return name;
      if (ApiStatusError.isApiStatusError(error) && error.status.reason === "NotFound") return undefined;
      throw error;
    }
  };

  return {
    async validate(_caller, review) {
      const { namespace, object } = review;
      if (namespace === "" || object === undefined || !mayUseMore(review)) return;
      if ((await quotasIn(namespace)).length === 0) return;
      await new Promise<void>((accept, refuse) => {
        const claimant = { review: { ...review, object }, accept, refuse };
        const others = waiting.get(namespace);
        if (others !== undefined) {
          others.push(claimant);
          return;
        }
        waiting.set(namespace, [claimant]);
        void serve(namespace);
      });
    },
  };
}

/** Whether a write can increase usage. For most kinds, only a create can. */
function mayUseMore({ kind: served, operation, subresource, object, oldObject }: Review): boolean {
  if (!isCounted(groupResource(served))) return false;
  const address = [served.group, served.names.plural, subresource].join("/");
  if (operation === "CREATE") return subresource === "";
  switch (address) {
    case "/persistentvolumeclaims/":
    case "/persistentvolumeclaims/status":
    case "/pods/resize":
    case "/services/":
      return true;
    case "/pods/":
      return isTerminating(object) !== isTerminating(oldObject);
    default:
      return false;
  }
}

function accountOf(quota: KubernetesObject): Account {
  const { hard, used } = { hard: valueAt(quota, "status", "hard"), used: valueAt(quota, "status", "used") };
  return { quota, hard: parseAmounts(hard), used: parseAmounts(used) };
}

/**
 * Adds a write's usage to the accounts. Unaffected accounts keep their identity.
 *
 * @throws {ApiStatusError} `Forbidden` if a quota would be exceeded
 */
function charge(
  accounts: readonly Account[],
  review: Review & { readonly object: KubernetesObject },
  now: Date,
): readonly Account[] {
  const { object, oldObject } = review;
  const counted = groupResource(review.kind);
  const concerned = accounts.filter(
    ({ quota, hard }) => [...hard.keys()].some((name) => limits(name, counted)) && isInScopes(object, counted, quota),
  );
  for (const { quota, hard, used } of concerned) {
    const names = [...hard.keys()].filter((name) => limits(name, counted));
    const missing = counted.group === "" && counted.resource === "pods" ? missingAmounts(object, names) : undefined;
    if (missing !== undefined) throw refusal(review, `failed quota: ${quota.metadata.name}: must specify ${missing}`);
    if (names.some((name) => !used.has(name))) {
      const resources = names.sort(byCodeUnit).join(",");
      throw refusal(review, `status unknown for quota: ${quota.metadata.name}, resources: ${resources}`);
    }
  }
  const usage = usageOf(object, counted, now);
  const negative = [...usage].filter(([, { unscaled }]) => unscaled < 0n).map(([name]) => name);
  if (negative.length > 0) {
    throw refusal(review, `quota usage is negative for resource(s): ${negative.sort(byCodeUnit).join(",")}`);
  }
  return accounts.map((account) => {
    if (!concerned.includes(account)) return account;
    const { quota, hard, used } = account;
    const wasCounted = oldObject !== undefined && isInScopes(oldObject, counted, quota);
    const more = wasCounted ? increase(usage, usageOf(oldObject, counted, now)) : usage;
    const added = new Map([...more].filter(([name, { unscaled }]) => unscaled !== 0n && hard.has(name)));
    if (added.size === 0) return account;
    const total = sumAmounts(used, added);
    if (review.subresource !== "status") requireRoom(account, added, total, review);
    return { quota, hard, used: total };
  });
}

/** Ignores decreases, because only the quota controller lowers usage. */
function increase(now: Amounts, before: Amounts): Amounts {
  return new Map(
    Array.from(now, ([name, amount]): [string, Quantity] => {
      const { unscaled, ...rest } = before.get(name) ?? zero;
      const difference = addQuantities(amount, { ...rest, unscaled: -unscaled, text: undefined });
      return [name, difference.unscaled > 0n ? difference : zero];
    }),
  );
}

const zero = parseQuantity("0");

function requireRoom({ quota, hard, used }: Account, added: Amounts, total: Amounts, review: Review): void {
  const exceeded = [...added.keys()]
    .filter((name) => compareQuantities(total.get(name) ?? zero, hard.get(name) ?? zero) > 0)
    .sort(byCodeUnit);
  if (exceeded.length === 0) return;
  const show = (amounts: Amounts): string =>
    exceeded.map((name) => `${name}=${formatQuantity(amounts.get(name) ?? zero)}`).join(",");
  throw refusal(
    review,
    `exceeded quota: ${quota.metadata.name}, requested: ${show(added)}, used: ${show(used)}, limited: ${show(hard)}`,
  );
}

/** Sorted by name. */
export function formatAmounts(amounts: Amounts): Readonly<Record<string, string>> {
  const sorted = [...amounts].sort(([a], [b]) => byCodeUnit(a, b));
  return Object.fromEntries(sorted.map(([name, amount]) => [name, formatQuantity(amount)]));
}
