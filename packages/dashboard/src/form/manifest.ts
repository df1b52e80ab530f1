import { metadataForRender } from "@slipway/kinds/renames";
import { type JsonObject, protectedLabel, textMapAt } from "@slipway/objects";
import type { Kind } from "../catalog/kind.ts";
import type { Draft } from "./draft.ts";
import { withoutDefaults } from "./schema.ts";

/** The instance of a form as a file in Git would have it, without what the server, the controller and other tools record. */
export function manifestOf(
  kind: Pick<Kind, "group" | "version" | "kind" | "isClusterScoped" | "schema">,
  namespace: string,
  { name, spec, saved }: Draft,
): JsonObject {
  const { labels: own, annotations } = metadataForRender({ metadata: saved?.metadata });
  const protection = textMapAt(saved?.metadata, "labels")[protectedLabel];
  const labels = { ...own, ...(protection !== undefined && { [protectedLabel]: protection }) };
  return {
    apiVersion: `${kind.group}/${kind.version}`,
    kind: kind.kind,
    metadata: {
      name,
      ...(!kind.isClusterScoped && { namespace }),
      ...(Object.keys(labels).length > 0 && { labels }),
      ...(Object.keys(annotations).length > 0 && { annotations }),
    },
    // Applying a file that omits a field would not take a saved instance back to its default.
    spec: saved === undefined ? withoutDefaults(spec, kind.schema) : spec,
  };
}
