import {
  dns1123Label,
  type FieldError,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  labelValue,
  listAt,
  numberAt,
  objectAt,
  objectsAt,
  qualifiedName,
  selectorMatches,
  sortMembers,
  textAt,
  textMapAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { quotedList } from "../../../generic/auth/policy-rule.ts";
import { goObject } from "../../../generic/go/internal-object.ts";
import { semanticEquals } from "../../../generic/go/semantic-equals.ts";
import {
  all,
  append,
  type Check,
  duplicateValue,
  each,
  immutable,
  immutableStruct,
  inside,
  invalidUnquoted,
  invalidValue,
  missing,
  named,
  namedIfSet,
  notNegative,
  oneOf,
  required,
  unsupported,
  when,
} from "../checks.ts";
import { templateErrors } from "../core/pod-template.ts";
import type { KindRules } from "../kind-rules.ts";
import { labelSelector } from "../label-selector.ts";
import { domainPathErrors } from "../networking.ts";
import { jobStatusErrors } from "./job-status.ts";

const jobName = "batch.kubernetes.io/job-name";

const controllerUid = "batch.kubernetes.io/controller-uid";

const restarts = ["OnFailure", "Never"] as const;

/** Adds labels with the name and uid of the job, and a selector for them, unless `manualSelector` is set. */
function withSelector(job: KubernetesObject): KubernetesObject {
  if (valueAt(job, "spec", "manualSelector") === true) return job;
  const { name = "", uid = "" } = job.metadata;
  const own = { [controllerUid]: uid, [jobName]: name, "controller-uid": uid, "job-name": name };
  const labels = { ...own, ...textMapAt(job, "spec", "template", "metadata", "labels") };
  const matchLabels = { [controllerUid]: uid, ...textMapAt(job, "spec", "selector", "matchLabels") };
  // A name that is not a valid label value is reported for the template only.
  const given = job.metadata.labels ?? (labelValue(name).length === 0 ? labels : undefined);
  const labelled = withValueAt(job, ["spec", "template", "metadata", "labels"], sortMembers(labels));
  const selecting = withValueAt(labelled, ["spec", "selector", "matchLabels"], sortMembers(matchLabels));
  return withValueAt(selecting, ["metadata", "labels"], given) as KubernetesObject;
}

function ownLabelErrors(job: KubernetesObject): FieldError[] {
  const selector = valueAt(job, "spec", "selector");
  if (valueAt(job, "spec", "manualSelector") === true || selector === undefined) return [];
  const { name = "", uid = "" } = job.metadata;
  const labels = textMapAt(job, "spec", "template", "metadata", "labels");
  const own = { "controller-uid": uid, "job-name": name, [controllerUid]: uid, [jobName]: name };
  const wrong = Object.entries(own).flatMap(([label, value]) => {
    const field = `spec.template.metadata.labels[${label}]`;
    if (labels[label] === undefined) return [missing(field, `must be '${value}'`)];
    return labels[label] === value ? [] : [invalidValue(field, labels, `must be '${value}'`)];
  });
  if (selectorMatches(objectAt(selector), own)) return wrong;
  return [...wrong, invalidValue("spec.selector", selector, "`selector` not auto-generated")];
}

const validValue = (name: string, words: readonly string[]): Check =>
  all(
    required(name, `valid values: ${quotedList(words)}`),
    when((value) => textAt(value, name) !== "", oneOf(name, words)),
  );

const exitCodes: Check = (requirement, at) => {
  const values = listAt(requirement, "values").map(Number);
  const isIn = textAt(requirement, "operator") === "In";
  const errors = [...validValue("operator", ["In", "NotIn"])(requirement, at)];
  if (values.length === 0) errors.push(invalidValue(`${at}.values`, null, "at least one value is required"));
  const seen = new Set<number>();
  for (const [index, value] of values.entries()) {
    if (isIn && value === 0)
      errors.push(invalidValue(`${at}.values[${index}]`, 0, "must not be 0 for the In operator"));
    if (seen.has(value)) errors.push(duplicateValue(`${at}.values[${index}]`, value));
    seen.add(value);
  }
  const isOrdered = values.every((value, index) => index === 0 || (values[index - 1] ?? 0) <= value);
  return isOrdered ? errors : [...errors, invalidValue(`${at}.values`, values, "must be ordered")];
};

const podCondition: Check = (pattern, at) => {
  const type = textAt(pattern, "type");
  return qualifiedName(type).map((detail) => invalidValue(`${at}.type`, type, detail));
};

function failureRule(spec: JsonObject): Check {
  const containers = ["containers", "initContainers"].flatMap((list) => objectsAt(spec, "template", "spec", list));
  const names = new Set(containers.map(({ name }) => name));
  const knownContainer = (name: string): string[] =>
    names.has(name) ? [] : ["must be one of the container or initContainer names in the pod template"];
  const possibleAction = (action: string): string[] =>
    action === "FailIndex" && spec.backoffLimitPerIndex === undefined
      ? ["requires the backoffLimitPerIndex to be set"]
      : [];
  return all(
    validValue("action", ["Count", "FailIndex", "FailJob", "Ignore"]),
    named("action", possibleAction),
    inside("onExitCodes", namedIfSet("containerName", knownContainer), exitCodes),
    each("onPodConditions", podCondition),
    (rule, at) => {
      const hasCodes = valueAt(rule, "onExitCodes") !== undefined;
      if (hasCodes !== objectsAt(rule, "onPodConditions").length > 0) return [];
      const both = "specifying both OnExitCodes and OnPodConditions is not supported";
      return [invalidUnquoted(at, hasCodes ? both : "specifying one of OnExitCodes and OnPodConditions is required")];
    },
  );
}

const counts = [
  "parallelism",
  "completions",
  "activeDeadlineSeconds",
  "backoffLimit",
  "ttlSecondsAfterFinished",
  "backoffLimitPerIndex",
  "maxFailedIndexes",
] as const;

function indexErrors(spec: JsonObject, at: string): FieldError[] {
  if (textAt(spec, "completionMode") === "Indexed") {
    const isOpen = valueAt(spec, "completions") === undefined;
    return isOpen ? [missing(`${at}.completions`, "when completion mode is Indexed")] : [];
  }
  return ["backoffLimitPerIndex", "maxFailedIndexes"].flatMap((name) => {
    const value = valueAt(spec, name);
    return value === undefined ? [] : [invalidValue(`${at}.${name}`, value, "requires indexed completion mode")];
  });
}

/** Validates the spec of a Job, also in the template of a CronJob. */
export function jobSpecErrors(spec: JsonObject, at: string): FieldError[] {
  const mode = textAt(spec, "completionMode");
  const field = `${at}.template.spec.restartPolicy`;
  const policy = textAt(spec, "template", "spec", "restartPolicy");
  const hasPolicy = valueAt(spec, "podFailurePolicy") !== undefined;
  const errors = [...notNegative(...counts)(spec, at)];
  const isKnownMode = ["", "NonIndexed", "Indexed"].includes(mode);
  if (!isKnownMode) {
    errors.push(unsupported(`${at}.completionMode`, mode, ["NonIndexed", "Indexed"]));
  }
  const manager = valueAt(spec, "managedBy");
  if (typeof manager === "string") errors.push(...domainPathErrors(manager, `${at}.managedBy`));
  if (valueAt(spec, "maxFailedIndexes") !== undefined && valueAt(spec, "backoffLimitPerIndex") === undefined) {
    errors.push(missing(`${at}.backoffLimitPerIndex`, "when maxFailedIndexes is specified"));
  }
  if (isKnownMode) errors.push(...indexErrors(spec, at));
  const success = valueAt(spec, "successPolicy");
  if (isJsonObject(success) && mode !== "Indexed") {
    errors.push(
      invalidValue(`${at}.successPolicy`, goObject(success, "batch.SuccessPolicy"), "requires indexed completion mode"),
    );
  } else {
    const detail = "at least one rules must be specified when the successPolicy is specified";
    errors.push(...inside("successPolicy", required("rules", detail))(spec, at));
  }
  append(errors, each("rules", failureRule(spec))(objectAt(spec, "podFailurePolicy"), `${at}.podFailurePolicy`));
  errors.push(...oneOf("podReplacementPolicy", hasPolicy ? ["Failed"] : ["Failed", "TerminatingOrFailed"])(spec, at));
  append(errors, templateErrors(objectAt(spec, "template"), `${at}.template`));
  if (policy === "Always" || policy === "") errors.push(missing(field, 'valid values: "OnFailure", "Never"'));
  else if (policy !== "OnFailure" && policy !== "Never") errors.push(unsupported(field, policy, restarts));
  else if (hasPolicy && policy !== "Never") {
    errors.push(invalidValue(field, policy, 'only "Never" is supported when podFailurePolicy is specified'));
  }
  return errors;
}

function specErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const selector = valueAt(own, "selector");
  const labels = valueAt(own, "template", "metadata", "labels");
  const invalid = inside("selector", labelSelector)(own, "spec");
  const matches = selector !== undefined && selectorMatches(objectAt(selector), textMapAt(labels));
  return [
    ...jobSpecErrors(own, "spec"),
    ...(selector === undefined ? [missing("spec.selector")] : invalid),
    ...(matches || invalid.length > 0
      ? []
      : [invalidValue("spec.template.metadata.labels", labels ?? null, "`selector` does not match template `labels`")]),
  ];
}

