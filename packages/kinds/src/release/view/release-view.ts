/** One release, for whoever is on call. `kinds status` and the dashboard show it, and it is the same for each of its kinds. */

import type { Failure } from "@slipway/objects/facts";
import type { RolloutGate } from "../../definition/definition-status.ts";
import type { Harm } from "../../definition/release-record.ts";
import type { JudgedTree } from "../decide/verdict.ts";
import type { KindPhase, RevisionState } from "../stored/report.ts";
import type { FailureGroup } from "./failure-groups.ts";
import type { HistoryRow } from "./history-rows.ts";
import type { OfferedAction } from "./offers.ts";
import type { StageStatus } from "./stage-status.ts";

export interface ReleaseView {
  /** The kinds of the release, the outermost first. */
  readonly kinds: readonly NamedKind[];
  /** The kind that has most to say, such as the one that has stopped. The phase is that of this kind. */
  readonly lead: NamedKind;
  readonly phase: KindPhase;
  readonly gate?: RolloutGate["reason"] | undefined;
  /** What the release is doing, or why it has stopped. It has no advice. */
  readonly message: string;
  /** What a person should do next. It is absent if nobody has to act. */
  readonly next?: ReleaseAdvice | undefined;
  /** If the release has stopped: why, who is affected, and all that a person can do. It replaces `message` and `next` on a page. */
  readonly failure?: Failure | undefined;
  readonly isPaused: boolean;
  /** The revisions that are the latest of their kinds, are stable, or are in use. */
  readonly revisions: readonly { readonly name: string; readonly state: RevisionState; readonly instances: number }[];
  /** The stages, with their numbers of trees. The list is empty unless a release with stages is under way. */
  readonly stages: readonly StageStatus[];
  /** One row for each tree, the most urgent first. */
  readonly trees: readonly TreeRow[];
  /** The instances of those trees that are not ready for a cause of their own, and not because of what they nest. With `isHarm`, the release is to blame. */
  readonly failures: readonly (FailureGroup & NamedKind & { readonly isHarm?: boolean | undefined })[];
  /** The linked kinds that are in other releases, which are not complete. */
  readonly others: readonly (NamedKind & { readonly phase: KindPhase })[];
  /** The revisions to which an undo would return, and the trees that it would move. */
  readonly undo: { readonly restored: readonly string[]; readonly trees: readonly string[] };
  /** The history of all linked kinds, because their releases reach the same trees. */
  readonly history: readonly HistoryRow[];
}

export interface ReleaseReading {
  readonly view: ReleaseView;
  readonly offers: readonly OfferedAction[];
  /** The kinds whose instances the user may not list, so that the view lacks them. */
  readonly unreadable: readonly string[];
}

export interface NamedKind {
  readonly kind: string;
  /** The name of its definition. */
  readonly definition: string;
}

export interface ReleaseAdvice {
  readonly text: string;
  readonly command?: string | undefined;
}

/** One tree, with the kind of its root. */
export interface TreeRow extends NamedKind {
  /** `namespace/name` of the root. */
  readonly key: string;
  /** The tree's stage, from 1. It is absent if the release has no stages, or the reader may not list Namespaces. */
  readonly stage?: number | undefined;
  /**
   * 0 is the latest wave that has begun. From 1, it is a forecast that counts the coming waves of the tree's stage.
   * It is absent if it is not known, as for a tree that has moved earlier or waits for its window.
   */
  readonly wave?: number | undefined;
  readonly standing: JudgedTree["verdict"];
  /** What had failed, if `returnOnFailure` has taken the tree back. */
  readonly harm?: Harm | undefined;
  /** How the tree's verifications stand. It is absent if the tree has none, or is `stable`. */
  readonly verification?:
    | "passed"
    | "failed"
    | "passed before"
    | "failed before"
    | "postponed"
    | "due"
    | "not run"
    | undefined;
  /** Why the tree stands so, or `""`. */
  readonly message: string;
}
