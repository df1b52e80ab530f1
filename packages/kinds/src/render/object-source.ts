import type { KubernetesObject, LabelSelector, Scope } from "@slipway/objects";
import type { Lookup } from "./renderer.ts";

/** Where the objects that a render reads come from: a cluster, or a list that stands for one. */
export interface ObjectSource {
  scopeOf(resource: string): ResourceScope;
  /**
   * Finds the objects that a call of `lookup` or `list` asks for.
   * @param onBytes is told the size of each piece of an answer that arrives over a network
   */
  find(selection: AllowedLookup, onBytes?: (bytes: number) => void): Promise<readonly KubernetesObject[]>;
  /** Converts a child to another API version, or returns it as it is if that cannot be done. Returns `undefined` if the child is gone. */
  inVersion(child: KubernetesObject, version: string): Promise<KubernetesObject | undefined>;
}

/** The scope of a custom resource is `unknown` without a cluster, and `not served` in a cluster that lacks its CRD. */
export type ResourceScope = Scope | "unknown" | "not served";

/** A call of `lookup` or `list` that is allowed. */
export interface AllowedLookup {
  readonly lookup: Lookup;
  /** The namespace to read in. It is `""` for a cluster-scoped resource, and for a list that spans all namespaces. */
  readonly namespace: string;
  /** The selector of a `list`. A `lookup` has none. */
  readonly selector: LabelSelector | undefined;
}
