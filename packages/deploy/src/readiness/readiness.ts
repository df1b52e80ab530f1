import {
  type Condition,
  findCondition,
  formatGroupKind,
  type GroupKind,
  getMember,
  groupOf,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  memberAt,
} from "@slipway/objects";

/**
 * Whether an object does what its spec asks for. `failed` is final: waiting longer changes nothing.
 * A crash loop or an image that cannot be pulled is `waiting`, because it may still recover.
 */
export type ReadinessState = "ready" | "waiting" | "failed" | "terminating";

export interface Readiness {
  readonly state: ReadinessState;
  /** For people: `Ready: 2/3`. */
  readonly message: string;
}

/** Decides the readiness of a kind in place of the built-in rules. */
export type ReadinessRule = (object: KubernetesObject) => Readiness;

/** Rules by group and kind, written like `Certificate.cert-manager.io` or `Service`. */
export type ReadinessRules = ReadonlyMap<string, ReadinessRule>;

export interface ReadinessContext {
  /** Asked before the rules for kinds and conditions. @default none */
  readonly rule?: ReadinessRule | undefined;
  /**
   * Whether a claim waits for its first consumer (its class binds late), and no pod uses it.
   * @default false
   */
  readonly awaitsConsumer?: boolean | undefined;
  /**
   * Whether the custom kind's schema has conditions. If so, an object without any is not yet reconciled. @default false
   */
  readonly reportsConditions?: boolean | undefined;
}

/**
 * The state of a live object by the rules of its kind, otherwise by its conditions `Reconciling`, `Stalled` and `Ready`.
 * The rules are those of kstatus, corrected where it reports objects as ready that are not.
 * @see sigs.k8s.io/cli-utils, pkg/kstatus
 */
export function readinessOf(object: KubernetesObject, context: ReadinessContext = {}): Readiness {
  const view = new StatusView(object, context);
  return (
    generalRules(view) ??
    context.rule?.(object) ??
    progressRules(view) ??
    kindRules.get(view.groupKind)?.(view) ??
    conditionRules(view)
  );
}

function ready(message: string): Readiness {
  return { state: "ready", message };
}

function waiting(message: string): Readiness {
  return { state: "waiting", message };
}

function failed(message: string): Readiness {
  return { state: "failed", message };
}

type Rule = (view: StatusView) => Readiness | undefined;

/** An object as the rules see it: missing numbers are 0, missing texts are empty. */
class StatusView {
  readonly object: KubernetesObject;
  readonly context: ReadinessContext;
  /** `apps/Deployment`, or `/Pod` in the core group. */
  readonly groupKind: string;
  readonly conditions: readonly Condition[];
  readonly #spec: JsonObject;
  readonly #status: JsonObject;

