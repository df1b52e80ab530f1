/** A history is plain data, so that it can be drawn, shrunk, printed and written out. */
import type { Codes, KindName } from "./kinds.ts";

/** One for each stage. `lab` is watched for `waitSeconds`, and `bank` needs an approval. */
export const namespaces = ["lab", "free", "bank"] as const;

/** In milliseconds. */
export const promptTiming = {
  /** Until the leader's cache has somebody else's change of a definition. */
  cache: 10,
  /** From a change until the step that it wakes. */
  step: 20,
  /** For each write of a step. */
  write: 5,
  /** Until an instance has a pass for its own sake, for a child's, or for that of a sibling's Secret. */
  pass: 10,
  parent: 10,
  sibling: 10,
  /** Until new pods are ready. */
  pods: 2_000,
  /** Until the Job of a verification ends, unless it hangs. */
  job: 3_000,
};
export type Timing = typeof promptTiming;

export interface Order {
  /** `namespace/name`, which all members of the tree share. */
  readonly tree: string;
  readonly kind: KindName;
  readonly lacksStore?: boolean;
  readonly hasOption?: boolean;
}

/** A Job that hangs fails at the deadline. One has no result if it is deleted, or refused by a quota. */
export type Trouble = "fails" | "hangs" | "has no result";

export interface Commit {
  readonly do: "commit";
  readonly codes: Codes;
  /** The definitions that arrive first. The changed ones follow in the order of `codes`, and then the rest. */
  readonly first?: readonly KindName[];
  readonly gapSeconds?: number;
  /** Whether each changed kind was built alone, so that it has no annotation. */
  readonly isApart?: boolean;
  /** What happens once the first definition has arrived. */
  readonly meanwhile?: Step;
}

export interface Command {
  readonly do: "approve" | "pause" | "resume" | "undo";
  readonly kind: KindName;
  readonly release?: boolean;
  readonly now?: boolean;
  readonly skip?: readonly string[];
}

export type Step =
  | Commit
  | Command
  | ({ readonly do: "order" } & Order)
  | { readonly do: "addStore" | "pauseTree" | "unpauseTree" | "delete"; readonly tree: string }
  /** What each Job of the tree does from now on, for a reason of the tenant's own. Without `job`, the trouble ends. */
  | { readonly do: "trouble"; readonly tree: string; readonly job?: Trouble }
  | { readonly do: "deleteJobs" }
  /** A harmless edit. The stable revisions lack the `newField`. */
  | { readonly do: "edit"; readonly tree: string; readonly newField?: boolean }
  /** What the Jobs of all trees do from now on: they fail without the ingress, and have no result without Prometheus. */
  | { readonly do: "outage"; readonly job?: Trouble }
  | { readonly do: "hold"; readonly kind: KindName; readonly namespaces: readonly string[] }
  | { readonly do: "window"; readonly namespace: string; readonly opensInMinutes: number }
  /** The leader dies once this many more statuses of definitions have landed. */
  | { readonly do: "newLeader"; readonly afterWrites: number; readonly downSeconds: number }
  | { readonly do: "wait"; readonly seconds: number }
  | { readonly do: "rest" }
  /** Waits until the tree is ready with the published code, or five minutes. */
  | { readonly do: "awaitMove"; readonly tree: string }
  /** Waits until a definition is stalled, or five minutes. */
  | { readonly do: "awaitStop" }
  /** These trees are ready, and their members run these versions, inner ones first: `1 0 1`. */
  | { readonly do: "expect"; readonly versions: Readonly<Record<string, string>> };

export const isOwnFailure = (step: Step) =>
  (step.do === "trouble" || step.do === "outage") && (step.job === "fails" || step.job === "hangs");

export interface History {
  readonly kinds: readonly KindName[];
  /** They are ready with version 0 before the first step. */
  readonly trees: readonly Order[];
  readonly steps: readonly Step[];
  /** The kinds whose version 0 has a verification. Proofs are judged only if this is present. */
  readonly verified?: readonly KindName[];
  /** The kinds that declare the stages. */
  readonly staged?: readonly KindName[];
  readonly waitSeconds?: number;
  readonly minReadySeconds?: number;
  readonly maxWave?: number;
  /** Whether the kinds have `returnOnFailure`. With `in vain`, a defect that a verification has noticed outlasts its revision. */
  readonly returns?: true | "in vain" | undefined;
  /** Whether the publisher is one that writes no `slipway/release`. */
  readonly isUnannotated?: boolean;
  readonly timing?: Partial<Timing>;
  /** A seed that shortens each delay by chance. */
  readonly jitter?: number;
  /** Whether it is played again without gaps. The fleet then rests after each step, so that no step races with a rollout. */
  readonly isCompared?: boolean;
}

/** As source code for `cases.ts`. */
export function formatHistory({ steps, ...setup }: History): string {
  const lines = [
    JSON.stringify(setup).slice(1, -1),
    `steps: [\n${steps.map((step) => `    ${JSON.stringify(step)},\n`).join("")}  ]`,
  ];
  return `{\n  ${lines.join(",\n  ")},\n}`.replace(/"(\w+)":/g, "$1: ").replace(/,(?=\S)/g, ", ");
}
