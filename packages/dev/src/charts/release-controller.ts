import { fluxStatus, simulatedReleases } from "@slipway/apiserver/controllers";
import { tenantChart } from "@slipway/applications";
import { type CachedClient, type Controller, isTrue, keyOf, type WatchedKind } from "@slipway/controller";
import { configMaps, customResourceDefinitions, helmReleases, namespaces, secrets } from "@slipway/controller/kinds";
import { shortPath } from "@slipway/inputs";
import {
  conditionOf,
  formatTime,
  type JsonObject,
  type KubernetesObject,
  type NamespacedName,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "@slipway/objects";
import { parseGoDuration } from "@slipway/objects/go";
import { type ChartFolder, chartReferenceOf } from "./find-charts.ts";
import { helmNameOf, uninstallRelease } from "./helm.ts";
import { followHooks, forgetHook } from "./hooks.ts";
import { supplyPlatformValues } from "./platform-values.ts";
import { attemptedDigests, type ReleaseInputs, releaseInputs, wasAttempted } from "./release-inputs.ts";
import { valuesOf } from "./release-values.ts";
import { type RunResult, type RunSurroundings, runUpgrade } from "./run-upgrade.ts";
import { findUnready } from "./unready-objects.ts";

export interface ReleaseSurroundings extends RunSurroundings {
  chartsFor(reference: string): Promise<readonly ChartFolder[]>;
  platformValues(): JsonObject;
}

/** One run of Helm, until its result has been reported and, if it failed, is due for a retry. */
interface Attempt extends RunResult {
  /** Of the inputs of the run. */
  readonly fingerprint: string;
  /** Until when the objects may take. */
  readonly deadlineMs: number;
  /** Set once the status has a failure. `Infinity` if that is not retried. */
  readonly retryAtMs?: number;
}

const pollMs = 250;
const defaultRetryMs = 30_000;

const idOf = ({ metadata }: KubernetesObject): string => `${metadata.namespace}/${metadata.name}`;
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
      if (isInstalled) return this.#hold(release, "ArtifactFailed", `${why}. Restore the chart.`, cluster);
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
    this.#attempts.delete(idOf(release));
    await cluster.writeStatus(release, fluxStatus.waiting(release, reason, message, formatTime(cluster.host.now())));
    if (textAt(conditionOf(release, "Ready"), "message") !== message) this.#around.report(release, message);
    return undefined;
  }

  /** Takes the next step: running Helm, waiting for the objects, reporting the result, or waiting for a retry. */
  async #install(release: KubernetesObject, chart: ChartFolder, cluster: CachedClient): Promise<number | undefined> {
    const dependency = fluxStatus.awaitedDependency(release, cluster);
    if (dependency !== undefined) return this.#hold(release, "DependencyNotReady", dependency, cluster);
    await supplyPlatformValues(release, this.#around.platformValues(), cluster);
    const values = valuesOf(release, cluster);
    if (typeof values === "string") return this.#hold(release, "ValuesError", values, cluster);
    const chartDigest = await this.#around.digestOf(chart);
    const inputs = await releaseInputs(release, { chart, values, chartDigest }, cluster);

    const now = cluster.host.now();
    const attempt = this.#attempts.get(idOf(release));
    if (attempt === undefined && isDeployed(release, inputs)) {
      await cluster.writeStatus(release, fluxStatus.unchanged(release, formatTime(now)));
      return undefined;
    }
    if (attempt?.fingerprint !== inputs.fingerprint(attempt?.failure)) return this.#start(release, inputs, cluster);
    if (attempt.retryAtMs === undefined) return this.#awaitObjects(release, inputs, attempt, cluster);
    const untilRetryMs = attempt.retryAtMs - now.getTime();
    if (untilRetryMs <= 0) return this.#start(release, inputs, cluster);
    return Number.isFinite(untilRetryMs) ? untilRetryMs : undefined;
  }

  async #start(release: KubernetesObject, inputs: ReleaseInputs, cluster: CachedClient): Promise<number> {
    const now = cluster.host.now();
    const current = await cluster.writeStatus(release, fluxStatus.running(withoutSimulation(release), formatTime(now)));
    const [action, timeout] = [fluxStatus.actionOf(current), fluxStatus.timeoutOf(current)];
    const result = await runUpgrade(current, { ...inputs, action, timeout }, this.#around, cluster);
    const deadlineMs = now.getTime() + inMs(timeout);
    if (result === undefined) this.#attempts.delete(idOf(release));
    else this.#attempts.set(idOf(release), { ...result, fingerprint: inputs.fingerprint(result.failure), deadlineMs });
    return 0;
  }

  async #awaitObjects(
    release: KubernetesObject,
    inputs: ReleaseInputs,
    attempt: Attempt,
    cluster: CachedClient,
  ): Promise<number> {
    const { disableWait, disableWaitForJobs } = objectAt(release, "spec", fluxStatus.actionOf(release));
    const awaited = disableWait === true ? [] : (attempt.objects ?? []);
    const isLegacy = objectAt(release, "spec", "waitStrategy").name === "legacy";
    const unready = await findUnready(awaited, { waitsForJobs: disableWaitForJobs !== true, isLegacy }, cluster);
    if (unready === undefined) return this.#finish(release, inputs, attempt, cluster);
    if (!unready.hasFailed && cluster.host.now().getTime() < attempt.deadlineMs) {
      await forgetHook(release, cluster);
      return pollMs;
    }
    const failure = `${unready.hasFailed ? "" : "timeout waiting for "}${unready.message}`;
    return this.#finish(release, inputs, { ...attempt, failure }, cluster);
  }

  /** Writes the result to the status, the terminal and an Event. */
  async #finish(
    release: KubernetesObject,
    inputs: ReleaseInputs,
    attempt: Attempt,
    cluster: CachedClient,
  ): Promise<number> {
    const now = cluster.host.now();
    const { failure, revision, objects } = attempt;
    const retryMs = retryDelayMs(release);
    const outcome = {
      ...helmNameOf(release),
      chartName: inputs.chart.name,
      chartVersion: inputs.chart.version,
      configDigest: inputs.configDigest,
      revision,
      failure,
      isRetried: Number.isFinite(retryMs),
    };
    const { status, event } = fluxStatus.finished(release, outcome, formatTime(now));
    const inventory = objects && { inventory: fluxStatus.inventory(objects) };
    await cluster.writeStatus(release, { ...status, ...attemptedDigests(inputs), ...inventory });
    if (failure === undefined) this.#attempts.delete(idOf(release));
    else this.#attempts.set(idOf(release), { ...attempt, retryAtMs: now.getTime() + retryMs });
    const isRepeated =
      wasAttempted(release, inputs) && event.message === textAt(conditionOf(release, "Released"), "message");
    if (!isRepeated) this.#around.report(release, event.message);
    await cluster.recordEvent(release, { ...event, component: this.name });
    return 0;
  }

  async #uninstall(release: KubernetesObject, cluster: CachedClient): Promise<number | undefined> {
    const { namespace = "", name = "" } = release.metadata;
    const latest = (): KubernetesObject => cluster.objects(helmReleases).get(namespace, name) ?? release;
    const target = helmNameOf(release);
    if (valueAt(release, "spec", "suspend") !== true) {
      const failure = await this.#runUninstall(release, cluster);
      cluster.signal.throwIfAborted();
      const subject = `release ${target.namespace}/${target.name}`;
      if (failure !== undefined) {
        await this.#hold(latest(), "UninstallFailed", `Helm uninstall failed for ${subject}: ${failure}`, cluster);
        return defaultRetryMs;
      }
      this.#around.report(release, `Helm uninstall succeeded for ${subject}`);
    }
    const current = latest();
    const index = current.metadata.finalizers?.indexOf(fluxStatus.finalizer) ?? -1;
    if (index >= 0) await cluster.patch(current, [{ op: "remove", path: `/metadata/finalizers/${index}` }]);
    return undefined;
  }

  /** Resolves to what went wrong, if anything did. */
  async #runUninstall(release: KubernetesObject, cluster: CachedClient): Promise<string | undefined> {
    const { namespace } = helmNameOf(release);
    // Nothing can be created in a namespace that is being deleted, not even the Job of a hook.
    const runsHooks = cluster.objects(namespaces).get("", namespace)?.metadata.deletionTimestamp === undefined;
    await using _hooks = followHooks(release, cluster, (message) => this.#around.report(release, message));
    return await uninstallRelease(release, runsHooks, { ...this.#around, signal: cluster.signal });
  }
}

function isDeployed(release: KubernetesObject, inputs: ReleaseInputs): boolean {
  return wasAttempted(release, inputs) && isTrue(release, "Released") && !isTrue(release, "Reconciling");
}

/** `Infinity` if a failure of the release's next action is not retried. */
function retryDelayMs(release: KubernetesObject): number {
  const settings = objectAt(release, "spec", fluxStatus.actionOf(release));
  const isRetried =
    textAt(settings, "strategy", "name") === "RetryOnFailure" || Boolean(valueAt(settings, "remediation", "retries"));
  if (!isRetried) return Infinity;
  const interval = textAt(settings, "strategy", "retryInterval");
  return interval ? inMs(interval) : defaultRetryMs;
}

/** A release that was simulated until now has no history that Helm knows of. */
function withoutSimulation(release: KubernetesObject): KubernetesObject {
  const history = objectsAt(release, "status", "history").filter(
    (each) => !textAt(each, "chartVersion").endsWith("+simulated"),
  );
  return { ...release, status: { ...objectAt(release, "status"), history } };
}
