/** The commands of the platform team. The checks know what it has decided from here, and not from a status. */
import { type KindDefinition, pauseRollout, previewKind, resumeRollout, undoRollout } from "@slipway/kinds/controller";
import { approveKind } from "@slipway/kinds/operations";
import { conditionOf, SlipwayError } from "@slipway/objects";
import type { Live } from "../support/live.ts";
import { keyOf } from "./objects.ts";
import { createRenderer } from "./renderer.ts";
import type { World } from "./world.ts";

/** About the rollout of one revision. */
interface Decisions {
  /** The kinds whose stages have been approved for it. */
  readonly approvedBy: Set<string>;
  /** By `approve --now`. */
  isHurried?: boolean;
  /** By a `resume` at the gate `Proof`. */
  needsNoProof?: boolean;
  readonly skipped: Set<string>;
}

/** How long `approve` waits for the controller to see a new definition. */
const patienceMs = 1_000;

/** A command refuses if there is nothing to do. */
const unlessRefused = (error: unknown) =>
  error instanceof SlipwayError && error.code === "USAGE" ? undefined : Promise.reject(error);

/** Only `approve` acts on every kind. The others act on App. */
export class Operator {
  /** `Infinity` unless the rollouts of App are paused. */
  pausedSinceMs = Infinity;
  readonly #world: World;
  readonly #decisions = new Map<string, Decisions>();
  readonly #resumeListeners: (() => void)[] = [];
  /** Whether the rollout of App is stopped, even while a failed watch hides that behind `Waiting`. */
  #isStopped = false;

  constructor(world: World) {
    this.#world = world;
    world.onChange((before, after) => {
      const [was, is] = [before?.status?.revision, after?.status?.revision];
      if (after?.kind === "KindDefinition" && was && was !== is) {
        this.#decisions.delete(is);
        const inner = world.definitionOf("Vault")?.status;
        // reference/recovery.md: "They are all skipped while any revision of that release is under way."
        if (after.spec.kind === "App" && inner?.completedRevisions?.includes(inner.revision) === false)
          for (const key of this.decisionsOn(was).skipped)
            if (world.all("Vault").some(({ metadata }) => keyOf(metadata) === key))
              this.decisionsOn(is).skipped.add(key);
      }
      const reason = after === world.definition ? conditionOf(after, "Ready")?.reason : undefined;
      if (reason !== undefined && reason !== "Waiting") this.#isStopped = reason === "RolloutStopped";
    });
  }

  decisionsOn(revision: string): Decisions {
    const decisions = this.#decisions.get(revision) ?? { approvedBy: new Set(), skipped: new Set() };
    this.#decisions.set(revision, decisions);
    return decisions;
  }

  /** Hears of each `resume` of a rollout that has stopped or waits for a proof. */
  onResume(listener: () => void): void {
    this.#resumeListeners.push(listener);
  }

  /** Returns why `plan` and `apply` refuse a definition. */
  async plan(definition: Live): Promise<readonly string[]> {
    const { refusals } = await previewKind(definition as KindDefinition, this.#world.admin, createRenderer());
    for (const refusal of refusals) this.#world.log(`the plan refuses: ${refusal}`);
    return refusals;
  }

  undo(): Promise<void> {
    return this.#run(this.#world.definition, undoRollout, undefined, ({ status }) => {
      this.pausedSinceMs = Infinity;
      this.#decisions.delete(status.revision);
    });
  }

  resume(skip: readonly string[] = []): Promise<void> {
    const wasStopped = this.#isStopped;
    return this.#run(this.#world.definition, resumeRollout, { skip }, (definition) => {
      const decisions = this.decisionsOn(definition.status.revision);
      const awaitsProof = definition.status.rollout.gate?.reason === "Proof";
      for (const key of skip) decisions.skipped.add(key);
      decisions.needsNoProof ||= awaitsProof && this.pausedSinceMs === Infinity;
      this.pausedSinceMs = Infinity;
      if (awaitsProof || wasStopped) for (const listener of this.#resumeListeners) listener();
    });
  }

  pause(): Promise<void> {
    return this.#run(this.#world.definition, pauseRollout, undefined, () => {
      this.pausedSinceMs = Date.now();
    });
  }

  async approve(now: boolean): Promise<void> {
    const options = {
      client: this.#world.admin,
      signal: new AbortController().signal,
      now: () => new Date(Date.now()),
      onProgress() {},
      timeoutMs: patienceMs,
    };
    for (const kind of ["Vault", "App"]) {
      const covered = await approveKind(kind, { now }, options).catch(unlessRefused);
      for (const { revision } of covered ?? []) {
        const decisions = this.decisionsOn(revision);
        decisions.approvedBy.add(kind);
        decisions.isHurried ||= now;
      }
    }
  }

  async #run<Options>(
    definition: Live,
    command: (stored: Live, client: World["admin"], options: Options) => Promise<unknown>,
    options: Options,
    note: (definition: Live) => void,
  ): Promise<void> {
    const done = command(await this.#world.fetch(definition), this.#world.admin, options);
    await done.then(() => note(definition), unlessRefused);
  }
}
