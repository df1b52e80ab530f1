/** How far a release of kinds has come in one cluster. The cluster holds all of that state. */
import { type KindDefinition, kindDefinitionKind } from "@slipway/kinds/definitions";
import { isKindDefinition } from "@slipway/kinds/operations";
import { type ClusterProgress, progressInCluster } from "@slipway/kinds/release";
import { type Compiled, isJsonObject, type KubeClient } from "@slipway/objects";

export interface ReleasedKind extends ClusterProgress {
  /** Of its definition. */
  readonly name: string;
  readonly kind: string;
  /** What the input gives for this cluster. */
  readonly revision: string;
}

/** Has an entry for each kind of the input. */
export async function readRelease(
  compiled: readonly Compiled[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly ReleasedKind[]> {
  const definitions = compiled
    .map(({ value }) => value.toJSON())
    .filter(isJsonObject)
    .filter(isKindDefinition);
  if (definitions.length === 0) return [];
  const { findRevision } = await import("@slipway/kinds/controller");
  return Promise.all(
    definitions.map(async (definition) => {
      const { name = "" } = definition.metadata;
      const present = (await client.get({ ...kindDefinitionKind, namespace: "", name }, { signal })) as
        | KindDefinition
        | undefined; // by its CRD
      const { name: revision } = await findRevision(definition, present, { client, signal });
      return { name, kind: definition.spec.kind, revision, ...progressInCluster(present, revision) };
    }),
  );
}
