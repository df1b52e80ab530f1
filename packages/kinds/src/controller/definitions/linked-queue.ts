import { type ControllerHost, WorkQueue } from "@slipway/controller";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { childResourcesOf, groupLinkedKinds, nameOfDefinition } from "../../release/stored/links.ts";

interface LinkedQueueOptions {
  readonly host: ControllerHost;
  readonly definitions: () => readonly KindDefinition[];
  /**
   * Gets the names of some linked definitions, each after those that it nests, and tells which of them were queued. A
   * definition that is gone comes alone. Resolves to the delay until the next pass, if one is needed although nothing changes.
   */
  readonly work: (names: readonly string[], queued: ReadonlySet<string>) => Promise<number | undefined>;
  readonly onError: (name: string, error: unknown) => void;
}

/** A queue of definitions, in which those that are linked by nesting get one pass together. */
export class LinkedKindsQueue {
  readonly #options: LinkedQueueOptions;
  /** The queue of passes, in which the name of the outermost definition stands for all that are linked to it. */
  readonly #queue: WorkQueue;
  readonly #queued = new Set<string>();
  /** By definition, the pass that has begun last. Links change, so two keys can lead to one definition. */
  readonly #passes = new Map<string, Promise<unknown>>();
  #linked = new Map<string, readonly string[]>();
  /** By definition, what it creates. */
  readonly #creates = new Map<string, string>();

  constructor(options: LinkedQueueOptions) {
    this.#options = options;
    this.#queue = new WorkQueue({
      host: options.host,
      workers: 16,
      work: (key) => this.#work(key),
      onError: options.onError,
    });
  }

  add(name: string): void {
    this.#queued.add(name);
    this.#queue.add(this.#keyOf(name));
  }

  /** Queues a definition that has changed or is gone, with all whose links that may have changed. */
  noteDefinition(name: string, definition: KindDefinition | undefined): void {
    const [creates, before] = [definition && childResourcesOf(definition).join(), this.#linked.get(name) ?? []];
    this.add(name);
    if (creates === this.#creates.get(name)) return;
    if (creates === undefined) this.#creates.delete(name);
    else this.#creates.set(name, creates);
    const groups = groupLinkedKinds(this.#options.definitions()).map((linked) => linked.map(nameOfDefinition));
    this.#linked = new Map(groups.flatMap((names) => names.map((each) => [each, names] as const)));
    for (const each of [name, ...before]) this.add(each);
  }

  start(): void {
    this.#queue.start();
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  #keyOf(name: string): string {
    return this.#linked.get(name)?.at(-1) ?? name;
  }

  async #work(key: string): Promise<number | undefined> {
    if (this.#keyOf(key) !== key) return void this.add(key);
    const names = this.#linked.get(key) ?? [key];
    const earlier = names.flatMap((name) => this.#passes.get(name) ?? []);
    const pass = earlier.length === 0 ? this.#pass(names) : Promise.allSettled(earlier).then(() => this.#pass(names));
    for (const name of names) this.#passes.set(name, pass);
    try {
      return await pass;
    } finally {
      for (const name of names) if (this.#passes.get(name) === pass) this.#passes.delete(name);
    }
  }

  #pass(names: readonly string[]): Promise<number | undefined> {
    return this.#options.work(names, new Set(names.filter((name) => this.#queued.delete(name))));
  }
}
