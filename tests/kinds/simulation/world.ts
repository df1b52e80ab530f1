/** A cluster with the controller and its kinds, and what the steps of a history have done to it. It shows objects as `view.ts` does. */

import { controllerObjects } from "@slipway/kinds/controller";
import type { GroupVersionKind, KubeClient } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { startTestCluster, type TestCluster } from "../../../packages/apiserver/src/testing/testing.ts";
import type { Live } from "../support/live.ts";
import type { Spec } from "./children.ts";
import { Disks } from "./disk-invariants.ts";
import { FaultyController } from "./faults.ts";
import { definitionOf, kinds, type Publication, roles, vaultDefinitionOf } from "./kind.ts";
import { runKubernetes } from "./kubernetes.ts";
import { Moves } from "./moves.ts";
import { controllerOf, keyOf, type Place } from "./objects.ts";
import { Operator } from "./operator.ts";
import { Random } from "./random.ts";
import { createRenderer } from "./renderer.ts";
import { sleep, startTime, Time } from "./time.ts";
import { documented } from "./view.ts";

export const tenants = ["east", "west"];
export const drillNamespace = "drill";

/** What tenants have, in the order of a restore. */
export const tenantKinds = [
  kinds.account,
  kinds.secret,
  kinds.configMap,
  kinds.claim,
  kinds.job,
  kinds.deployment,
  kinds.statefulSet,
  kinds.vault,
  kinds.app,
];

type Listener = (before: Live | undefined, after: Live | undefined) => void;

export class Violation extends Error {
  readonly invariant: string;

  constructor(invariant: string, fact: string) {
    super(`${invariant}: ${fact}`);
    this.invariant = invariant;
  }
}

export class World implements AsyncDisposable {
  readonly time = new Time();
  readonly trace: string[] = [];
  cluster!: TestCluster;
  admin!: KubeClient;
  controller!: FaultyController;
  published: Publication = { config: { release: 0 }, hold: [], minReadySeconds: 0, isRenamed: false, hasPort: false };
  /** The first one. Listeners cannot throw, because they run inside the server. */
  violation: Violation | undefined;
  /** When a followed object last changed. */
  changedAt = 0;
  /** How long the Job of an action runs. @default as long as any other */
  actionMs: number | undefined;
  /** By instance, in base64. */
  readonly passwords = new Map<string, string>();
  /** The uids of the objects that steps have deleted. */
  readonly removed = new Set<string | undefined>();
  /** The uids of the objects whose finalizers steps have stripped. */
  readonly stripped = new Set<string | undefined>();
  /** The uids of the instances that have had the finalizer `orphan`. */
  readonly orphaning = new Set<string | undefined>();
  /** The uids of the instances that were deleted before they owned any object that they had taken over. */
  readonly deletedWhileAdopting = new Set<string | undefined>();
  /** By an object's uid, that of its last controller. A foreground deletion and orphaning remove the reference. */
  readonly lastOwners = new Map<string | undefined, string | undefined>();
  /** The uids of restored objects that do not show which fields the kind had set, and have not been found in order since. */
  readonly unattributed = new Set<string | undefined>();
  /** The uids of the objects that a restore has created. */
  readonly restored = new Set<string | undefined>();
  /** The uids of the deleted instances whose tenants have skipped their hooks. */
  readonly skipsHooks = new Set<string | undefined>();
  /** By the uid of a dropped child that may stay until its instance next changes, that instance's generation and revision. */
  readonly lingering = new Map<string | undefined, string>();
  /** By instance, as its tenant has written it. */
  readonly specs = new Map<string, Partial<Spec>>();
  /** The keys of the stores that an edit may have dropped since they were last wanted at rest. */
  readonly givenUp = new Set<string>();
  /** The uids of the stores that ready instances rendered at the last rest. */
  readonly wanted = new Set<string | undefined>();
  /** By namespace: when its maintenance window was set, and when it opens and closes. */
  readonly windows = new Map<string, { readonly setMs: number; readonly times: readonly [number, number] }>();
  readonly #objects = new Map<string, Map<string, Live>>();
  readonly #listeners: Listener[] = [];
  readonly operator: Operator = new Operator(this);
  readonly moves: Moves = new Moves(this);
  readonly disks: Disks = new Disks(this);
  #kubernetes: AsyncDisposable | undefined;
  #hasEnded = false;

