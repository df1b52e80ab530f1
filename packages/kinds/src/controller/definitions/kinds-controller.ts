import { CachedClient, isLostRace, WorkQueue } from "@slipway/controller";
import { controllerRevisions, customResourceDefinitions } from "@slipway/controller/kinds";
import { conditionOf, type GroupVersionKind, type KubernetesObject, type ObjectSelection } from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { statusOf } from "../../definition/definition-status.ts";
import { crdLabel } from "../../definition/instance-crd.ts";
import { type KindDefinition, kindDefinitionKind, kindsNamespace } from "../../definition/kind-definition.ts";
import { controllerManager } from "../../definition/names.ts";
import type { ReconcileOutcome } from "../../definition/outcome.ts";
import { NamespaceCache } from "../rollouts/namespace-cache.ts";
import { forgetRevisions, loadRevisions, revisionOf, storedRevisions } from "../rollouts/revisions.ts";
import type { Surroundings } from "../rollouts/surroundings.ts";
import { findTransition } from "../transition.ts";
import { acceptDefinition } from "./accept-definition.ts";
import { dropFormerFields } from "./change-of-publisher.ts";
import { protectDefinition, releaseDefinition, withDeletion } from "./delete-definition.ts";
import {
  type KindRunner,
  KindRunners,
  type KindStatistics,
  type KindsControllerOptions,
  needsDiscovery,
} from "./kind-runners.ts";
import {
  changesOnlyCounts,
  type DefinitionOutcome,
  type DefinitionReport,
  describeWatches,
  isReported,
  reportDefinition,
} from "./report-definition.ts";
import { recoverDefinition, saveRolloutRecord } from "./restore-definition.ts";
import { RetainedRights } from "./retain-rights.ts";
import { RightsKeeper } from "./rights-keeper.ts";

/** What a pass knows once it has tried to accept a definition, or to let a deleted one go. */
interface Admission {
  readonly stored: KindDefinition;
  /** The stored definition, with `latest` in its status. */
  readonly accepted: KindDefinition;
  /** The latest accepted revision; `""` if there is none. */
  readonly latest: string;
  /** What keeps the definition from being accepted. Its instances run on meanwhile. */
  readonly blocker: DefinitionOutcome | undefined;
  /** What keeps a deleted definition in the cluster. */
  readonly deletion: ReconcileOutcome | undefined;
}

/** In milliseconds. */
const intervals = { counts: 1_000, unserved: 5_000, refused: 15_000, wave: 60_000 } as const;

/** Runs every KindDefinition of a cluster until it is disposed. Only one may run at a time: see `runAsLeader`. */
export class KindsController implements AsyncDisposable {
  readonly #scope = abortScope(undefined);
  readonly #cluster: CachedClient;
  readonly #queue: WorkQueue;
  readonly #runners: KindRunners;
  readonly #around: Surroundings;
  readonly #rights: RetainedRights;
  readonly #rightsKeeper: RightsKeeper;
  readonly #onTransition: KindsControllerOptions["onTransition"];
  /** By definition, what cancels the pass that will renew its counts. Other delays of the queue must not replace it. */
  readonly #counting = new Map<string, () => void>();
  /** When the status of each definition was last written. */
  readonly #reportedMs = new Map<string, number>();
  /** Resolves once the definitions have been read. */
  readonly synced: Promise<void>;

