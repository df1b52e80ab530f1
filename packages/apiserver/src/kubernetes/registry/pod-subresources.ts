import {
  ApiStatusError,
  badRequest,
  conflict,
  type FieldError,
  failure,
  forbidden,
  formatTime,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  type StatusCause,
  selectorMatches,
  textAt,
  textMapAt,
  textsAt,
  unclassified,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import type { Task } from "../../generic/kinds/objects.ts";
import { forbidden as forbiddenField, missing, unsupported } from "../validation/checks.ts";
import { podOnlyErrors, podSpecErrors } from "../validation/pod-checks.ts";

function withCondition(pod: KubernetesObject, condition: JsonObject, now: Date): KubernetesObject {
  const conditions = objectsAt(pod, "status", "conditions");
  const next = { ...condition, lastProbeTime: null, lastTransitionTime: formatTime(now) };
  const isThere = conditions.some(({ type }) => type === condition.type);
  const all = isThere ? conditions.map((each) => (each.type === condition.type ? next : each)) : [...conditions, next];
  return withValueAt(pod, ["status", "conditions"], all) as KubernetesObject;
}

/** @see Kubernetes, BindingREST in pkg/registry/core/pod */
export async function bindPod(task: Pick<Task, "key" | "readBody" | "change">, now: () => Date): Promise<void> {
  const { name } = task.key;
  const binding = await task.readBody();
  if (binding.metadata.name !== name) throw badRequest("name in URL does not match name in Binding object");
  const node = textAt(binding, "target", "name");
  const errors: FieldError[] = [];
  const kind = textAt(binding, "target", "kind");
  if (kind !== "" && kind !== "Node") errors.push(unsupported("target.kind", kind, ["Node", "<empty>"]));
  if (node === "") errors.push(missing("target.name"));
  if (errors.length > 0) throw unclassified(errors.map(({ field }) => field).join());
  const refuse = (why: string): ApiStatusError => conflict({ group: "", resource: "pods/binding" }, name, why);
  await task.change((pod) => {
    const present = textAt(pod, "spec", "nodeName");
    if (pod.metadata.deletionTimestamp !== undefined) {
      throw refuse(`pod ${name} is being deleted, cannot be assigned to a host`);
    }
    if (present !== "") throw refuse(`pod ${name} is already assigned to node "${present}"`);
    if (objectsAt(pod, "spec", "schedulingGates").length > 0) {
      throw refuse(`pod ${name} has non-empty .spec.schedulingGates`);
    }
    const { uid = pod.metadata.uid, resourceVersion = pod.metadata.resourceVersion } = binding.metadata;
    const annotations = { ...pod.metadata.annotations, ...binding.metadata.annotations };
    const labels = { ...pod.metadata.labels, ...binding.metadata.labels };
    const placed = withValueAt(pod, ["spec", "nodeName"], node) as KubernetesObject;
    const metadata = { ...pod.metadata, uid, resourceVersion, annotations, labels };
    return withCondition({ ...placed, metadata }, { type: "PodScheduled", status: "True" }, now());
  });
}

/** Reads and writes PodDisruptionBudgets. */
export interface DisruptionBudgets {
  list(task: Task): Promise<readonly KubernetesObject[]>;
  /** @throws {ApiStatusError} `Conflict` */
  write(task: Task, budget: KubernetesObject): Promise<void>;
}

/** @see Kubernetes, EvictionREST in pkg/registry/core/pod */
export async function evictPod(task: Task, budgets: DisruptionBudgets, now: () => Date): Promise<void> {
  const eviction = await task.readBody();
  if (eviction.metadata.name !== task.key.name) {
    throw badRequest("name in URL does not match name in Eviction object");
  }
  const pod = await task.read();
  const isIdle = ["Succeeded", "Failed", "Pending"].includes(textAt(pod, "status", "phase"));
  if (!isIdle && pod.metadata.deletionTimestamp === undefined) await takeFromBudget(task, pod, budgets, now());
  const reason = {
    type: "DisruptionTarget",
    status: "True",
    reason: "EvictionByEvictionAPI",
    message: "Eviction API: evicting",
  };
  const isDry = task.dryRun || textsAt(eviction, "deleteOptions", "dryRun").includes("All");
  if (!isDry) await task.change((present) => withCondition(present, reason, now()));
  await task.remove({ ...objectAt(eviction, "deleteOptions"), dryRun: isDry });
}

async function takeFromBudget(task: Task, pod: KubernetesObject, budgets: DisruptionBudgets, now: Date): Promise<void> {
  const { name = "", labels = {} } = pod.metadata;
  const [budget, ...others] = (await budgets.list(task)).filter(({ spec }) => {
    const selector = valueAt(spec, "selector");
    return selector !== undefined && selectorMatches(objectAt(selector), labels);
  });
  if (budget === undefined) return;
  if (others.length > 0) {
    throw unclassified(
      "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
    );
  }
  const status = objectAt(budget, "status");
  const [healthy, wanted] = [numberAt(status, "currentHealthy") ?? 0, numberAt(status, "desiredHealthy") ?? 0];
  const isReady = objectsAt(pod, "status", "conditions").some(
    (each) => each.type === "Ready" && each.status === "True",
  );
  const mayGoSick = textAt(budget, "spec", "unhealthyPodEvictionPolicy") === "AlwaysAllow";
  if (!isReady && (mayGoSick || (healthy >= wanted && wanted > 0))) return;
  const own = `The disruption budget ${budget.metadata.name}`;
  if ((numberAt(status, "observedGeneration") ?? 0) < (budget.metadata.generation ?? 0)) {
    throw tooMany(`${own} is still being processed by the server.`, 10);
  }
  const allowed = numberAt(status, "disruptionsAllowed") ?? 0;
  if (allowed < 0) {
    const resource = { group: "policy", resource: "poddisruptionbudget" };
    throw forbidden(resource, budget.metadata.name ?? "", "pdb disruptions allowed is negative");
  }
  if (allowed === 0) {
    const isShort = healthy <= wanted;
    const why = isShort
      ? `needs ${wanted} healthy pods and has ${healthy} currently`
      : "does not allow evicting pods currently";
    throw tooMany(`${own} ${why}`, 0);
  }
  if (task.dryRun) return;
  const disruptedPods = { ...textMapAt(status, "disruptedPods"), [name]: formatTime(now) };
  await budgets.write(task, { ...budget, status: { ...status, disruptionsAllowed: allowed - 1, disruptedPods } });
}

function tooMany(message: string, retryAfterSeconds: number): ApiStatusError {
  const cause: StatusCause = { reason: "DisruptionBudget", message };
  const details = { causes: [cause], ...(retryAfterSeconds === 0 ? {} : { retryAfterSeconds }) };
  const text = "Cannot evict pod as it would violate the pod's disruption budget.";
  return new ApiStatusError(failure("TooManyRequests", text, details));
}

/** @param kind `PodExecOptions` and the like */
export function readConnectionOptions(kind: string): (query: URLSearchParams) => KubernetesObject {
  return (query) => {
    const flags = ["stdin", "stdout", "stderr", "tty"].filter((name) => ["true", "1"].includes(query.get(name) ?? ""));
    const container = query.get("container") ?? "";
    const [command, ports] = [query.getAll("command"), query.getAll("ports").map(Number)];
    return {
      kind,
      apiVersion: "v1",
      ...Object.fromEntries(flags.map((name) => [name, true])),
      ...(container === "" ? {} : { container }),
      ...(command.length === 0 ? {} : { command }),
      ...(ports.length === 0 ? {} : { ports }),
    } as unknown as KubernetesObject; // without metadata: it is never stored
  };
}

/**
 * Handles logs, `exec`, `attach` and port forwarding. These need a kubelet, so most requests are rejected.
 *
 * @returns an empty log for an unscheduled pod
 * @see Kubernetes, LogLocation and streamLocation in pkg/registry/core/pod
 */
export async function askNode(task: Task, what: "log" | "exec" | "attach" | "portforward"): Promise<string> {
  const pod = await task.read();
  const { name } = task.key;
  if (what !== "portforward") checkContainer(pod, task.query.get("container") ?? "");
  if (textAt(pod, "spec", "nodeName") !== "") {
    throw badRequest(`pod ${name} is simulated: this server has no node that runs containers`);
  }
  if (what === "log") return "";
  throw badRequest(`pod ${name} does not have a host assigned`);
}

function checkContainer(pod: KubernetesObject, container: string): void {
  const { name } = pod.metadata;
  const names = ["initContainers", "containers", "ephemeralContainers"].flatMap((list) =>
    objectsAt(pod, "spec", list).map((each) => textAt(each, "name")),
  );
  if (container === "" && names.length > 1) {
    throw badRequest(`a container name must be specified for pod ${name}, choose one of: [${names.join(" ")}]`);
  }
  if (container !== "" && !names.includes(container)) {
    throw badRequest(`container ${container} is not valid for pod ${name}`);
  }
}

/** Takes the ephemeral containers from `pod` and everything else from `old`. */
export function onlyDebuggers(pod: KubernetesObject, old: KubernetesObject): KubernetesObject {
  const spec = withValueAt(objectAt(old, "spec"), ["ephemeralContainers"], valueAt(pod, "spec", "ephemeralContainers"));
  return { ...pod, spec, status: old.status };
}

/** Takes the resources from `pod` and everything else from `old`. */
export function onlyResources(pod: KubernetesObject, old: KubernetesObject): KubernetesObject {
  let spec = objectAt(old, "spec");
  for (const list of ["containers", "initContainers"]) {
    const [containers, before] = [objectsAt(pod, "spec", list), objectsAt(spec, list)];
    if (containers.length !== before.length) return pod;
    if (before.length === 0) continue;
    const sized = before.map((container) => {
      const given = containers.find(({ name }) => name === container.name);
      return given === undefined
        ? container
        : { ...container, resources: given.resources, resizePolicy: given.resizePolicy };
    });
    spec = withValueAt(spec, [list], sized as JsonObject[]);
  }
  spec = withValueAt(spec, ["resources"], valueAt(pod, "spec", "resources"));
  return { ...pod, spec, status: old.status };
}

/** @see Kubernetes, ValidatePodResize in pkg/apis/core/validation */
export function resizeErrors(
  pod: KubernetesObject,
  old: KubernetesObject,
  quality: (spec: JsonObject) => string,
): FieldError[] {
  const spec = objectAt(pod, "spec");
  const errors = [...podSpecErrors(spec, "spec", { isPod: true }), ...podOnlyErrors(spec)];
  if (quality(spec) !== quality(objectAt(old, "spec"))) {
    errors.push({
      type: "FieldValueInvalid",
      field: "spec",
      value: textAt(pod, "status", "qosClass"),
      detail: "Pod QOS Class may not change as a result of resizing",
    });
  }
  const without = (of: JsonObject): JsonObject => {
    let next = of;
    for (const list of ["containers", "initContainers"]) {
      const sized = objectsAt(of, list).map(({ resources: _, ...container }) => container);
      if (sized.length > 0) next = withValueAt(next, [list], sized as JsonObject[]);
    }
    return withValueAt(next, ["resources"], undefined);
  };
  const isSame = jsonEquals(without(spec), without(objectAt(old, "spec")));
  return isSame ? errors : [...errors, forbiddenField("spec", "only cpu and memory resources are mutable")];
}
