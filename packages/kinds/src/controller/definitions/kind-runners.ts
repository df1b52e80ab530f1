/** Starts, replaces and stops what runs each kind. */

import type { CachedClient, ControllerHost } from "@slipway/controller";
import { customResourceDefinitions } from "@slipway/controller/kinds";
import type { KubeClient } from "@slipway/objects";
import { definitionStatusOf } from "../../definition/definition-status.ts";
import { type KindDefinition, kindDefinitionKind, kindUser } from "../../definition/kind-definition.ts";
import { ReadBudget } from "../../instances/cache/read-budget.ts";
import { RecentLists } from "../../instances/cache/recent-lists.ts";
import { servedResourcesAmong } from "../../instances/cache/resources.ts";
import { fingerprintOfWatches, type KindState, type RunningKind } from "../../instances/cache/running-kind.ts";
import { InstanceController } from "../../instances/instance-controller.ts";
import type { StatusTransition } from "../../instances/transition.ts";
import { type KindPhase, kindPhaseOf, revisionStateOf } from "../../release/stored/report.ts";
import type { Renderer } from "../../render/renderer.ts";
import { KindRolloutTracker } from "../releases/kind-rollouts.ts";
import { RolloutRecordCache } from "../releases/record-cache.ts";
import { loadRevisions } from "../revisions.ts";
import { GrantKeeper } from "./grant-keeper.ts";
import { type InstanceProblems, instanceProblemsOf } from "./instance-problems.ts";
import { UndoGuard } from "./undo-guard.ts";

export interface KindsControllerOptions {
  /** A client with the controller's own rights. Children are written by impersonating each kind's ServiceAccount. */
  readonly client: KubeClient;
  readonly host: ControllerHost;
  readonly renderer: Renderer;
  /** Whether the cluster is simulated, so that a silent child needs a stand-in. @default false */
  readonly lacksOperators?: boolean | undefined;
  /** How many instances of one kind are reconciled at once. @default 16 */
  readonly workers?: number | undefined;
  /** Called after each pass over an instance, with the reason of its `Ready` condition. */
  readonly onPass?: ((definition: string, reason: string, seconds: number) => void) | undefined;
  /** Called when an instance, a definition or a rollout has changed its state. */
  readonly onTransition?: ((transition: StatusTransition) => void) | undefined;
  /** Called just before a child that holds data is pruned or replaced. The message says which, and why. */
  readonly onDataDeleted?: ((definition: string, instance: string, message: string) => void) | undefined;
  /** Called when a pass over a definition or one of its instances throws, and so writes no status. It is tried again. */
  readonly onError?: ((definition: string) => void) | undefined;
}

export interface KindStatistics {
  readonly definition: string;
  readonly queueLength: number;
  /** The number of instances, by the reason of their `Ready` condition. */
  readonly instances: ReadonlyMap<string, number>;
  readonly stalled?: number | undefined;
  readonly problems?: InstanceProblems | undefined;
  readonly phase?: KindPhase | undefined;
  /** The instances that a release has broken and that do not work again yet, as `namespace/name`. */
  readonly harmed?: readonly string[] | undefined;
  readonly awaitsApproval?: boolean | undefined;
  /** Whether a release that is not complete waits for an instance that cannot be tried or verified. */
  readonly isBlocked?: boolean | undefined;
}

export interface KindRunner {
  readonly controller: InstanceController;
  readonly rollouts: KindRolloutTracker;
  readonly records: RolloutRecordCache;
  /** The result of {@link fingerprintOfWatches} when the runner was started. */
  readonly watched: string;
}

interface InstanceListener {
  /** Called with the key of an instance that has changed, and without one when the state of a watch has. */
  onChange(name: string, key?: string): void;
  onChildrenSeen(name: string, key: string): void;
}