/** The pods of an indexed job are named after the job and their index, so the longest name must be valid. */
function hostNameErrors(job: KubernetesObject): FieldError[] {
  const completions = numberAt(job, "spec", "completions") ?? 0;
  const { name = "" } = job.metadata;
  const last = `${name}-${completions - 1}`;
  const isTold =
    textAt(job, "spec", "completionMode") === "Indexed" && completions > 0 && dns1123Label(last).length > 0;
  return isTold
    ? [invalidValue("metadata.name", name, `will not able to create pod with invalid DNS label: ${last}`)]
    : [];
}

function completionErrors(job: KubernetesObject, old: KubernetesObject): FieldError[] {
  if (textAt(job, "spec", "completionMode") !== "Indexed") return immutable(job, old, "spec", "completions");
  const [completions, parallelism] = [valueAt(job, "spec", "completions"), valueAt(job, "spec", "parallelism")];
  if (completions === undefined || completions === valueAt(old, "spec", "completions")) return [];
  const detail = "can only be modified in tandem with spec.parallelism";
  return completions === parallelism ? [] : [invalidValue("spec.completions", completions, detail)];
}

/** Fields of the template that may change while the job is suspended. */
const openFields: readonly (readonly string[])[] = [
  ["metadata", "annotations"],
  ["metadata", "labels"],
  ["spec", "affinity", "nodeAffinity"],
  ["spec", "nodeSelector"],
  ["spec", "schedulingGates"],
  ["spec", "tolerations"],
];

