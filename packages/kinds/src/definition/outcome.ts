/** Why an instance or a definition is stalled. */
export type StallReason =
  | "ApplyFailed"
  | "Contested"
  | "IncompatibleSchema"
  | "InvalidDefinition"
  | "NotAllowed"
  | "NotOwned"
  | "RenderFailed"
  | "RevisionRejected"
  | "RolloutStopped"
  | "SecretLost"
  | "Waiting"
  | "Withdrawn";

type ProgressReason = "Deleting" | "RollingOut" | "Waiting";

/** What the conditions `Ready`, `Reconciling` and `Stalled` say, in the convention of kstatus. Decisions use the reason. */
export type ReconcileOutcome = { readonly message: string } & (
  | { readonly state: "ready"; readonly reason: "Ready" }
  | { readonly state: "reconciling"; readonly reason: ProgressReason }
  | { readonly state: "stalled"; readonly reason: StallReason }
  | { readonly state: "paused"; readonly reason: "Paused" }
);

export type OutcomeReason = ReconcileOutcome["reason"];

export function stalled(reason: StallReason, message: string): ReconcileOutcome {
  return { state: "stalled", reason, message };
}

export function reconciling(reason: ProgressReason, message: string): ReconcileOutcome {
  return { state: "reconciling", reason, message };
}
