import { fluxStatus, simulatedReleases } from "@slipway/apiserver/controllers";
import { tenantChart } from "@slipway/applications";
import { type CachedClient, type Controller, isTrue, keyOf, type WatchedKind } from "@slipway/controller";
import { configMaps, customResourceDefinitions, helmReleases, namespaces, secrets } from "@slipway/controller/kinds";
import { readinessOf } from "@slipway/deploy";
import {
  builtInScope,
  conditionOf,
  formatReference,
  formatTime,
  type JsonObject,
  type KubernetesObject,
  type NamespacedName,
  objectAt,
  objectsAt,
  parseApiVersion,
  sortMembers,
  textAt,
  valueAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { parseGoDuration } from "@slipway/objects/go";
import { shortPath } from "../output/short-path.ts";
import { type ChartFolder, chartReferenceOf } from "./find-charts.ts";
import {
  type HelmCall,
  helmNameOf,
  type Installation,
  missingDefinition,
  uninstallRelease,
  upgradeRelease,
} from "./helm.ts";
import { supplyPlatformValues, valuesOf } from "./release-values.ts";
import { unlock } from "./unlock.ts";

export interface ReleaseSurroundings extends Omit<HelmCall, "signal"> {
  chartsFor(reference: string): Promise<readonly ChartFolder[]>;
  digestOf(chart: ChartFolder): Promise<string>;
  platformValues(): JsonObject;
  /** Filled while Helm runs, by the `namespace/name` of the Helm release. */
  readonly running: Map<string, KubernetesObject>;
  report(release: KubernetesObject, message: string): void;
}

/** One run of Helm, until its result has been reported and, if it failed, is due for a retry. */
interface Attempt {
  /** Covers everything that the run depended on. */
  readonly inputs: string;
  readonly deadlineMs: number;
  readonly revision: number | undefined;
  readonly objects: readonly KubernetesObject[] | undefined;
  failure: string | undefined;
  /** Set once the status has the result. */
  retryAtMs?: number;
}

const pollMs = 250;
/** How long Helm may go on after the release or its chart has changed. Only a hook that hangs takes longer. */
const graceMs = 10_000;
const defaultRetryMs = 30_000;

const inMs = (duration: string): number => Number(parseGoDuration(duration) / 1_000_000n);

/** Does the work of Flux's helm-controller for releases with a local chart, and simulates the others. */
export class ReleaseController implements Controller {
  readonly name = "helm-controller";
  readonly watches: readonly WatchedKind[];
  readonly #around: ReleaseSurroundings;
  readonly #simulated = simulatedReleases(tenantChart);
  readonly #attempts = new Map<string, Attempt>();
  readonly #toldSimulated = new Set<string>();

  constructor(around: ReleaseSurroundings) {
    this.#around = around;
    const readers = ({ kind, metadata }: KubernetesObject, cluster: CachedClient): NamespacedName[] =>
      cluster
        .objects(helmReleases)
        .in(metadata.namespace ?? "")
        .filter((release) =>
          objectsAt(release, "spec", "valuesFrom").some((each) => each.kind === kind && each.name === metadata.name),
        )
        .map(keyOf);
    this.watches = [
      ...this.#simulated.watches,
      { kind: secrets, mapToKeys: readers },
      { kind: configMaps, mapToKeys: readers },
      { kind: customResourceDefinitions, mapToKeys: (_, cluster) => cluster.objects(helmReleases).all().map(keyOf) },
    ];
  }

  async reconcile(key: NamespacedName, cluster: CachedClient): Promise<number | undefined> {
    const id = `${key.namespace}/${key.name}`;
    const release = cluster.objects(helmReleases).get(key.namespace, key.name);
    if (release === undefined) {
      this.#attempts.delete(id);
      this.#toldSimulated.delete(id);
      return this.#simulated.reconcile(key, cluster);
    }
    const { finalizers = [], deletionTimestamp } = release.metadata;
    const isInstalled = finalizers.includes(fluxStatus.finalizer);
    if (deletionTimestamp !== undefined) return isInstalled ? this.#uninstall(release, cluster) : undefined;
    if (valueAt(release, "spec", "suspend") === true) return undefined;
    const reference = chartReferenceOf(release);
    const isRemote = valueAt(release, "spec", "kubeConfig") !== undefined;
    const [chart, ...others] = isRemote ? [] : await this.#around.chartsFor(reference);
    if (chart === undefined) {
      const why = isRemote ? "it is meant for another cluster" : `--charts has no chart named "${reference}"`;
      if (isInstalled)
        return this.#hold(release, "ArtifactFailed", `${why}. Restore the chart, or delete the release.`, cluster);
      if (!this.#toldSimulated.has(id)) this.#around.report(release, `simulated, because ${why}`);
      this.#toldSimulated.add(id);
      return this.#simulated.reconcile(key, cluster);
    }
    if (others.length > 0) {
      const folders = [chart, ...others].map(({ folder }) => shortPath(folder, this.#around.program.cwd)).join(", ");
      const message = `several charts are named "${reference}": ${folders}. Choose one with --charts ${reference}=FOLDER.`;
      return this.#hold(release, "ArtifactFailed", message, cluster);
    }
    if (isInstalled) return this.#install(release, chart, cluster);
    const value = [...finalizers, fluxStatus.finalizer];
    await cluster.patch(release, [{ op: "add", path: "/metadata/finalizers", value }]);
    return 0;
  }

  async #hold(release: KubernetesObject, reason: string, message: string, cluster: CachedClient): Promise<undefined> {
    this.#attempts.delete(`${release.metadata.namespace}/${release.metadata.name}`);
    await cluster.writeStatus(release, fluxStatus.waiting(release, reason, message, formatTime(cluster.host.now())));
    if (textAt(conditionOf(release, "Ready"), "message") !== message) this.#around.report(release, message);
    return undefined;
  }

  async #install(release: KubernetesObject, chart: ChartFolder, cluster: CachedClient): Promise<number | undefined> {
    const { namespace, name, uid, generation, annotations = {} } = release.metadata;
    const id = `${namespace}/${name}`;
    const now = cluster.host.now();
    const dependency = fluxStatus.awaitedDependency(release, cluster);
    if (dependency !== undefined) return this.#hold(release, "DependencyNotReady", dependency, cluster);
    await supplyPlatformValues(release, this.#around.platformValues(), cluster);
    const values = valuesOf(release, cluster);
    if (typeof values === "string") return this.#hold(release, "ValuesError", values, cluster);
    const configDigest = await fluxStatus.digestOf(
      sortMembers({ ...values, ...helmNameOf(release), common: objectAt(release, "spec", "commonMetadata") }),
    );
    const chartDigest = await this.#around.digestOf(chart);
    const digests = { lastAttemptedConfigDigest: configDigest, lastAttemptedRevisionDigest: chartDigest };
    const inputs = [uid, generation, configDigest, chartDigest, annotations["reconcile.fluxcd.io/requestedAt"]].join();
    const attempt = this.#attempts.get(id);
    const isSame = Object.entries(digests).every(([field, digest]) => textAt(release, "status", field) === digest);
    if (attempt === undefined && isSame && isTrue(release, "Released") && !isTrue(release, "Reconciling")) {
      await cluster.writeStatus(release, fluxStatus.unchanged(release, formatTime(now)));
      return undefined;
    }
    const definitions = cluster
      .objects(customResourceDefinitions)
      .all()
      .filter((each) => isTrue(each, "Established"));
    const served = definitions.map(({ metadata }) => metadata.resourceVersion).join();
    const inputsAfter = (failure = ""): string =>
      failure.includes(missingDefinition) ? `${inputs} ${served}` : inputs;
    if (
      attempt === undefined ||
      attempt.inputs !== inputsAfter(attempt.failure) ||
      now.getTime() >= (attempt.retryAtMs ?? Infinity)
    ) {
      const started = withoutSimulation(release);
      const current = await cluster.writeStatus(release, fluxStatus.running(started, formatTime(now)));
      const installation = {
        chart,
        values,
        action: fluxStatus.actionOf(current),
        timeout: fluxStatus.timeoutOf(current),
      };
      const result = await this.#runHelm(current, installation, chartDigest, cluster);
      const deadlineMs = now.getTime() + inMs(installation.timeout);
      if (result === undefined) this.#attempts.delete(id);
      else this.#attempts.set(id, { ...result, inputs: inputsAfter(result.failure), deadlineMs });
      return 0;
    }
    if (attempt.retryAtMs !== undefined)
      return Number.isFinite(attempt.retryAtMs) ? attempt.retryAtMs - now.getTime() : undefined;
    const settings = objectAt(release, "spec", fluxStatus.actionOf(release));
    const inventory = attempt.objects && { inventory: fluxStatus.inventory(attempt.objects) };
    if (attempt.failure === undefined && settings.disableWait !== true) {
      const unready = await findUnready(attempt.objects ?? [], settings.disableWaitForJobs !== true, cluster);
      if (unready?.hasFailed === false && now.getTime() < attempt.deadlineMs) return pollMs;
      attempt.failure = unready && `${unready.hasFailed ? "" : "timeout waiting for "}${unready.message}`;
    }
    const { failure, revision } = attempt;
    const isRetried =
      textAt(settings, "strategy", "name") === "RetryOnFailure" || Boolean(valueAt(settings, "remediation", "retries"));
    const outcome = {
      ...helmNameOf(release),
      chartName: chart.name,
      chartVersion: chart.version,
      configDigest,
      revision,
      failure,
      isRetried,
    };
    const { status, event } = fluxStatus.finished(release, outcome, formatTime(now));
    await cluster.writeStatus(release, { ...status, ...digests, ...inventory });
    const interval = textAt(settings, "strategy", "retryInterval");
    if (failure === undefined) this.#attempts.delete(id);
    else attempt.retryAtMs = isRetried ? now.getTime() + (interval ? inMs(interval) : defaultRetryMs) : Infinity;
    const isRepeated = isSame && event.message === textAt(conditionOf(release, "Released"), "message");
    if (!isRepeated) this.#around.report(release, event.message);
    await cluster.recordEvent(release, { ...event, component: this.name });
    return 0;
  }

  /** Resolves to `undefined` if the run was given up. */
  async #runHelm(
    release: KubernetesObject,
    installation: Installation,
    chartDigest: string,
    cluster: CachedClient,
  ): Promise<Pick<Attempt, "revision" | "objects" | "failure"> | undefined> {
    const target = helmNameOf(release);
    const { namespace = "", name = "", generation } = release.metadata;
    const before = await unlock(target, cluster);
    const stop = new AbortController();
    const abort = (): void => stop.abort();
    const check = async (): Promise<void> => {
      const isCurrent =
        (await this.#around.digestOf(installation.chart)) === chartDigest &&
        cluster.objects(helmReleases).get(namespace, name)?.metadata.generation === generation;
      if (!isCurrent) abort();
      else if (!stop.signal.aborted) cancel = checkLater();
    };
    // A chart that can no longer be read has changed too.
    const checkLater = (): (() => void) => cluster.host.after(graceMs, () => void check().catch(abort));
    cluster.signal.throwIfAborted();
    let cancel = checkLater();
    cluster.signal.addEventListener("abort", abort);
    this.#around.running.set(`${target.namespace}/${target.name}`, release);
    try {
      const result = await upgradeRelease(release, installation, { ...this.#around, signal: stop.signal });
      if (stop.signal.aborted) return undefined;
      const after = await unlock(target, cluster);
      const revision = after > before ? after : undefined;
      if ("failure" in result) return { revision, objects: undefined, failure: result.failure };
      return { revision, objects: await withNamespaces(result.objects, target.namespace, cluster), failure: undefined };
    } finally {
      abort();
      cancel();
      cluster.signal.removeEventListener("abort", abort);
      this.#around.running.delete(`${target.namespace}/${target.name}`);
    }
  }

  async #uninstall(release: KubernetesObject, cluster: CachedClient): Promise<number | undefined> {
    const target = helmNameOf(release);
    if (valueAt(release, "spec", "suspend") !== true) {
      // Nothing can be created in a namespace that is being deleted, not even the Job of a hook.
      const runsHooks = cluster.objects(namespaces).get("", target.namespace)?.metadata.deletionTimestamp === undefined;
      const failure = await uninstallRelease(release, runsHooks, { ...this.#around, signal: cluster.signal });
      cluster.signal.throwIfAborted();
      const subject = `release ${target.namespace}/${target.name}`;
      if (failure !== undefined) {
        await this.#hold(release, "UninstallFailed", `Helm uninstall failed for ${subject}: ${failure}`, cluster);
        return defaultRetryMs;
      }
      this.#around.report(release, `Helm uninstall succeeded for ${subject}`);
    }
    const current =
      cluster.objects(helmReleases).get(release.metadata.namespace ?? "", release.metadata.name ?? "") ?? release;
    const index = current.metadata.finalizers?.indexOf(fluxStatus.finalizer) ?? -1;
    if (index >= 0) await cluster.patch(current, [{ op: "remove", path: `/metadata/finalizers/${index}` }]);
    return undefined;
  }
}

/** A release that was simulated until now has no history that Helm knows of. */
function withoutSimulation(release: KubernetesObject): KubernetesObject {
  const history = objectsAt(release, "status", "history").filter(
    (each) => !textAt(each, "chartVersion").endsWith("+simulated"),
  );
  return { ...release, status: { ...objectAt(release, "status"), history } };
}

async function withNamespaces(
  objects: readonly KubernetesObject[],
  namespace: string,
  { client, signal }: CachedClient,
): Promise<KubernetesObject[]> {
  const kinds = await client.kinds({ refresh: true, signal });
  return objects.map((object) => {
    const { group } = parseApiVersion(object.apiVersion);
    const isNamespaced = kinds.some((each) => each.group === group && each.kind === object.kind && each.namespaced);
    return {
      ...object,
      metadata: { ...object.metadata, namespace: isNamespaced ? object.metadata.namespace || namespace : "" },
    };
  });
}

/** Custom resources are not waited for, because their operators do not run here. */
async function findUnready(
  objects: readonly KubernetesObject[],
  waitsForJobs: boolean,
  { client, signal }: CachedClient,
): Promise<{ readonly message: string; readonly hasFailed: boolean } | undefined> {
  for (const ref of objects.map(refOf)) {
    if (builtInScope(ref) === undefined || !(awaitedKinds.includes(ref.kind) || (waitsForJobs && ref.kind === "Job")))
      continue;
    const live = await client.get(ref, { signal });
    const { state, message } = live === undefined ? { state: "ready", message: "" } : readinessOf(live);
    if (state !== "ready") return { message: `${formatReference(ref)}: ${message}`, hasFailed: state === "failed" };
  }
  return undefined;
}

const awaitedKinds = ["Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController"];
