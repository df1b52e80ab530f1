/** Decides whether a child's change is made in this pass. Nothing here reads the cluster. */

import type { Change } from "@slipway/deploy";
import type { RecordEntry } from "@slipway/deploy/engine";

export interface ChildWriteFacts {
  readonly action: Change["action"];
  readonly recorded: Pick<RecordEntry, "isComplete"> | undefined;
  /** Whether a hook, a running Job or a child that this one depends on has to finish first. */
  readonly waits: boolean;
  /** How the instance's other children have fared. With `taken`, somebody else has the name of one. */
  readonly others: "accepted" | "refused" | "taken";
  /** The children that this one uses and whose own changes are put off. */
  readonly deferredUses: readonly { readonly exists: boolean; readonly isRefused: boolean }[];
}

export function mayWriteChild({ action, recorded, waits, others, deferredUses }: ChildWriteFacts): boolean {
  if (waits) return false;
  const isRepair = action === "create" && wasChildDeleted(recorded);
  // While a name is taken, the instance may be a duplicate, so it gets nothing new.
  if (action === "create" && !isRepair && others === "taken") return false;
  if (action === "recreate" && others !== "accepted") return false;
  return deferredUses.every(({ exists, isRefused }) => isRepair && exists && isRefused);
}

/** Whether a child that is absent needs a repair. A Job that has completed is created again only for a new run. */
export function wasChildDeleted(recorded: ChildWriteFacts["recorded"]): boolean {
  return recorded !== undefined && recorded.isComplete !== true;
}
