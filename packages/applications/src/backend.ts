import type { MirroredObjects, ObjectStore } from "@slipway/apiserver/generic";
import type { JsonValue, KubernetesObject } from "@slipway/objects";
import type { FollowedTogether } from "@slipway/objects/cluster";
import type { Definition } from "./definition.ts";

/**
 * Stores applications and reports their changes. Everything else is built on top, once for all back ends: verbs,
 * validation, field ownership, pagination, watches and tables. `backend-contract.ts` tests an implementation.
 */
export interface ApplicationBackend {
  /** Opens one kind. Called again when its definition changes: the applications stay, and the old sink is abandoned. */
  open(definition: Definition, sink: ChangeSink): KindBackend;
}

/** The cache that serves lists and watches. Before the store resolves a write, it must report it or `expect` it. */
export type ChangeSink = Pick<
  MirroredObjects,
  "begin" | "put" | "delete" | "forget" | "get" | "at" | "expect" | "warmUp"
>;

export interface ChangeSource {
  /** The latest resourceVersion. Every change up to it has reached the sink. */
  readonly version: number;
  /** Lets the sink wait for expected changes. @default every change is reported before its write resolves */
  readonly lagging?: Pick<FollowedTogether, "reached" | "catchUp"> | undefined;
  /** Fills the sink, then reports every change in order. Does nothing while the source is already running. */
  start(): Promise<void>;
}

export interface KindBackend {
  readonly store: ObjectStore;
  readonly source: ChangeSource;
  /** The values stored for an application that `store` returned: without defaults, with reserved keys. */
  storedValues(application: KubernetesObject): JsonValue | undefined;
}