/** @see Kubernetes, shouldAllowMutablePodTemplate in pkg/registry/batch/job */
function isWaiting(job: KubernetesObject): boolean {
  const isSuspended = objectsAt(job, "status", "conditions").some(
    ({ type, status }) => type === "Suspended" && status === "True",
  );
  return (
    valueAt(job, "spec", "suspend") === true &&
    (valueAt(job, "status", "startTime") === undefined || isSuspended) &&
    (numberAt(job, "status", "active") ?? 0) === 0
  );
}

function templateChangeErrors(job: KubernetesObject, old: KubernetesObject): FieldError[] {
  const template = objectAt(job, "spec", "template");
  const before = objectAt(old, "spec", "template");
  if (!isWaiting(old)) {
    if (semanticEquals(template, before, "core.v1.PodTemplateSpec")) return [];
    return [invalidValue("spec.template", goObject(template, "core.PodTemplateSpec"), "field is immutable")];
  }
  let allowed = before;
  for (const path of openFields) {
    if (!jsonEquals(valueAt(template, ...path) ?? null, valueAt(before, ...path) ?? null)) {
      allowed = withValueAt(allowed, path, valueAt(template, ...path));
    }
  }
  const spec = objectAt(template, "spec");
  for (const list of ["containers", "initContainers"]) {
    const containers = objectsAt(spec, list);
    const present = objectsAt(allowed, "spec", list);
    if (present.length !== containers.length || present.length === 0) continue;
    const tuned = present.map((container, index) =>
      container.name === containers[index]?.name
        ? { ...container, resources: containers[index]?.resources }
        : container,
    );
    allowed = withValueAt(allowed, ["spec", list], tuned as JsonValue);
  }
  if (semanticEquals(spec, objectAt(allowed, "spec"), "core.v1.PodSpec")) return [];
  return [invalidValue("spec.template.spec", goObject(spec, "core.PodSpec"), "field is immutable")];
}

const jobErrors = (object: KubernetesObject): FieldError[] => [
  ...ownLabelErrors(object),
  ...specErrors(object),
  ...hostNameErrors(object),
];

const job: KindRules = {
  orphansByDefault: true,
  prepareForCreate: withSelector,
  validate: jobErrors,
  validateStatusUpdate: jobStatusErrors,
  validateUpdate: (object, old) => [
    ...jobErrors(object),
    ...specErrors(object),
    ...completionErrors(object, old),
    ...immutable(object, old, "spec", "selector"),
    ...templateChangeErrors(object, old),
    ...immutable(object, old, "spec", "completionMode"),
    ...immutableStruct("batch.PodFailurePolicy", object, old, "spec", "podFailurePolicy"),
    ...["backoffLimitPerIndex", "managedBy"].flatMap((name) => immutable(object, old, "spec", name)),
    ...immutableStruct("batch.SuccessPolicy", object, old, "spec", "successPolicy"),
  ],
  warnings: ({ metadata: { name = "" } }, old) => {
    const problems = old === undefined ? dns1123Label(name) : [];
    const detail =
      "this is used in Pod names and hostnames, which can result in surprising behavior; a DNS label is recommended";
    return problems.length === 0 ? [] : [`metadata.name: ${detail}: [${problems.join(" ")}]`];
  },
};

export const jobRules: Readonly<Record<string, KindRules>> = {
  "batch.v1.Job": job,
};
