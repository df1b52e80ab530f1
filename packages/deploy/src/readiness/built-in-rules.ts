/**
 * The rules for the kinds of Kubernetes: those of kstatus, corrected where it reports objects as ready that are not.
 * @see sigs.k8s.io/cli-utils, pkg/kstatus
 */
import { findCondition, getMember, isJsonObject, memberAt } from "@slipway/objects";
import { managedFieldsOf } from "@slipway/objects/facts";
import { list, type Rule, type StatusView } from "./status-view.ts";
import { failed, type Readiness, ready, waiting } from "./verdict.ts";

const always =
  (message: string): Rule =>
  () =>
    ready(message);

/** The first count that falls short of `want` (or of another count), as `Ready: 2/3`. */
export function shortfall(
  checks: readonly (readonly [label: string, have: number, want: number])[],
): Readiness | undefined {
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
  if (view.is("Suspended") !== undefined && view.spec("suspend") === true) {
    return isSuspendedByAuthor(view)
      ? ready("Job is suspended")
      : waiting("Job has not finished: somebody else, such as a queue, has suspended it");
  }
  if (view.status("startTime") === undefined) return waiting("Job not started");
  const [succeeded, active, failures] = ["succeeded", "active", "failed"].map((name) => view.count(name));
  return waiting(`Job in progress. success:${succeeded}, active: ${active}, failed: ${failures}`);
};

/** Without the input, the field managers tell who has suspended a Job. A field that admission has added has none. */
function isSuspendedByAuthor({ object, context: { input } }: StatusView): boolean {
  if (input !== undefined) return memberAt(input, "spec", "suspend") === true;
  const authors = managedFieldsOf(object).filter(({ fieldsV1 }) =>
    memberAt(fieldsV1, "f:spec", "f:template", "f:spec", "f:containers"),
  );
  return authors.length === 0 || authors.some(({ fieldsV1 }) => memberAt(fieldsV1, "f:spec", "f:suspend"));
}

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

/** Rules by group and kind; versions do not count. */
export const builtInRules: ReadonlyMap<string, Rule> = new Map<string, Rule>([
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
  ["policy/PodDisruptionBudget", always("AllowedDisruptions has been computed.")],
]);
