/**
 * Cleans up after a change of publisher. Server-side apply merges what two field managers publish, but a definition is
 * only sound as one of them has built it.
 */
import type { CachedClient } from "@slipway/controller";
import { jsonEquals } from "@slipway/objects";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { withoutFormerPublishers } from "./former-publishers.ts";

/** Removes what only an earlier publisher has set. Every publisher sets `plural`, and the present one holds `bundle`. */
export async function dropFormerPublisherFields(
  definition: KindDefinition,
  cluster: CachedClient,
): Promise<KindDefinition> {
  const value = withoutFormerPublishers(definition, { setByAll: "plural", setByPresent: "bundle" });
  if (jsonEquals(value, definition.spec)) return definition;
  return (await cluster.patch(definition, [{ op: "replace", path: "/spec", value }])) as KindDefinition; // the same object
}
