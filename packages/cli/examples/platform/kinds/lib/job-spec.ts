import type { JobSpec, PodFailurePolicyRule } from "../imports/batch-v1.ts";
import type { PodSpec } from "../imports/core-v1.ts";
import { keepNode } from "./keep-node.ts";
import type { Labels } from "./labels.ts";

/** An ordinary proxy of Istio or Linkerd would keep a Job running for ever. As a native sidecar, it ends with the Job's container. */
const nativeSidecar = {
  "sidecar.istio.io/nativeSidecar": "true",
  "config.linkerd.io/proxy-enable-native-sidecar": "true",
  "config.alpha.linkerd.io/proxy-enable-native-sidecar": "true",
  "config.beta.linkerd.io/proxy-enable-native-sidecar": "true",
};

/**
 * A pod that is evicted or preempted has not failed, so another one takes over. Kubernetes first waits for the pod to end,
 * which on a lost node means until the node is back or deleted.
 */
const eviction = { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] } as const;

export function jobSpecOf(
  labels: Labels,
  backoffLimit: number,
  pod: PodSpec,
  ...rules: PodFailurePolicyRule[]
): JobSpec {
  const metadata = { labels, annotations: { ...nativeSidecar, ...keepNode } };
  const template = { metadata, spec: { ...pod, restartPolicy: "Never" } } as const;
  return { backoffLimit, podFailurePolicy: { rules: [...rules, eviction] }, template };
}
