/** The status of a HelmRelease, as Flux's helm-controller writes it. */
import { type CachedClient, isTrue } from "@slipway/controller";
import { helmReleases } from "@slipway/controller/kinds";
import {
  type Condition,
  formatJson,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  withCondition,
} from "@slipway/objects";
import { fluxInventory } from "./charts.ts";

/** Holds a release until Helm has uninstalled it. */
export const uninstallFinalizer = "slipway/uninstall";

/** Returns `spec.dependsOn` as `namespace/name` keys. */
export function dependenciesOf(release: KubernetesObject): readonly string[] {
  const { namespace = "" } = release.metadata;
  return objectsAt(release, "spec", "dependsOn").map(
    (each) => `${textAt(each, "namespace") || namespace}/${textAt(each, "name")}`,
  );
}

/** Says which dependency the release has to wait for, if any. */
export function awaitedDependency(release: KubernetesObject, cluster: CachedClient): string | undefined {
  const missing = dependenciesOf(release).find((key) => {
    const [namespace = "", name = ""] = key.split("/");
    const found = cluster.objects(helmReleases).get(namespace, name);
    return found === undefined || !isTrue(found, "Ready");
  });
  return missing && `dependency '${missing}' is not ready`;
}

export async function digestOf(value: JsonValue): Promise<string> {
  const hash = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(formatJson(value)));
  return `sha256:${Array.from(new Uint8Array(hash), (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}

/** Returns the status with `verdicts` set for the current generation and the condition types in `gone` removed. */
function statusWith(
  release: KubernetesObject,
  verdicts: readonly Condition[],
  gone: readonly string[],
  now: string,
): JsonObject {
  const observedGeneration = release.metadata.generation;
  let conditions: readonly JsonObject[] = objectsAt(release, "status", "conditions").filter(
    ({ type }) => !gone.includes(String(type)),
  );
  for (const verdict of verdicts) conditions = withCondition(conditions, { ...verdict, observedGeneration }, now);
  return { ...objectAt(release, "status"), conditions };
}

/** For a release on which no action can run. */
export function waitingStatus(release: KubernetesObject, reason: string, message: string, now: string): JsonObject {
  return statusWith(release, [{ type: "Ready", status: "False", reason, message }], [], now);
}

function actionOf(release: KubernetesObject): "install" | "upgrade" {
  return objectsAt(release, "status", "history").some(({ status }) => status === "deployed") ? "upgrade" : "install";
}

/** The timeout of the release's next action. */
function timeoutOf(release: KubernetesObject): string {
  return textAt(release, "spec", actionOf(release), "timeout") || textAt(release, "spec", "timeout") || "5m0s";
}

export function runningStatus(release: KubernetesObject, now: string): JsonObject {
  const running = {
    reason: "Progressing",
    message: `Running '${actionOf(release)}' action with timeout of ${timeoutOf(release)}`,
  };
  const verdicts: readonly Condition[] = [
    { type: "Reconciling", status: "True", ...running },
    { type: "Ready", status: "Unknown", ...running },
  ];
  // Recreate `Reconciling` so that its transition time marks the start of this action.
  return statusWith(release, verdicts, ["Reconciling", "Stalled"], now);
}

/** How an install or an upgrade has ended. */
export interface ReleaseOutcome {
  /** Of the Helm release. */
  readonly name: string;
  readonly namespace: string;
  readonly chartName: string;
  readonly chartVersion: string;
  readonly configDigest: string;
  /** Absent if the action failed before Helm stored a revision. */
  readonly revision?: number | undefined;
  readonly failure?: string | undefined;
  /** Whether a failure will be tried again. @default false */
  readonly isRetried?: boolean | undefined;
  /** Ends the message of a success. */
  readonly remark?: string | undefined;
}

interface FinishedAction {
  readonly status: JsonObject;
  readonly event: { readonly type: "Normal" | "Warning"; readonly reason: string; readonly message: string };
}

export function finishedStatus(release: KubernetesObject, outcome: ReleaseOutcome, now: string): FinishedAction {
  const { name, namespace, chartName, chartVersion, configDigest, revision, failure, isRetried, remark } = outcome;
  const action = actionOf(release);
  const { generation } = release.metadata;
  const before = objectsAt(release, "status", "history");
  const isFailing = failure !== undefined;
  const [Action, chart] = [action === "install" ? "Install" : "Upgrade", `chart ${chartName}@${chartVersion}`];
  const reason = `${Action}${isFailing ? "Failed" : "Succeeded"}`;
  const message = isFailing
    ? `Helm ${action} failed for release ${namespace}/${name} with ${chart}: ${failure}`
    : `Helm ${action} succeeded for release ${namespace}/${name}.v${revision} with ${chart}${remark ? `: ${remark}` : ""}`;
  const status = isFailing ? "False" : "True";
  const afterFailure: Condition = isRetried
    ? { type: "Reconciling", status: "True", reason: "ProgressingWithRetry", message: `retrying the ${action}` }
    : { type: "Stalled", status: "True", reason: "RetriesExceeded", message: `Failed to ${action} after 1 attempt(s)` };
  const verdicts: readonly Condition[] = [
    ...(isFailing ? [afterFailure] : []),
    { type: "Ready", status, reason, message },
    { type: "Released", status, reason, message },
  ];
  const entry = {
    action,
    chartName,
    chartVersion,
    configDigest,
    digest: configDigest,
    firstDeployed: textAt(before.at(-1), "firstDeployed") || now,
    lastDeployed: now,
    name,
    namespace,
    status: isFailing ? "failed" : "deployed",
    version: revision,
  };
  // However often an upgrade fails, the history keeps the revision that is deployed.
  const older = before
    .filter((each, index) => index < 4 || each.status === "deployed")
    .map(({ action: _, ...each }) =>
      !isFailing && each.status === "deployed" ? { ...each, status: "superseded" } : each,
    );
  const {
    failures: _f,
    installFailures: _i,
    upgradeFailures: _u,
    ...kept
  } = statusWith(release, verdicts, ["Reconciling"], now);
  const failures = 1 + (isRetried ? (numberAt(release, "status", "failures") ?? 0) : 0);
  return {
    status: {
      ...kept,
      ...(isFailing ? { failures, [`${action}Failures`]: failures } : {}),
      ...(revision === undefined ? {} : { history: [entry, ...older] }),
      lastAttemptedConfigDigest: configDigest,
      lastAttemptedGeneration: generation,
      lastAttemptedReleaseAction: action,
      lastAttemptedRevision: chartVersion,
      observedGeneration: generation,
      storageNamespace: textAt(release, "spec", "storageNamespace") || namespace,
    },
    event: { type: isFailing ? "Warning" : "Normal", reason, message },
  };
}

/** For a release whose chart and values are those that are deployed. */
function unchangedStatus(release: KubernetesObject, now: string): JsonObject {
  const released = objectsAt(release, "status", "conditions").find(({ type }) => type === "Released");
  const verdict = { status: "True", reason: textAt(released, "reason"), message: textAt(released, "message") } as const;
  const verdicts = ["Ready", "Released"].map((type) => ({ type, ...verdict }));
  return {
    ...statusWith(release, verdicts, ["Reconciling", "Stalled"], now),
    observedGeneration: release.metadata.generation,
  };
}

/** What a controller that installs HelmReleases needs in order to report on them as Flux does. */
export const fluxStatus: {
  readonly finalizer: string;
  readonly awaitedDependency: typeof awaitedDependency;
  readonly actionOf: typeof actionOf;
  readonly timeoutOf: typeof timeoutOf;
  readonly digestOf: typeof digestOf;
  readonly inventory: typeof fluxInventory;
  readonly waiting: typeof waitingStatus;
  readonly running: typeof runningStatus;
  readonly finished: typeof finishedStatus;
  readonly unchanged: typeof unchangedStatus;
} = {
  finalizer: uninstallFinalizer,
  awaitedDependency,
  actionOf,
  timeoutOf,
  digestOf,
  inventory: fluxInventory,
  waiting: waitingStatus,
  running: runningStatus,
  finished: finishedStatus,
  unchanged: unchangedStatus,
};
