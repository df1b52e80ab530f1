/** Pauses the time to live of a hook's Job until its result is recorded, because a Job that is gone has to run again. */

import { type JsonPatchOperation, type KubernetesObject, numberAt, objectAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isJob, metadataPatch } from "@slipway/objects/facts";

/** On a hook's Job: the time to live that it gets once its success is recorded, in seconds. */
const secondsAnnotation = "slipway/hook-ttl";
/** On a hook's Job: its time to live was lengthened. It is tried only once, because a webhook may set the time back on each write. */
const lengthenedAnnotation = "slipway/hook-ttl-lengthened";
const yearSeconds = 365 * 24 * 3600;

function timeToLiveOf(object: KubernetesObject): number | undefined {
  return isJob(refOf(object)) ? numberAt(object, "spec", "ttlSecondsAfterFinished") : undefined;
}

export function withPausedTimeToLive(body: KubernetesObject): KubernetesObject {
  const seconds = timeToLiveOf(body);
  if (seconds === undefined) return body;
  const { ttlSecondsAfterFinished: _, ...spec } = objectAt(body, "spec");
  const annotations = { ...body.metadata.annotations, [secondsAnnotation]: String(seconds) };
  return { ...body, metadata: { ...body.metadata, annotations }, spec };
}

/** The patch for a time to live that admission has added. It is lengthened, because admission would add a missing one again. */
export function pauseTimeToLivePatch(live: KubernetesObject): readonly JsonPatchOperation[] | undefined {
  const [seconds, { annotations = {} }] = [timeToLiveOf(live), live.metadata];
  if (seconds === undefined || lengthenedAnnotation in annotations) return undefined;
  return patchOf(live, yearSeconds, {
    [secondsAnnotation]: `${seconds}`,
    ...annotations,
    [lengthenedAnnotation]: "true",
  });
}

export function resumeTimeToLivePatch(live: KubernetesObject): readonly JsonPatchOperation[] | undefined {
  const {
    [secondsAnnotation]: seconds = "",
    [lengthenedAnnotation]: _,
    ...annotations
  } = live.metadata.annotations ?? {};
  return /^\d+$/.test(seconds) ? patchOf(live, Number(seconds), annotations) : undefined;
}

function patchOf(
  live: KubernetesObject,
  seconds: number,
  annotations: Readonly<Record<string, string>>,
): readonly JsonPatchOperation[] {
  return [
    ...metadataPatch(live, { annotations }),
    { op: "add", path: "/spec/ttlSecondsAfterFinished", value: seconds },
  ];
}
