import type { Controller } from "@slipway/controller";
import { helmReleases, namespaces } from "@slipway/controller/kinds";
import {
  ApiStatusError,
  conditionOf,
  formatTime,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "@slipway/objects";
import { bringIn, fluxInventory, originOf, type SimulatedChart, takeAway } from "./charts.ts";
import { failureAnnotation } from "./pod.ts";
import {
  awaitedDependency,
  dependenciesOf,
  digestOf,
  finishedStatus,
  type ReleaseOutcome,
  runningStatus,
  uninstallFinalizer,
  waitingStatus,
} from "./release-status.ts";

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
    if (release === undefined) return undefined;
    const { generation, deletionTimestamp, finalizers = [] } = release.metadata;
    if (deletionTimestamp !== undefined) {
      // An earlier run with Helm may have left this, and nothing else would remove it.
      const index = finalizers.indexOf(uninstallFinalizer);
      if (index >= 0) await cluster.patch(release, [{ op: "remove", path: `/metadata/finalizers/${index}` }]);
      return undefined;
    }
    const isSettled = numberAt(release, "status", "observedGeneration") === generation;
    if (isSettled || valueAt(release, "spec", "suspend") === true) return undefined;
    const now = cluster.host.now();
    if (finalizers.includes(uninstallFinalizer)) {
      const message = "Helm installed this release, so a change cannot be simulated. Start the server with --charts.";
      await cluster.writeStatus(release, waitingStatus(release, "ArtifactFailed", message, formatTime(now)));
      return undefined;
    }
    const missing = awaitedDependency(release, cluster);
    if (missing !== undefined) {
      await cluster.writeStatus(release, waitingStatus(release, "DependencyNotReady", missing, formatTime(now)));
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
    const { status, event } = finishedStatus(release, simulatedOutcome(release, digest, failure), formatTime(now));
    await cluster.writeStatus(release, {
      ...status,
      ...(brought && failure === undefined && { inventory: fluxInventory(brought.present) }),
    });
    await cluster.recordEvent(release, { ...event, component });
    return undefined;
  },
});

function simulatedOutcome(
  release: KubernetesObject,
  configDigest: string,
  failure: string | undefined,
): ReleaseOutcome {
  const { name = "", namespace = "", annotations = {} } = release.metadata;
  const version = textAt(release, "spec", "chart", "spec", "version");
  // Match by suffix, because an application stores its user's annotations under a prefix.
  const isAskedToFail = Object.keys(annotations).some((key) => key.endsWith(failureAnnotation));
  return {
    name: textAt(release, "spec", "releaseName") || name,
    namespace,
    chartName: textAt(release, "spec", "chart", "spec", "chart") || textAt(release, "spec", "chartRef", "name") || name,
    chartVersion: `${/^\d+\.\d+\.\d+$/.test(version) ? version : "0.0.0"}+simulated`,
    configDigest,
    revision: (numberAt(objectsAt(release, "status", "history")[0], "version") ?? 0) + 1,
    failure: failure ?? (isAskedToFail ? `simulated, as ${failureAnnotation} asks` : undefined),
    remark: "simulated, nothing is installed",
  };
}