export class KindRunners implements AsyncDisposable {
  readonly grants: GrantKeeper;
  readonly #options: KindsControllerOptions;
  readonly #cluster: CachedClient;
  readonly #listener: InstanceListener;
  readonly #shared = { readBudget: new ReadBudget(), recentLists: new RecentLists() };
  readonly #running = new Map<string, KindRunner>();
  readonly #undoGuard = new UndoGuard(
    () => this.#cluster.objects(kindDefinitionKind).all() as readonly KindDefinition[], // by their CRD
    (name) => this.get(name)?.controller,
  );

  constructor(options: KindsControllerOptions, cluster: CachedClient, listener: InstanceListener) {
    this.#options = options;
    this.#cluster = cluster;
    this.#listener = listener;
    this.grants = new GrantKeeper(cluster, (name) => this.get(name)?.controller);
  }

  /**
   * Starts the kind's runner, or replaces it if it needs other watches. A kind without a CRD has none.
   *
   * @param stored instances follow only what is stored, so that a new leader decides as this one did
   */
  async run(definition: KindDefinition, stored: KindDefinition): Promise<KindRunner | undefined> {
    const { client, signal } = this.#cluster;
    const name = definition.metadata.name ?? "";
    const crd = this.#cluster.objects(customResourceDefinitions).get("", name);
    if (crd === undefined) return this.stop(name);
    let state: KindState = { definition, crd, kinds: await client.kinds({ signal }) };
    const present = this.#running.get(name);
    if (needsDiscovery(state, present?.controller.kind)) {
      state = { ...state, kinds: await client.kinds({ signal, refresh: true }) };
    }
    if (present?.watched === fingerprintOfWatches(state)) {
      present.controller.kind.state = state;
      return present;
    }
    await this.stop(name);
    return this.#start(name, state, stored);
  }

  get(name: string): KindRunner | undefined {
    return this.#running.get(name);
  }

  async stop(name: string): Promise<undefined> {
    const running = this.#running.get(name);
    this.#running.delete(name);
    await running?.controller[Symbol.asyncDispose]();
    if (running !== undefined) this.grants.noteKind(name);
    return undefined;
  }

  statistics(): readonly KindStatistics[] {
    return this.#cluster
      .objects(kindDefinitionKind)
      .all()
      .map((stored) => {
        const definition = stored.metadata.name ?? "";
        const controller = this.#running.get(definition)?.controller;
        const all = controller?.kind.instances.summaries() ?? [];
        const instances = new Map<string, number>();
        for (const instance of all) {
          const reason = instance.reason || "New";
          instances.set(reason, (instances.get(reason) ?? 0) + 1);
        }
        const stalled = all.filter(({ isStalled }) => isStalled).length;
        const { release, gate, revision = "" } = definitionStatusOf(stored).rollout ?? {};
        const awaitsInstance = gate?.reason === "Action" || gate?.reason === "Proof";
        return {
          definition,
          queueLength: controller?.queueLength ?? 0,
          instances,
          stalled,
          problems: instanceProblemsOf(all),
          phase: kindPhaseOf(stored),
          harmed: release?.harmed?.map(({ key }) => key),
          awaitsApproval: gate?.reason === "Approval",
          isBlocked: awaitsInstance && revisionStateOf(revision, stored) === "rolling out",
        };
      });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.grants[Symbol.asyncDispose]();
    await Promise.all([...this.#running.keys()].map((name) => this.stop(name)));
  }

  #start(name: string, state: KindState, stored: KindDefinition): KindRunner {
    const { client, host, renderer, workers = 16, onPass, onTransition, onError } = this.#options;
    const controller: InstanceController = new InstanceController(state, loadRevisions(stored, this.#cluster), {
      client,
      childClient: client.as({ name: kindUser(name), groups: ["system:authenticated"] }),
      host,
      renderer,
      signal: this.#cluster.signal,
      workers,
      lacksOperators: this.#options.lacksOperators,
      onPass: onPass && ((reason, seconds) => onPass(name, reason, seconds)),
      shared: this.#shared,
      grants: this.grants.store,
      onSeen: (id) => this.grants.noteInstance(id),
      guardUndo: (instance) => this.#undoGuard.findHindrance({ instance, controller }),
      onMarked: (child) => this.grants.noteChild(name, child),
      onDataDeleted: this.#options.onDataDeleted,
      onTransition,
      onError,
      onChange: (key) => this.#listener.onChange(name, key),
      onChildrenSeen: (key) => this.#listener.onChildrenSeen(name, key),
    });
    const records = new RolloutRecordCache(controller.kind.instances);
    const runner = {
      controller,
      rollouts: new KindRolloutTracker(controller),
      records,
      watched: fingerprintOfWatches(state),
    };
    this.#running.set(name, runner);
    return runner;
  }
}

/** Whether a resource is not served yet, or a watch fails, as it does when its resource is removed or changes its version. */
export function needsDiscovery({ definition: { spec }, kinds }: KindState, kind: RunningKind | undefined): boolean {
  const names = [...spec.creates, ...(spec.reads ?? []), ...(spec.fixedReads ?? []).map(({ resource }) => resource)];
  return servedResourcesAmong(names, kinds).length < names.length || (kind?.failure !== undefined && !kind.isForbidden);
}
