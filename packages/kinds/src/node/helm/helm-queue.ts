/** With helm's limit on memory, three processes fit beside the controller in its pod. */
const maxProcesses = 3;

interface Turn {
  readonly namespace: string;
  readonly isRoutine: boolean;
}

/** Limits how many helm processes run at once. One place is kept for edits, and the least busy namespace goes first. */
export class HelmQueue {
  readonly #running = new Set<Turn>();
  readonly #waiting = new Map<Turn, () => void>();

  async run<Result>(namespace: string, isRoutine: boolean, task: () => Promise<Result>): Promise<Result> {
    const turn = { namespace, isRoutine };
    await new Promise<void>((start) => {
      this.#waiting.set(turn, start);
      this.#startNext();
    });
    try {
      return await task();
    } finally {
      this.#running.delete(turn);
      this.#startNext();
    }
  }

  #startNext(): void {
    const running = [...this.#running];
    if (running.length === maxProcesses) return;
    const routine = running.filter(({ isRoutine }) => isRoutine).length;
    // One routine run competes like an edit, so that a stream of edits cannot stop a rollout.
    const rankOf = ({ namespace, isRoutine }: Turn): number =>
      (isRoutine ? routine * maxProcesses : 0) + running.filter((each) => each.namespace === namespace).length;
    const [next] = [...this.#waiting.keys()]
      .filter(({ isRoutine }) => !isRoutine || routine < maxProcesses - 1)
      .sort((a, b) => rankOf(a) - rankOf(b));
    if (next === undefined) return;
    this.#running.add(next);
    this.#waiting.get(next)?.();
    this.#waiting.delete(next);
  }
}
