/** Finds out whether a verification has said that it cannot judge, as when the monitoring that it asks is down. */

import { podsOf, type Reader } from "@slipway/deploy/engine";
import { byCodeUnit, type KubernetesObject, numberAt, objectsAt, type RequestOptions } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { exitsOf, isJob } from "@slipway/objects/facts";

/** `EX_TEMPFAIL` of sysexits.h. */
const noResultCode = 75;

/**
 * Whether the last pod of a Job has exited with 75. It is false if that cannot be read.
 * The client must be the controller's own, because a kind may not list pods, and uncached, because the Job may just have ended.
 * @param isRetrying whether the Job would go on, so that a pod which is still running is not the last one that counts
 */
export async function exitsWithoutResult(
  job: KubernetesObject,
  isRetrying: boolean,
  { client, signal }: { readonly client: Reader } & RequestOptions,
): Promise<boolean> {
  if (!isJob(refOf(job))) return false;
  const pods = await podsOf(job, client, { signal }).catch(() => []);
  // Kubernetes deletes the pod that runs into `activeDeadlineSeconds`. Its predecessor must not answer for it.
  if (pods.length < (numberAt(job, "status", "failed") ?? 0)) return false;
  const tries = isRetrying ? pods.filter((pod) => exitCodesOf(pod).length > 0) : pods;
  const lastTime = tries.map(createdAt).sort(byCodeUnit).at(-1);
  const last = tries.filter((pod) => createdAt(pod) === lastTime).map(exitCodesOf);
  return last.length > 0 && last.every((codes) => codes.length > 0 && codes.every((code) => code === noResultCode));
}

function createdAt({ metadata }: KubernetesObject): string {
  return metadata.creationTimestamp ?? "";
}

/** The codes of the containers that have failed. Sidecars do not count, because the kubelet kills them at the end. */
function exitCodesOf(pod: KubernetesObject): readonly unknown[] {
  const sidecars = objectsAt(pod, "spec", "initContainers").filter(({ restartPolicy }) => restartPolicy === "Always");
  return exitsOf(pod)
    .filter(({ container }) => !sidecars.some(({ name }) => name === container))
    .map(({ terminated }) => terminated.exitCode);
}
