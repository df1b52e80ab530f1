/** What a backup must keep of a kind's rollouts. Backups drop every status, so the controller copies it into an annotation. */
import { isJsonObject, type JsonObject, type KubernetesObject, objectsAt, textAt, textsAt } from "@slipway/objects";
import type { RolloutStatus } from "./definition-status.ts";

/** The annotation with the record, on a definition and on its newest revision. Tenants can write neither. */
export const rolloutAnnotation = "slipway/rollout";

export const rolloutRecordFormat = 1;

export interface RolloutRecord {
  readonly revision: string;
  readonly completedRevisions: readonly string[];
  readonly withdrawn: readonly string[];
  readonly rollout: RolloutStatus | undefined;
  /** The instances that are held, or do not run the stable revision. */
  readonly instances: readonly RecordedInstances[];
  /** A copy of `status.history`. */
  readonly history?: JsonObject | undefined;
}

export interface RecordedInstances {
  readonly revision: string;
  /** The day on which the instances were first missed, as `2026-01-31`. A restore may bring them back. */
  readonly absentSince?: string | undefined;
  /** The instances, each as `namespace/name`. */
  readonly keys: readonly string[];
}

/** The JSON object in an annotation. Returns `undefined` if it holds anything else. */
export function jsonAnnotationOf({ metadata }: KubernetesObject, name: string): JsonObject | undefined {
  return jsonObjectIn(metadata.annotations?.[name]);
}

export function jsonObjectIn(text: string | undefined): JsonObject | undefined {
  try {
    const value = JSON.parse(text || "null");
    return isJsonObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Reads the record on a definition or a revision. Returns `undefined` if it has none, or one in another format. */
export function rolloutRecordOf(object: KubernetesObject): RolloutRecord | undefined {
  const stored = jsonAnnotationOf(object, rolloutAnnotation);
  if (stored?.format !== rolloutRecordFormat) return undefined;
  return {
    revision: textAt(stored, "revision"),
    completedRevisions: textsAt(stored, "completedRevisions"),
    withdrawn: textsAt(stored, "withdrawn"),
    rollout: isJsonObject(stored.rollout) ? (stored.rollout as RolloutStatus) : undefined, // a copy of the status
    instances: objectsAt(stored, "instances").map((each) => ({
      revision: textAt(each, "revision"),
      absentSince: textAt(each, "absentSince") || undefined,
      keys: textsAt(each, "keys"),
    })),
    ...(isJsonObject(stored.history) && { history: stored.history }),
  };
}

export function formatRolloutRecord(record: RolloutRecord): string {
  return JSON.stringify({ format: rolloutRecordFormat, ...record });
}
