/** Follows which instance gets which revision, and what becomes of it. The invariants of rollouts are about these facts. */

import { conditionOf } from "@slipway/objects";
import { type Live, stateOf } from "../support/live.ts";
import { type Config, renderedBy } from "./children.ts";
import { isGoing, isPaused, keyOf } from "./objects.ts";
import type { World } from "./world.ts";

/** An instance has got a revision. */
export interface Move {
  /** As it is now. */
  instance: Live;
  readonly key: string;
  readonly revision: string;
  /** `undefined` for a new or restored instance. */
  readonly from: string | undefined;
  readonly atMs: number;
  /** Whether the instance was ready, perhaps with the spec that it had before an edit. */
  readonly worked: boolean;
  /** Whether it was ready with its present spec. */
  readonly wasReady: boolean;
  /** Whether the revision renders other children than the one before. */
  readonly changes: boolean;
  /** Whether it may have been chosen for a wave before it was paused, deleted or lost, and has just come back. */
  readonly isBack: boolean;
  hasBeenReady: boolean;
  /** `Infinity` unless `Ready` is false. */
  downSinceMs: number;
  /** Whether its spec has changed at a time when it was not down. */
  isEdited: boolean;
}

export const withdrawnOf = ({ metadata }: Live) => metadata.annotations?.["slipway/withdrawn"]?.split(",") ?? [];
const readinessOf = (object: Live | undefined) => conditionOf(object, "Ready")?.status;
const hasLostRight = (instance: Live | undefined): boolean =>
  instance?.status?.reconciled.findings?.items?.some(({ reason }: Live) => reason === "RightLost") === true;

export class Moves {
  /** The revisions that have been stable. */
  readonly completed = new Set<string>();
  /** By revision, the key of the App that got it while there was no other. */
  readonly movedAlone = new Map<string, string>();
  readonly #world: World;
  readonly #listeners: ((move: Move) => void)[] = [];
  readonly #all: Move[] = [];
  /** The latest move of each instance, by its uid. */
  readonly #moves = new Map<string | undefined, Move>();
  /** By an instance's uid. */
  readonly #presentSince = new Map<string | undefined, number>();
  /** By an instance's uid. */
  readonly #createdAt = new Map<string | undefined, number>();
  /** By the uid and generation of a definition, and by revision. */
  readonly #configs = new Map<string, Config>();
  /** By revision, the last time at which its definition said `RollingOut`. `Infinity` while it does. */
  readonly #rollingUntil = new Map<string, number>();
  /** A revision and the key of an instance that may have been in one of its waves. */
  readonly #chosen = new Set<string>();

  constructor(world: World) {
    this.#world = world;
    world.onChange((before, after) => {
      const { kind } = (after ?? before) as Live;
      if (kind === "KindDefinition") this.#noteDefinition(before, after);
      if (kind === "App" || kind === "Vault") this.#noteInstance(before, after);
    });
  }

  onMove(listener: (move: Move) => void): void {
    this.#listeners.push(listener);
  }

