import type { CachedClient, Controller } from "@slipway/controller";
import { autoscalers } from "@slipway/controller/kinds";
import {
  type Condition,
  conditionOf,
  formatTime,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  parseApiVersion,
  textAt,
  withCondition,
} from "@slipway/objects";

const component = "horizontal-pod-autoscaler";
const periodMs = 15_000;

interface Finding {
  readonly conditions: readonly Condition[];
  readonly status?: JsonObject;
  /** Warning messages by reason. They are recorded as Events only when the last condition is new. */
  readonly warnings?: Readonly<Record<string, string>>;
}

/**
 * Behaves like the autoscaler of a cluster without a metrics server: it keeps its target between `minReplicas` and
 * `maxReplicas`, and reports that metrics are missing.
 *
 * @see Kubernetes, pkg/controller/podautoscaler
 */
export const autoscalerController: Controller = {
  name: component,
  watches: [{ kind: autoscalers }],
  async reconcile({ namespace, name }, cluster) {
    const autoscaler = cluster.objects(autoscalers).get(namespace, name);
    if (autoscaler === undefined) return undefined;
    const { conditions: found, status, warnings = {} } = await scale(cluster, autoscaler);
    const now = formatTime(cluster.host.now());
    const conditions = found.reduce(
      (all, next) => withCondition(all, next, now),
      objectsAt(autoscaler, "status", "conditions"),
    );
    await cluster.writeStatus(autoscaler, { ...objectAt(autoscaler, "status"), ...status, conditions });
    const last = found.at(-1);
    if (last !== undefined && conditionOf(autoscaler, last.type)?.reason !== last.reason) {
      for (const [reason, message] of Object.entries(warnings))
        await cluster.recordEvent(autoscaler, { type: "Warning", reason, message, component });
    }
    return periodMs;
  },
};

async function scale(cluster: CachedClient, autoscaler: KubernetesObject): Promise<Finding> {
  const { client, signal } = cluster;
  const {
    spec,
    metadata: { namespace = "" },
  } = autoscaler;
  const [apiVersion = "", kind = "", name = ""] = ["apiVersion", "kind", "name"].map((field) =>
    textAt(spec, "scaleTargetRef", field),
  );
  const { group } = parseApiVersion(apiVersion);
  const served = (await client.kinds({ signal })).find(
    (each) => each.kind === kind && each.group === group && each.namespaced,
  );
  if (served === undefined) return noTarget(`no matches for kind "${kind}" in group "${group}"`);
  const target = { ...served, namespace, name, subresource: "scale" };
  const present = await client.get(target, { signal });
  if (present === undefined) return noTarget(`${served.resource}${group && `.${group}`} "${name}" not found`);

  const current = numberAt(present, "spec", "replicas") ?? 0;
  const desired = Math.min(
    Math.max(current, numberAt(spec, "minReplicas") ?? 1),
    numberAt(spec, "maxReplicas") ?? current,
  );
  if (current === 0 || current === desired) return noMetrics(autoscaler, current);
  // Two autoscalers with different bounds must not fight over one target at full speed.
  const now = cluster.host.now();
  if (now.getTime() - Date.parse(textAt(autoscaler, "status", "lastScaleTime")) < periodMs) return { conditions: [] };
  await client.patch(target, [{ op: "add", path: "/spec/replicas", value: desired }], {
    fieldManager: "kube-controller-manager",
    signal,
  });
  const bound = desired > current ? "below Spec.MinReplicas" : "above Spec.MaxReplicas";
  await cluster.recordEvent(autoscaler, {
    reason: "SuccessfulRescale",
    message: `New size: ${desired}; reason: Current number of replicas ${bound}`,
    component,
  });
  return {
    conditions: [able("SucceededRescale", `update the target scale to ${desired}`)],
    status: { lastScaleTime: formatTime(now), currentReplicas: current, desiredReplicas: desired },
  };
}

function able(reason: string, what: string): Condition {
  return { type: "AbleToScale", status: "True", reason, message: `the HPA controller was able to ${what}` };
}

function noTarget(why: string): Finding {
  const [reason, message] = [
    "FailedGetScale",
    `the HPA controller was unable to get the target's current scale: ${why}`,
  ];
  return { conditions: [{ type: "AbleToScale", status: "False", reason, message }], warnings: { [reason]: why } };
}

function noMetrics({ spec }: KubernetesObject, currentReplicas: number): Finding {
  const inactive = (reason: string, message: string): Condition[] => [
    able("SucceededGetScale", "get the target's current scale"),
    { type: "ScalingActive", status: "False", reason, message },
  ];
  if (currentReplicas === 0) {
    const conditions = inactive("ScalingDisabled", "scaling is disabled since the replica count of the target is zero");
    return { conditions, status: { currentReplicas, desiredReplicas: 0 } };
  }
  const metrics = objectsAt(spec, "metrics");
  const resource = textAt(metrics[0], "resource", "name");
  const reason = `FailedGet${textAt(metrics[0], "type")}Metric`;
  const why =
    resource === ""
      ? "no metrics API is registered"
      : `failed to get ${resource} utilization: unable to get metrics for resource ${resource}: unable to fetch metrics ` +
        "from resource metrics API: the server could not find the requested resource (get pods.metrics.k8s.io)";
  const first = resource === "" ? why : `failed to get ${resource} resource metric value: ${why}`;
  return {
    conditions: inactive(reason, `the HPA was unable to compute the replica count: ${why}`),
    status: { currentReplicas, currentMetrics: metrics.map(() => ({ type: "" })) },
    warnings: {
      [reason]: why,
      FailedComputeMetricsReplicas: `invalid metrics (${metrics.length} invalid out of ${metrics.length}), first error is: ${first}`,
    },
  };
}
