import {
  formatTime,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  textAt,
  valueAt,
} from "@slipway/objects";

/** The relevant state of one WorkloadMonitor. */
export interface MonitorState {
  /** Absent if the workload has not been checked yet. */
  readonly operational?: boolean | undefined;
  /** RFC 3339, or `""`. */
  readonly since: string;
}

/** The monitors of one application, or why they could not be read. */
export type MonitorReading =
  | { readonly read: true; readonly monitors: readonly MonitorState[] }
  | { readonly read: false; readonly why: string };

export function monitorState(monitor: KubernetesObject): MonitorState {
  const status = getMember(monitor, "status");
  const operational = isJsonObject(status) ? getMember(status, "operational") : undefined;
  // A monitor has no transition time. The last write by the manager of that field comes closest, and survives a restart.
  const manager = monitor.metadata.managedFields?.find((entry) =>
    valueAt(entry, "fieldsV1", "f:status", "f:operational"),
  );
  const since = textAt(manager, "time") || (monitor.metadata.creationTimestamp ?? "");
  return typeof operational === "boolean" ? { operational, since } : { since };
}

/** Used to derive lastTransitionTime when the cluster does not provide it. */
export interface ConditionHistory {
  /** The conditions that were shown last; empty when none were. */
  readonly before: readonly JsonObject[];
  readonly now: Date;
}

/**
 * The conditions of a release that an application shows, in the release's order.
 *
 * A condition that was set for an older generation of the release says nothing about the present spec: its status is
 * `Unknown` until the release has been reconciled.
 */
export function releaseConditions(release: KubernetesObject, history: ConditionHistory): JsonObject[] {
  return conditionsOf(release)
    .filter(({ type }) => type === "Ready" || type === "Released")
    .map((condition) => {
      const shown = shownCondition(condition);
      if (!isOutdated(condition, release)) return shown;
      const lastTransitionTime = transitionTime(shown, "Unknown", history) ?? formatTime(history.now);
      return { ...shown, ...verdicts.outdated, lastTransitionTime };
    });
}

/** A condition without its own observedGeneration inherits the one in the status. */
function isOutdated(condition: JsonObject, release: KubernetesObject): boolean {
  const status = getMember(release, "status");
  const { observedGeneration = isJsonObject(status) ? getMember(status, "observedGeneration") : undefined } = condition;
  const { generation } = release.metadata;
  // Flux begins with -1, before it has observed anything.
  return typeof observedGeneration === "number" && observedGeneration >= 0 && observedGeneration < (generation ?? 0);
}

/** Derives lastTransitionTime from the previously shown condition. Returns `undefined` if there was none. */
function transitionTime({ type }: JsonObject, status: string, { before, now }: ConditionHistory): string | undefined {
  const last = before.find((condition) => condition.type === type);
  if (last === undefined) return undefined;
  return last.status === status ? textOf(last, "lastTransitionTime") : formatTime(now);
}

/** Uses the field order of metav1.Condition. Omits `observedGeneration`, which refers to the release. */
function shownCondition(condition: JsonObject): JsonObject {
  return {
    type: textOf(condition, "type"),
    status: textOf(condition, "status"),
    lastTransitionTime: textOf(condition, "lastTransitionTime"),
    reason: textOf(condition, "reason"),
    message: textOf(condition, "message"),
  };
}

const verdicts = {
  outdated: {
    status: "Unknown",
    reason: "Progressing",
    message: "latest generation of object has not been reconciled",
  },
  down: {
    status: "False",
    reason: "WorkloadMonitorCheck",
    message: "One or more workloads are not operational",
  },
  pending: {
    status: "Unknown",
    reason: "Pending",
    message: "One or more workloads have not been reconciled yet",
  },
  up: { status: "True", reason: "WorkloadMonitorCheck", message: "All workloads are operational" },
} as const;

/**
 * Computes the `WorkloadsReady` condition, or `undefined` if the application has no monitor.
 *
 * A failed workload takes precedence over unchecked ones. Monitors do not record when they changed, so
 * `lastTransitionTime` is when the change was first observed. For a new condition, it is the latest timestamp on the
 * release and its monitors.
 */
export function workloadsReady(
  reading: MonitorReading,
  release: KubernetesObject,
  history: ConditionHistory,
): JsonObject | undefined {
  if (reading.read && reading.monitors.length === 0) return undefined;
  const verdict = reading.read
    ? verdictOn(reading.monitors)
    : { status: "Unknown", reason: "Error", message: `Failed to check workload status: ${reading.why}` };
  const { status, reason, message } = verdict;
  const monitors = reading.read ? reading.monitors : [];
  const type = "WorkloadsReady";
  const lastTransitionTime =
    transitionTime({ type }, status, history) ?? newestTime(release, monitors) ?? formatTime(history.now);
  return { type, status, lastTransitionTime, reason, message };
}

function verdictOn(monitors: readonly MonitorState[]): (typeof verdicts)[keyof typeof verdicts] {
  if (monitors.some(({ operational }) => operational === false)) return verdicts.down;
  if (monitors.some(({ operational }) => operational === undefined)) return verdicts.pending;
  return verdicts.up;
}

function newestTime(release: KubernetesObject, monitors: readonly MonitorState[]): string | undefined {
  const times = [
    release.metadata.creationTimestamp ?? "",
    ...conditionsOf(release).map((condition) => textOf(condition, "lastTransitionTime")),
    ...monitors.map(({ since }) => since),
  ];
  const known = times.map((time) => Date.parse(time)).filter((ms) => !Number.isNaN(ms));
  return known.length === 0 ? undefined : formatTime(new Date(Math.max(...known)));
}

export function conditionsOf(object: KubernetesObject): JsonObject[] {
  const status = getMember(object, "status");
  const conditions = isJsonObject(status) ? getMember(status, "conditions") : undefined;
  return isJsonArray(conditions) ? conditions.filter(isJsonObject) : [];
}

function textOf(object: JsonObject, name: string): string {
  const value = getMember(object, name);
  return typeof value === "string" ? value : "";
}
