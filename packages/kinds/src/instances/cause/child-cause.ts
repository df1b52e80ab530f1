/** A change that a hook or a dependency has put off keeps the cause of the pass that asked for it, in its child's record. */

import type { ChildRecord } from "@slipway/deploy/engine";
import { formatJson, type KubernetesObject, type ObjectKey } from "@slipway/objects";
import { hashOf } from "../../definition/hash.ts";
import { type ChangeDirection, isByEditOrRevision, isByTenantAlone, type PassCause } from "./pass-cause.ts";

export interface ChildCause {
  /** Whether a tenant's edit alone has asked for the change, which may then delete data. */
  readonly isTenants: boolean;
  readonly direction: ChangeDirection;
  /** Whether the change may keep the live values of immutable fields. */
  readonly mayKeepValues: boolean;
}

interface ChildChange {
  readonly target: { readonly key: ObjectKey; readonly body: KubernetesObject };
  readonly live?: KubernetesObject | undefined;
}

type Pending = Pick<ChildRecord, "prune" | "sparesData" | "pendingEdit" | "awaitsUndo" | "byNewCode" | "mayKeepValues">;

interface PassFacts {
  readonly cause: PassCause;
  readonly parent: { readonly object: KubernetesObject };
  readonly revision: { readonly name: string };
  readonly recorded: ReadonlyMap<ObjectKey, Pending>;
}

export function causeOfChild(change: ChildChange, pass: PassFacts): ChildCause {
  const { cause, recorded } = pass;
  const { prune, sparesData, pendingEdit, awaitsUndo, mayKeepValues } = recorded.get(change.target.key) ?? {};
  // A change or deletion that was pending before an edit is not the tenant's, because the edit may be meant to take it back.
  const isOthers = sparesData === true || prune !== undefined;
  return {
    isTenants:
      !isOthers && (pendingEdit === undefined ? isByTenantAlone(cause) : pendingEdit === digestOfChange(change, pass)),
    direction: cause.isMove || awaitsUndo ? cause.direction : "forward",
    // Version 0.1 stalled on such fields. Applying the rest now would restart pods when the controller is upgraded.
    mayKeepValues: mayKeepValues === true || isByEditOrRevision(cause) || !cause.wasRefused,
  };
}

/** Whether new code has asked a working instance for a child's change or deletion, and no way back or fix has come since. */
export function isByNewCode(key: ObjectKey, { cause, recorded }: PassFacts): boolean {
  if (cause.isNewCode) return true;
  const isRecovery = cause.by.has("revision")
    ? cause.direction !== "forward" || cause.wasDown === "broken"
    : cause.by.has("parent");
  return recorded.get(key)?.byNewCode === true && !isRecovery;
}

/** Returns what the record keeps of a change that has to wait. Only a child that exists has data or values to keep. */
export function recordDeferredChange(change: ChildChange, pass: PassFacts): Pending {
  const { isTenants, direction, mayKeepValues } = causeOfChild(change, pass);
  const asker = isTenants ? { pendingEdit: digestOfChange(change, pass) } : { sparesData: true };
  const code = isByNewCode(change.target.key, pass) && { byNewCode: true };
  return { awaitsUndo: direction !== "forward", ...(change.live && { mayKeepValues, ...asker, ...code }) };
}

/**
 * A hash that identifies a deferred change. The child's uid salts it, and the status shows only a part of that uid, so
 * that its readers cannot test guesses of a Secret's values.
 */
function digestOfChange({ live, target }: ChildChange, { parent, revision }: PassFacts): string {
  const versions = [parent.object, live].map((each) => `${each?.metadata.uid} ${each?.metadata.generation}`);
  return hashOf(...versions, revision.name, formatJson(target.body));
}
