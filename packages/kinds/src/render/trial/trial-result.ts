import type { Compiled, JsonObject, KubernetesObject } from "@slipway/objects";
import type { Selection } from "../../guest/protocol.ts";

/** What the render of one made-up spec has shown. */
export interface TrialResult {
  readonly spec: JsonObject;
  /** The rendered objects, with hooks, actions and verifications. It is empty if the render has failed. */
  readonly children: readonly KubernetesObject[];
  /** The `children`, with their origins. */
  readonly compiled: readonly Compiled[];
  /** Why the render has no result. */
  readonly failure?: string | undefined;
  /** Why the controller would refuse the result. */
  readonly problems: readonly string[];
  readonly selections: readonly Selection[];
  /** Whether the render has looked into the cluster, which is empty here. */
  readonly hasRead: boolean;
  /** Whether the render has asked for a live child, or for the instance's labels or annotations. */
  readonly hasObserved: boolean;
  /** Whether `need` has ended the render early. */
  readonly isPartial: boolean;
  readonly hasSecrets: boolean;
}
