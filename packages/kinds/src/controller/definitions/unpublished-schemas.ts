import { isDenial } from "@slipway/deploy/internal";
import { ApiStatusError, failure, groupOf, type KubeClient, objectAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { admitMember } from "../../schema/admit.ts";
import { servedSchema } from "../../schema/served-schema.ts";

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
