import {
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  labelValue,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import {
  all,
  append,
  below,
  type Check,
  duplicateValue,
  each,
  forbidden,
  inside,
  invalidValue,
  missing,
  required,
  unsupported,
} from "../checks.ts";
import { labelKeyErrors, labelRequirement, labelSelector, labelValueErrors } from "../label-selector.ts";

const nodeRequirement: Check = (requirement, at) => {
  const operator = textAt(requirement, "operator");
  const values = textsAt(requirement, "values");
  if (operator !== "Gt" && operator !== "Lt") return labelRequirement(requirement, at);
  const detail = "must be specified single value when `operator` is 'Lt' or 'Gt'";
  return [
    ...(values.length === 1 ? [] : [missing(`${at}.values`, detail)]),
    ...labelKeyErrors(textAt(requirement, "key"), `${at}.key`),
    ...labelValueErrors(values, `${at}.values`),
  ];
};

const nodeFieldRequirement: Check = (requirement, at) => {
  const values = textsAt(requirement, "values");
  const key = textAt(requirement, "key");
  const operator = textAt(requirement, "operator");
  const isKnown = operator === "In" || operator === "NotIn";
  const count = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
  return [
    ...(isKnown ? [] : [invalidValue(`${at}.operator`, operator, "not a valid selector operator")]),
    ...(isKnown && values.length !== 1 ? [missing(`${at}.values`, count)] : []),
    ...(key === "metadata.name"
      ? values.flatMap((value, index) =>
          dns1123Subdomain(value).map((detail) => invalidValue(`${at}.values[${index}]`, value, detail)),
        )
      : [invalidValue(`${at}.key`, key, "not a valid field selector key")]),
  ];
};

const nodeSelectorTerm: Check = all(
  each("matchExpressions", nodeRequirement),
  each("matchFields", nodeFieldRequirement),
);

export const nodeSelector: Check = all(
  required("nodeSelectorTerms", "must have at least one node selector term"),
  each("nodeSelectorTerms", nodeSelectorTerm),
);

const weight: Check = (term, at) => {
  const value = numberAt(term, "weight") ?? 0;
  return value >= 1 && value <= 100 ? [] : [invalidValue(`${at}.weight`, value, "must be in the range 1-100")];
};

const podAffinityTerm: Check = all(
  inside("labelSelector", labelSelector),
  inside("namespaceSelector", labelSelector),
  (term, at) =>
    textsAt(term, "namespaces").flatMap((name) =>
      dns1123Label(name).map((detail) => invalidValue(`${at}.namespace`, name, detail)),
    ),
  (term, at) => labelKeysErrors(term, at, ["matchLabelKeys", "mismatchLabelKeys"]),
  required("topologyKey", "can not be empty"),
  (term, at) => labelKeyErrors(textAt(term, "topologyKey"), `${at}.topologyKey`),
);

function labelKeysErrors(term: JsonObject, at: string, names: readonly string[]): FieldError[] {
  const selector = valueAt(term, "labelSelector");
  const errors = names.flatMap((name) => {
    const keys = textsAt(term, name);
    if (keys.length === 0) return [];
    const field = below(at, name);
    if (selector === undefined) return [forbidden(field, "must not be specified when labelSelector is not set")];
    return keys.flatMap((key, index) => labelKeyErrors(key, `${field}[${index}]`));
  });
  const mismatched = new Set(textsAt(term, "mismatchLabelKeys"));
  const both = textsAt(term, "matchLabelKeys").flatMap((key, index) => {
    const detail = "exists in both matchLabelKeys and mismatchLabelKeys";
    return mismatched.has(key) ? [invalidValue(`${at}.matchLabelKeys[${index}]`, key, detail)] : [];
  });
  return [...errors, ...both];
}

const podAffinity: Check = all(
  each("requiredDuringSchedulingIgnoredDuringExecution", podAffinityTerm),
  each("preferredDuringSchedulingIgnoredDuringExecution", weight, (term, at) =>
    podAffinityTerm(objectAt(term, "podAffinityTerm"), `${at}.podAffinityTerm`),
  ),
);

export const affinity: Check = all(
  inside(
    "nodeAffinity",
    inside("requiredDuringSchedulingIgnoredDuringExecution", nodeSelector),
    each("preferredDuringSchedulingIgnoredDuringExecution", weight, (term, at) =>
      nodeSelectorTerm(objectAt(term, "preference"), `${at}.preference`),
    ),
  ),
  inside("podAffinity", podAffinity),
  inside("podAntiAffinity", podAffinity),
);

const taintEffects = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const;

export function taintEffectErrors(effect: string, at: string): FieldError[] {
  return (taintEffects as readonly string[]).includes(effect) ? [] : [unsupported(at, effect, taintEffects)];
}

export const toleration: Check = (value, at) => {
  const key = textAt(value, "key");
  const operator = textAt(value, "operator");
  const effect = textAt(value, "effect");
  const text = textAt(value, "value");
  const errors = key === "" ? [] : labelKeyErrors(key, `${at}.key`);
  if (key === "" && operator !== "Exists") {
    const detail = 'operator must be Exists when `key` is empty, which means "match all values and all keys"';
    errors.push(invalidValue(`${at}.operator`, operator, detail));
  }
  if (valueAt(value, "tolerationSeconds") !== undefined && effect !== "NoExecute") {
    errors.push(invalidValue(`${at}.effect`, effect, "effect must be 'NoExecute' when `tolerationSeconds` is set"));
  }
  if (operator === "Equal" || operator === "") {
    const problems = labelValue(text);
    if (problems.length > 0) errors.push(invalidValue(`${at}.operator`, text, problems.join(";")));
  } else if (operator === "Exists") {
    if (text !== "")
      errors.push(invalidValue(`${at}.operator`, text, "value must be empty when `operator` is 'Exists'"));
  } else {
    const known = operator === "Lt" || operator === "Gt" ? ["Equal", "Exists", "Lt", "Gt"] : ["Equal", "Exists"];
    errors.push(unsupported(`${at}.operator`, operator, known));
  }
  return effect === "" ? errors : [...errors, ...taintEffectErrors(effect, `${at}.effect`)];
};

const spreadActions = ["DoNotSchedule", "ScheduleAnyway"] as const;

const spreadConstraint: Check = (constraint, at) => {
  const skew = numberAt(constraint, "maxSkew") ?? 0;
  const action = textAt(constraint, "whenUnsatisfiable");
  const domains = numberAt(constraint, "minDomains");
  const errors: FieldError[] = [];
  if (skew <= 0) errors.push(invalidValue(`${at}.maxSkew`, skew, "must be greater than zero"));
  if (textAt(constraint, "topologyKey") === "") errors.push(missing(`${at}.topologyKey`, "can not be empty"));
  if (!(spreadActions as readonly string[]).includes(action)) {
    errors.push(unsupported(`${at}.whenUnsatisfiable`, action, spreadActions));
  }
  if (domains !== undefined) {
    if (domains <= 0) errors.push(invalidValue(`${at}.minDomains`, domains, "must be greater than zero"));
    const detail = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${action}`;
    if (action !== "DoNotSchedule") errors.push(invalidValue(`${at}.minDomains`, domains, detail));
  }
  for (const name of ["nodeAffinityPolicy", "nodeTaintsPolicy"]) {
    const policy = valueAt(constraint, name);
    if (typeof policy !== "string" || policy === "Honor" || policy === "Ignore") continue;
    errors.push(unsupported(below(at, name), policy, ["Honor", "Ignore"]));
  }
  append(errors, labelKeysErrors(constraint, at, ["matchLabelKeys"]));
  return [...errors, ...labelSelector(objectAt(constraint, "labelSelector"), `${at}.labelSelector`)];
};

export const spreadConstraints: Check = (spec, at) => {
  const constraints = objectsAt(spec, "topologySpreadConstraints");
  const identity = (constraint: JsonObject): string =>
    `{${textAt(constraint, "topologyKey")}, ${textAt(constraint, "whenUnsatisfiable")}}`;
  const lastIndex = new Map(constraints.map((constraint, index) => [identity(constraint), index]));
  return constraints.flatMap((constraint, index) => {
    const field = `${below(at, "topologySpreadConstraints")}[${index}]`;
    const again = lastIndex.get(identity(constraint)) !== index;
    return [
      ...spreadConstraint(constraint, field),
      ...(again ? [duplicateValue(`${field}.{topologyKey, whenUnsatisfiable}`, identity(constraint))] : []),
    ];
  });
};
