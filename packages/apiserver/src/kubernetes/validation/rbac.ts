import {
  dns1123Subdomain,
  type FieldError,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  textAt,
  textsAt,
} from "@slipway/objects";
import { goObject } from "../../generic/go/internal-object.ts";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import { all, type Check, each, inside, invalidValue, missing, required, unsupported } from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";
import { isUsableSelector, labelSelector } from "./label-selector.ts";

const rbacGroup = "rbac.authorization.k8s.io";

const policyRule =
  (isNamespaced: boolean): Check =>
  (rule, at) => {
    const urls = textsAt(rule, "nonResourceURLs");
    const [groups, resources] = [textsAt(rule, "apiGroups"), textsAt(rule, "resources")];
    const errors =
      textsAt(rule, "verbs").length === 0 ? [missing(`${at}.verbs`, "verbs must contain at least one value")] : [];
    if (urls.length > 0) {
      const field = `${at}.nonResourceURLs`;
      const isMixed = groups.length + resources.length + textsAt(rule, "resourceNames").length > 0;
      if (isNamespaced) errors.push(invalidValue(field, urls, "namespaced rules cannot apply to non-resource URLs"));
      if (isMixed)
        errors.push(invalidValue(field, urls, "rules cannot apply to both regular resources and non-resource URLs"));
      return errors;
    }
    if (groups.length === 0)
      errors.push(missing(`${at}.apiGroups`, "resource rules must supply at least one api group"));
    if (resources.length === 0)
      errors.push(missing(`${at}.resources`, "resource rules must supply at least one resource"));
    return errors;
  };

const subject =
  (isNamespaced: boolean): Check =>
  (value, at) => {
    const [kind, name, group] = [textAt(value, "kind"), textAt(value, "name"), textAt(value, "apiGroup")];
    const errors = name === "" ? [missing(`${at}.name`)] : [];
    if (kind === "ServiceAccount") {
      errors.push(
        ...(name === "" ? [] : dns1123Subdomain(name).map((detail) => invalidValue(`${at}.name`, name, detail))),
      );
      if (group !== "") errors.push(unsupported(`${at}.apiGroup`, group, [""]));
      const isMissing = !isNamespaced && textAt(value, "namespace") === "";
      return isMissing ? [...errors, missing(`${at}.namespace`)] : errors;
    }
    if (kind !== "User" && kind !== "Group") {
      return [...errors, unsupported(`${at}.kind`, kind, ["ServiceAccount", "User", "Group"])];
    }
    return group === rbacGroup ? errors : [...errors, unsupported(`${at}.apiGroup`, group, [rbacGroup])];
  };

function bindingErrors(binding: KubernetesObject, kinds: readonly string[]): FieldError[] {
  const role = objectAt(binding, "roleRef");
  const [group, kind, name] = [textAt(role, "apiGroup"), textAt(role, "kind"), textAt(role, "name")];
  return [
    ...(group === rbacGroup ? [] : [unsupported("roleRef.apiGroup", group, [rbacGroup])]),
    ...(kinds.includes(kind) ? [] : [unsupported("roleRef.kind", kind, kinds)]),
    ...(name === ""
      ? [missing("roleRef.name")]
      : pathSegmentProblems(name).map((detail) => invalidValue("roleRef.name", name, detail))),
    ...each("subjects", subject(kinds.length > 1))(binding, ""),
  ];
}

const bindingRules = (kinds: readonly string[]): KindRules => ({
  name: pathSegmentProblems,
  validate: (object) => bindingErrors(object, kinds),
  validateUpdate: (object, old) => {
    const role = objectAt(object, "roleRef");
    const isSame = jsonEquals(role, objectAt(old, "roleRef"));
    const change = (): FieldError => invalidValue("roleRef", goObject(role, "rbac.RoleRef"), "cannot change roleRef");
    return [...bindingErrors(object, kinds), ...(isSame ? [] : [change()])];
  },
});

const aggregationRule: Check = all(
  required("clusterRoleSelectors", "at least one clusterRoleSelector required if aggregationRule is non-nil"),
  each("clusterRoleSelectors", labelSelector, (selector, at) =>
    isUsableSelector(selector) ? [] : [invalidValue(at, null, "invalid label selector.")],
  ),
);

const roleRules = (isNamespaced: boolean): KindRules => ({
  name: pathSegmentProblems,
  validate: (object) =>
    all(each("rules", policyRule(isNamespaced)), inside("aggregationRule", aggregationRule))(object, ""),
});

/** Roles and their bindings. */
export const rbacRules: Readonly<Record<string, KindRules>> = {
  "rbac.v1.ClusterRole": roleRules(false),
  "rbac.v1.ClusterRoleBinding": bindingRules(["ClusterRole"]),
  "rbac.v1.Role": roleRules(true),
  "rbac.v1.RoleBinding": bindingRules(["Role", "ClusterRole"]),
};