  constructor(object: KubernetesObject, context: ReadinessContext) {
    this.object = object;
    this.context = context;
    this.groupKind = `${groupOf(object.apiVersion)}/${object.kind}`;
    this.#spec = objectMember(object, "spec");
    this.#status = objectMember(object, "status");
    const generation = object.metadata.generation ?? 0;
    this.conditions = list(getMember(this.#status, "conditions"))
      .filter(isCondition)
      // A condition about an older generation says nothing about the present spec.
      .filter(({ observedGeneration }) => observedGeneration === undefined || observedGeneration >= generation);
  }

  spec(...path: string[]): JsonValue | undefined {
    return memberAt(this.#spec, ...path);
  }

  status(...path: string[]): JsonValue | undefined {
    return memberAt(this.#status, ...path);
  }

  count(name: string): number {
    const value = getMember(this.#status, name);
    return typeof value === "number" ? value : 0;
  }

  text(name: string): string {
    const value = getMember(this.#status, name);
    return typeof value === "string" ? value : "";
  }

  /** `spec.replicas`, 1 unless set. */
  get want(): number {
    const value = this.spec("replicas");
    return typeof value === "number" ? value : 1;
  }

  is(type: string, status = "True"): Condition | undefined {
    const condition = findCondition(this.conditions, type);
    return condition?.status === status ? condition : undefined;
  }
}

function isCondition(value: JsonValue): value is Condition {
  return isJsonObject(value) && typeof value.type === "string" && typeof value.status === "string";
}

function list(value: JsonValue | undefined): readonly JsonValue[] {
  return isJsonArray(value) ? value : [];
}

function objectMember(object: JsonObject, name: string): JsonObject {
  const value = getMember(object, name);
  return isJsonObject(value) ? value : {};
}

/** What holds for every kind. */
const generalRules: Rule = (view) => {
  const { metadata, kind } = view.object;
  // The outcome of a Job still counts while its time to live removes it.
  const hasEnded = view.groupKind === "batch/Job" && (view.is("Complete") ?? view.is("Failed")) !== undefined;
  if (metadata.deletionTimestamp !== undefined && !hasEnded) {
    return { state: "terminating", message: "Resource scheduled for deletion" };
  }
  const observed = Number(view.status("observedGeneration") ?? Number.NaN);
  if (Number.isInteger(observed) && metadata.generation !== undefined && observed !== metadata.generation) {
    return waiting(`${kind} generation is ${metadata.generation}, but latest observed generation is ${observed}`);
  }
  return undefined;
};

const progressRules: Rule = (view) => {
  for (const { type, status, message = "" } of view.conditions) {
    if (status !== "True") continue;
    if (type === "Reconciling") return waiting(message);
    if (type === "Stalled") return failed(message);
  }
  return undefined;
};

/** For kinds without rules of their own. */
function conditionRules(view: StatusView): Readiness {
  const condition = findCondition(view.conditions, "Ready");
  if (condition?.status === "True") return ready("Resource is Ready");
  if (condition !== undefined) return waiting(condition.message ?? condition.reason ?? "not Ready");
  const reported = list(view.status("conditions")).filter(isCondition);
  if (findCondition(reported, "Ready") !== undefined) return waiting("Ready is about an older generation");
  if (reported.length === 0 && view.context.reportsConditions === true) return waiting("reports nothing yet");
  return ready("Resource is current");
}

const always =
  (message: string): Rule =>
  () =>
    ready(message);

/** The first count that falls short of `want` (or of another count), as `Ready: 2/3`. */
function shortfall(checks: readonly (readonly [label: string, have: number, want: number])[]): Readiness | undefined {
  const short = checks.find(([, have, want]) => want > have);
  return short === undefined ? undefined : waiting(`${short[0]}: ${short[1]}/${short[2]}`);
}

function surplus(view: StatusView): Readiness | undefined {
  const extra = view.count("replicas") - view.want;
  return extra > 0 ? waiting(`Pending termination: ${extra}`) : undefined;
}

const deployment: Rule = (view) => {
  const { want } = view;
  const progressing = findCondition(view.conditions, "Progressing");
  if (progressing?.reason === "ProgressDeadlineExceeded") return failed("Progress deadline exceeded");
  if (view.spec("paused") === true) return ready("paused");
  const [replicas, updated, available] = ["replicas", "updatedReplicas", "availableReplicas"].map((name) =>
    view.count(name),
  ) as [number, number, number];
  const short =
    shortfall([
      ["Replicas", replicas, want],
      ["Updated", updated, want],
    ]) ??
    surplus(view) ??
    shortfall([
      ["Available", available, updated],
      ["Ready", view.count("readyReplicas"), want],
    ]);
  if (short !== undefined) return short;
  const deadline = view.spec("progressDeadlineSeconds");
  const hasDeadline = typeof deadline === "number" && deadline !== 2_147_483_647;
  if (hasDeadline && !(progressing?.status === "True" && progressing.reason === "NewReplicaSetAvailable")) {
    return waiting("ReplicaSet not Available");
  }
  if (view.is("Available") === undefined) return waiting("Deployment not Available");
  return ready(`Deployment is available. Replicas: ${replicas}`);
};

const replicaSet: Rule = (view) => {
  if (view.is("ReplicaFailure") !== undefined) return waiting("Replica Failure condition. Check Pods");
  return (
    shortfall([
      ["Labelled", view.count("fullyLabeledReplicas"), view.want],
      ["Available", view.count("availableReplicas"), view.want],
      ["Ready", view.count("readyReplicas"), view.want],
    ]) ??
    surplus(view) ??
    ready(`ReplicaSet is available. Replicas: ${view.count("replicas")}`)
  );
};

const statefulSet: Rule = (view) => {
  const { want } = view;
  const short =
    shortfall([
      ["Replicas", view.count("replicas"), want],
      ["Ready", view.count("readyReplicas"), want],
      ["Available", view.count("availableReplicas"), view.spec("minReadySeconds") ? want : 0],
    ]) ?? surplus(view);
  if (short !== undefined) return short;
  // Its pods are only updated when someone deletes them.
  if (view.spec("updateStrategy", "type") === "OnDelete")
    return ready("StatefulSet is using the ondelete update strategy");
  const partition = view.spec("updateStrategy", "rollingUpdate", "partition");
  const updated = view.count("updatedReplicas");
  if (typeof partition === "number") {
    const left = want - partition;
    return updated < left
      ? waiting(`updated: ${updated}/${left}`)
      : ready(`Partition rollout complete. updated: ${updated}`);
  }
  const current = view.count("currentReplicas");
  if (want > current) return waiting(`current: ${current}/${want}`);
  if (view.text("currentRevision") !== view.text("updateRevision")) {
    return waiting("Waiting for updated revision to match current");
  }
  return ready(`All replicas scheduled as expected. Replicas: ${view.count("replicas")}`);
};

const daemonSet: Rule = (view) => {
  if (view.object.metadata.generation === undefined) return waiting("DaemonSet metadata.generation not found");
  if (view.status("observedGeneration") === undefined) return waiting("DaemonSet status.observedGeneration not found");
  const desired = view.status("desiredNumberScheduled");
  if (typeof desired !== "number") return waiting("Missing .status.desiredNumberScheduled");
  return (
    shortfall([
      ["Current", view.count("currentNumberScheduled"), desired],
      [
        "Updated",
        view.count("updatedNumberScheduled"),
        view.spec("updateStrategy", "type") === "OnDelete" ? 0 : desired,
      ],
      ["Available", view.count("numberAvailable"), desired],
      ["Ready", view.count("numberReady"), desired],
    ]) ?? ready(`All replicas scheduled as expected. Replicas: ${desired}`)
  );
};

const pod: Rule = (view) => {
  const phase = view.text("phase");
  switch (phase) {
    case "Succeeded":
      return ready("Pod has completed successfully");
    case "Failed":
      return failed("Pod has completed, but not successfully");
    case "Running": {
      if (view.is("Ready") !== undefined) return ready("Pod is Ready");
      const crashing = list(view.status("containerStatuses")).filter(
        (status) => isJsonObject(status) && memberAt(status, "state", "waiting", "reason") === "CrashLoopBackOff",
      );
      if (crashing.length === 0) return waiting("Pod is running but is not Ready");
      const names = crashing.map((status) => (isJsonObject(status) ? getMember(status, "name") : ""));
      return waiting(`Containers in CrashLoop state: ${names.join(",")}`);
    }
    case "Pending": {
      const isUnschedulable = view.is("PodScheduled", "False")?.reason === "Unschedulable";
      return waiting(isUnschedulable ? "Pod could not be scheduled" : "Pod is in the Pending phase");
    }
    default:
      return waiting("Pod phase not available");
  }
};

const job: Rule = (view) => {
  const completions = view.spec("completions") ?? view.spec("parallelism") ?? 1;
  if (view.is("Complete") !== undefined) {
    return ready(`Job Completed. succeeded: ${view.count("succeeded")}/${completions}`);
  }
  if (view.is("Failed") !== undefined) return failed(`Job Failed. failed: ${view.count("failed")}/${completions}`);
  if (view.is("Suspended") !== undefined && view.spec("suspend") === true) return ready("Job is suspended");
  if (view.status("startTime") === undefined) return waiting("Job not started");
  const [succeeded, active, failures] = ["succeeded", "active", "failed"].map((name) => view.count(name));
  return waiting(`Job in progress. success:${succeeded}, active: ${active}, failed: ${failures}`);
};

/** Both conditions have to hold: a definition whose names are refused later stays Established. */
const customResourceDefinition: Rule = (view) => {
  const names = findCondition(view.conditions, "NamesAccepted");
  if (names?.status === "False") return failed(names.message ?? "names are not accepted");
  const established = findCondition(view.conditions, "Established");
  if (established?.status === "False" && established.reason !== "Installing") {
    return failed(established.message ?? "not established");
  }
  return names?.status === "True" && established?.status === "True"
    ? ready("CRD is established")
    : waiting("Install in progress");
};

const service: Rule = (view) => {
  if (view.spec("type") !== "LoadBalancer") return ready("Service is ready");
  if ((view.spec("clusterIP") ?? "") === "") return waiting("ClusterIP not set. Service type: LoadBalancer");
  const hasAddress =
    list(view.status("loadBalancer", "ingress")).length > 0 || list(view.spec("externalIPs")).length > 0;
  return hasAddress ? ready("Service is ready") : waiting("the load balancer has no address yet");
};

const persistentVolumeClaim: Rule = (view) => {
  const phase = view.text("phase");
  if (phase === "Bound") return ready("PVC is Bound");
  if (phase === "Lost") return failed("the volume of the claim is lost");
  if (view.context.awaitsConsumer === true) return ready("PVC binds when a pod uses it");
  return waiting(`PVC is not Bound. phase: ${phase === "" ? "unknown" : phase}`);
};

const apiService: Rule = (view) => {
  const available = findCondition(view.conditions, "Available");
  if (available?.status === "True") return ready("APIService is available");
  // `slipway dev` reports this once the Service exists, which is as far as an APIService can get there.
  if (available?.reason === "AggregationNotSupported") return ready(`its Service exists, but ${available.message}`);
  return waiting([available?.reason, available?.message].filter(Boolean).join(": ") || "APIService not available yet");
};

/** Problems that an autoscaler reports, some of them normal while pods start. */
const autoscalerProblems: ReadonlySet<string> = new Set([
  "FailedGetScale",
  "FailedUpdateScale",
  "FailedGetResourceMetric",
  "InvalidSelector",
]);

const horizontalPodAutoscaler: Rule = (view) => {
  const problem = view.conditions.find(({ reason = "" }) => autoscalerProblems.has(reason));
  return ready(problem === undefined ? "HorizontalPodAutoscaler is ready" : `${problem.reason}: ${problem.message}`);
};

function describeCondition({ type, status, reason, message }: Condition): string {
  return [`${type}=${status}`, reason, message].filter(Boolean).join(": ");
}

/** Its controller may still succeed, for example once a certificate exists, so a refusal is not final. */
const gateway: Rule = (view) => {
  const problem = view.is("Accepted", "False") ?? view.is("Programmed", "False") ?? view.is("Programmed", "Unknown");
  if (problem !== undefined) return waiting(describeCondition(problem));
  if (view.is("Programmed") !== undefined) return ready("Gateway is programmed");
  const reported = list(view.status("conditions")).filter(isCondition);
  return findCondition(reported, "Programmed") === undefined
    ? undefined
    : waiting("Programmed is about an older generation");
};

/** A class, or a route with conditions for each parent. A route that no controller has picked up is not waited for. */
const gatewayPart: Rule = (view) => {
  const ofParents = list(view.status("parents")).flatMap((parent) =>
    list(memberAt(parent, "conditions")).filter(isCondition),
  );
  const problem = [...view.conditions, ...ofParents].find(
    ({ type, status }) => status === "False" && (type === "Accepted" || type === "ResolvedRefs"),
  );
  return problem === undefined ? ready("Resource is current") : waiting(describeCondition(problem));
};

/** Rules by group and kind; versions do not count. */
const kindRules: ReadonlyMap<string, Rule> = new Map<string, Rule>([
  ["/ConfigMap", always("Resource is always ready")],
  ["/Secret", always("Resource is always ready")],
  ["/PersistentVolumeClaim", persistentVolumeClaim],
  ["/Pod", pod],
  ["/ReplicationController", replicaSet],
  ["/Service", service],
  ["apiextensions.k8s.io/CustomResourceDefinition", customResourceDefinition],
  ["apiregistration.k8s.io/APIService", apiService],
  ["apps/DaemonSet", daemonSet],
  ["apps/Deployment", deployment],
  ["apps/ReplicaSet", replicaSet],
  ["apps/StatefulSet", statefulSet],
  ["autoscaling/HorizontalPodAutoscaler", horizontalPodAutoscaler],
  ["batch/CronJob", always("Resource is always ready")],
  ["batch/Job", job],
  ["extensions/DaemonSet", daemonSet],
  ["extensions/Deployment", deployment],
  ["extensions/ReplicaSet", replicaSet],
  ["gateway.networking.k8s.io/Gateway", gateway],
  ...["GatewayClass", "GRPCRoute", "HTTPRoute", "TCPRoute", "TLSRoute", "UDPRoute"].map(
    (kind) => [`gateway.networking.k8s.io/${kind}`, gatewayPart] as const,
  ),
  ["policy/PodDisruptionBudget", always("AllowedDisruptions has been computed.")],
]);

/** Kinds of Kubernetes that are ready as soon as they exist: nothing about them has to be read or watched. */
const inert: ReadonlySet<string> = new Set([
  "/ConfigMap",
  "/Endpoints",
  "/Event",
  "/LimitRange",
  "/PodTemplate",
  "/ResourceQuota",
  "/Secret",
  "/ServiceAccount",
  "batch/CronJob",
]);

/** Groups of Kubernetes whose kinds are mere data. */
const inertGroups: ReadonlySet<string> = new Set([
  "admissionregistration.k8s.io",
  "coordination.k8s.io",
  "discovery.k8s.io",
  "flowcontrol.apiserver.k8s.io",
  "networking.k8s.io",
  "node.k8s.io",
  "rbac.authorization.k8s.io",
  "scheduling.k8s.io",
  "storage.k8s.io",
]);

/** Whether objects of this kind can be anything but ready once they exist. */
export function hasReadiness({ group, kind }: GroupKind, rules?: ReadinessRules): boolean {
  if (rules?.has(formatGroupKind({ group, kind })) === true) return true;
  return !inertGroups.has(group) && !inert.has(`${group}/${kind}`);
}