  async start(timing: number, first: Partial<Publication>): Promise<void> {
    const namespaces = [...tenants, drillNamespace];
    this.cluster = await startTestCluster({ roles: true, garbageCollection: true, namespaces, startTime });
    this.admin = this.cluster.client;
    this.time.clock = this.cluster.clock;
    this.#kubernetes = runKubernetes(this);
    this.controller = new FaultyController(this.admin, new Random(timing), (line) => this.log(line), createRenderer());
    for (const object of [...controllerObjects, ...roles]) await this.admin.create(object);
    for (const kind of [kinds.definition, kinds.revision, kinds.quota, kinds.event]) await this.follow(kind);
    await this.publish(first);
    this.controller.start();
    for (const kind of tenantKinds) await this.follow(kind);
  }

  async follow(kind: GroupVersionKind): Promise<void> {
    while (!this.cluster.server.catalog.kinds.some(({ names }) => names.kind === kind.kind)) await sleep(50);
    const objects = this.#objects.get(kind.kind) ?? new Map<string, Live>();
    this.#objects.set(kind.kind, objects);
    const note = (key: string, stored: Live | undefined) => {
      const before = objects.get(key);
      if (before?.metadata.resourceVersion === stored?.metadata.resourceVersion) return;
      const after = stored && documented(stored);
      if (after === undefined) objects.delete(key);
      else objects.set(key, after);
      if (kind !== kinds.event) this.changedAt = Date.now();
      for (const listener of this.#listeners) listener(before, after);
    };
    const followed = await this.admin.follow?.(kind, ({ object, before }) =>
      note(keyOf((object ?? before)?.metadata ?? {}), object),
    );
    const present = new Map(followed?.objects.map((each) => [keyOf(each.metadata), each]));
    for (const key of [...objects.keys(), ...present.keys()]) note(key, present.get(key));
    // A change of its CRD replaces the served kind.
    followed?.ended.addEventListener("abort", () => {
      followed.end();
      setTimeout(() => this.#hasEnded || this.follow(kind));
    });
  }

  /** Hears of each change before its writer does. */
  onChange(listener: Listener): void {
    this.#listeners.push(listener);
  }

  all(kind: string): Live[] {
    return [...(this.#objects.get(kind)?.values() ?? [])];
  }

  find(kind: string, place: Place): Live | undefined {
    return this.#objects.get(kind)?.get(keyOf(place));
  }

  get definition(): Live {
    return this.definitionOf("App") as Live;
  }

  definitionOf(kind: string): Live | undefined {
    return this.find("KindDefinition", { name: `${kind.toLowerCase()}s.acme.example` });
  }

  /** The App that nests a Vault. Any other instance is its own root. */
  rootOf(instance: Live): Live {
    const app = this.find("App", instance.metadata);
    return app !== undefined && app.metadata.uid === controllerOf(instance) ? app : instance;
  }

  /** The Vault that an App nests. */
  nestedIn(app: Live): Live | undefined {
    const vault = this.find("Vault", app.metadata);
    return vault && this.rootOf(vault).metadata.uid === app.metadata.uid ? vault : undefined;
  }

  /** The whole object, for a step that writes it back or passes it to a command. No check may call this. */
  async fetch(object: Live): Promise<Live> {
    return (await this.admin.get(refOf(object))) as Live;
  }

  async publish(change: Partial<Publication>): Promise<void> {
    this.published = { ...this.published, ...change };
    for (const build of [vaultDefinitionOf, definitionOf]) await this.apply(build(this.published));
  }

  async apply(definition: Live): Promise<void> {
    await this.admin.apply(definition, { fieldManager: "publisher", force: true });
  }

  async remove(object: Live | undefined, propagationPolicy?: "Background" | "Foreground" | "Orphan"): Promise<void> {
    if (object === undefined) return;
    this.removed.add(object.metadata.uid);
    await this.admin.delete(refOf(object), { propagationPolicy });
  }

  log(line: string): void {
    this.trace.push(`${((Date.now() - startTime.getTime()) / 1000).toFixed(3).padStart(9)} ${line}`);
  }

  fail(invariant: string, fact: string): void {
    if (this.violation === undefined) this.log(`${invariant}: ${fact}`);
    this.violation ??= new Violation(invariant, fact);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using time = this.time;
    this.#hasEnded = true;
    await time.during(this.controller.stop());
    for (const part of [this.#kubernetes, this.cluster])
      await time.during(Promise.resolve(part?.[Symbol.asyncDispose]()));
  }
}
