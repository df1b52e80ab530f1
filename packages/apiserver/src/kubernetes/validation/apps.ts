import {
  dns1123Label,
  type FieldError,
  isEmptySelector,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textMapAt,
  validateAnnotations,
  validateLabels,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { goObject } from "../../generic/go/internal-object.ts";
import { semanticEquals } from "../../generic/go/semantic-equals.ts";
import {
  all,
  type Check,
  each,
  forbidden,
  immutable,
  inside,
  invalidValue,
  missing,
  named,
  notNegative,
  oneOf,
  struct,
  unsupported,
} from "./checks.ts";
import { claimSpec } from "./core/persistent-volume-claim.ts";
import { alwaysRunning, mismatch, templateErrors } from "./core/pod-template.ts";
import { statusRules } from "./core/replication-controller.ts";
import { amountOf, intOrPercent, notAboveAll } from "./int-or-percent.ts";
import type { KindRules } from "./kind-rules.ts";
import { isUsableSelector, labelSelector } from "./label-selector.ts";

/** Validates the required selector, which must match the labels of the template. */
function selectorErrors(
  spec: JsonObject,
  kind: string,
  unusable: string,
  template: () => readonly FieldError[],
): FieldError[] {
  const selector = valueAt(spec, "selector");
  const own = objectAt(spec, "selector");
  const errors = selector === undefined ? [missing("spec.selector")] : [...labelSelector(own, "spec.selector")];
  if (selector !== undefined && isEmptySelector(own)) {
    errors.push(invalidValue("spec.selector", own, `empty selector is invalid for ${kind}`));
  }
  if (!isUsableSelector(own)) return [...errors, invalidValue("spec.selector", own, unusable)];
  const isOpen = selector !== undefined && isEmptySelector(own);
  return [...errors, ...(isOpen ? [] : mismatch(selector, objectAt(spec, "template"))), ...template()];
}

const deploymentStrategy: Check = (strategy, at) => {
  const update = valueAt(strategy, "rollingUpdate");
  const field = `${at}.rollingUpdate`;
  switch (textAt(strategy, "type")) {
    case "Recreate": {
      const detail = "may not be specified when strategy `type` is 'Recreate'";
      return update === undefined ? [] : [forbidden(field, detail)];
    }
    case "RollingUpdate": {
      const own = objectAt(strategy, "rollingUpdate");
      const stands = amountOf(own.maxUnavailable) === 0 && amountOf(own.maxSurge) === 0;
      const detail = "may not be 0 when `maxSurge` is 0";
      return [
        ...all(intOrPercent("maxUnavailable"), intOrPercent("maxSurge"))(own, field),
        ...(stands ? [invalidValue(`${field}.maxUnavailable`, own.maxUnavailable ?? 0, detail)] : []),
        ...notAboveAll("maxUnavailable")(own, field),
      ];
    }
    default:
      return [unsupported(at, goObject(strategy, "apps.DeploymentStrategy"), ["Recreate", "RollingUpdate"])];
  }
};

function replicaSetTemplate(spec: JsonObject): FieldError[] {
  const template = objectAt(spec, "template");
  return [...templateErrors(template, "spec.template"), ...alwaysRunning(template, "spec.template", "ReplicaSet")];
}

function deploymentErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const deadline = numberAt(own, "progressDeadlineSeconds");
  const errors = [
    ...notNegative("replicas")(own, "spec"),
    ...selectorErrors(own, "deployment", "invalid label selector", () => replicaSetTemplate(own)),
    ...struct("strategy", deploymentStrategy)(own, "spec"),
    ...notNegative("minReadySeconds", "revisionHistoryLimit", "progressDeadlineSeconds")(own, "spec"),
  ];
  if (deadline !== undefined && deadline <= (numberAt(own, "minReadySeconds") ?? 0)) {
    errors.push(invalidValue("spec.progressDeadlineSeconds", deadline, "must be greater than minReadySeconds"));
  }
  return errors;
}

const deployment: KindRules = {
  countsAnnotations: true,
  validate: deploymentErrors,
  validateUpdate: (object, old) => [...deploymentErrors(object), ...immutable(object, old, "spec", "selector")],
  validateStatusUpdate: statusRules(
    "observedGeneration replicas updatedReplicas readyReplicas availableReplicas unavailableReplicas terminatingReplicas collisionCount",
    "updatedReplicas readyReplicas availableReplicas",
  ),
};

function replicaSetErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  return [
    ...notNegative("replicas", "minReadySeconds")(own, "spec"),
    ...selectorErrors(own, "deployment", "invalid label selector", () => replicaSetTemplate(own)),
  ];
}

