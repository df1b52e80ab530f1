import type { Controller } from "@slipway/controller";
import { isTrue } from "@slipway/controller";
import { helmReleases, namespaces } from "@slipway/controller/kinds";
import {
  ApiStatusError,
  type Condition,
  conditionOf,
  formatJson,
  formatTime,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
  withCondition,
} from "@slipway/objects";
import { bringIn, fluxInventory, originOf, type SimulatedChart, takeAway } from "./charts.ts";
import { failureAnnotation } from "./pod.ts";

const component = "helm-controller";

/** How long an installation takes. */
const actionMs = 1000;
/** How long to wait for a dependency that is not ready. */
const dependencyMs = 5000;

/**
 * Moves HelmReleases through the same states as Flux's helm-controller, but installs only the objects that `chart`
 * returns. It adds no finalizer, so releases can be deleted while it is not running.
 */
export const simulatedReleases = (chart: SimulatedChart = () => undefined): Controller => ({
  name: component,
  watches: [
    { kind: helmReleases },
    { kind: namespaces, mapToKeys: (namespace) => [originOf(namespace)].filter((origin) => origin !== undefined) },
    {
      // Other releases may depend on this one.
      kind: helmReleases,
      mapToKeys: (release, cluster) =>
        cluster
          .objects(helmReleases)
          .all()
          .filter((other) =>
            dependenciesOf(other).some((key) => key === `${release.metadata.namespace}/${release.metadata.name}`),
          )
          .map(({ metadata: { namespace = "", name = "" } }) => ({ namespace, name })),
    },
  ],
  async reconcile({ namespace, name }, cluster) {
    const release = cluster.objects(helmReleases).get(namespace, name);
    if (release === undefined) await takeAway({ namespace, name }, cluster);
    if (release === undefined || release.metadata.deletionTimestamp !== undefined) return undefined;
    const { generation } = release.metadata;
    const isSettled = numberAt(release, "status", "observedGeneration") === generation;
    if (isSettled || valueAt(release, "spec", "suspend") === true) return undefined;
    const now = cluster.host.now();
    const missing = dependenciesOf(release).find((key) => {
      const [inNamespace = "", dependency = ""] = key.split("/");
      const found = cluster.objects(helmReleases).get(inNamespace, dependency);
      return found === undefined || !isTrue(found, "Ready");
    });
    if (missing !== undefined) {
      await cluster.writeStatus(release, waitingStatus(release, missing, formatTime(now)));
      return dependencyMs;
    }
    const reconciling = conditionOf(release, "Reconciling");
    const begun =
      reconciling?.observedGeneration === generation && textAt(reconciling, "message").startsWith("Running");
    if (!begun) {
      await cluster.writeStatus(release, runningStatus(release, formatTime(now)));
      return actionMs;
    }
    const leftMs = Date.parse(textAt(reconciling, "lastTransitionTime")) + actionMs - now.getTime();
    if (leftMs > 0) return leftMs;
    const brought = chart(release, cluster.objects(namespaces).get("", namespace));
    let failure: string | undefined;
    try {
      if (brought !== undefined && !(await bringIn(release, brought, cluster))) return actionMs;
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error) || error.status.reason !== "Invalid") throw error;
      failure = error.message;
    }
    const digest = await digestOf(objectAt(release, "spec", "values"));
    const { status, event } = finishedStatus(release, digest, formatTime(now), failure);
    await cluster.writeStatus(release, {
      ...status,
      ...(brought && failure === undefined && { inventory: fluxInventory(brought) }),
    });
    await cluster.recordEvent(release, { ...event, component });
    return undefined;
  },
});

/** Returns `spec.dependsOn` as `namespace/name` keys. */
function dependenciesOf(release: KubernetesObject): readonly string[] {
  const { namespace = "" } = release.metadata;
  return objectsAt(release, "spec", "dependsOn").map(
    (each) => `${textAt(each, "namespace") || namespace}/${textAt(each, "name")}`,
  );
}

async function digestOf(value: JsonValue): Promise<string> {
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

function waitingStatus(release: KubernetesObject, dependency: string, now: string): JsonObject {
  const message = `dependency '${dependency}' is not ready`;
  return statusWith(release, [{ type: "Ready", status: "False", reason: "DependencyNotReady", message }], [], now);
}

function actionOf(release: KubernetesObject): "install" | "upgrade" {
  return objectsAt(release, "status", "history").some(({ status }) => status === "deployed") ? "upgrade" : "install";
}

function runningStatus(release: KubernetesObject, now: string): JsonObject {
  const timeout = textAt(release, "spec", "timeout") || "5m0s";
  const running = {
    reason: "Progressing",
    message: `Running '${actionOf(release)}' action with timeout of ${timeout}`,
  };
  const verdicts: readonly Condition[] = [
    { type: "Reconciling", status: "True", ...running },
    { type: "Ready", status: "Unknown", ...running },
  ];
  // Recreate `Reconciling` so that its transition time marks the start of this action.
  return statusWith(release, verdicts, ["Reconciling", "Stalled"], now);
}

interface Finished {
  readonly status: JsonObject;
  readonly event: { readonly type: "Normal" | "Warning"; readonly reason: string; readonly message: string };
}

function finishedStatus(release: KubernetesObject, configDigest: string, now: string, failure?: string): Finished {
  const action = actionOf(release);
  const { name = "", namespace = "", generation, annotations = {} } = release.metadata;
  const releaseName = textAt(release, "spec", "releaseName") || name;
  const chartName =
    textAt(release, "spec", "chart", "spec", "chart") || textAt(release, "spec", "chartRef", "name") || name;
  const version = textAt(release, "spec", "chart", "spec", "version");
  const chartVersion = `${/^\d+\.\d+\.\d+$/.test(version) ? version : "0.0.0"}+simulated`;
  const before = objectsAt(release, "status", "history");
  const number = (numberAt(before[0], "version") ?? 0) + 1;
  // Match by suffix, because an application stores its user's annotations under a prefix.
  const isFailing = failure !== undefined || Object.keys(annotations).some((key) => key.endsWith(failureAnnotation));
  const [Action, chart] = [action === "install" ? "Install" : "Upgrade", `chart ${chartName}@${chartVersion}`];
  const reason = `${Action}${isFailing ? "Failed" : "Succeeded"}`;
  const message = isFailing
    ? `Helm ${action} failed for release ${namespace}/${releaseName} with ${chart}: ${failure ?? `simulated, as ${failureAnnotation} asks`}`
    : `Helm ${action} succeeded for release ${namespace}/${releaseName}.v${number} with ${chart}: simulated, nothing is installed`;
  const status = isFailing ? "False" : "True";
  const stalled = { reason: "RetriesExceeded", message: `Failed to ${action} after 1 attempt(s)` };
  const verdicts: readonly Condition[] = [
    ...(isFailing ? [{ type: "Stalled", status: "True", ...stalled } as const] : []),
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
    name: releaseName,
    namespace,
    status: isFailing ? "failed" : "deployed",
    version: number,
  };
  const older = before.slice(0, 4).map(({ action: _, ...each }) => {
    return !isFailing && each.status === "deployed" ? { ...each, status: "superseded" } : each;
  });
  const {
    failures: _f,
    installFailures: _i,
    upgradeFailures: _u,
    ...kept
  } = statusWith(release, verdicts, ["Reconciling"], now);
  return {
    status: {
      ...kept,
      ...(isFailing ? { failures: 1, [`${action}Failures`]: 1 } : {}),
      history: [entry, ...older],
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
