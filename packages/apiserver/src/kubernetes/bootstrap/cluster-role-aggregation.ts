import {
  ApiStatusError,
  byCodeUnit,
  formatJson,
  type GroupVersionKind,
  isJsonObject,
  type JsonObject,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  selectorMatches,
  sortMembers,
} from "@slipway/objects";
import { objectsOf } from "../../generic/auth/policy-rule.ts";
import type { ServerHost } from "../../generic/host.ts";
import type { ServedObjects } from "./delete-objects.ts";
import { untilDone } from "./retry.ts";

export interface ClusterRoleControllerOptions {
  readonly client: KubeClient;
  readonly server: ServedObjects;
  readonly host: Pick<ServerHost, "logError">;
  /** Stops the controller. */
  readonly signal: AbortSignal;
}

const clusterRoleKind: GroupVersionKind = { group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole" };

/**
 * Keeps each ClusterRole that has an `aggregationRule` filled with the rules of the roles it selects. Resolves once the
 * existing roles are aggregated.
 *
 * @see Kubernetes, kube-controller-manager's clusterrole-aggregation-controller
 */
export async function runClusterRoleController(options: ClusterRoleControllerOptions): Promise<void> {
  const { client, server, signal } = options;
  const { reader } = server.catalog.find(clusterRoleKind.group, clusterRoleKind.version, "clusterroles")?.kind ?? {};
  let working: Promise<void> | undefined;
  let hasChanged = false;
  const work = async (): Promise<void> => {
    while (hasChanged && !signal.aborted) {
      hasChanged = false;
      await untilDone("cluster roles cannot be aggregated yet", () => fillAggregated(client), options);
    }
    working = undefined;
  };
  const look = (): Promise<void> => {
    hasChanged = true;
    working ??= work();
    return working;
  };
  await reader?.follow?.(() => void look());
  await look();
}

async function fillAggregated(client: KubeClient): Promise<true> {
  const { items } = await client.list(clusterRoleKind);
  for (const [role, rules] of aggregatedRules(items)) {
    await fillRole(client, role, rules);
  }
  return true;
}

/** Writes the aggregated rules to a role. */
export async function fillRole(
  client: KubeClient,
  { apiVersion, kind, metadata: { name, uid } }: KubernetesObject,
  rules: readonly JsonObject[],
): Promise<void> {
  const how = { fieldManager: "clusterrole-aggregation-controller", force: true };
  // The uid makes the apply fail with a conflict if the role has been replaced or deleted.
  await client.apply({ apiVersion, kind, metadata: { name, uid }, rules }, how).catch(ignoreConflict);
}

/**
 * Returns the new rules of each aggregated role that is out of date: the rules of the selected roles, ordered by role
 * name and without duplicates. Aggregation can be nested.
 */
export function aggregatedRules(
  roles: readonly KubernetesObject[],
): ReadonlyMap<KubernetesObject, readonly JsonObject[]> {
  const sorted = roles.toSorted((a, b) => byCodeUnit(a.metadata.name ?? "", b.metadata.name ?? ""));
  const rules = new Map(sorted.map((role) => [role, objectsOf(role, "rules")]));
  const selecting = sorted.filter(({ aggregationRule }) => isJsonObject(aggregationRule));
  // Each round propagates rules by one level. A cycle adds no new rules.
  for (let round = 0; round <= selecting.length; round++) {
    let isSettled = true;
    for (const role of selecting) {
      const next = selectedRules(role, rules);
      if (jsonEquals(next, rules.get(role) ?? [])) continue;
      rules.set(role, next);
      isSettled = false;
    }
    if (isSettled) break;
  }
  return new Map([...rules].filter(([role, found]) => !jsonEquals(found, objectsOf(role, "rules"))));
}

function selectedRules(
  role: KubernetesObject,
  rules: ReadonlyMap<KubernetesObject, readonly JsonObject[]>,
): readonly JsonObject[] {
  const { aggregationRule } = role;
  const selectors = isJsonObject(aggregationRule) ? objectsOf(aggregationRule, "clusterRoleSelectors") : [];
  const found = new Map<string, JsonObject>();
  for (const selector of selectors) {
    for (const [other, own] of rules) {
      if (other === role || !selectorMatches(selector, other.metadata.labels ?? {})) continue;
      for (const rule of own) found.set(formatJson(sortMembers(rule)), rule);
    }
  }
  return [...found.values()];
}

/** A conflict is harmless: the concurrent change triggers another pass. */
function ignoreConflict(error: unknown): void {
  if (!ApiStatusError.isApiStatusError(error) || error.status.reason !== "Conflict") throw error;
}
