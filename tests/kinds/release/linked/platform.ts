/** A cluster with the controller and linked kinds, in simulated time. It shows only what tenants and operators can rely on. */

import { controllerObjects, kindDefinitionKind } from "@slipway/kinds/controller";
import { approveKind, pauseKind, resumeKind, undoKind } from "@slipway/kinds/operations";
import { withPublications } from "@slipway/kinds/publish";
import { byCodeUnit, conditionOf, formatTime, type GroupVersionKind, SlipwayError } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { actionOperations } from "@slipway/objects/facts";
import { startTestCluster, type TestCluster } from "../../../../packages/apiserver/src/testing/testing.ts";
import { FaultyController } from "../../simulation/faults.ts";
import { keyOf } from "../../simulation/objects.ts";
import { Random } from "../../simulation/random.ts";
import { sleep, startTime, Time } from "../../simulation/time.ts";
import { kinds, type Live, messageOf } from "../../support/live.ts";
import { brokenImage, type Code, definitionOf, type KindName, refusedImage, renderer, rolesOf } from "./kinds.ts";

export const namespaces = ["lab", "free", "bank"];
const startMs = 2_000;
const gvkOf = (kind: string) => ({ group: "acme.example", version: "v1", kind });

/** An instance has taken another revision. */
export interface Move {
  readonly kind: KindName;
  readonly key: string;
  /** The key of the instance that was ordered, or of the Shop that a Mall nests. */
  readonly tree: string;
  readonly revision: string;
  readonly code: Code;
  /** Whether it had no revision before. */
  readonly isNew: boolean;
}

export const treeOf = ({ metadata: { namespace, name = "" } }: Live) =>
  keyOf({ namespace, name: name.replace(/[-.].*/, "") });

export class Platform implements AsyncDisposable {
  readonly time = new Time();
  readonly trace: string[] = [];
  readonly moves: Move[] = [];
  /** For each Job of a verification, its tree and the releases that the tree ran: `lab/a 100`. */
  readonly verified: string[] = [];
  readonly listeners: ((move: Move | undefined) => void)[] = [];
  cluster!: TestCluster;
  controller!: FaultyController;
  readonly #objects = new Map<string, Map<string, Live>>();
  readonly #settings = new Map<string, object>();
  readonly #codes = new Map<string, Code>();
  #changedMs = 0;

  /** Publishes release 0 of the kinds with these settings of `rollout`. */
  static async start(settings: Partial<Record<KindName, object>> = {}, timing = 1): Promise<Platform> {
    const platform = new Platform();
    await platform.time.during(platform.#start({ Store: {}, Front: {}, Shop: {}, ...settings }, timing));
    await platform.rest();
    return platform;
  }

  async #start(settings: Partial<Record<KindName, object>>, timing: number): Promise<void> {
    this.cluster = await startTestCluster({ roles: true, garbageCollection: true, startTime });
    const { client, clock } = this.cluster;
    this.time.clock = clock;
    for (const name of namespaces) await this.setWindow(name, undefined);
    for (const object of controllerObjects) await client.create(object);
    for (const kind of [kindDefinitionKind, kinds.deployment, kinds.job]) await this.#follow(kind);
    for (const [kind, rollout] of Object.entries(settings) as [KindName, object][]) {
      for (const role of rolesOf(kind)) await client.create(role);
      await this.#apply(kind, { release: 0 }, rollout);
    }
    this.controller = new FaultyController(
      client,
      new Random(timing),
      (line) => line.includes("writes:") || this.log(line),
      renderer,
    );
    this.controller.start();
    for (const kind of Object.keys(settings)) await this.#follow(gvkOf(kind));
  }