  /** The moves of the instances that run a revision. */
  to(revision: string): Move[] {
    return [...this.#moves.values()].filter((move) => move.revision === revision);
  }

  of({ metadata }: Live): Move | undefined {
    return this.#moves.get(metadata.uid);
  }

  /** Whether such an instance has ever been ready with a revision. */
  hasBeenReady(revision: string, isSuch: (instance: Live) => boolean): boolean {
    return this.#all.some((move) => move.revision === revision && move.hasBeenReady && isSuch(move.instance));
  }

  configOf(revision: string): Config {
    return this.#configs.get(revision) as Config;
  }

  /** Since when an instance has existed without being paused, held, skipped or deleted. `Infinity` while it is. */
  presentSinceMs({ metadata }: Live): number {
    return this.#presentSince.get(metadata.uid) ?? Infinity;
  }

  /** Whether a wave of the revision may be under way. */
  isRollingOut(revision: string): boolean {
    return (this.#rollingUntil.get(revision) ?? 0) > this.#world.controller.caughtUpMs;
  }

  #noteDefinition(before: Live | undefined, after: Live | undefined): void {
    const isRolling = (definition: Live | undefined) => conditionOf(definition, "Ready")?.reason === "RollingOut";
    if (isRolling(before)) this.#rollingUntil.set(before?.status.revision, Date.now());
    if (after === undefined) return;
    const { uid, generation } = after.metadata;
    const { revision, observedGeneration, completedRevisions = [] } = after.status ?? {};
    if (before?.status?.revision && before.status.revision !== revision && !this.to(revision).length)
      this.movedAlone.delete(revision);
    if (isRolling(after)) this.#rollingUntil.set(revision, Infinity);
    this.#configs.set(`${uid} ${generation}`, after.spec.config);
    if (revision && !this.#configs.has(revision))
      this.#configs.set(revision, this.configOf(`${uid} ${observedGeneration}`));
    for (const each of completedRevisions) this.completed.add(each);
    for (const instance of this.#world.all(after.spec.kind)) this.#notePresence(instance, false);
  }

  #notePresence(instance: Live, isGone: boolean): void {
    const { uid, namespace } = instance.metadata;
    const { spec, status } = this.#world.definitionOf(instance.kind) ?? ({} as Live);
    const key = keyOf(instance.metadata);
    const isLeftOut =
      spec?.rollout?.hold?.includes(namespace) || this.#world.operator.decisionsOn(status?.revision).skipped.has(key);
    const root = this.#world.rootOf(instance);
    // reference/releases.md: "If the Site is paused, or its kind holds the namespace, they all keep their revisions."
    const isRootAway = root.kind !== instance.kind && this.presentSinceMs(root) === Infinity;
    const isAway = isGone || isGoing(instance) || isPaused(instance) || isLeftOut || isRootAway;
    const sinceMs = this.presentSinceMs(instance);
    if (isAway && sinceMs < Infinity && this.isRollingOut(status?.revision))
      this.#chosen.add(`${status.revision} ${key}`);
    this.#presentSince.set(uid, isAway ? Infinity : Math.min(sinceMs, Date.now()));
    const vault = instance.kind === "App" && this.#world.nestedIn(instance);
    if (vault) this.#notePresence(vault, false);
  }

  #noteInstance(before: Live | undefined, after: Live | undefined): void {
    this.#notePresence((after ?? before) as Live, after === undefined);
    if (after === undefined) {
      this.#moves.delete(before?.metadata.uid);
      return;
    }
    if (before === undefined) this.#createdAt.set(after.metadata.uid, Date.now());
    const hasMoved = after.status?.revision !== undefined && after.status.revision !== before?.status?.revision;
    const move = hasMoved ? this.#begin(before, after) : this.of(after);
    if (move === undefined) return;
    move.instance = after;
    move.hasBeenReady ||= readinessOf(after) === "True";
    move.downSinceMs = readinessOf(after) === "False" ? Math.min(move.downSinceMs, Date.now()) : Infinity;
    move.isEdited ||= readinessOf(after) !== "False" && stateOf(after) === "not reconciled";
    if (!hasMoved) return;
    for (const listener of this.#listeners) listener(move);
    this.#moves.set(after.metadata.uid, move);
    this.#all.push(move);
    this.#chosen.add(`${move.revision} ${move.key}`);
    // Another may have been ordered after the controller had decided.
    const isNew = ({ metadata }: Live) => (this.#createdAt.get(metadata.uid) ?? 0) > this.#world.controller.caughtUpMs;
    const isAlone = this.#world.all(after.kind).every((each) => each === after || isNew(each));
    if (isAlone && !this.movedAlone.has(move.revision)) this.movedAlone.set(move.revision, move.key);
  }

  #begin(before: Live | undefined, instance: Live): Move {
    const { specs, controller } = this.#world;
    const [from, revision, key] = [before?.status?.revision, instance.status.revision, keyOf(instance.metadata)];
    const rendered = (name: string) => renderedBy(this.configOf(name), instance.metadata.name ?? "", specs.get(key));
    return {
      ...{ instance, key, revision, from, atMs: Date.now() },
      // reference/schemas-and-rights.md: "an instance that is down only because its kind has lost a right counts as ready."
      worked: readinessOf(before) === "True" || hasLostRight(before),
      wasReady: stateOf(before) === "True Ready",
      changes: from === undefined || rendered(from) !== rendered(revision),
      isBack: this.#chosen.has(`${revision} ${key}`) && this.presentSinceMs(instance) > controller.caughtUpMs,
      ...{ hasBeenReady: false, downSinceMs: Infinity, isEdited: false },
    };
  }
}
