import { objectAt, suggest } from "@slipway/objects";
import type { KindSpec } from "../../definition/kind-definition.ts";
import type { TrialResult } from "./trial-result.ts";

/** Returns where the module's files last have a property's name, as `file:line`. */
export type LocateProperty = (name: string) => string | undefined;

/** Names the status fields that the schema lacks, and that pass its validation only because a render without a cluster has no value for them. */
export function findUnknownStatus(
  kind: KindSpec,
  orders: readonly TrialResult[],
  locate?: LocateProperty,
): readonly string[] {
  const known = Object.keys(objectAt(kind.schema.status, "properties"));
  const unset = new Set(orders.flatMap(({ unsetStatus = [] }) => unsetStatus));
  return [...unset]
    .filter((name) => !known.includes(name))
    .map((name) => {
      const meant = suggest(name, known);
      const remedy = meant === undefined ? "Add it to the schema, or leave it out." : `Did you mean ${meant}?`;
      return [
        kind.kind,
        locate?.(name),
        `render returns status.${name}, which the schema of the status lacks. ${remedy}`,
      ]
        .filter(Boolean)
        .join(": ");
    });
}
