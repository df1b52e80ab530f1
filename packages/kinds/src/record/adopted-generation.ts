/** What an instance remembers of the controller that its kind was taken from. The take-over clears that controller's status. */
import type { KubernetesObject } from "@slipway/objects";

/** On an instance: the format, its uid, and the generation that the old controller had applied. An author may write `edited`. */
export const adoptedGenerationAnnotation = "slipway/adopted-generation";

export function formatAdoptedGeneration({ metadata }: KubernetesObject, generation: number): string {
  return `1:${metadata.uid}:${generation}`;
}

/** Whether the old controller's children are behind the spec. It is `undefined` unless this very object was taken over. */
export function isEditedSinceAdopted({
  metadata: { annotations, uid, generation = 1 },
}: KubernetesObject): boolean | undefined {
  const [format, notedUid, applied] = annotations?.[adoptedGenerationAnnotation]?.split(":") ?? [];
  return format === "1" && notedUid === uid ? generation > Number(applied) : undefined;
}
