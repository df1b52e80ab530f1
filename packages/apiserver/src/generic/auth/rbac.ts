import { getMember, isJsonObject, type JsonObject, type KubernetesObject, type UserInfo } from "@slipway/objects";
import { type Access, type Decision, mastersGroup } from "./authorization.ts";
import { objectsOf, type PolicyRule, readRules, ruleAllows } from "./policy-rule.ts";
import { formatServiceAccountUser } from "./service-account.ts";

/** The Role or ClusterRole that a binding grants. */
export interface RoleRef {
  readonly kind: string;
  readonly name: string;
}

interface Binding {
  /** `RoleBinding "reader/shop"`. */
  readonly title: string;
  /** `""` for the whole cluster. */
  readonly namespace: string;
  readonly role: RoleRef;
  /** Display names of the subjects, by key. For duplicates, the first wins. */
  readonly subjects: ReadonlyMap<string, string>;
}

/** One subject's bindings in one scope, grouped by role. */
type Grants = Map<string, Set<Binding>>;

/** All of a user's permissions in one scope. */
export interface HeldRules {
  readonly rules: readonly PolicyRule[];
  /** Errors about missing roles, which mean that `rules` may be incomplete. */
  readonly problems: readonly string[];
}

/**
 * RBAC roles and bindings, indexed so that a decision examines only the user's own roles. Its cost does not depend on
 * the number of bindings.
 */
export class RoleIndex {
  readonly #rules = new Map<string, readonly PolicyRule[]>();
  readonly #bindings = new Map<string, Binding>();
  readonly #grants = new Map<string, Grants>();

  /** Adds or replaces a Role, ClusterRole, RoleBinding or ClusterRoleBinding. */
  put(object: KubernetesObject): void {
    const { kind, metadata } = object;
    const key = roleKey(kind, metadata.namespace, metadata.name);
    if (kind === "Role" || kind === "ClusterRole") {
      this.#rules.set(key, readRules(object));
      return;
    }
    this.#unbind(key);
    const binding = readBinding(object);
    this.#bindings.set(key, binding);
    for (const [place, role] of placesOf(binding)) {
      const grants: Grants = this.#grants.get(place) ?? new Map();
      this.#grants.set(place, grants.set(role, (grants.get(role) ?? new Set()).add(binding)));
    }
  }

  remove({ kind, metadata }: KubernetesObject): void {
    const key = roleKey(kind, metadata.namespace, metadata.name);
    this.#rules.delete(key);
    this.#unbind(key);
  }

  #unbind(key: string): void {
    const binding = this.#bindings.get(key);
    if (binding === undefined) return;
    this.#bindings.delete(key);
    for (const [place, role] of placesOf(binding)) {
      const grants = this.#grants.get(place);
      const bindings = grants?.get(role);
      bindings?.delete(binding);
      if (bindings?.size === 0) grants?.delete(role);
      if (grants?.size === 0) this.#grants.delete(place);
    }
  }

  /** Returns the same decision and reason as Kubernetes' RBAC authorizer. */
  decide(user: UserInfo, access: Access): Decision {
    if (user.groups.includes(mastersGroup)) return { allowed: true };
    const problems = new Set<string>();
    for (const [binding, subject] of this.#bindingsOf(user, access.isResource ? access.namespace : "")) {
      const rules = this.rulesOf(binding.role, binding.namespace);
      if (rules === undefined) {
        problems.add(missingRole(binding.role));
      } else if (rules.some((rule) => ruleAllows(rule, access))) {
        const { kind, name } = binding.role;
        return { allowed: true, reason: `RBAC: allowed by ${binding.title} of ${kind} "${name}" to ${subject}` };
      }
    }
    return problems.size === 0
      ? { allowed: false }
      : { allowed: false, reason: `RBAC: ${joinProblems([...problems])}` };
  }

  /** The rules of all roles that the user has in a namespace and in the whole cluster. */
  rulesFor(user: UserInfo, namespace: string): HeldRules {
    const found = [...this.#bindingsOf(user, namespace)].map(([{ role, namespace: own }]) => ({
      rules: this.rulesOf(role, own),
      role,
    }));
    return {
      rules: found.flatMap(({ rules = [] }) => rules),
      problems: [...new Set(found.flatMap(({ rules, role }) => (rules === undefined ? [missingRole(role)] : [])))],
    };
  }

  /** Whether any RoleBinding in the namespace applies to the user, regardless of its role. */
  isBoundIn(user: UserInfo, namespace: string): boolean {
    return subjectsOf(user).some((subject) => this.#grants.has(placeKey(namespace, subject)));
  }

  /**
   * Returns the role's rules, or `undefined` if it does not exist.
   *
   * @param namespace the binding's namespace
   */
  rulesOf({ kind, name }: RoleRef, namespace: string): readonly PolicyRule[] | undefined {
    return this.#rules.get(roleKey(kind, kind === "Role" ? namespace : "", name));
  }

  /** Yields one binding for each of the user's roles, cluster-wide ones first, with the subject's display name. */
  *#bindingsOf(user: UserInfo, namespace: string): Generator<readonly [Binding, string]> {
    const subjects = subjectsOf(user);
    for (const place of namespace === "" ? [""] : ["", namespace]) {
      const seen = new Set<string>();
      for (const subject of subjects) {
        for (const [role, bindings] of this.#grants.get(placeKey(place, subject)) ?? []) {
          if (seen.has(role)) continue;
          seen.add(role);
          const [binding] = bindings;
          if (binding !== undefined) yield [binding, binding.subjects.get(subject) ?? ""];
        }
      }
    }
  }
}