const replicaSet: KindRules = {
  validate: replicaSetErrors,
  validateUpdate: (object, old) => [...replicaSetErrors(object), ...immutable(object, old, "spec", "selector")],
  validateStatusUpdate: statusRules(
    "replicas fullyLabeledReplicas readyReplicas availableReplicas observedGeneration terminatingReplicas",
    "fullyLabeledReplicas readyReplicas availableReplicas",
  ),
};

const setStrategy: Check = (strategy, at) => {
  const update = valueAt(strategy, "rollingUpdate");
  const field = `${at}.rollingUpdate`;
  switch (textAt(strategy, "type")) {
    case "OnDelete": {
      const shown = objectAt(goObject(strategy, "apps.StatefulSetUpdateStrategy"), "RollingUpdate");
      return update === undefined
        ? []
        : [invalidValue(field, shown, "only allowed for updateStrategy 'RollingUpdate'")];
    }
    case "RollingUpdate":
      return inside("rollingUpdate", notNegative("partition"), intOrPercent("maxUnavailable"))(strategy, at);
    default: {
      const shown = goObject(strategy, "apps.StatefulSetUpdateStrategy");
      return [invalidValue(at, shown, "must be 'RollingUpdate' or 'OnDelete'")];
    }
  }
};

function statefulSetErrors({ spec }: KubernetesObject, isNew = true): FieldError[] {
  const own = objectAt(spec);
  const template = objectAt(own, "template");
  const claims = objectsAt(own, "volumeClaimTemplates");
  const policy = textAt(own, "podManagementPolicy");
  return [
    ...(policy === "OrderedReady" || policy === "Parallel"
      ? []
      : [invalidValue("spec.podManagementPolicy", policy, "must be 'OrderedReady' or 'Parallel'")]),
    ...struct("updateStrategy", setStrategy)(own, "spec"),
    ...inside(
      "persistentVolumeClaimRetentionPolicy",
      oneOf("whenDeleted", ["Retain", "Delete"]),
      oneOf("whenScaled", ["Retain", "Delete"]),
    )(own, "spec"),
    ...(isNew
      ? each("volumeClaimTemplates", (claim, at) => claimSpec(objectAt(claim, "spec"), `${at}.spec`))(own, "spec")
      : []),
    ...notNegative("replicas", "minReadySeconds")(own, "spec"),
    ...inside("ordinals", notNegative("start"))(own, "spec"),
    ...(isNew ? named("serviceName", dns1123Label)(own, "spec") : []),
    ...selectorErrors(own, "statefulset", "", () => [
      ...templateErrors(withClaimVolumes(template, claims), "spec.template"),
      ...validateLabels(textMapAt(template, "metadata", "labels"), "spec.template.labels"),
      ...validateAnnotations(textMapAt(template, "metadata", "annotations"), "spec.template.annotations"),
    ]),
    ...alwaysRunning(template, "spec.template", "StatefulSet"),
  ];
}

/** Claim templates count as volumes of the pod template. */
function withClaimVolumes(template: JsonObject, claims: readonly JsonObject[]): JsonObject {
  const names = claims.map((claim) => textAt(claim, "metadata", "name"));
  const { hostname: _, subdomain: __, ...spec } = objectAt(template, "spec");
  const own = objectsAt(spec, "volumes").filter((volume) => !names.includes(textAt(volume, "name")));
  const added = names.map((name) => ({ name, persistentVolumeClaim: { claimName: name, readOnly: false } }));
  return { ...template, spec: { ...spec, volumes: [...added, ...own] } };
}

const changeable: readonly string[] = [
  "replicas",
  "ordinals",
  "template",
  "updateStrategy",
  "revisionHistoryLimit",
  "persistentVolumeClaimRetentionPolicy",
  "minReadySeconds",
];

function statefulSetChangeErrors(object: KubernetesObject, old: KubernetesObject): FieldError[] {
  const rest = (spec: JsonObject): JsonObject =>
    Object.fromEntries(Object.entries(spec).filter(([name]) => !changeable.includes(name)));
  if (semanticEquals(rest(objectAt(object.spec)), rest(objectAt(old.spec)), "apps.v1.StatefulSetSpec")) return [];
  const detail =
    "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', " +
    "'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";
  return [forbidden("spec", detail)];
}

const statefulSet: KindRules = {
  name: dns1123Label,
  prepareForCreate: (object) => withClaimKinds(object),
  prepareForUpdate: (object) => withClaimKinds(object),
  validate: (object) => statefulSetErrors(object),
  validateUpdate: (object, old) => [...statefulSetErrors(object, false), ...statefulSetChangeErrors(object, old)],
  validateStatusUpdate: statusRules(
    "replicas readyReplicas currentReplicas updatedReplicas availableReplicas observedGeneration collisionCount",
    "readyReplicas currentReplicas updatedReplicas availableReplicas",
    "cannot be greater than status.readyReplicas",
  ),
};

