import type { ObjectRef } from "@slipway/objects";
import type { Plan } from "../plan/plan.ts";
import type { Termination } from "../readiness/terminations.ts";

/** What a run reports while it works. */
export type DeployEvent =
  /** What will happen. The first event of a run, unless the input is refused. */
  | { readonly type: "planned"; readonly plan: Plan }
  | { readonly type: "applied"; readonly ref: ObjectRef; readonly action: AppliedAction }
  | { readonly type: "removed"; readonly ref: ObjectRef; readonly action: "deleted" | "forgotten" }
  /** An object that is not ready yet, or cannot be deleted yet, and why. Sent when the text changes. */
  | {
      readonly type: "waiting";
      readonly ref: ObjectRef;
      readonly message: string;
      /** Why its containers have ended. @default none has */
      readonly terminations?: readonly Termination[] | undefined;
    }
  | {
      readonly type: "ready";
      readonly ref: ObjectRef;
      readonly message: string;
      /** It only counts as ready because nothing reports on it. @default false */
      readonly isUnconfirmed?: boolean | undefined;
    }
  | {
      readonly type: "failed";
      readonly ref: ObjectRef;
      readonly message: string;
      /** The reason of its condition `Ready`, if the object is an instance of a kind. */
      readonly reason?: string | undefined;
      /** The file, line and construct that the object came from. */
      readonly origin?: string | undefined;
      /** Why its containers have ended. @default none has */
      readonly terminations?: readonly Termination[] | undefined;
    }
  | { readonly type: "warning"; readonly message: string }
  /** The last event of every run that was not aborted. */
  | { readonly type: "finished"; readonly summary: Summary };

export type AppliedAction = "created" | "changed" | "recreated" | "adopted";

export interface Summary {
  readonly created: number;
  readonly changed: number;
  readonly deleted: number;
  readonly unchanged: number;
  /** Objects that could not be applied or deleted, or did not become ready. */
  readonly failed: number;
  readonly durationMs: number;
}

/** Turns events that are pushed by callbacks into an async iterable. */
export class EventQueue<Event> {
  readonly #events: Event[] = [];
  #wake: () => void = () => {};
  #onSeen: (goesOn: boolean) => void = () => {};
  #isOver = false;

  push(event: Event): void {
    this.#events.push(event);
    this.#wake();
  }

  /** Resolves once the consumer has processed all events so far and asks for the next, or to `false` if it leaves. */
  seen(): Promise<boolean> {
    return new Promise((resolve) => {
      this.#onSeen = resolve;
      this.#wake();
    });
  }

  end(): void {
    this.#isOver = true;
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Event> {
    try {
      for (;;) {
        yield* this.#events.splice(0);
        if (this.#events.length > 0) continue;
        this.#onSeen(true);
        if (this.#isOver) return;
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
    } finally {
      this.#onSeen(false); // the consumer may have left the loop
    }
  }
}