  constructor(options: KindsControllerOptions) {
    const { client, host } = options;
    const { signal } = this.#scope;
    this.#cluster = new CachedClient({ client, host, signal, fieldManager: controllerManager, selectionOf });
    this.#onTransition = options.onTransition;
    this.#rights = new RetainedRights(this.#cluster);
    this.#rightsKeeper = new RightsKeeper(this.#cluster);
    const onError = (name: string, error: unknown): void => {
      if (isLostRace(error) || signal.aborted) return;
      options.onError?.(name);
      host.logError(`KindDefinition ${name}`, error);
    };
    this.#queue = new WorkQueue({ host, workers: 16, work: (name) => this.#reconcile(name), onError });
    this.#around = {
      namespaces: new NamespaceCache(this.#cluster),
      definitions: () => this.#definitions(),
      running: ({ metadata }) => {
        const runner = this.#runners.get(metadata.name ?? "");
        return runner && { kind: runner.controller.kind, unaffected: runner.rollouts.unaffected };
      },
    };
    this.#around.namespaces.store.onChange(() =>
      this.#queueWhere((each) => statusOf(each).rollout?.gate !== undefined),
    );
    this.#around.namespaces.store.onStateChange(() => this.#queueWhere(() => true));
    const stores = [kindDefinitionKind, customResourceDefinitions, controllerRevisions].map((kind) => {
      const store = this.#cluster.objects(kind);
      store.onChange(({ metadata }) => this.#queue.add(metadata.ownerReferences?.[0]?.name ?? metadata.name ?? ""));
      return store;
    });
    this.#runners = new KindRunners(options, this.#cluster, (name, key) => this.#noteChange(name, key));
    stores[0]?.onChange(({ metadata }) => this.#noteDefinition(metadata.name ?? ""));
    this.synced = Promise.all(stores.map(({ whenComplete }) => whenComplete)).then(() => {
      if (signal.aborted) return;
      this.#queue.start();
      this.#rightsKeeper.start();
      this.#runners.grants.start();
    });
  }

  statistics(): readonly KindStatistics[] {
    return this.#runners.statistics();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#scope.end();
    for (const cancel of this.#counting.values()) cancel();
    await this.#queue.stop();
    await this.#runners[Symbol.asyncDispose]();
    await this.#rightsKeeper[Symbol.asyncDispose]();
    await this.#around.namespaces.ended();
    await this.#cluster.ended();
  }

  /** One pass over a definition. Returns the delay until the next, if one is needed although nothing changes. */
  async #reconcile(name: string): Promise<number | undefined> {
    this.#counting.get(name)?.();
    this.#counting.delete(name);
    const found = this.#cluster.objects(kindDefinitionKind).get("", name);
    if (found === undefined) {
      this.#reportedMs.delete(name);
      return this.#runners.stop(name);
    }

    const admission = await this.#admit(await this.#prepare(found));
    if (admission === undefined) return undefined;
    const { stored, accepted, latest, blocker, deletion } = admission;
    const runner = latest === "" ? undefined : await this.#runners.run(accepted, stored);
    if (runner?.controller.kind.instances.isComplete) await this.#rights.ensure(stored);
    const { outcome, status } = await this.#rollOut(admission, runner);
    const report = { outcome: withDeletion(outcome, deletion), status };
    const waits = this.#isJustReported(name) && changesOnlyCounts(stored, report);
    if (waits) this.#countLater(name);
    const written = waits ? stored : await this.#report(admission, report, runner);
    if (written !== undefined && runner !== undefined) {
      this.#assignRevisions(written, runner);
      if (!waits) await this.#recordRevisions(written, runner);
      if (needsDiscovery(runner.controller.kind.state, runner.controller.kind)) return intervals.unserved;
    }
    return (blocker ?? deletion) && intervals.refused;
  }

  /** Makes up for what a second publisher has left in a definition, and for what a restore has taken from it. */
  async #prepare(found: KubernetesObject): Promise<KindDefinition> {
    const definition = await protectDefinition(found, this.#cluster);
    return recoverDefinition(await dropFormerFields(definition, this.#cluster), this.#cluster);
  }

  /** Returns `undefined` if the definition was deleted, and is now let go. */
  async #admit(stored: KindDefinition): Promise<Admission | undefined> {
    const isDeleted = stored.metadata.deletionTimestamp !== undefined;
    const deletion = isDeleted ? await this.#release(stored) : undefined;
    if (isDeleted && deletion === undefined) return undefined;
    const revision = await revisionOf(stored, stored, storedRevisions(stored.metadata.name ?? "", this.#cluster));
    const blocker = deletion?.state === "stalled" ? deletion : await acceptDefinition(stored, revision, this.#cluster);
    const status = statusOf(stored);
    const latest = blocker === undefined ? revision.name : (status.revision ?? "");
    const accepted = { ...stored, status: { ...status, ...(latest !== "" && { revision: latest }) } };
    return { stored, accepted, latest, blocker, deletion };
  }

  /** Lets a deleted definition go, or returns what keeps it. */
  async #release(definition: KindDefinition): Promise<ReconcileOutcome | undefined> {
    const kind = this.#runners.get(definition.metadata.name ?? "")?.controller.kind;
    const cached =
      kind === undefined || kind.failure !== undefined ? [] : kind.instances.summaries().map(({ key }) => key);
    const deletion = await releaseDefinition(definition, cached, this.#cluster);
    if (deletion === undefined) await this.#rights.release(definition);
    return deletion;
  }

  /** Counts the instances and takes the next step of the rollout, as far as the watches and the blocker allow. */
  async #rollOut({ accepted, latest, blocker }: Admission, runner: KindRunner | undefined): Promise<DefinitionReport> {
    const status = statusOf(accepted);
    const kind = runner?.controller.kind;
    if (runner === undefined || !kind?.isComplete || kind.failure !== undefined) {
      return { outcome: blocker ?? describeWatches(kind), status };
    }
    const revisions = loadRevisions(accepted, this.#cluster);
    const counted = { ...status, ...kind.instances.revisions.counts(latest) };
    if (blocker !== undefined) return { outcome: blocker, status: counted };
    const { name = "", resourceVersion } = accepted.metadata;
    const isObsolete = (): boolean =>
      this.#cluster.objects(kindDefinitionKind).get("", name)?.metadata.resourceVersion !== resourceVersion;
    const step = await runner.rollouts.step({ definition: accepted, revisions, isObsolete, around: this.#around });
    if (step.delayMs !== undefined) this.#queue.addAfter(name, Math.min(step.delayMs, intervals.wave));
    return { outcome: step.outcome, status: { ...counted, ...step.status } };
  }

  /** A new leader that is still reading the instances leaves the status alone, because it knows less than the last one did. */
  async #report(
    { stored, latest, blocker }: Admission,
    report: DefinitionReport,
    runner: KindRunner | undefined,
  ): Promise<KindDefinition | undefined> {
    const isReading = report.outcome.reason === "Waiting" && runner?.controller.kind.failure === undefined;
    if (blocker === undefined && isReading && isReported(stored, latest)) return stored;
    const written = await reportDefinition(stored, report, this.#cluster);
    if (written !== stored) this.#reportedMs.set(stored.metadata.name ?? "", this.#cluster.host.now().getTime());
    const transition = written && findTransition(stored, written);
    if (transition) this.#onTransition?.({ definition: stored.metadata.name ?? "", ...transition });
    return written;
  }

  /** Tells the instances what is stored, which is what lets a wave move. */
  #assignRevisions(definition: KindDefinition, { controller }: KindRunner): void {
    controller.update({ ...controller.kind.state, definition }, loadRevisions(definition, this.#cluster));
  }

  /** Records for backups which revisions are in use, and forgets the old ones that are not. */
  async #recordRevisions(definition: KindDefinition, { controller: { kind }, records }: KindRunner): Promise<void> {
    if (!kind.instances.isComplete || statusOf(definition).rollout === undefined) return;
    const running = kind.instances.revisions.inUse();
    const { latest, stable } = loadRevisions(definition, this.#cluster);
    const record = records.get(definition, stable, this.#cluster.host.now());
    await saveRolloutRecord(definition, record, this.#cluster);
    const recorded = record.instances.map(({ revision }) => revision);
    await forgetRevisions(kind.name, new Set([...running, ...recorded, latest, stable]), this.#cluster);
  }

  #definitions(): readonly KindDefinition[] {
    return this.#cluster.objects(kindDefinitionKind).all() as readonly KindDefinition[]; // by their CRD
  }

  #queueWhere(concerns: (definition: KindDefinition) => boolean): void {
    for (const { metadata } of this.#definitions().filter(concerns)) this.#queue.add(metadata.name ?? "");
  }

  /** Queues a definition that has changed, and those that may be held up by it. */
  #noteDefinition(name: string): void {
    this.#queue.add(name);
    this.#queueWhere((other) => {
      const { waitsFor, stopped, gate } = statusOf(other).rollout ?? {};
      return (
        waitsFor === name || gate?.kind !== undefined || (stopped !== undefined && other.spec.creates.includes(name))
      );
    });
  }

  /** Unless a change of an instance may end what the definition waits for, it only alters its counts, which need not be prompt. */
  #noteChange(name: string, key: string | undefined): void {
    if (key === undefined || this.#mayEndWait(name, key)) this.#queue.add(name);
    else this.#countLater(name);
  }

  #mayEndWait(name: string, key: string): boolean {
    const definition = this.#cluster.objects(kindDefinitionKind).get("", name) as KindDefinition | undefined; // by its CRD
    const waiting = conditionOf(definition, "Reconciling");
    if (definition === undefined || waiting?.status !== "True") return false;
    if (waiting.reason === "Deleting")
      return this.#runners.get(name)?.controller.kind.instances.summaries([key]).length !== 1;
    return waiting.reason !== "RollingOut" || this.#runners.get(name)?.rollouts.mayAdvance(definition, key) === true;
  }

  #countLater(name: string): void {
    if (this.#counting.has(name) || this.#scope.signal.aborted) return;
    // The pass looks at every instance, so it comes less often where there are thousands.
    const count = this.#runners.get(name)?.controller.kind.instances.revisions.counts("").instances ?? 0;
    const cancel = this.#cluster.host.after(Math.max(intervals.counts, count / 2), () => this.#queue.add(name));
    this.#counting.set(name, cancel);
  }

  /** Each write causes another pass. While instances keep changing, that would find new counts and write again. */
  #isJustReported(name: string): boolean {
    const passedMs = this.#cluster.host.now().getTime() - (this.#reportedMs.get(name) ?? 0);
    return Math.abs(passedMs) < intervals.counts / 2;
  }
}

/** Only the controller's own CRDs are cached, because those of others can be many and large. */
function selectionOf({ kind }: GroupVersionKind): Pick<ObjectSelection, "namespace" | "labelSelector"> | undefined {
  if (kind === customResourceDefinitions.kind) return { labelSelector: crdLabel };
  return kind === controllerRevisions.kind ? { namespace: kindsNamespace } : undefined;
}
