/** What a parent remembers about the status of a child. It is in the parent's status, so it outlasts the controller. */
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { sha256 } from "../inventory/digest.ts";
import { ruledAs } from "./expression-rules.ts";
import { readinessOf } from "./readiness.ts";
import {
  mostReported,
  outdated,
  outdatedMs,
  type Reported,
  undatedStatusOf,
  unlessFallenSilent,
} from "./status-history.ts";
import { type Readiness, type ReadinessState, waiting } from "./verdict.ts";

export interface StatusNotes extends JsonObject {
  /** The most that its operator has ever said about it. */
  readonly reported?: Reported | undefined;
  /** A digest of the status that it had when its spec changed, and the time. It goes once that status counts. */
  readonly outdated?: { readonly digest: string; readonly since: string } | undefined;
  /** The parent's verdict, if the built-in rules would give another. `new`: its first report is still expected. */
  readonly readiness?: ReadinessState | "new" | undefined;
  /** Why the parent's rule for this one child, or a crash loop, holds it up. */
  readonly waits?: string | undefined;
  /** Present if it has gone down or its containers have ended, so that its pods are read before it counts as ready again. */
  readonly mayCrash?: boolean | undefined;
}

/** @param isChanged whether the parent has changed the child's spec since `before` was noted */
export function renewNotes(before: StatusNotes, live: KubernetesObject, isChanged: boolean, now: Date): StatusNotes {
  const reported = mostReported(live, before.reported);
  const status = isChanged || before.outdated !== undefined ? undatedStatusOf(live) : undefined;
  if (status === undefined) return { reported };
  const digest = sha256(status).slice(0, 12);
  if (isChanged) return { reported, outdated: { digest, since: now.toISOString() } };
  const isStillOutdated = before.outdated?.digest === digest && untilCurrentMs(before, now) > 0;
  return { reported, outdated: isStillOutdated ? before.outdated : undefined };
}

/** How long an outdated status is still distrusted. The clock of an earlier leader may have been ahead. */
export function untilCurrentMs({ outdated }: StatusNotes, now: Date): number {
  return outdated === undefined ? 0 : outdatedMs - Math.abs(now.getTime() - Date.parse(outdated.since));
}

/** Corrects the verdict on a child's present status by what is known about its past. */
export function withNotes(readiness: Readiness, live: KubernetesObject, notes: StatusNotes): Readiness {
  const isFinal = readiness.state === "ready" || readiness.state === "failed";
  return isFinal && notes.outdated !== undefined ? outdated : unlessFallenSilent(readiness, live, notes.reported);
}

/** The parent's verdict on a child, for readers who cannot run the parent's rules. */
export function recordedReadiness(live: KubernetesObject, notes: StatusNotes): Readiness {
  const builtIn = readinessOf(live);
  const { readiness = builtIn.state } = notes;
  if (builtIn.state === "terminating") return builtIn;
  if (notes.waits !== undefined) return waiting(notes.waits);
  if (readiness === "new") return builtIn.basis === "silence" ? waiting("reports nothing yet") : builtIn;
  return withNotes(readiness === builtIn.state ? builtIn : ruledAs(readiness, live), live, notes);
}
