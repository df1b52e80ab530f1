import { type JsonObject, type KubernetesObject, objectsAt, textsAt } from "@slipway/objects";
import { type KindDefinition, type KindSpec, kindsNamespace } from "../definition/kind-definition.ts";
import type { KindSettings } from "./kind-settings.ts";
import { parseResource } from "./settings.ts";

const RBAC = "rbac.authorization.k8s.io";
const read = ["get", "list", "watch"];
const write = ["create", "update", "patch", "delete"];

/** The controller's rights on anchors, which `instances/ownership/anchor.ts` explains. */
const onAnchors = { apiGroups: ["apps"], resources: ["controllerrevisions"], verbs: ["get", "create", "delete"] };

/** A kind's identity and rights, the controller's rights on its instances, and those of tenants. */
export function rbacObjects(
  { metadata, spec }: KindDefinition,
  settings: Pick<KindSettings, "rules" | "tenantRoles">,
  mayHoldChildren: boolean,
): KubernetesObject[] {
  const account = metadata.name as string;
  const name = `slipway:kind:${account}`;
  const onInstances = (subresource: string, verbs: readonly string[]): JsonObject => ruleOn(spec, subresource, verbs);
  const onScale = (verbs: readonly string[]): JsonObject[] => (spec.scale ? [onInstances("/scale", verbs)] : []);
  const tenantRoles = [
    role(
      `${name}:edit`,
      [onInstances("", [...read, ...write, "deletecollection"]), ...onScale(["get", "update", "patch"])],
      ["admin", "edit"],
    ),
    role(`${name}:view`, [onInstances("", read), onInstances("/status", ["get"]), ...onScale(["get"])], ["view"]),
  ];
  return [
    {
      apiVersion: "v1",
      kind: "ServiceAccount",
      metadata: { name: account, namespace: kindsNamespace },
      automountServiceAccountToken: false,
    },
    role(name, [
      ...rulesFor(spec.creates, [...read, ...write]),
      ...rulesFor(spec.reads ?? [], read),
      // An owner reference that blocks its owner's deletion needs this.
      onInstances("/finalizers", ["update"]),
      ...(settings.rules ?? []).map((rule) => ({ ...rule })),
    ]),
    binding(name, account),
    ...controllerRights(
      `${name}:controller`,
      spec,
      spec.clusterCreates === undefined && !mayHoldChildren ? [] : [onAnchors],
    ),
    ...(settings.tenantRoles === false ? [] : tenantRoles),
    ...fixedReadRights(name, account, spec),
  ];
}

/** The name of the definition for which {@link rbacObjects} would make this role, binding, or account in the kinds' namespace. */
export function definitionOfRight({ kind, metadata: { name = "" } }: KubernetesObject): string | undefined {
  return kind === "ServiceAccount" ? name : /^slipway:kind:([^:]+)(?::controller|:edit|:view)?$/.exec(name)?.[1];
}

/** The author's `rules` in a kind's ClusterRole. They follow the rule for the finalizers of its instances. */
export function authorsRulesIn(kindRole: KubernetesObject | undefined, { plural }: KindSpec): readonly JsonObject[] {
  const rules = objectsAt(kindRole, "rules");
  return rules.slice(rules.findIndex((rule) => textsAt(rule, "resources").includes(`${plural}/finalizers`)) + 1);
}

/** A Role and a RoleBinding for each fixed namespace of `reads`, so that the right applies there alone. */
function fixedReadRights(name: string, account: string, { fixedReads = [] }: KindSpec): KubernetesObject[] {
  return [...new Set(fixedReads.map(({ namespace }) => namespace))].flatMap((namespace) => {
    const metadata = { name, namespace };
    const resources = fixedReads.filter((each) => each.namespace === namespace).map(({ resource }) => resource);
    return [
      { ...role(name, rulesFor(resources, read)), kind: "Role", metadata },
      { ...binding(name, account), kind: "RoleBinding", metadata, roleRef: { apiGroup: RBAC, kind: "Role", name } },
    ];
  });
}

/** The controller's own copy of its rights on a kind's instances. */
export function retainedRights({ metadata, spec }: KindDefinition): KubernetesObject[] {
  return controllerRights(`slipway:instances:${metadata.name}`, spec);
}

function controllerRights(name: string, spec: KindSpec, more: readonly JsonObject[] = []): KubernetesObject[] {
  const rules = [ruleOn(spec, "", [...read, "patch"]), ruleOn(spec, "/status", ["get", "patch", "update"])];
  return [role(name, [...rules, ...more]), binding(name, "slipway-controller")];
}

function ruleOn({ group, plural }: KindSpec, subresource: string, verbs: readonly string[]): JsonObject {
  return { apiGroups: [group], resources: [`${plural}${subresource}`], verbs };
}

function rulesFor(names: readonly string[], verbs: readonly string[]): JsonObject[] {
  const resources = names.map(parseResource);
  return [...new Set(resources.map(({ group }) => group))].map((group) => ({
    apiGroups: [group],
    resources: resources.filter((each) => each.group === group).map(({ resource }) => resource),
    verbs,
  }));
}

function role(name: string, rules: readonly JsonObject[], joins: readonly string[] = []): KubernetesObject {
  const labels = Object.fromEntries(joins.map((other) => [`${RBAC}/aggregate-to-${other}`, "true"]));
  return {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRole",
    metadata: joins.length > 0 ? { name, labels } : { name },
    rules,
  };
}

function binding(name: string, account: string): KubernetesObject {
  return {
    apiVersion: `${RBAC}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name },
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name },
    subjects: [{ kind: "ServiceAccount", name: account, namespace: kindsNamespace }],
  };
}
