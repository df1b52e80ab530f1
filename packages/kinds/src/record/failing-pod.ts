/** The pod that an instance cannot get to run, in `status.reconciled.failingPod`. A release may stop for it before its deadline. */

import { type KubernetesObject, memberAt } from "@slipway/objects";

/** How long a pod has to fail until waiting is taken to be of no use, in milliseconds. */
export const podPatienceMs = 60_000;

export type FailingPod = {
  readonly uid: string;
  /** When the pod was created, and when it was first seen to fail. In milliseconds since 1970. */
  readonly createdMs: number;
  readonly sinceMs: number;
  /** Whether it has still failed after {@link podPatienceMs}. */
  readonly isOverdue: boolean;
};

export function failingPodOf(instance: KubernetesObject): FailingPod | undefined {
  return memberAt(instance, "status", "reconciled", "failingPod") as FailingPod | undefined; // only the controller writes it
}
