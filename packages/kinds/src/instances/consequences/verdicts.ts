/** Says for each cause of a change which consequences are refused, and which are only said. */
import type { Consequence } from "@slipway/deploy/engine";
import type { ChangeAsker } from "../cause/pass-cause.ts";

/**
 * What becomes of a change that has a consequence. With `said`, it is made, and the plan warns.
 * - `refused`: the check before a rollout rejects the revision.
 * - `withheld`: the rest of the change is made, and what holds the data stays.
 */
export type ConsequenceVerdict = "refused" | "withheld" | "said";

/** A consequence, and what becomes of it. */
export type JudgedConsequence = Consequence & { readonly verdict: ConsequenceVerdict };

const mounts = { code: "refused", rollback: "refused", undo: "refused", edit: "said", other: "said" } as const;
const forCode = { code: "refused", rollback: "refused", undo: "said", edit: "said", other: "said" } as const;

/**
 * The verdict on each consequence, by who asks for the change. Consent turns any verdict into `said`, and a consequence
 * without a row is always only said.
 */
export const consequenceVerdicts: Partial<
  Record<Consequence["reason"], Readonly<Record<ChangeAsker, ConsequenceVerdict>>>
> = {
  ClaimUnmounted: mounts,
  ClaimCovered: mounts,
  DataDeleted: { code: "refused", rollback: "refused", undo: "withheld", edit: "said", other: "withheld" },
  ClaimsScaledAway: { code: "refused", rollback: "withheld", undo: "withheld", edit: "said", other: "withheld" },
  DataFolderChanged: { ...forCode, rollback: "said" },
  NamespaceAbandoned: forCode,
  SecretIgnored: forCode,
  ServiceCutOff: forCode,
};

export function consequenceVerdictOf(reason: Consequence["reason"], asker: ChangeAsker): ConsequenceVerdict {
  return consequenceVerdicts[reason]?.[asker] ?? "said";
}
