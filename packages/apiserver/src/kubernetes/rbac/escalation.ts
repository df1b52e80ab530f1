import { forbidden, jsonEquals, type KubernetesObject, notFound } from "@slipway/objects";
import type { AdmissionStep, Review } from "../../generic/admission/chain.ts";
import { type Access, type Authorizer, decide, mastersGroup } from "../../generic/auth/authorization.ts";
import {
  describeMissing,
  missingRules,
  type PolicyRule,
  quotedList,
  readRules,
} from "../../generic/auth/policy-rule.ts";
import { joinProblems, type RoleIndex, readRoleRef } from "../../generic/auth/rbac.ts";
import { groupResource } from "../../generic/kinds/kind.ts";
import type { Caller } from "../../generic/kinds/objects.ts";

export interface EscalationOptions {
  readonly authorize: Authorizer;
  readonly roles: () => Promise<RoleIndex>;
}

const rbacGroup = "rbac.authorization.k8s.io";
const everything: readonly PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"], resourceNames: [], nonResourceURLs: [] },
  { verbs: ["*"], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: ["*"] },
];

/**
 * Prevents users from granting permissions they do not hold, unless they may `escalate` or `bind` the role. Must run
 * after all mutating steps.
 *
 * @see Kubernetes, "Privilege escalation prevention and bootstrapping"
 */
export function noEscalation(options: EscalationOptions): AdmissionStep {
  return {
    async mutate(caller, review) {
      const { kind, object } = review;
      const isAboutRights = kind.group === rbacGroup && review.subresource === "" && object !== undefined;
      if (!isAboutRights || caller.user.groups.includes(mastersGroup) || isForCollectorOnly(review)) return undefined;
      if (kind.names.kind.endsWith("Binding")) await checkBinding(caller, object, review, options);
      else await checkRole(caller, object, review, options);
      return undefined;
    },
  };
}

/** Whether the update changes only garbage collection fields. */
function isForCollectorOnly({ object, oldObject }: Review): boolean {
  if (object === undefined || oldObject === undefined) return false;
  const { ownerReferences, finalizers, managedFields } = oldObject.metadata;
  const metadata = { ...object.metadata, ownerReferences, finalizers, managedFields };
  return jsonEquals({ ...object, metadata }, oldObject);
}

async function checkRole(
  caller: Caller,
  role: KubernetesObject,
  review: Review,
  options: EscalationOptions,
): Promise<void> {
  const { names } = review.kind;
  const name = review.operation === "CREATE" ? "" : review.name;
  if (await may(caller, "escalate", names.plural, name, review, options)) return;
  await requireRules(caller, readRules(role), review, options);
  if (!isAggregated(role) && !isAggregated(review.oldObject)) return;
  const { rules } = (await options.roles()).rulesFor(caller.user, review.namespace);
  if (missingRules(rules, everything).length === 0) return;
  throw forbidden(
    groupResource(review.kind),
    review.name,
    "must have cluster-admin privileges to use the aggregationRule",
  );
}

function isAggregated(role: KubernetesObject | undefined): boolean {
  const { aggregationRule } = (role ?? {}) as { aggregationRule?: { clusterRoleSelectors?: readonly unknown[] } };
  return (aggregationRule?.clusterRoleSelectors ?? []).length > 0;
}

async function checkBinding(
  caller: Caller,
  binding: KubernetesObject,
  review: Review,
  options: EscalationOptions,
): Promise<void> {
  const role = readRoleRef(binding);
  if (await may(caller, "bind", `${role.kind.toLowerCase()}s`, role.name, review, options)) return;
  const rules = (await options.roles()).rulesOf(role, review.namespace);
  if (rules === undefined) throw notFound(groupResource(review.kind), role.name);
  await requireRules(caller, rules, review, options);
}

async function may(
  { user }: Caller,
  verb: "bind" | "escalate",
  resource: string,
  name: string,
  { namespace }: Review,
  { authorize }: EscalationOptions,
): Promise<boolean> {
  const access: Access = {
    isResource: true,
    verb,
    apiGroup: rbacGroup,
    apiVersion: "*",
    resource,
    subresource: "",
    namespace,
    name,
  };
  return (await decide(authorize, user, access)).allowed;
}

/** @throws {ApiStatusError} `Forbidden` when the user lacks any of the rules */
async function requireRules(
  { user, budget }: Caller,
  rules: readonly PolicyRule[],
  { kind, name, namespace }: Review,
  { roles }: EscalationOptions,
): Promise<void> {
  const held = (await roles()).rulesFor(user, namespace);
  const missing = missingRules(held.rules, rules, budget);
  if (missing.length === 0) return;
  const problems = held.problems.length === 0 ? "" : `; resolution errors: [${joinProblems(held.problems)}]`;
  const groups = quotedList(user.groups);
  throw forbidden(
    groupResource(kind),
    name,
    `user "${user.name}" (groups=${groups}) is attempting to grant RBAC permissions not currently held:\n` +
      `${describeMissing(missing)}${problems}`,
  );
}
