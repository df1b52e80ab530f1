/** The controller's process and its connection, with all that can go wrong there. */
import { controllerName, KindsController, kindsNamespace } from "@slipway/kinds/controller";
import type { Renderer } from "@slipway/kinds/sandbox";
import { ApiStatusError, type KubeClient } from "@slipway/objects";
import type { Random } from "./random.ts";
import { sleep } from "./time.ts";

const account = { name: `system:serviceaccount:${kindsNamespace}:${controllerName}`, groups: ["system:authenticated"] };
const unavailable = { kind: "Status", apiVersion: "v1", status: "Failure", reason: "ServiceUnavailable", code: 503 };

/** How long a controller that is well may take to act on what it sees. */
const reactionMs = 1_000;

export interface Death {
  /** It dies at this write, counted from now. */
  readonly atWrite: number;
  /** Whether the server still carries that write out. */
  readonly lands: boolean;
  readonly downMs: number;
}

/** Runs the controller with its installed rights. Each request takes a few milliseconds, so that steps fall between them. */
export class FaultyController {
  /** The writes that the server has accepted: `patch App tenant-1/a`. */
  readonly writes: string[] = [];
  /** By kind, the time until which its watches deliver nothing. */
  readonly lagsUntil = new Map<string, number>();
  /** By kind, how much longer its requests take. */
  readonly latenciesMs = new Map<string, number>();
  death: Death | undefined;
  startedMs = 0;
  /** Until then, every request gets a 503. */
  #outageUntil = 0;
  /** Until then, it may be behind the cluster because of a fault. */
  #behindUntil = 0;
  #caughtUpBeforeMs = 0;
  readonly #client: KubeClient;
  readonly #random: Random;
  readonly #renderer: Renderer;
  readonly #log: (line: string) => void;
  readonly #ending: PromiseLike<void>[] = [];
  #process: { controller?: KindsController } | undefined;
  #restart: ReturnType<typeof setTimeout> | undefined;

  constructor(admin: KubeClient, random: Random, log: (line: string) => void, renderer: Renderer) {
    this.#renderer = renderer;
    this.#client = admin.as(account);
    this.#random = random;
    this.#log = log;
  }

  statistics(): ReturnType<KindsController["statistics"]> | undefined {
    return this.#process?.controller?.statistics();
  }

  /** Whether it runs, and no fault is under way. */
  get isWell(): boolean {
    return this.#process !== undefined && Date.now() >= Math.max(this.#outageUntil, ...this.lagsUntil.values());
  }

  /** Whatever it does now, it has decided with knowledge of all that happened until this time. Faults keep that time back. */
  get caughtUpMs(): number {
    const ms = Date.now() - reactionMs;
    return this.#process !== undefined && ms >= this.#behindUntil ? ms : this.#caughtUpBeforeMs;
  }

  /** Notes a fault from which it needs so long to recover. */
  fallBehind(ms: number): void {
    this.#caughtUpBeforeMs = this.caughtUpMs;
    this.#behindUntil = Math.max(this.#behindUntil, Date.now() + ms);
  }

  lag(kind: string, ms: number): void {
    this.fallBehind(ms);
    this.lagsUntil.set(kind, Date.now() + ms);
  }

  loseServer(ms: number): void {
    this.fallBehind(2 * ms + reactionMs); // the pauses between its retries double
    this.#outageUntil = Date.now() + ms;
  }

  /** The new process remembers nothing. */
  start(): void {
    this.kill();
    const process: { controller?: KindsController } = {};
    const isAlive = () => this.#process === process;
    this.#process = process;
    this.startedMs = Date.now();
    this.#log("the controller starts");
    process.controller = new KindsController({
      client: this.#connect(this.#client, isAlive),
      renderer: this.#renderer,
      host: {
        now: () => new Date(Date.now()),
        logError: (message, error) => isAlive() && this.#log(`the controller logs ${message}: ${error}`),
        after(ms, work) {
          const timer = setTimeout(work, ms);
          return () => clearTimeout(timer);
        },
      },
    });
  }

  kill(): void {
    const controller = this.#process?.controller;
    this.fallBehind(0);
    this.#process = undefined;
    clearTimeout(this.#restart);
    if (controller !== undefined) this.#ending.push(controller[Symbol.asyncDispose]());
  }

  async stop(): Promise<void> {
    this.kill();
    await Promise.all(this.#ending);
  }

  #dieIfDue(): Death | undefined {
    const death = this.death && { ...this.death, atWrite: this.death.atWrite - 1 };
    this.death = death?.atWrite === 0 ? undefined : death;
    if (death?.atWrite !== 0) return undefined;
    this.#log("the controller dies");
    this.kill();
    this.#restart = setTimeout(() => this.start(), death.downMs);
    return death;
  }

  #connect(client: KubeClient, isAlive: () => boolean): KubeClient {
    const assertReachable = () => {
      if (!isAlive()) throw new Error("killed");
      if (Date.now() < this.#outageUntil) throw new ApiStatusError({ ...unavailable, message: "away" } as never);
    };
    const request = (verb: Exclude<keyof KubeClient, "as" | "watch" | "follow" | "kinds">) =>
      // biome-ignore lint/suspicious/noExplicitAny: an object, a reference or a kind
      (async (target: any, ...rest: any[]) => {
        await sleep(1 + this.#random.below(8) + (this.latenciesMs.get(target.kind) ?? 0));
        assertReachable();
        const isWrite = !/^(get|list)/.test(verb) && !rest.at(-1)?.dryRun;
        const death = isWrite ? this.#dieIfDue() : undefined;
        if (death?.lands === false) throw new Error("killed");
        if (death !== undefined) rest.push({ ...rest.pop(), signal: undefined });
        const answer = await (client[verb] as (...args: unknown[]) => Promise<unknown>)(target, ...rest);
        if (isWrite) {
          const { namespace = "", name } = target.metadata ?? target;
          this.writes.push(`${verb} ${target.kind} ${namespace}/${name}`);
          this.#log(`the controller writes: ${this.writes.at(-1)}`);
        }
        if (this.#random.chance(25)) await sleep(5); // the watch is faster than the answer
        assertReachable();
        return answer;
      }) as never;
    const { lagsUntil } = this;
    return {
      as: (user) => this.#connect(client.as(user), isAlive),
      kinds: (options) => client.kinds(options),
      async *watch(kind, options) {
        assertReachable();
        for await (const event of client.watch(kind, options)) {
          const lagMs = (lagsUntil.get(kind.kind) ?? 0) - Date.now();
          if (lagMs > 0) await sleep(lagMs);
          if (isAlive()) yield event;
        }
      },
      get: request("get"),
      list: request("list"),
      listMetadata: request("listMetadata"),
      create: request("create"),
      update: request("update"),
      apply: request("apply"),
      patch: request("patch"),
      delete: request("delete"),
    };
  }
}
