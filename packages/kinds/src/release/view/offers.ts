/** What a person can do about a release from a page, and how a later request shows that it means the same. */

import { isLatestWithdrawn, statusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { nameOf } from "../stored/links.ts";
import { offeredActions, type RolloutAction } from "./gate-status.ts";

export interface Offer {
  readonly action: RolloutAction;
  /** The definition through which it is taken. */
  readonly name: string;
  readonly isWithdrawn: boolean;
  /** The action is refused once this has changed. */
  readonly seen: Readonly<Record<"revision" | "stage" | "reason", string>>;
}

/** The lead may be withdrawn already, or have no earlier revision, while the `members` of its release can still go back. */
export function offersFor(lead: KindDefinition, members: readonly KindDefinition[]): readonly Offer[] {
  const undo = [lead, ...members].flatMap(offersOf).find(({ action }) => action === "undo");
  return [...offersOf(lead).filter(({ action }) => action !== "undo"), ...(undo ? [undo] : [])];
}

function offersOf(definition: KindDefinition): readonly Offer[] {
  const { revision = "", rollout } = statusOf(definition);
  return offeredActions(definition).map((action) => ({
    action,
    name: nameOf(definition),
    isWithdrawn: isLatestWithdrawn(definition),
    seen: { revision, stage: String(rollout?.gate?.stage ?? ""), reason: rollout?.stopped?.reason ?? "" },
  }));
}
