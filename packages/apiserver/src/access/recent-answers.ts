import { BoundedCache } from "@slipway/objects";

export interface AskingOptions {
  /** How long an answer holds. @default 10_000, as for the API servers behind a kube-apiserver */
  readonly holdsMs?: number | undefined;
  /** Milliseconds on a clock that is never set. @default () => performance.now() */
  readonly monotonicMs?: (() => number) | undefined;
}

interface Answer<T> {
  readonly value: Promise<T>;
  readonly until: number;
}

/** Limit for all cached questions together, in characters: about 8,000 access reviews. */
const cacheSize = 4_000_000;
/** A longer question is asked every time: users choose its length. */
const maxQuestionLength = 10_000;

/** What another cluster has answered a moment ago. */
export class RecentAnswers<T> {
  readonly #holdsMs: number;
  readonly #monotonicMs: () => number;
  readonly #answers = new BoundedCache<Answer<T>>(cacheSize);

  constructor({ holdsMs = 10_000, monotonicMs = () => performance.now() }: AskingOptions) {
    this.#holdsMs = holdsMs;
    this.#monotonicMs = monotonicMs;
  }

  /** The answer to `question` if there is a recent one, else what `ask` resolves to. Failures are not kept. */
  get(question: string, ask: () => Promise<T>): Promise<T> {
    const known = this.#answers.get(question);
    const now = this.#monotonicMs();
    const answer = known !== undefined && now < known.until ? known : { value: ask(), until: now + this.#holdsMs };
    if (question.length <= maxQuestionLength) this.#answers.set(question, answer);
    return answer.value.catch((error: unknown) => {
      if (this.#answers.get(question) === answer) this.#answers.delete(question);
      throw error;
    });
  }
}
