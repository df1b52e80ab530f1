export interface AskingOptions {
  /** How long an answer is cached, in milliseconds. @default 10_000, as in Kubernetes' extension API servers */
  readonly holdsMs?: number | undefined;
  /** The same for a denial. @default `holdsMs` */
  readonly denialHoldsMs?: number | undefined;
  /** A monotonic clock, in milliseconds. @default () => performance.now() */
  readonly monotonicMs?: (() => number) | undefined;
}

interface Answer<T> {
  readonly value: Promise<T>;
  readonly askedAtMs: number;
  holdsMs: number;
}

const maxAnswers = 8_192;
/** Longer questions are not cached: users choose their length. */
const maxQuestionLength = 10_000;

/** A small LRU cache for the reviews of another cluster. Concurrent identical questions share one request. */
export class RecentAnswers<T> {
  readonly #holdsMs: number;
  readonly #denialHoldsMs: number;
  readonly #monotonicMs: () => number;
  readonly #isDenial: (value: T) => boolean;
  /** Least recently used first. */
  readonly #answers = new Map<string, Answer<T>>();

  constructor(options: AskingOptions, isDenial: (value: T) => boolean) {
    const { holdsMs = 10_000, denialHoldsMs = holdsMs, monotonicMs = () => performance.now() } = options;
    this.#holdsMs = holdsMs;
    this.#denialHoldsMs = denialHoldsMs;
    this.#monotonicMs = monotonicMs;
    this.#isDenial = isDenial;
  }

  /** The cached answer to `question`, or else the result of `ask`. Failures are not cached. */
  async get(question: string, ask: () => Promise<T>): Promise<T> {
    const known = this.#answers.get(question);
    this.#answers.delete(question);
    const now = this.#monotonicMs();
    const isFresh = known !== undefined && now < known.askedAtMs + known.holdsMs;
    const answer = isFresh ? known : { value: ask(), askedAtMs: now, holdsMs: this.#holdsMs };
    if (question.length <= maxQuestionLength) this.#answers.set(question, answer);
    if (this.#answers.size > maxAnswers) this.#answers.delete(this.#answers.keys().next().value ?? "");
    try {
      const value = await answer.value;
      if (this.#isDenial(value)) answer.holdsMs = this.#denialHoldsMs;
      return value;
    } catch (error) {
      if (this.#answers.get(question) === answer) this.#answers.delete(question);
      throw error;
    }
  }
}
