import type { NamespacedName } from "@slipway/objects";

/** @deprecated Use `NamespacedName` from the objects package. */
export type ObjectKey = NamespacedName;
