import type { KindDefinition } from "@slipway/kinds/definitions";
import { jsonEquals, type KubeClient, memberAt, numberAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";

/** The warnings of a plan, if a save changes `reads`. Other saves must not wait for a preview. */
export async function findSaveWarnings(definition: KindDefinition, client: KubeClient): Promise<readonly string[]> {
  const present = await client.get(refOf(definition));
  const isSame = (field: string): boolean => jsonEquals(memberAt(present, "spec", field), definition.spec[field]);
  if (!numberAt(present, "status", "instances") || ["reads", "fixedReads", "clusterReads"].every(isSame)) return [];
  const { previewKind } = await import("@slipway/kinds/controller");
  await using renderer = (await import("@slipway/kinds/sandbox")).createRenderer();
  return (await previewKind(definition, client, renderer)).warnings ?? [];
}
