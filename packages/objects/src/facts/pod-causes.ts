/** Why a pod does not run. Kubernetes' reasons are classified here, and all other code acts on the class or prints the words. */

import { objectsAt, textAt } from "../json/fields.ts";
import type { KubernetesObject } from "../meta/object.ts";

/** What is wrong with a pod, whichever part of Kubernetes has reported it. */
export type PodFault =
  /** It needs a key, a Secret, a ConfigMap or a ServiceAccount that does not exist. */
  | "missing"
  | "image"
  /** A container cannot be created for another reason. */
  | "container"
  | "crash"
  | "memory"
  | "probe"
  /** A quota has no room for it. */
  | "quota"
  /** The server refuses it for another reason, such as a policy. */
  | "refused"
  /** It waits for a node, or in a queue. */
  | "unscheduled"
  /** One of its volumes names something else that does not exist, such as a driver. */
  | "mount"
  /** One of its volumes is not there yet. */
  | "volume"
  /** Its node cannot set it up, as when no address is left. */
  | "sandbox";

export interface PodCause {
  /** Kubernetes' own word, such as `ImagePullBackOff`. */
  readonly reason: string;
  /** It is absent for a reason that the table lacks. */
  readonly fault?: PodFault | undefined;
}

interface Row {
  readonly fault: PodFault;
  readonly reasons: readonly string[];
  /** Kubernetes has one reason for several faults, which only its message tells apart. @default any message */
  readonly saying?: RegExp;
}

/** The first row that fits decides. */
const rows: readonly Row[] = [
  {
    fault: "missing",
    reasons: ["CreateContainerConfigError", "FailedMount", "FailedCreate"],
    saying: /\b(?:secret|configmap|serviceaccount)s? "[^"]+" not found|couldn't find key |non-existent \w+ key/,
  },
  {
    fault: "image",
    reasons: [
      "ErrImagePull",
      "ErrImageNeverPull",
      "ImagePullBackOff",
      "ImageInspectError",
      "InvalidImageName",
      "RegistryUnavailable",
      "SignatureValidationFailed",
    ],
  },
  { fault: "container", reasons: ["CreateContainerConfigError", "CreateContainerError", "PreCreateHookError"] },
  {
    fault: "crash",
    reasons: ["CrashLoopBackOff", "RunContainerError", "PreStartHookError", "PostStartHookError"],
  },
  { fault: "memory", reasons: ["OOMKilled"] },
  { fault: "probe", reasons: ["Unhealthy"] },
  { fault: "quota", reasons: ["FailedCreate"], saying: /\b(?:exceeded quota|failed quota|status unknown for quota): / },
  { fault: "refused", reasons: ["FailedCreate"] },
  { fault: "unscheduled", reasons: ["Unschedulable", "SchedulingGated", "FailedScheduling"] },
  { fault: "mount", reasons: ["FailedMount"], saying: /not found|non-existent/ },
  { fault: "volume", reasons: ["FailedMount", "FailedAttachVolume", "ProvisioningFailed"] },
  { fault: "sandbox", reasons: ["FailedCreatePodSandBox", "NetworkNotReady"] },
];

/** Classifies the reason and the message of a container's state, a condition or an Event. */
export function podCauseOf(reason: string, message = ""): PodCause {
  const row = rows.find(({ reasons, saying }) => reasons.includes(reason) && (saying?.test(message) ?? true));
  return { reason, fault: row?.fault };
}

/** Whether the server has refused to create the pod, so that there is none to look at. */
export function isRefusedPod({ reason }: PodCause): boolean {
  return reason === "FailedCreate";
}

/** Whether a container of the pod waits because it cannot start, or because it keeps ending. */
export function hasFailingContainer(pod: KubernetesObject): boolean {
  return ["initContainerStatuses", "containerStatuses"]
    .flatMap((list) => objectsAt(pod, "status", list))
    .some((each) => podCauseOf(textAt(each, "state", "waiting", "reason")).fault !== undefined);
}

/**
 * The causes that a stored message names, each with the message from there on. It is for display only: a container's own
 * output may have any of these words.
 */
export function podCausesNamedIn(message: string): readonly (PodCause & { readonly rest: string })[] {
  return Array.from(message.matchAll(/\b[A-Z]\w+/g), ({ 0: word, index }) => ({
    ...podCauseOf(word),
    rest: message.slice(index),
  })).filter(({ fault }) => fault !== undefined);
}
