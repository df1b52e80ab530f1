/** Tells whether the change of a wanted child is a tenant's edit alone, even if a hook or a dependency has delayed it. */
import type { ChildRecord } from "@slipway/deploy/engine";
import { formatJson, type KubernetesObject, type ObjectKey } from "@slipway/objects";
import { hashOf } from "../../../definition/hash.ts";
import type { PassCause } from "./pass-cause.ts";

interface ChildChange {
  readonly live: KubernetesObject;
  readonly target: { readonly key: ObjectKey; readonly body: KubernetesObject };
}

type Pending = Pick<ChildRecord, "prune" | "sparesData" | "pendingEdit">;

interface PassFacts {
  readonly cause: PassCause;
  readonly parent: { readonly object: KubernetesObject };
  readonly revision: { readonly name: string };
  readonly recorded: ReadonlyMap<ObjectKey, Pending>;
}

/** A change that was pending before the edit is not the tenant's, because the edit may be meant to take it back. */
export function isTenantsChange(change: ChildChange, pass: PassFacts): boolean {
  const { prune, sparesData, pendingEdit } = pass.recorded.get(change.target.key) ?? {};
  if (sparesData === true || prune !== undefined) return false;
  return pendingEdit === undefined ? pass.cause === "edit" : pendingEdit === digestOf(change, pass);
}

/** Returns what the record keeps about a change that has to wait, because later passes have other causes. */
export function recordPending(change: ChildChange, pass: PassFacts): Pending {
  return isTenantsChange(change, pass) ? { pendingEdit: digestOf(change, pass) } : { sparesData: true };
}

/** The uid also hides a Secret's values, because the status has only a part of it. */
function digestOf({ live, target }: ChildChange, { parent, revision }: PassFacts): string {
  const versions = [parent.object, live].map(({ metadata }) => `${metadata.uid} ${metadata.generation}`);
  return hashOf(...versions, revision.name, formatJson(target.body));
}