const roleKey = (kind: string, namespace = "", name = ""): string => `${kind}/${namespace}/${name}`;
const subjectKey = (kind: "User" | "Group", name: string): string => `${kind} ${name}`;
const subjectsOf = ({ name, groups }: UserInfo): string[] => [
  subjectKey("User", name),
  ...groups.map((group) => subjectKey("Group", group)),
];
const placeKey = (namespace: string, subject: string): string => `${namespace}/${subject}`;

function placesOf({ namespace, role, subjects }: Binding): [place: string, role: string][] {
  const key = roleKey(role.kind, "", role.name);
  return [...subjects.keys()].map((subject) => [placeKey(namespace, subject), key]);
}

function readBinding(object: KubernetesObject): Binding {
  const { name = "", namespace = "" } = object.metadata;
  const subjects = new Map<string, string>();
  for (const subject of objectsOf(object, "subjects")) {
    const found = readSubject(subject, namespace);
    if (found !== undefined && !subjects.has(found.key)) subjects.set(found.key, found.title);
  }
  const place = namespace === "" ? "" : `/${namespace}`;
  return { title: `${object.kind} "${name}${place}"`, namespace, role: readRoleRef(object), subjects };
}

export function readRoleRef(binding: JsonObject): RoleRef {
  const role = getMember(binding, "roleRef");
  return isJsonObject(role) ? { kind: textOf(role, "kind"), name: textOf(role, "name") } : { kind: "", name: "" };
}

/** A service account is keyed by the user name in its tokens. */
function readSubject(subject: JsonObject, bindingNamespace: string): { key: string; title: string } | undefined {
  const [kind, name] = [textOf(subject, "kind"), textOf(subject, "name")];
  if (kind === "User" || kind === "Group") return { key: subjectKey(kind, name), title: `${kind} "${name}"` };
  const namespace = textOf(subject, "namespace") || bindingNamespace;
  if (kind !== "ServiceAccount" || namespace === "") return undefined;
  return {
    key: subjectKey("User", formatServiceAccountUser({ namespace, name })),
    title: `${kind} "${name}/${namespace}"`,
  };
}

function textOf(object: JsonObject, name: string): string {
  const value = getMember(object, name);
  return typeof value === "string" ? value : "";
}

function missingRole({ kind, name }: RoleRef): string {
  return `${kind.toLowerCase()}.rbac.authorization.k8s.io "${name}" not found`;
}

/** As Go prints several errors as one. */
export function joinProblems(problems: readonly string[]): string {
  return problems.length === 1 ? problems.join() : `[${problems.join(", ")}]`;
}
