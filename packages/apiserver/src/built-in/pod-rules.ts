import { type FieldError, type JsonObject, jsonEquals, type KubernetesObject } from "@slipway/objects";
import { goObject } from "../go/internal-object.ts";
import { unifiedDiff } from "../go/unified-diff.ts";
import { forbidden, missing, refused } from "./checks.ts";
import { numberAt, objectAt, objectsAt, textAt, valueAt, withValueAt } from "./fields.ts";
import type { KindRules } from "./kind-rules.ts";
import { withLabelKeysMerged } from "./label-keys.ts";
import { podOnlyErrors, podSpecErrors } from "./pod-checks.ts";
import { podWarnings } from "./pod-warnings.ts";
import { quantityOf } from "./resource-checks.ts";
import { toleration } from "./selector-checks.ts";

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
  const grace = numberAt(spec, "terminationGracePeriodSeconds") ?? 30;
  const isGated = objectsAt(spec, "schedulingGates").length > 0;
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
      terminationGracePeriodSeconds: grace < 0 ? 1 : grace,
    }),
    status: { phase: "Pending", qosClass: qualityOfService(spec), ...(isGated ? { conditions: [gated] } : {}) },
  } as KubernetesObject;
}

function newPodErrors(pod: KubernetesObject): FieldError[] {
  const spec = objectAt(pod, "spec");
  const hasEphemeral = objectsAt(spec, "ephemeralContainers").length > 0;
  const isEarly = textAt(spec, "nodeName") !== "" && objectsAt(spec, "schedulingGates").length > 0;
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
    return before === undefined ? [] : [refused(field, null, "must not update from a positive integer to nil value")];
  }
  const isLonger = before !== undefined && before < deadline;
  return isLonger ? [refused(field, deadline, "must be less than or equal to previous value")] : [];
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
  return objectsAt(spec, "schedulingGates").flatMap((gate, index) => {
    const detail = `only deletion is allowed, but found new scheduling gate '${textAt(gate, "name")}'`;
    return known.has(gate.name) ? [] : [forbidden(`spec.schedulingGates[${index}].name`, detail)];
  });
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
  // The node selector may change while the pod has scheduling gates.
  if (objectsAt(old, "schedulingGates").length > 0)
    next = withValueAt(next, ["nodeSelector"], valueAt(old, "nodeSelector"));
  return next;
}

function podChangeErrors(pod: KubernetesObject, oldPod: KubernetesObject): FieldError[] {
  const [spec, old] = [objectAt(pod, "spec"), objectAt(oldPod, "spec")];
  const errors = [...podSpecErrors(spec, "spec", { isPod: true }), ...podOnlyErrors(spec)];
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
  errors.push(...tolerationErrors(spec, old), ...gateErrors(spec, old));
  const rest = withOldParts(spec, old);
  if (jsonEquals(rest, old)) return errors;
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
export function podGrace(pod: KubernetesObject, asked: number | undefined): number {
  const isRunning =
    textAt(pod, "spec", "nodeName") !== "" && !["Failed", "Succeeded"].includes(textAt(pod, "status", "phase"));
  const seconds = asked ?? numberAt(pod, "spec", "terminationGracePeriodSeconds") ?? 0;
  if (!isRunning) return 0;
  return seconds < 0 ? 1 : seconds;
}

export const podRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Pod": {
    create: newPod,
    check: newPodErrors,
    checkUpdate: podChangeErrors,
    // Warn only on create, because pod updates usually come from controllers.
    warnings: (pod, old) => (old === undefined ? podWarnings(pod) : []),
  },
};
