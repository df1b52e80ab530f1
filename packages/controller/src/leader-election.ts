import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { numberAt, objectAt, textAt } from "@slipway/objects";
import { hasReason } from "./cached-client.ts";
import type { ControllerHost } from "./controller-host.ts";
import { leases } from "./kinds.ts";

export interface LeaderElectionOptions {
  readonly client: Pick<KubeClient, "create" | "get" | "update">;
  readonly host: ControllerHost;
  readonly lease: { readonly namespace: string; readonly name: string };
  /** Unique among the candidates. */
  readonly identity: string;
  /** How long a few requests have just taken. A slow candidate begins with a longer Lease. @default 0 */
  readonly lagMs?: number | undefined;
}

/** The defaults of kube-controller-manager. A leader that cannot renew stops after two thirds of its Lease. */
const timing = { leaseMs: 15_000, leadingShare: 2 / 3, retryMs: 2_000 } as const;

/**
 * A candidate that is short of CPU asks for a multiple of its lag, because losing the Lease would make it begin its work again.
 * The Lease shrinks slowly, so that the leader still stops in time if it misses the answer to a write that has shortened it.
 */
const stretching = { factor: 10, longestMs: 120_000, decay: 0.98 } as const;

const how = { fieldManager: "slipway" } as const;

/**
 * Calls `start` whenever this process acquires a Lease, and disposes the result when it loses it. Disposing the election
 * releases the Lease, so that another candidate need not wait for it to expire.
 *
 * @see Kubernetes, client-go's tools/leaderelection
 */
export function runAsLeader(start: () => AsyncDisposable, options: LeaderElectionOptions): AsyncDisposable {
  return new Candidate(start, options);
}

class Candidate implements AsyncDisposable {
  readonly #start: () => AsyncDisposable;
  readonly #options: LeaderElectionOptions;
  /** Expiry is measured from when we saw the Lease change, because the clocks of two machines may differ. */
  #observed = { version: "", atMs: 0 };
  #leaseMs: number = timing.leaseMs;
  #held: KubernetesObject | undefined;
  #work: AsyncDisposable | undefined;
  #stopping: PromiseLike<void> | undefined;
  #round: Promise<void>;
  #cancelRound = (): void => {};
  #cancelDeadline = (): void => {};

  constructor(start: () => AsyncDisposable, options: LeaderElectionOptions) {
    this.#start = start;
    this.#options = options;
    this.#round = this.#campaign(options.host.now().getTime() - (options.lagMs ?? 0));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#round;
    this.#cancelRound();
    this.#stepDown();
    await this.#stopping;
    if (this.#held === undefined) return;
    const spec = { ...objectAt(this.#held, "spec"), holderIdentity: "" };
    await this.#options.client.update({ ...this.#held, spec }, how).catch(() => {}); // it expires by itself
  }

  /** @param dueMs when this round should have begun */
  async #campaign(dueMs: number): Promise<void> {
    const { client, host, lease } = this.#options;
    try {
      await this.#stopping;
      const present = await client.get({ ...leases, ...lease });
      this.#noteLag(dueMs);
      const seconds = Math.ceil(this.#leaseMs / 1000);
      // Others count from when they see the write, which cannot be before it is sent.
      const deadlineMs = host.now().getTime() + seconds * 1000 * timing.leadingShare;
      this.#held = await this.#acquireOrRenew(present, seconds);
      this.#leaseMs *= stretching.decay;
      this.#noteLag(dueMs);
      const leftMs = deadlineMs - host.now().getTime();
      if (this.#held !== undefined && leftMs > 0) this.#lead(leftMs);
      else this.#stepDown();
    } catch (error) {
      const isLostRace = hasReason(error, "Conflict") || hasReason(error, "AlreadyExists");
      if (!isLostRace) host.logError(`Lease/${lease.namespace}/${lease.name}`, error);
    }
    const nextMs = host.now().getTime() + timing.retryMs;
    this.#cancelRound = host.after(timing.retryMs, () => {
      this.#round = this.#campaign(nextMs);
    });
  }

  #noteLag(dueMs: number): void {
    const neededMs = (this.#options.host.now().getTime() - dueMs) * stretching.factor;
    this.#leaseMs = Math.max(timing.leaseMs, this.#leaseMs, Math.min(neededMs, stretching.longestMs));
  }

  #lead(forMs: number): void {
    this.#cancelDeadline();
    this.#cancelDeadline = this.#options.host.after(forMs, () => this.#stepDown());
    this.#work ??= this.#start();
  }

  #stepDown(): void {
    this.#cancelDeadline();
    if (this.#work !== undefined) this.#stopping = this.#work[Symbol.asyncDispose]();
    this.#work = undefined;
  }

  /** `undefined` while another candidate holds the Lease. */
  async #acquireOrRenew(
    present: KubernetesObject | undefined,
    leaseDurationSeconds: number,
  ): Promise<KubernetesObject | undefined> {
    const { client, host, lease, identity } = this.#options;
    const now = host.now().toISOString().replace("Z", "000Z");
    const spec = {
      holderIdentity: identity,
      leaseDurationSeconds,
      acquireTime: now,
      renewTime: now,
    };
    if (present === undefined) {
      return client.create({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: lease, spec }, how);
    }
    const holder = textAt(present, "spec", "holderIdentity");
    if (holder === identity)
      return client.update(
        { ...present, spec: { ...objectAt(present, "spec"), leaseDurationSeconds, renewTime: now } },
        how,
      );
    if (holder !== "" && !this.#hasExpired(present)) return undefined;
    const leaseTransitions = (numberAt(present, "spec", "leaseTransitions") ?? 0) + 1;
    return client.update({ ...present, spec: { ...spec, leaseTransitions } }, how);
  }

  /** The holder says how long its Lease lasts. */
  #hasExpired(lease: KubernetesObject): boolean {
    const { resourceVersion: version = "" } = lease.metadata;
    const durationMs = (numberAt(lease, "spec", "leaseDurationSeconds") ?? timing.leaseMs / 1000) * 1000;
    const atMs = this.#options.host.now().getTime();
    if (version !== this.#observed.version) this.#observed = { version, atMs };
    return atMs - this.#observed.atMs >= durationMs;
  }
}
