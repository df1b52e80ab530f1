import {
  dns1035Label,
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  qualifiedName,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { type Expression, type MatchCondition, readConditions } from "../../generic/admission/expressions.ts";
import { readMutatingPolicy } from "../../generic/admission/policies/mutating-policy.ts";
import type { PolicyVariable } from "../../generic/admission/policies/policy.ts";
import { readValidatingPolicy } from "../../generic/admission/policies/validating.ts";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import {
  all,
  type Check,
  duplicateValue,
  each,
  forbidden,
  inside,
  invalidValue,
  missing,
  namedRequired,
  oneOf,
  oneOfRequired,
  required,
  struct,
  unsupported,
} from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";
import { labelSelector } from "./label-selector.ts";
import { reviewVersionErrors, webhookAddress } from "./webhook-client-config.ts";

/** Rules for webhooks, admission policies and their bindings. Kept separate because they need the CEL compiler. */

const operations = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"] as const;

/** Requires a list in which `*` cannot be combined with other entries. */
const listed = (name: string, others: string): Check => {
  const isAlone: Check = (rule, at) => {
    const names = textsAt(rule, name);
    const detail = `if '*' is present, must not specify other ${others}`;
    return names.length > 1 && names.includes("*") ? [invalidValue(`${at}.${name}`, names, detail)] : [];
  };
  return all(required(name), isAlone);
};

/** Validates a RuleWithOperations. */
const requestRule: Check = all(
  listed("operations", "operations"),
  (rule, at) =>
    textsAt(rule, "operations").flatMap((operation, index) =>
      (operations as readonly string[]).includes(operation)
        ? []
        : [unsupported(`${at}.operations[${index}]`, operation, operations)],
    ),
  listed("apiGroups", "API groups"),
  listed("apiVersions", "API versions"),
  (rule, at) =>
    textsAt(rule, "apiVersions").flatMap((version, index) =>
      version === "" ? [missing(`${at}.apiVersions[${index}]`)] : [],
    ),
  required("resources"),
  resourceErrors,
  oneOf("scope", ["*", "Cluster", "Namespaced"]),
);

/** Rejects overlapping resources, such as `pods/*` with `pods/log`. */
function resourceErrors(rule: JsonObject, at: string): FieldError[] {
  const resources = textsAt(rule, "resources");
  const errors: FieldError[] = [];
  const [withAllBelow, belowAll] = [new Set<string>(), new Set<string>()];
  let hasPlain = false;
  for (const [index, name] of resources.entries()) {
    const field = `${at}.resources[${index}]`;
    const slash = name.indexOf("/");
    if (name === "") errors.push(missing(field));
    else if (slash === -1) hasPlain = name !== "*";
    if (slash === -1) continue;
    const [resource, below] = [name.slice(0, slash), name.slice(slash + 1)];
    const clash = (pattern: string): FieldError =>
      invalidValue(field, name, `if '${pattern}' is present, must not specify ${name}`);
    if (withAllBelow.has(resource)) errors.push(clash(`${resource}/*`));
    if (belowAll.has(below)) errors.push(clash(`*/${below}`));
    if (below === "*") withAllBelow.add(resource);
    if (resource === "*") belowAll.add(below);
  }
  const clash = (detail: string): FieldError => invalidValue(`${at}.resources`, resources, detail);
  if (resources.length > 1 && resources.includes("*/*")) {
    errors.push(clash("if '*/*' is present, must not specify other resources"));
  }
  if (resources.includes("*") && hasPlain) {
    errors.push(clash("if '*' is present, must not specify other resources without subresources"));
  }
  return errors;
}

function expressionErrors({ source, problem }: Expression, at: string, detail = ""): FieldError[] {
  if (source.trim() === "") return [missing(at, detail)];
  return problem === undefined ? [] : [invalidValue(at, source, problem)];
}

const maxConditions = 64;

function conditionErrors(conditions: readonly MatchCondition[], at: string): FieldError[] {
  const names = new Set<string>();
  const tooMany: FieldError = {
    type: "FieldValueTooMany",
    field: at,
    value: conditions.length,
    detail: `must have at most ${maxConditions} items`,
  };
  const errors = conditions.flatMap(({ name, expression }, index) => {
    const field = `${at}[${index}]`;
    const isRepeated = name !== "" && names.has(name);
    names.add(name);
    return [
      ...expressionErrors(expression, `${field}.expression`),
      ...(name === ""
        ? [missing(`${field}.name`)]
        : qualifiedName(name).map((why) => invalidValue(`${field}.name`, name, why))),
      ...(isRepeated ? [duplicateValue(`${field}.name`, name)] : []),
    ];
  });
  return conditions.length > maxConditions ? [tooMany, ...errors] : errors;
}

function webhookNameErrors(name: string, at: string): FieldError[] {
  if (name === "") return [missing(at)];
  const problems = dns1123Subdomain(name);
  if (problems.length > 0) return [invalidValue(at, name, problems.join(","))];
  const isFull = name.split(".").length >= 3;
  return isFull ? [] : [invalidValue(at, name, "should be a domain with at least three segments separated by dots")];
}

const webhook: Check = all(
  (hook, at) => webhookNameErrors(textAt(hook, "name"), `${at}.name`),
  each("rules", requestRule),
  (hook, at) => conditionErrors(readConditions(objectsAt(hook, "matchConditions")), `${at}.matchConditions`),
  oneOf("failurePolicy", ["Fail", "Ignore"]),
  oneOf("matchPolicy", ["Equivalent", "Exact"]),
  oneOf("reinvocationPolicy", ["IfNeeded", "Never"]),
  (hook, at) => {
    const effects = textAt(hook, "sideEffects");
    const known = ["None", "NoneOnDryRun"];
    if (effects === "") return [missing(`${at}.sideEffects`, "must specify one of None, NoneOnDryRun")];
    return known.includes(effects) ? [] : [unsupported(`${at}.sideEffects`, effects, known)];
  },
  (hook, at) => {
    const seconds = numberAt(hook, "timeoutSeconds");
    const isFine = seconds === undefined || (seconds >= 1 && seconds <= 30);
    const detail = "the timeout value must be between 1 and 30 seconds";
    return isFine ? [] : [invalidValue(`${at}.timeoutSeconds`, seconds, detail)];
  },
  inside("namespaceSelector", labelSelector),
  inside("objectSelector", labelSelector),
  struct("clientConfig", webhookAddress),
);

function webhookErrors(object: KubernetesObject): FieldError[] {
  const names = new Set<string>();
  return objectsAt(object, "webhooks").flatMap((hook, index) => {
    const field = `webhooks[${index}]`;
    const name = textAt(hook, "name");
    const versions = textsAt(hook, "admissionReviewVersions");
    const isRepeated = names.has(name);
    names.add(name);
    return [
      ...webhook(hook, field),
      ...reviewVersionErrors(versions, `${field}.admissionReviewVersions`, "must specify one of v1, v1beta1"),
      ...(isRepeated ? [duplicateValue(`${field}.name`, name)] : []),
    ];
  });
}

const paramKind: Check = (kind, at) => {
  const [apiVersion, name] = [textAt(kind, "apiVersion"), textAt(kind, "kind")];
  const mixed = "may have mixed case, but should otherwise match: ";
  return [
    ...(apiVersion === "" ? [missing(`${at}.apiVersion`)] : apiVersionErrors(apiVersion, `${at}.apiVersion`)),
    ...(name === ""
      ? [missing(`${at}.kind`)]
      : dns1035Label(name.toLowerCase()).map((why) => invalidValue(`${at}.kind`, name, mixed + why))),
  ];
};

function apiVersionErrors(apiVersion: string, at: string): FieldError[] {
  const [first = "", second, ...rest] = apiVersion.split("/");
  if (rest.length > 0) return [invalidValue(at, apiVersion, `unexpected GroupVersion string: ${apiVersion}`)];
  const [group, version] = second === undefined ? ["", first] : [first, second];
  return [
    ...(group === "" ? [] : dns1123Subdomain(group).map((why) => invalidValue(at, group, why))),
    ...(version === ""
      ? [invalidValue(at, apiVersion, "version must be specified")]
      : dns1035Label(version).map((why) => invalidValue(at, version, why))),
  ];
}

const namedRule: Check = all((rule, at) => {
  const names = textsAt(rule, "resourceNames");
  return names.flatMap((name, index) => {
    const field = `${at}.resourceNames[${index}]`;
    const problems = pathSegmentProblems(name).map((why) => invalidValue(field, name, why));
    return names.indexOf(name) === index ? problems : [...problems, duplicateValue(field, name)];
  });
}, requestRule);

const matchResources: Check = all(
  oneOf("matchPolicy", ["Equivalent", "Exact"]),
  inside("namespaceSelector", labelSelector),
  inside("objectSelector", labelSelector),
  each("resourceRules", namedRule),
  each("excludeResourceRules", namedRule),
);

/** Mutating policies cannot match DELETE, which has no object to mutate. */
const onlyChangeable =
  (name: string): Check =>
  (spec, at) =>
    objectsAt(spec, name, "resourceRules").flatMap((rule) =>
      textsAt(rule, "operations").flatMap((operation) => {
        const supported = ["*", "CONNECT", "CREATE", "UPDATE"];
        const field = `${at}.${name}.resourceRules.operations`;
        return supported.includes(operation) ? [] : [unsupported(field, operation, supported)];
      }),
    );

const policyConstraints: Check = all(
  oneOf("failurePolicy", ["Fail", "Ignore"]),
  inside("paramKind", paramKind),
  (spec, at) => (valueAt(spec, "matchConstraints") === undefined ? [missing(`${at}.matchConstraints`)] : []),
  inside("matchConstraints", matchResources, required("resourceRules")),
);

const reserved: ReadonlySet<string> = new Set(
  "true false null in as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);

function variableErrors(variables: readonly PolicyVariable[]): FieldError[] {
  return variables.flatMap(({ name, expression }, index) => {
    const field = `spec.variables[${index}]`;
    const isName = /^[_a-zA-Z][_a-zA-Z0-9]*$/.test(name) && !reserved.has(name);
    return [
      ...(name.trim() === ""
        ? [missing(`${field}.name`, "name is not specified")]
        : isName
          ? []
          : [invalidValue(`${field}.name`, name, "must be a valid CEL identifier")]),
      ...expressionErrors(expression, `${field}.expression`, "expression is not specified"),
    ];
  });
}

function validatingPolicyErrors(object: KubernetesObject): FieldError[] {
  const spec = objectAt(object, "spec");
  const { conditions, variables, validations, annotations } = readValidatingPolicy(object);
  const errors = [
    ...policyConstraints(spec, "spec"),
    ...conditionErrors(conditions, "spec.matchConditions"),
    ...variableErrors(variables),
  ];
  if (validations.length + annotations.length === 0) {
    const detail = "validations or auditAnnotations must contain at least one item";
    return [...errors, missing("spec.validations", detail), missing("spec.auditAnnotations", detail)];
  }
  for (const [index, { expression, messageExpression }] of validations.entries()) {
    const field = `spec.validations[${index}]`;
    const own = objectsAt(spec, "validations")[index] ?? {};
    errors.push(...expressionErrors(expression, `${field}.expression`, "expression is not specified"));
    errors.push(...(messageExpression === undefined ? [] : messageExpressionErrors(messageExpression, field)));
    errors.push(...messageErrors(textAt(own, "message"), `${field}.message`));
    errors.push(...oneOf("reason", ["Forbidden", "Invalid", "RequestEntityTooLarge"])(own, field));
  }
  return [...errors, ...annotationErrors(object)];
}

function messageExpressionErrors(expression: Expression, at: string): FieldError[] {
  const field = `${at}.messageExpression`;
  const isBlank = expression.source.trim() === "";
  return isBlank ? [invalidValue(field, expression.source, nonEmpty)] : expressionErrors(expression, field);
}

const nonEmpty = "must be non-empty if specified";

function messageErrors(message: string, at: string): FieldError[] {
  if (message !== "" && message.trim() === "") return [invalidValue(at, message, nonEmpty)];
  return /[\n\r]/.test(message.trim()) ? [invalidValue(at, message, "must not contain line breaks")] : [];
}

const maxAnnotations = 20;
const maxAnnotationExpression = 5 * 1024;

function annotationErrors(object: KubernetesObject): FieldError[] {
  const { name = "" } = object.metadata;
  const { annotations } = readValidatingPolicy(object);
  const at = "spec.auditAnnotations";
  const keys = new Set<string>();
  const errors = annotations.flatMap(({ key, expression }, index) => {
    const field = `${at}[${index}]`;
    const isRepeated = keys.has(key);
    keys.add(key);
    const isLong = new TextEncoder().encode(expression.source.trim()).length > maxAnnotationExpression;
    const tooLong = missing(`${field}.valueExpression`, `must not exceed ${maxAnnotationExpression} bytes in length`);
    return [
      ...qualifiedName(`${name}/${key}`).map((why) => invalidValue(`${field}.key`, `${name}/${key}`, why)),
      ...(isLong
        ? [tooLong]
        : expressionErrors(expression, `${field}.valueExpression`, "valueExpression is not specified")),
      ...(isRepeated ? [duplicateValue(`${field}.key`, key)] : []),
    ];
  });
  if (annotations.length <= maxAnnotations) return errors;
  const given = valueAt(object, "spec", "auditAnnotations") ?? null;
  return [invalidValue(at, given, `must not have more than ${maxAnnotations} auditAnnotations`), ...errors];
}

function mutatingPolicyErrors(object: KubernetesObject): FieldError[] {
  const spec = objectAt(object, "spec");
  const { conditions, variables, mutations } = readMutatingPolicy(object);
  const given = objectsAt(spec, "mutations");
  return [
    ...all(policyConstraints, onlyChangeable("matchConstraints"))(spec, "spec"),
    ...conditionErrors(conditions, "spec.matchConditions"),
    ...variableErrors(variables),
    ...(given.length === 0 ? [missing("spec.mutations", "mutations must contain at least one item")] : []),
    ...given.flatMap((mutation, index) => {
      const field = `spec.mutations[${index}]`;
      const { patchType, expression } = mutations[index] ?? {};
      const typeErrors = oneOfRequired("patchType", ["ApplyConfiguration", "JSONPatch"])(mutation, field);
      if (typeErrors.length > 0 || patchType === undefined || expression === undefined) return typeErrors;
      const [own, other] =
        patchType === "JSONPatch" ? ["jsonPatch", "applyConfiguration"] : ["applyConfiguration", "jsonPatch"];
      const isOwn = valueAt(mutation, own as string) !== undefined;
      return [
        ...(isOwn
          ? expressionErrors(expression, `${field}.${own}.expression`)
          : [missing(`${field}.${own}`, `must be specified when patchType is ${patchType}`)]),
        ...(valueAt(mutation, other as string) === undefined
          ? []
          : [invalidValue(`${field}.${other}`, `{${other}}`, `must not be specified when patchType is ${patchType}`)]),
      ];
    }),
    ...oneOfRequired("reinvocationPolicy", ["IfNeeded", "Never"])(spec, "spec"),
  ];
}

const paramRef: Check = all(
  (reference, at) => {
    const [name, selector] = [textAt(reference, "name"), valueAt(reference, "selector")];
    const both = name !== "" && selector !== undefined;
    const detail = "name and selector are mutually exclusive";
    return [
      ...pathSegmentProblems(name).map((why) => invalidValue(`${at}.name`, name, why)),
      ...(both ? [forbidden(`${at}.name`, detail)] : []),
      ...inside("selector", labelSelector)(reference, at),
      ...(both ? [forbidden(`${at}.selector`, detail)] : []),
      ...(name === "" && selector === undefined ? [missing(at, "one of name or selector must be specified")] : []),
    ];
  },
  oneOfRequired("parameterNotFoundAction", ["Deny", "Allow"]),
);

const binding: Check = all(
  namedRequired("policyName", dns1123Subdomain),
  inside("paramRef", paramRef),
  inside("matchResources", matchResources),
);

function actionErrors(spec: JsonObject, at: string): FieldError[] {
  const actions = textsAt(spec, "validationActions");
  const known = ["Audit", "Deny", "Warn"];
  const field = `${at}.validationActions`;
  const both =
    "must not contain both Deny and Warn (repeating the same validation failure information in the API response and " +
    "headers serves no purpose)";
  return [
    ...actions.flatMap((action, index) => [
      ...(known.includes(action) ? [] : [unsupported(`${field}[${index}]`, action, known)]),
      ...(actions.indexOf(action) === index ? [] : [duplicateValue(`${field}[${index}]`, action)]),
    ]),
    ...(actions.includes("Deny") && actions.includes("Warn") ? [invalidValue(field, actions, both)] : []),
    ...(actions.length === 0 ? [missing(field, "at least one validation action is required")] : []),
  ];
}

export const admissionRules: Readonly<Record<string, KindRules>> = {
  "admissionregistration.v1.MutatingAdmissionPolicy": { validate: mutatingPolicyErrors },
  "admissionregistration.v1.MutatingAdmissionPolicyBinding": {
    validate: ({ spec }) => all(binding, onlyChangeable("matchResources"))(objectAt(spec), "spec"),
  },
  "admissionregistration.v1.MutatingWebhookConfiguration": { validate: webhookErrors },
  "admissionregistration.v1.ValidatingAdmissionPolicy": { validate: validatingPolicyErrors },
  "admissionregistration.v1.ValidatingAdmissionPolicyBinding": {
    validate: ({ spec }) => all(binding, actionErrors)(objectAt(spec), "spec"),
  },
  "admissionregistration.v1.ValidatingWebhookConfiguration": { validate: webhookErrors },
};
