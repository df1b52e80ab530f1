import type { JsonValue, KubernetesObject } from "@slipway/objects";

/** What `kubectl get` shows in one column. */
export type Cell = (object: KubernetesObject, now: Date) => JsonValue;

/** Keyed by column name. */
export type Cells = Readonly<Record<string, Cell>>;
