import { formatReference } from "@slipway/objects";
import { type ReconcileOutcome, stalled } from "../../../definition/outcome.ts";
import type { Drift } from "./examine-child.ts";

const windowMs = 60_000;
const maxReverts = 5;

/** Notices a fight with another controller over a field of one instance, so that ours can back off. */
export class Contest {
  #reverts: readonly { readonly place: string; readonly atMs: number }[] = [];
  #verdict: { readonly outcome: ReconcileOutcome; readonly untilMs: number } | undefined;

  note(drift: readonly Drift[], nowMs: number): void {
    this.#reverts = this.#reverts.filter(({ atMs }) => nowMs - atMs < windowMs);
    for (const { ref, field, holder } of drift) {
      const place = `${formatReference(ref)}: ${field}`;
      this.#reverts = [...this.#reverts, { place, atMs: nowMs }];
      if (this.#reverts.filter((revert) => revert.place === place).length < maxReverts) continue;
      const message = `${place} was changed by "${holder}" ${maxReverts} times in a minute. Stop that, or leave the field to it.`;
      this.#verdict = { outcome: stalled("Contested", message), untilMs: nowMs + windowMs };
    }
  }

  /** The outcome while the controller backs off. */
  verdict(nowMs: number): ReconcileOutcome | undefined {
    return this.#verdict !== undefined && nowMs < this.#verdict.untilMs ? this.#verdict.outcome : undefined;
  }
}