  async #follow(kind: GroupVersionKind): Promise<void> {
    while (!this.cluster.server.catalog.kinds.some(({ names }) => names.kind === kind.kind)) await sleep(50);
    const objects = new Map<string, Live>();
    this.#objects.set(kind.kind, objects);
    await this.cluster.client.follow?.(kind, ({ object, before }) => {
      const key = keyOf((object ?? before)?.metadata ?? {});
      if (object === undefined) objects.delete(key);
      else objects.set(key, object);
      this.#changedMs = Date.now();
      if (object !== undefined) this.#note(before, object);
    });
  }

  #note(before: Live | undefined, after: Live): void {
    const { kind, status, spec, metadata } = after;
    if (kind === "Deployment" && status?.observedGeneration !== metadata.generation)
      setTimeout(() => this.#report(after), startMs);
    if (kind === "Job" && before === undefined && metadata.name?.includes("-verify")) {
      this.verified.push(`${treeOf(after)} ${this.releases(treeOf(after))}`);
      this.log(`VERIFY ${this.verified.at(-1)}`);
      const isRefused = this.refuses(treeOf(after)) || spec.template.spec.containers[0].image === refusedImage;
      if (isRefused) setTimeout(() => this.#refusePod(after));
      else setTimeout(() => this.#verify(after), this.verificationMs);
    }
    if (
      kind === "KindDefinition" &&
      status?.observedGeneration === metadata.generation &&
      !this.#codes.has(status.revision)
    )
      this.#codes.set(status.revision, spec.config);
    if (kind === "KindDefinition" && messageOf(before) !== messageOf(after))
      this.log(`${spec.kind}: ${messageOf(after)}`);
    const hasMoved =
      kind !== "KindDefinition" && status?.revision !== before?.status?.revision && status?.revision !== undefined;
    const code = hasMoved ? this.codeOf(status.revision) : undefined;
    const move = code && {
      kind: kind as KindName,
      key: keyOf(metadata),
      tree: treeOf(after),
      revision: status.revision,
      code,
      isNew: !before?.status?.revision,
    };
    if (move) {
      this.moves.push(move);
      this.log(`${kind} ${move.key} gets ${code.release}`);
    }
    for (const listener of this.listeners) listener(move);
  }

  #report(deployment: Live): void {
    const { generation } = deployment.metadata;
    if (this.find("Deployment", keyOf(deployment.metadata))?.metadata.generation !== generation) return;
    const { replicas } = deployment.spec;
    const ready = replicas > 0 && isCrashing(deployment) ? 0 : 1;
    const conditions = [
      { type: "Available", status: ready ? "True" : "False" },
      { type: "Progressing", status: "True", reason: ready ? "NewReplicaSetAvailable" : "ReplicaSetUpdated" },
    ];
    const value = {
      observedGeneration: generation,
      replicas,
      updatedReplicas: replicas,
      readyReplicas: ready * replicas,
      availableReplicas: ready * replicas,
      conditions,
    };
    const operations = [{ op: "add", path: "/status", value }] as never;
    this.cluster.client
      .patch({ ...refOf(deployment), subresource: "status" }, operations, { fieldManager: "workloads" })
      .catch(() => {});
  }

  /** The trees that answer wrongly for a reason outside the cluster. */
  readonly erring = new Set<string>();

  /** Whether the cluster refuses the pods of a tree's verifications. */
  refuses = (_tree: string): boolean => false;
  verificationMs = startMs;

  #refusePod({ kind, metadata: { name, namespace, uid } }: Live): void {
    const event = { type: "Warning", reason: "FailedCreate", message: "Error creating: pods are forbidden" };
    const about = { metadata: { name: uid, namespace }, involvedObject: { kind, name, namespace, uid } };
    this.cluster.client.create({ apiVersion: "v1", kind: "Event", ...about, ...event } as Live).catch(() => {});
  }

  #verify(job: Live): void {
    if (this.find("Job", keyOf(job.metadata))?.metadata.uid !== job.metadata.uid) return;
    const answers = this.all("Deployment")
      .filter((each) => treeOf(each) === treeOf(job))
      .flatMap(({ spec }) => spec.template.spec.containers[0].command ?? []);
    if (!answers.includes("hangs"))
      this.#endJob(job, answers.length === 0 && !isCrashing(job) && !this.erring.has(treeOf(job))).catch(() => {});
  }

  #endJob(job: Live, hasPassed: boolean): Promise<unknown> {
    const now = formatTime(new Date(Date.now()));
    const types = hasPassed ? ["SuccessCriteriaMet", "Complete"] : ["FailureTarget", "Failed"];
    const counts = hasPassed ? { succeeded: 1, completionTime: now } : { failed: 1 };
    const value = { ...counts, startTime: now, conditions: types.map((type) => ({ type, status: "True" })) };
    const ref = { ...refOf(job), subresource: "status" };
    return this.cluster.client.patch(ref, [{ op: "add", path: "/status", value }], { fieldManager: "workloads" });
  }

  async #apply(kind: KindName, code: Code, rollout = this.#settings.get(kind) ?? {}): Promise<void> {
    this.#settings.set(kind, rollout);
    await this.cluster.client.apply(definitionOf(kind, code, rollout), { fieldManager: "publisher", force: true });
  }

  /** The definitions arrive in the order of the keys. */
  async publish(codes: Partial<Record<KindName, number | Code>>, gapMs = 0, rollout?: object): Promise<void> {
    for (const [kind, code] of Object.entries(codes) as [KindName, number | Code][]) {
      this.log(`PUBLISH ${kind} ${JSON.stringify(code)}`);
      await this.time.during(this.#apply(kind, typeof code === "number" ? { release: code } : code, rollout));
      await this.time.pass(gapMs);
    }
  }

  /** The definitions as `synth` writes them. */
  build<Kind extends KindName>(codes: Record<Kind, Code>): Record<Kind, Live> {
    const plain = Object.entries<Code>(codes).map(([kind, code]) =>
      definitionOf(kind as Kind, code, this.#settings.get(kind) ?? {}),
    );
    return Object.fromEntries(withPublications(plain as never).map((each) => [each.spec.kind, each])) as never;
  }

  async sync(...definitions: Live[]): Promise<void> {
    for (const each of definitions)
      await this.time.during(this.cluster.client.apply(each, { fieldManager: "publisher", force: true }));
  }

  /** Creates an instance, or edits it. */
  async order(key: string, spec: object = {}, kind: KindName = "Shop", annotations = {}): Promise<void> {
    const [name, namespace] = key.split("/").reverse();
    const body = { apiVersion: "acme.example/v1", kind, metadata: { namespace, name, annotations }, spec } as Live;
    this.log(`ORDER ${kind} ${key} ${JSON.stringify([spec, annotations])}`);
    await this.time.during(this.cluster.client.apply(body, { fieldManager: "tenant", force: true }));
  }

  /** Orders Shops, and waits for them. */
  async withShops(...keys: string[]): Promise<this> {
    for (const key of keys) await this.order(key);
    await this.rest();
    return this;
  }

  /** Requests the action of an instance. It runs until {@link finishAction}. */
  async beginAction(kind: KindName, key: string, action = "restore"): Promise<void> {
    const instance = this.find(kind, key) as Live;
    this.log(`ACTION ${kind} ${key}`);
    const operations = actionOperations(instance, action, `${Date.now()}`);
    await this.time.during(this.cluster.client.patch(refOf(instance), operations, { fieldManager: "slipway-run" }));
  }

  async finishAction(key: string): Promise<void> {
    this.log(`ACTION ${key} ends`);
    await this.time.during(this.#endJob(this.find("Job", `${key}-restore`) as Live, true));
  }

  /** The window lasts ten minutes. */
  async setWindow(name: string, inMinutes: number | undefined): Promise<void> {
    const [from = "", to = ""] = [0, 10].map((more) =>
      new Date(Date.now() + ((inMinutes ?? 0) + more) * 60_000).toUTCString(),
    );
    const text = `${from.slice(0, 3)} ${from.slice(17, 22)}-${to.slice(17, 22)} UTC`;
    const annotations = inMinutes === undefined ? {} : { "slipway/maintenance-window": text };
    await this.cluster.client.apply(
      { apiVersion: "v1", kind: "Namespace", metadata: { name, labels: { tier: name }, annotations } },
      { fieldManager: "admin" },
    );
  }

  /** Runs what follows `slipway kinds`, and does not wait for the instances. Returns the error of a command that refuses. */
  async run(line: string): Promise<string | undefined> {
    const [verb = "", name = "", ...flags] = line.split(" ");
    const flagOf = (flag: string) => (flags.includes(flag) ? flags[flags.indexOf(flag) + 1] : undefined);
    const [skip, revision] = [flagOf("--skip"), flagOf("--revision")];
    const scope = {
      release: flags.includes("--release"),
      now: flags.includes("--now"),
      revision,
      skip: skip ? [skip] : [],
    };
    const { client } = this.cluster;
    const options = {
      client,
      signal: new AbortController().signal,
      now: () => new Date(Date.now()),
      onProgress() {},
      timeoutMs: 60_000,
    };
    const command = { approve: approveKind, pause: pauseKind, resume: resumeKind, undo: undoKind }[
      verb
    ] as typeof approveKind;
    const refusal = await this.time.during(command(name, scope, options)).then(
      () => undefined,
      (error) => (error instanceof SlipwayError ? error.message : Promise.reject(error)),
    );
    this.log(`RUN ${line}${refusal ? `: ${refusal}` : ""}`);
    return refusal;
  }

  /** Lets time pass until nothing has changed for longer than a deadline. */
  async rest(quietMs = 35_000): Promise<void> {
    const sinceMs = Date.now();
    while (Date.now() - Math.max(this.#changedMs, sinceMs) < quietMs) {
      if (Date.now() - sinceMs > 3_600_000)
        throw new Error(`no rest after an hour\n${this.trace.slice(-30).join("\n")}`);
      await this.time.pass(1_000);
    }
  }

  all(kind: string): Live[] {
    return [...(this.#objects.get(kind)?.values() ?? [])];
  }

  find(kind: string, key: string): Live | undefined {
    return this.#objects.get(kind)?.get(key);
  }

  definitionOf(kind: string): Live {
    return this.all("KindDefinition").find(({ spec }) => spec.kind === kind) as Live;
  }

  codeOf(revision: string): Code {
    return this.#codes.get(revision) as Code;
  }

  /** The reason and the message of a definition's `Ready` condition. */
  says(kind: KindName): string {
    const ready = conditionOf(this.definitionOf(kind), "Ready");
    return `${ready?.reason}: ${ready?.message}`;
  }

  /** For each tree, the releases of its Stores, its Front and its Shop: `110 000`. */
  releases(...trees: string[]): string {
    const of = (tree: string) =>
      ["Store", "Front", "Shop"]
        .flatMap((kind) => this.all(kind).filter((each) => treeOf(each) === tree))
        .map(({ status }) => this.codeOf(status?.revision)?.release);
    return trees.map((tree) => of(tree).join("")).join(" ");
  }

  /** The trees that have a Deployment whose pods crash. */
  get down(): string[] {
    return [...new Set(this.all("Deployment").filter(isCrashing).map(treeOf))].sort(byCodeUnit);
  }

  log(line: string): void {
    this.trace.push(`${((Date.now() - startTime.getTime()) / 1000).toFixed(3).padStart(9)} ${line}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using time = this.time;
    await time.during(this.controller.stop());
    await time.during(Promise.resolve(this.cluster[Symbol.asyncDispose]()));
  }
}

const isCrashing = ({ spec }: Live) =>
  spec.template.spec.containers.some(({ image, env }: Live) => image === brokenImage || env !== undefined);
