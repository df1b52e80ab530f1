/** Tells whether the change of a wanted child is a tenant's edit alone, even if a hook or a dependency has delayed it. */
import type { ChildRecord } from "@slipway/deploy/engine";
import { formatJson, type KubernetesObject } from "@slipway/objects";
import { hashOf } from "../../../definition/hash.ts";
import type { PassCause } from "./pass-cause.ts";

interface ChildChange {
  readonly live: KubernetesObject;
  readonly target: { readonly body: KubernetesObject };
}

type Pending = Pick<ChildRecord, "prune" | "sparesData" | "pendingEdit">;

/** A change that was pending before the edit is not the tenant's, and neither is one that has become another since. */
export function isTenantsChange(change: ChildChange, cause: PassCause, recorded: Pending = {}): boolean {
  const { prune, sparesData, pendingEdit } = recorded;
  if (sparesData === true || prune !== undefined) return false;
  return cause === "edit" || (pendingEdit !== undefined && pendingEdit === digestOf(change));
}

/** Returns what the record keeps about a change that has to wait, because later passes have other causes. */
export function recordPending(change: ChildChange, cause: PassCause, recorded?: Pending): Pending {
  return isTenantsChange(change, cause, recorded) ? { pendingEdit: digestOf(change) } : { sparesData: true };
}

/** The uid also hides a Secret's values, because the status has only a part of it. */
function digestOf({ live: { metadata }, target }: ChildChange): string {
  return hashOf(metadata.uid ?? "", String(metadata.generation), formatJson(target.body));
}
