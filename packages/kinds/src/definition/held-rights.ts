import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";

/** Keeps a kind's account, roles and bindings for as long as its definition stays. */
const rightsFinalizer = "slipway/rights";

export const accounts: GroupVersionKind = { group: "", version: "v1", kind: "ServiceAccount" };

export function isHeld({ metadata }: KubernetesObject): boolean {
  return metadata.finalizers?.includes(rightsFinalizer) === true;
}

export function finalizersOf({ metadata }: KubernetesObject, holds: boolean): readonly string[] {
  const others = (metadata.finalizers ?? []).filter((each) => each !== rightsFinalizer);
  return holds ? [...others, rightsFinalizer] : others;
}
