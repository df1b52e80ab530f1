import type { KubernetesObject } from "@slipway/objects";
import type { PresentObjects } from "@slipway/objects/cluster";
import { type Binding, type Policy, readBinding } from "./policy.ts";

/** A policy and its bindings, of which there is at least one. */
export interface BoundPolicy<P extends Policy> {
  readonly policy: P;
  readonly bindings: readonly Binding[];
}

export interface StoredPoliciesOptions<P extends Policy> {
  readonly policies: PresentObjects;
  readonly bindings: PresentObjects;
  /** Compiles a policy. Called on the first request after the policy changes. */
  readonly read: (object: KubernetesObject) => P;
}

/** Returns a function that lists the bound policies of one kind, sorted by name. */
export function storedPolicies<P extends Policy>(
  options: StoredPoliciesOptions<P>,
): () => Promise<readonly BoundPolicy<P>[]> {
  const compiled = new WeakMap<KubernetesObject, P>();
  const policyOf = (object: KubernetesObject): P => {
    const policy = compiled.get(object) ?? options.read(object);
    compiled.set(object, policy);
    return policy;
  };
  let from: readonly unknown[] = [];
  let bound: readonly BoundPolicy<P>[] = [];
  return async () => {
    const [policies, bindings] = await Promise.all([options.policies(), options.bindings()]);
    if (from[0] === policies && from[1] === bindings) return bound;
    const read = bindings.map(readBinding);
    bound = policies.flatMap((object) => {
      const own = read.filter(({ policyName }) => policyName === object.metadata.name);
      return own.length === 0 ? [] : [{ policy: policyOf(object), bindings: own }];
    });
    from = [policies, bindings];
    return bound;
  };
}
