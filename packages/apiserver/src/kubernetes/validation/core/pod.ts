import {
  type FieldError,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { goObject } from "../../../generic/go/internal-object.ts";
import { semanticEquals } from "../../../generic/go/semantic-equals.ts";
import { unifiedDiff } from "../../../generic/go/unified-diff.ts";
import { append, between, forbidden, invalidValue, missing } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import { withLabelKeysMerged } from "./match-label-keys.ts";
import { toleration } from "./pod-scheduling.ts";
import { podOnlyErrors, podSpecErrors } from "./pod-spec.ts";
import { podWarnings } from "./pod-warnings.ts";
import { quantityOf } from "./resource-requirements.ts";

/** The quality of service class of a pod. */
export function qualityOfService(spec: JsonObject): string {
  const containers = [...objectsAt(spec, "containers"), ...objectsAt(spec, "initContainers")];
  const hasOwn = Object.keys(objectAt(spec, "resources")).length > 0;
  const asked = hasOwn
    ? [objectAt(spec, "resources")]
    : containers.map((container) => objectAt(container, "resources"));
  const amounts = (resources: JsonObject, kind: string): string[] =>
    ["cpu", "memory"].filter((name) => quantityOf(valueAt(resources, kind, name)).unscaled > 0n);
  if (asked.every((resources) => amounts(resources, "limits").length + amounts(resources, "requests").length === 0)) {
    return "BestEffort";
  }
  const isGuaranteed = asked.every(
    (resources) =>
      amounts(resources, "limits").length === 2 &&
      ["cpu", "memory"].every((name) => {
        const request = valueAt(resources, "requests", name);
        return request === undefined || request === valueAt(resources, "limits", name);
      }),
  );
  return isGuaranteed ? "Guaranteed" : "Burstable";
}

const lost = ["not-ready", "unreachable"].map((name) => `node.kubernetes.io/${name}`);

/** Adds the default tolerations: a pod stays on a lost node for five minutes. */
export function withTolerations(spec: JsonObject): JsonObject {
  const given = objectsAt(spec, "tolerations");
  const covers = (key: string): boolean =>
    given.some(
      (each) =>
        (each.key === key || textAt(each, "key") === "") &&
        (each.effect === "NoExecute" || textAt(each, "effect") === ""),
    );
  const added = lost
    .filter((key) => !covers(key))
    .map((key) => ({ key, operator: "Exists", effect: "NoExecute", tolerationSeconds: 300 }));
  return added.length === 0 ? spec : { ...spec, tolerations: [...given, ...added] };
}

function newPod(pod: KubernetesObject): KubernetesObject {
  const spec = objectAt(pod, "spec");
  const account = textAt(spec, "serviceAccountName") || textAt(spec, "serviceAccount");
  const isGated = hasGates(spec);
  const gated = {
    type: "PodScheduled",
    status: "False",
    lastTransitionTime: pod.metadata.creationTimestamp ?? null,
    reason: "SchedulingGated",
    message: "Scheduling is blocked due to non-empty scheduling gates",
  };
  return {
    ...pod,
    spec: withTolerations({
      priority: 0,
      preemptionPolicy: "PreemptLowerPriority",
      ...withLabelKeysMerged(spec, pod.metadata.labels ?? {}),
      ...(account === "" ? {} : { serviceAccountName: account, serviceAccount: account }),
    }),
    status: { phase: "Pending", qosClass: qualityOfService(spec), ...(isGated ? { conditions: [gated] } : {}) },
  } as KubernetesObject;
}

/** A negative grace period means one second. */
function withValidGrace(pod: KubernetesObject): KubernetesObject {
  const path = ["spec", "terminationGracePeriodSeconds"];
  return (numberAt(pod, ...path) ?? 0) < 0 ? (withValueAt(pod, path, 1) as KubernetesObject) : pod;
}

function newPodErrors(pod: KubernetesObject): FieldError[] {
  const spec = objectAt(pod, "spec");
  const hasEphemeral = objectsAt(spec, "ephemeralContainers").length > 0;
  const isEarly = textAt(spec, "nodeName") !== "" && hasGates(spec);
  return [
    ...podSpecErrors(spec, "spec", { isPod: true }),
    ...podOnlyErrors(spec),
    ...(hasEphemeral ? [forbidden("spec.ephemeralContainers", "cannot be set on create")] : []),
    ...(isEarly ? [forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared")] : []),
  ];
}

const changeable =
  "`spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions " +
  "to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

function deadlineErrors(spec: JsonObject, old: JsonObject): FieldError[] {
  const [deadline, before] = [numberAt(spec, "activeDeadlineSeconds"), numberAt(old, "activeDeadlineSeconds")];
  const field = "spec.activeDeadlineSeconds";
  if (deadline === undefined) {
    return before === undefined
      ? []
      : [invalidValue(field, null, "must not update from a positive integer to nil value")];
  }
  const range = between("activeDeadlineSeconds", 0, 2 ** 31 - 1)(spec, "spec");
  if (range.length > 0) return [...range];
  const isLonger = before !== undefined && before < deadline;
  return isLonger ? [invalidValue(field, deadline, "must be less than or equal to previous value")] : [];
}

function tolerationErrors(spec: JsonObject, old: JsonObject): FieldError[] {
  const withoutTime = ({ tolerationSeconds: _, ...rest }: JsonObject): JsonObject => rest;
  const now = objectsAt(spec, "tolerations");
  const keeps = objectsAt(old, "tolerations").every((each) =>
    now.some((other) => jsonEquals(withoutTime(each), withoutTime(other))),
  );
  if (!keeps)
    return [forbidden("spec.tolerations", "existing toleration can not be modified except its tolerationSeconds")];
  return now.flatMap((each, index) => toleration(each, `spec.tolerations[${index}]`));
}

function gateErrors(spec: JsonObject, old: JsonObject): FieldError[] {
  const known = new Set(objectsAt(old, "schedulingGates").map((gate) => gate.name));
  const lastIndexes = new Map(objectsAt(spec, "schedulingGates").map((gate, index) => [textAt(gate, "name"), index]));
  return [...lastIndexes].flatMap(([name, index]) => {
    const detail = `only deletion is allowed, but found new scheduling gate '${name}'`;
    return known.has(name) ? [] : [forbidden(`spec.schedulingGates[${index}].name`, detail)];
  });
}

const hasGates = (spec: JsonObject): boolean => objectsAt(spec, "schedulingGates").length > 0;

function nodeSelectorChangeErrors(spec: JsonObject, old: JsonObject): FieldError[] {
  const selector = valueAt(spec, "nodeSelector") ?? null;
  const isKept = Object.entries(objectAt(old, "nodeSelector")).every(
    ([key, value]) => valueAt(selector, key) === value,
  );
  const detail = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
  return isKept ? [] : [invalidValue("spec.nodeSelector", selector, detail)];
}

/** Whether `term` only appends requirements. An empty term matches no node, so it must stay empty. */
function narrows(term: JsonObject, old: JsonObject | undefined): boolean {
  const lists = ["matchExpressions", "matchFields"].map((name) => ({
    now: objectsAt(term, name),
    before: objectsAt(old, name),
  }));
  const wasEmpty = lists.every(({ before }) => before.length === 0);
  return lists.every(({ now, before }) => jsonEquals(wasEmpty ? now : now.slice(0, before.length), before));
}

function nodeAffinityChangeErrors(spec: JsonObject, old: JsonObject): FieldError[] {
  const path = ["affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms"];
  const [terms, before] = [objectsAt(spec, ...path), objectsAt(old, ...path)];
  if (before.length === 0) return [];
  const field = `spec.${path.join(".")}`;
  const shown = (term: JsonObject): JsonObject => goObject(term, "core.NodeSelectorTerm");
  if (terms.length !== before.length) {
    const detail = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
    return [invalidValue(field, terms.length === 0 ? null : terms.map(shown), detail)];
  }
  const detail = "only additions are allowed (no mutations or deletions)";
  return terms.flatMap((term, index) =>
    narrows(term, before[index]) ? [] : [invalidValue(`${field}[${index}]`, shown(term), detail)],
  );
}

/** While a pod has scheduling gates, its node selector and node affinity may be narrowed. */
function withOldPlacement(spec: JsonObject, old: JsonObject): JsonObject {
  const affinity = withValueAt(objectAt(spec, "affinity"), ["nodeAffinity"], valueAt(old, "affinity", "nodeAffinity"));
  const next = withValueAt(spec, ["nodeSelector"], old.nodeSelector);
  return withValueAt(next, ["affinity"], jsonEquals(affinity, objectAt(old, "affinity")) ? old.affinity : affinity);
}

/** The new spec with the old values of all fields that may change. */
function withOldParts(spec: JsonObject, old: JsonObject): JsonObject {
  let next = spec;
  for (const list of ["containers", "initContainers"]) {
    const before = objectsAt(old, list);
    if (before.length === 0) continue;
    const containers = objectsAt(spec, list).map((container, index) => ({
      ...container,
      image: before[index]?.image ?? "",
    }));
    next = { ...next, [list]: containers };
  }
  for (const name of ["activeDeadlineSeconds", "tolerations", "schedulingGates"])
    next = withValueAt(next, [name], valueAt(old, name));
  return hasGates(old) ? withOldPlacement(next, old) : next;
}

function podChangeErrors(pod: KubernetesObject, oldPod: KubernetesObject): FieldError[] {
  const [spec, old] = [objectAt(pod, "spec"), objectAt(oldPod, "spec")];
  let errors = [...podSpecErrors(spec, "spec", { isPod: true }), ...podOnlyErrors(spec)];
  for (const list of ["containers", "initContainers"]) {
    const containers = objectsAt(spec, list);
    if (containers.length !== objectsAt(old, list).length) {
      return [...errors, forbidden(`spec.${list}`, "pod updates may not add or remove containers")];
    }
    for (const [index, container] of containers.entries()) {
      if (textAt(container, "image") === "") errors.push(missing(`spec.${list}[${index}].image`));
    }
  }
  const deadline = deadlineErrors(spec, old);
  if (deadline.length > 0) return [...errors, ...deadline];
  append(errors, tolerationErrors(spec, old), gateErrors(spec, old));
  if (hasGates(old)) errors = errors.concat(nodeSelectorChangeErrors(spec, old), nodeAffinityChangeErrors(spec, old));
  const rest = withOldParts(spec, old);
  if (semanticEquals(rest, old, "core.v1.PodSpec")) return errors;
  const diff = unifiedDiff(goObject(old, "core.PodSpec"), goObject(rest, "core.PodSpec"));
  return [...errors, forbidden("spec", `pod updates may not change fields other than ${changeable}\n${diff}`)];
}

/** Validates an `/ephemeralcontainers` update: containers can be added, but not changed or removed. */
export function ephemeralContainerErrors(pod: KubernetesObject, oldPod: KubernetesObject): FieldError[] {
  const spec = objectAt(pod, "spec");
  const field = "spec.ephemeralContainers";
  const now = new Map(
    objectsAt(spec, "ephemeralContainers").map((container) => [textAt(container, "name"), container]),
  );
  const changes = objectsAt(oldPod, "spec", "ephemeralContainers").flatMap((old) => {
    const name = textAt(old, "name");
    const container = now.get(name);
    if (container === undefined)
      return [forbidden(field, `existing ephemeral containers "${name}" may not be removed\n`)];
    if (jsonEquals(container, old)) return [];
    const type = "core.EphemeralContainer";
    const diff = unifiedDiff(goObject(old, type), goObject(container, type));
    return [forbidden(field, `existing ephemeral containers "${name}" may not be changed\n${diff}`)];
  });
  return [...podSpecErrors(spec, "spec", { isPod: true }), ...podOnlyErrors(spec), ...changes];
}

/**
 * Returns a pod's deletion grace period in seconds: 0 if it is unscheduled or has terminated.
 *
 * @see Kubernetes, CheckGracefulDelete in pkg/registry/core/pod
 */
function podGrace(pod: KubernetesObject, asked: number | undefined): number {
  const isRunning =
    textAt(pod, "spec", "nodeName") !== "" && !["Failed", "Succeeded"].includes(textAt(pod, "status", "phase"));
  const seconds = asked ?? numberAt(pod, "spec", "terminationGracePeriodSeconds") ?? 0;
  if (!isRunning) return 0;
  return seconds < 0 ? 1 : seconds;
}

export const podRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Pod": {
    graceOf: podGrace,
    prepareForCreate: (pod) => newPod(withValidGrace(pod)),
    prepareForUpdate: withValidGrace,
    validate: newPodErrors,
    validateUpdate: podChangeErrors,
    // Warn only on create, because pod updates usually come from controllers.
    warnings: (pod, old) => (old === undefined ? podWarnings(pod) : []),
  },
};