/** Claim templates are stored with their apiVersion, kind and status. */
function withClaimKinds(object: KubernetesObject): KubernetesObject {
  const claims = objectsAt(object, "spec", "volumeClaimTemplates");
  if (claims.length === 0) return object;
  const told = claims.map((claim) => ({ ...claim, kind: "PersistentVolumeClaim", apiVersion: "v1" }));
  return withValueAt(object, ["spec", "volumeClaimTemplates"], told) as KubernetesObject;
}

const daemonStrategy: Check = (strategy, at) => {
  const type = textAt(strategy, "type");
  if (type === "OnDelete") return [];
  if (type !== "RollingUpdate") {
    return [unsupported(at, goObject(strategy, "apps.DaemonSetUpdateStrategy"), ["RollingUpdate", "OnDelete"])];
  }
  const update = objectAt(strategy, "rollingUpdate");
  const field = `${at}.rollingUpdate`;
  const [unavailable, surge] = [amountOf(update.maxUnavailable), amountOf(update.maxSurge)];
  const errors = all(
    intOrPercent("maxUnavailable"),
    intOrPercent("maxSurge"),
    notAboveAll("maxUnavailable"),
    notAboveAll("maxSurge"),
  )(update, field);
  const both = "may not be set when maxUnavailable is non-zero";
  if (unavailable !== 0 && surge !== 0)
    return [...errors, invalidValue(`${field}.maxSurge`, update.maxSurge ?? 0, both)];
  const none = "cannot be 0 when maxSurge is 0";
  return unavailable === 0 && surge === 0 ? [...errors, missing(`${field}.maxUnavailable`, none)] : errors;
};

function daemonSetErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const template = objectAt(own, "template");
  const selector = valueAt(own, "selector");
  const given = objectAt(own, "selector");
  const isEmpty = selector !== undefined && isEmptySelector(given);
  return [
    ...labelSelector(given, "spec.selector"),
    ...(isUsableSelector(given) ? mismatch(selector, template) : []),
    ...(isEmpty ? [invalidValue("spec.selector", given, "empty selector is invalid for daemonset")] : []),
    ...templateErrors(template, "spec.template"),
    ...alwaysRunning(template, "spec.template", "DaemonSet"),
    ...notNegative("minReadySeconds")(own, "spec"),
    ...struct("updateStrategy", daemonStrategy)(own, "spec"),
    ...notNegative("revisionHistoryLimit")(own, "spec"),
  ];
}

const templateGeneration = "deprecated.daemonset.template.generation";

function withTemplateGeneration(object: KubernetesObject, generation: number): KubernetesObject {
  const annotations = { ...object.metadata.annotations, [templateGeneration]: String(generation) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

const daemonSet: KindRules = {
  accept: (object) => withTemplateGeneration(object, Number(object.metadata.annotations?.[templateGeneration] ?? 0)),
  prepareForCreate: (object) => withTemplateGeneration(object, 1),
  prepareForUpdate: (object, old) => {
    const before = Number(old.metadata.annotations?.[templateGeneration] ?? 1);
    const isSame = jsonEquals(objectAt(object.spec, "template"), objectAt(old.spec, "template"));
    return withTemplateGeneration(object, isSame ? before : before + 1);
  },
  validate: daemonSetErrors,
  validateUpdate: (object, old) => [...daemonSetErrors(object), ...immutable(object, old, "spec", "selector")],
  validateStatusUpdate: ({ status }) =>
    notNegative(
      "currentNumberScheduled",
      "numberMisscheduled",
      "desiredNumberScheduled",
      "numberReady",
      "observedGeneration",
      "updatedNumberScheduled",
      "numberAvailable",
      "numberUnavailable",
      "collisionCount",
    )(objectAt(status), "status"),
};

const controllerRevision: KindRules = {
  validate: (object) => {
    const errors = notNegative("revision")(object, "");
    const data = valueAt(object, "data");
    if (data === undefined) return [...errors, missing("data", "data is mandatory")];
    const isObject = typeof data === "object" && !Array.isArray(data);
    return isObject ? errors : [...errors, missing("data", "data must be a valid JSON object")];
  },
  validateUpdate: (object, old) => [...notNegative("revision")(object, ""), ...immutable(object, old, "data")],
};

export const appsRules: Readonly<Record<string, KindRules>> = {
  "apps.v1.ControllerRevision": controllerRevision,
  "apps.v1.DaemonSet": daemonSet,
  "apps.v1.Deployment": deployment,
  "apps.v1.ReplicaSet": replicaSet,
  "apps.v1.StatefulSet": statefulSet,
};
