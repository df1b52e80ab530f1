import { dns1123Subdomain, type FieldError, type KubernetesObject, objectAt, textAt, valueAt } from "@slipway/objects";
import {
  all,
  between,
  each,
  forbidden,
  inside,
  invalidValue,
  missing,
  named,
  numberIs,
  oneOfRequired,
  required,
  struct,
  unsupported,
} from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";

function flowSchemaErrors({ metadata, spec }: KubernetesObject): readonly FieldError[] {
  return all(
    numberIs("matchingPrecedence", (value) => value > 0, "must be a positive value"),
    numberIs("matchingPrecedence", (value) => value <= 10_000, "must not be greater than 10000"),
    numberIs(
      "matchingPrecedence",
      (value) => value !== 1 || metadata.name === "exempt",
      "only the schema named 'exempt' may have matchingPrecedence 1",
    ),
    inside("distinguisherMethod", (method, at) => {
      const [type, types] = [textAt(method, "type"), ["ByNamespace", "ByUser"]];
      return types.includes(type) ? [] : [unsupported(`${at}.type`, { Type: type }, types)];
    }),
    struct(
      "priorityLevelConfiguration",
      required("name", "must reference a priority level"),
      named("name", dns1123Subdomain),
    ),
    each("rules", required("subjects", "subjects must contain at least one value"), (rule, at) =>
      rule.resourceRules || rule.nonResourceRules
        ? []
        : [missing(at, "at least one of resourceRules and nonResourceRules has to be non-empty")],
    ),
  )(objectAt(spec), "spec");
}

function priorityLevelErrors({ metadata, spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const response = all(oneOfRequired("type", ["Queue", "Reject"]), (value, at) => {
    const [type, queuing] = [textAt(value, "type"), valueAt(value, "queuing")];
    const field = `${at}.queuing`;
    if (type === "Reject" && queuing !== undefined) {
      return [forbidden(field, "must be nil if limited.limitResponse.type is not Limited")];
    }
    const isMissing = type === "Queue" && queuing === undefined;
    return isMissing ? [missing(field, "must not be empty if limited.limitResponse.type is Limited")] : [];
  });
  const limited = all(
    numberIs("nominalConcurrencyShares", (shares) => shares >= 0, "must be a non-negative integer"),
    struct("limitResponse", response),
    between("lendablePercent", 0, 100),
    numberIs("borrowingLimitPercent", (percent) => percent >= 0, "if specified, must be a non-negative integer"),
  );
  const type = textAt(own, "type");
  const isMisnamed = (type === "Exempt") !== (metadata.name === "exempt");
  return [
    ...(isMisnamed ? [invalidValue("spec.type", type, "must be 'Exempt' if and only if `name` is 'exempt'")] : []),
    ...oneOfRequired("type", ["Exempt", "Limited"])(own, "spec"),
    ...(type === "Exempt" && own.limited ? [forbidden("spec.limited", "must be nil if the type is not Limited")] : []),
    ...(type === "Limited" && own.exempt ? [forbidden("spec.exempt", "must be nil if the type is Limited")] : []),
    ...(type === "Limited"
      ? all(required("limited", "must not be empty when type is Limited"), inside("limited", limited))(own, "spec")
      : []),
  ];
}

export const flowcontrolRules: Readonly<Record<string, KindRules>> = {
  "flowcontrol.v1.FlowSchema": { validate: flowSchemaErrors },
  "flowcontrol.v1.PriorityLevelConfiguration": { validate: priorityLevelErrors },
};
