import { type Compiled, type KubernetesObject, type PropagationPolicy, textsAt } from "@slipway/objects";
import { deletePoliciesOf, type HookEvent, hookWeightOf } from "@slipway/objects/facts";
import type { Target } from "./target.ts";

/** One run of a Helm hook. A hook is not a member of the set: only its delete policies remove its object. */
export interface HookStep {
  readonly event: HookEvent;
  readonly target: Target;
  readonly weight: number;
  /** When its object is deleted: `before-hook-creation`, `hook-succeeded` or `hook-failed`. */
  readonly deletePolicies: readonly string[];
  /** Why it cannot run. Nothing is changed then. */
  readonly obstacle?: string | undefined;
}

/** Programs list their hooks apart, and manifests have them among the objects. Returns an input in the second form. */
export function withHooks(compiled: readonly Compiled[]): readonly Compiled[] {
  return [...compiled, ...[...new Set(compiled.map(({ hooks }) => hooks))].flatMap((some) => some ?? [])];
}

export function createStep(event: HookEvent, target: Target): HookStep {
  return { event, target, weight: hookWeightOf(target.body), deletePolicies: deletePoliciesOf(target.body) };
}

/** The finalizer of a parent that has delete hooks, or a descendant with some. */
export const hooksFinalizer = "slipway/hooks";

export function hasDeleteHooks(object: KubernetesObject): boolean {
  return textsAt(object, "metadata", "finalizers").includes(hooksFinalizer);
}

/** The policy with which an object goes after its dependents. A foreground deletion would skip its `pre-delete` hooks. */
export function dependentsFirst(object: KubernetesObject): PropagationPolicy {
  return hasDeleteHooks(object) ? "Background" : "Foreground";
}
