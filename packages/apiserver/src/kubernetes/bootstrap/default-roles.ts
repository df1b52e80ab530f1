import {
  ApiStatusError,
  type JsonObject,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  parseApiVersion,
} from "@slipway/objects";
import { missingRules, objectsOf, type PolicyRule, readRules } from "../../generic/auth/policy-rule.ts";
import type { ServerHost } from "../../generic/host.ts";
import { autoUpdateAnnotation, defaultRoles } from "../rbac/default-roles.ts";
import { aggregatedRules, fillRole } from "./cluster-role-aggregation.ts";

const how = { fieldManager: "kube-apiserver" } as const;

/**
 * Creates missing default roles and bindings, and restores missing parts of existing ones. Additions by users are kept,
 * and objects whose `autoupdate` annotation is `false` are skipped. A failure on one object does not affect the others:
 * it is logged, and retried at the next startup.
 *
 * @see Kubernetes, "Auto-reconciliation" of default roles
 */
export async function reconcileDefaultRoles(client: KubeClient, host: Pick<ServerHost, "logError">): Promise<void> {
  const roles = defaultRoles();
  const rules = aggregatedRules(roles);
  const namespaces = new Set(roles.flatMap(({ metadata: { namespace } }) => namespace ?? []));
  const results = [
    ...(await Promise.allSettled([...namespaces].map((name) => ensureNamespace(client, name)))),
    ...(await Promise.allSettled(roles.map((role) => reconcile(client, role, rules.get(role))))),
  ];
  const failures = results.filter((result) => result.status === "rejected");
  if (failures[0] !== undefined) {
    host.logError(`${failures.length} default roles are not as they should be; the first`, failures[0].reason);
  }
}

async function ensureNamespace(client: KubeClient, name: string): Promise<void> {
  const ref = { group: "", version: "v1", kind: "Namespace", namespace: "", name };
  if ((await client.get(ref)) !== undefined) return;
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name } };
  await client.create(namespace, how).catch(ignore("AlreadyExists"));
}

/** @param rules the aggregated rules, if the role has an `aggregationRule` */
async function reconcile(
  client: KubeClient,
  wanted: KubernetesObject,
  rules: readonly JsonObject[] | undefined,
): Promise<void> {
  const { apiVersion, kind, metadata } = wanted;
  const ref = { ...parseApiVersion(apiVersion), kind, namespace: metadata.namespace ?? "", name: metadata.name ?? "" };
  const present = await client.get(ref);
  if (present === undefined) {
    const created = await client.create(wanted, how).catch(ignore("AlreadyExists"));
    if (created !== undefined && rules !== undefined) await fillRole(client, created, rules);
    return;
  }
  if (present.metadata.annotations?.[autoUpdateAnnotation] === "false") return;
  const next = withMissing(present, wanted);
  // A concurrent update wins until the next startup.
  if (!jsonEquals(next, present)) await client.update(next, how).catch(ignore("Conflict"));
}

function withMissing(present: KubernetesObject, wanted: KubernetesObject): KubernetesObject {
  const { labels, annotations } = wanted.metadata;
  const metadata = {
    ...present.metadata,
    labels: { ...labels, ...present.metadata.labels },
    annotations: { ...annotations, ...present.metadata.annotations },
  };
  const missing = missingRules(readRules(present), readRules(wanted));
  const subjects = objectsOf(present, "subjects");
  const lost = objectsOf(wanted, "subjects").filter((subject) => !subjects.some((own) => jsonEquals(own, subject)));
  return {
    ...present,
    metadata,
    ...(missing.length === 0 ? {} : { rules: [...objectsOf(present, "rules"), ...missing.map(withoutEmpty)] }),
    ...(lost.length === 0 ? {} : { subjects: [...subjects, ...lost] }),
  };
}

function withoutEmpty(rule: PolicyRule): JsonObject {
  return Object.fromEntries(Object.entries(rule).filter(([, values]) => values.length > 0));
}

const ignore =
  (reason: string) =>
  (error: unknown): undefined => {
    if (!ApiStatusError.isApiStatusError(error) || error.status.reason !== reason) throw error;
  };
