import {
  ApiStatusError,
  failure,
  formatObjectKey,
  groupOf,
  type KubeClient,
  type KubernetesObject,
  objectAt,
  withValueAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isDenial } from "@slipway/objects/facts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { admitMember } from "../../schema/admit.ts";
import { servedSchema } from "../../schema/served-schema.ts";
import type { InstancePreview } from "../instances/preview.ts";

/**
 * A client for the preview of an outer kind, whose dry runs judge nested instances by the schemas that the same run
 * publishes. The server still has the earlier ones, and would refuse a new field.
 */
export function withUnpublishedSchemas(client: KubeClient, released: readonly KindDefinition[]): KubeClient {
  return {
    ...client,
    async apply(object, options) {
      const inner = released.find(
        ({ spec }) => spec.group === groupOf(object.apiVersion) && spec.kind === object.kind,
      )?.spec;
      if (inner === undefined || options.dryRun !== true) return client.apply(object, options);
      const { problems } = admitMember(
        "spec",
        objectAt(object, "spec"),
        servedSchema(inner.schema.spec, inner.renamed),
      );
      if (problems.length > 0) throw new ApiStatusError(failure("Invalid", problems.join("; ")));
      try {
        return await client.apply(object, options);
      } catch (error) {
        if (!ApiStatusError.isApiStatusError(error) || ![400, 422, 500].includes(error.status.code)) throw error;
        if (isDenial(error)) throw error;
        const live = await client.get(refOf(object), options);
        return { ...object, ...live, spec: { ...objectAt(live, "spec"), ...objectAt(object, "spec") } };
      }
    },
  };
}

/** The instances of an inner kind as the rollouts of outer kinds would leave them. Changes within lists are left out. */
export function instancesAfterOuterChanges(
  instances: readonly KubernetesObject[],
  outer: readonly InstancePreview[],
): readonly KubernetesObject[] {
  const changes = new Map(outer.flatMap((each) => each.changes).map((change) => [formatObjectKey(change.ref), change]));
  return instances.flatMap((instance) => {
    const { action, differences = [] } = changes.get(formatObjectKey(refOf(instance))) ?? {};
    if (action === "delete") return [];
    return differences
      .filter(({ path }) => !path.includes("["))
      .reduce(
        (result, each) =>
          withValueAt(result, each.path.split("."), "after" in each ? each.after : undefined) as KubernetesObject,
        instance,
      );
  });
}
