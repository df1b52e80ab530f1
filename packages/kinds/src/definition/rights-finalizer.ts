import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";

/** Keeps a kind's account, roles and bindings for as long as its definition stays. */
const rightsFinalizer = "slipway/rights";

export const serviceAccountKind: GroupVersionKind = { group: "", version: "v1", kind: "ServiceAccount" };

export function hasRightsFinalizer({ metadata }: KubernetesObject): boolean {
  return metadata.finalizers?.includes(rightsFinalizer) === true;
}

export function finalizersOfRight({ metadata }: KubernetesObject, keeps: boolean): readonly string[] {
  const others = (metadata.finalizers ?? []).filter((each) => each !== rightsFinalizer);
  return keeps ? [...others, rightsFinalizer] : others;
}
