import { unansweredVerifications } from "../../record/verifications.ts";
import type { ScheduledRelease } from "../../release/decide/schedule.ts";
import { lags, type Member } from "../../release/decide/trees.ts";
import type { RolloutInstance } from "../../release/stored/instance.ts";

/** Tells which changes of instances may lead to the next step of a release. A step looks at many, so it must not follow each. */
export class AwaitedInstances {
  /** The instances whose changes matter to the release, each as `definition key`. */
  readonly #concerned = new Set<string>();
  readonly #pending = new Map<string, (instance: RolloutInstance) => boolean>();
  /** The keys of the instances whose actions are waited for. */
  readonly #acting = new Set<string>();

  constructor({ release, step, standings, requests }: ScheduledRelease) {
    const wait = step.do === "wait" ? step : undefined;
    for (const { gates } of step.do === "complete" ? step.later : wait?.for === "gates" ? wait.trees : [])
      for (const gate of gates) if (gate.is === "action") this.#acting.add(gate.action.key);

    let awaited: readonly Member[] = step.do === "move" ? step.members : [];
    if (wait?.for === "wave") awaited = wait.trees.flatMap((each) => each.awaited);
    if (wait?.for === "outage") awaited = wait.trees.map(({ cause }) => cause);
    const isWatched = (step.do === "move" ? step.turn : release.turn)?.health !== "down";
    for (const member of awaited) {
      const moves = lags(member) && (step.do === "move" || release.wave.has(member));
      this.#pending.set(idOf(member), ({ revision, isReady }) =>
        moves ? revision === member.kind.latest && (isReady || !isWatched) : isReady,
      );
    }
    const verifying = [...requests].filter(
      ([{ instance }, request]) => unansweredVerifications(request, instance.verifications).length > 0,
    );
    for (const [member, request] of wait?.for === "verification" ? verifying : [])
      this.#pending.set(
        idOf(member),
        ({ verifications }) => unansweredVerifications(request, verifications).length === 0,
      );
    const returning =
      wait?.for === "return" ? standings.flatMap((each) => (each.is === "leftOut" ? each.members : [])) : [];
    const trees = new Set(
      [...awaited, ...(wait?.for === "halt" ? [] : release.wave), ...returning, ...requests.keys()].map(
        ({ tree }) => tree,
      ),
    );
    for (const tree of trees) for (const each of [...tree, ...tree[0].ancestors]) this.#concerned.add(idOf(each));
  }

  /**
   * Notes the change of an instance, and says whether it may lead to the next step.
   * @param instance its present state, or `undefined` if it is gone
   */
  mayAdvance(name: string, key: string, instance: RolloutInstance | undefined): boolean {
    const id = `${name} ${key}`;
    if (this.#acting.has(key) && instance?.action === undefined) return true;
    if (!this.#concerned.has(id)) return false;
    if (!instance?.isActive || instance.stall !== undefined) return true;
    if (this.#pending.has(id) && (instance.action !== undefined || instance.change?.state === "Edited")) return true;
    if (this.#pending.get(id)?.(instance)) this.#pending.delete(id);
    return this.#pending.size === 0;
  }
}

function idOf({ kind, instance }: Member): string {
  return `${kind.name} ${instance.key}`;
}
