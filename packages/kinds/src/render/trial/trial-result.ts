import type { Compiled, JsonObject, KubernetesObject } from "@slipway/objects";
import type { Selection } from "../../guest/protocol.ts";
import type { RenderStop } from "../offline-stop.ts";
import type { Lookup } from "../renderer.ts";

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
  /** The calls of `lookup` and `list` that have found nothing, although a real cluster may have their objects. */
  readonly emptyReads: readonly Lookup[];
  /** A key for each thing that the render has observed or looked up. */
  readonly asked: readonly string[];
  /** Whether the render has asked for a live child, or for the instance's labels or annotations. */
  readonly hasObserved: boolean;
  /** Where `need` has ended the render early. */
  readonly stop?: RenderStop | undefined;
  /** Whether stand-ins have played the cluster. */
  readonly isPlayed: boolean;
  /** The objects of that cluster. */
  readonly played: readonly KubernetesObject[];
  /** The statuses and objects that the stand-ins have returned. */
  readonly invented: readonly JsonObject[];
  /** The names in the returned status whose value is `undefined`. */
  readonly unsetStatus?: readonly string[] | undefined;
  readonly hasSecrets: boolean;
}
