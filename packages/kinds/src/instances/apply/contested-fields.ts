import { formatReference } from "@slipway/objects";
import type { Finding } from "../../record/findings.ts";
import type { Drift } from "../plan/examine-child.ts";

const windowMs = 60_000;
const maxReverts = 5;

/** Notices a fight with another controller over a field of one instance, so that ours can back off. */
export class ContestedFields {
  #reverts: readonly { readonly place: string; readonly atMs: number }[] = [];
  #verdict: { readonly finding: Finding; readonly untilMs: number } | undefined;

  note(drift: readonly Drift[], nowMs: number): void {
    this.#reverts = this.#reverts.filter(({ atMs }) => nowMs - atMs < windowMs);
    for (const { ref, field, holder } of drift) {
      const place = `${formatReference(ref)}: ${field}`;
      this.#reverts = [...this.#reverts, { place, atMs: nowMs }];
      if (this.#reverts.filter((revert) => revert.place === place).length < maxReverts) continue;
      const finding: Finding = { reason: "Contested", child: ref, field, holder, times: String(maxReverts) };
      this.#verdict = { finding, untilMs: nowMs + windowMs };
    }
  }

  /** The finding to report while the controller backs off. */
  verdict(nowMs: number): Finding | undefined {
    return this.#verdict !== undefined && nowMs < this.#verdict.untilMs ? this.#verdict.finding : undefined;
  }
}
