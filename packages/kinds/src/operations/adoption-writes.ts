/** The writes that the adoption of objects and the take-over of a kind share. */
import { hasReason } from "@slipway/controller";
import { jsonEquals, type KubernetesObject, type ObjectRef, textAt, textMapAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { metadataPatch } from "@slipway/objects/facts";
import { controllerFieldManager, seededAnnotation } from "../definition/names.ts";
import type { WaitOptions } from "./await-controller.ts";

export type Writing = Pick<WaitOptions, "client" | "signal">;

/** Writes an object's present state, if it exists, and again after a conflict. */
export async function changeObject(
  ref: ObjectRef,
  { client, signal }: Writing,
  write: (live: KubernetesObject) => Promise<unknown>,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const live = await client.get(ref, { signal });
    try {
      if (live !== undefined) await write(live);
      return;
    } catch (error) {
      if (hasReason(error, "NotFound") && (await client.get(ref, { signal })) === undefined) return;
      if (attempt === 20 || !hasReason(error, "Conflict")) throw error;
    }
  }
}

/** Adds the seeds to the generated Secret, and notes the chosen keys there, so that the controller seeds them no other way. */
export async function saveSeeds(
  seeded: KubernetesObject,
  chosenKeys: readonly string[],
  options: Writing,
): Promise<void> {
  const { client, signal } = options;
  const how = { fieldManager: controllerFieldManager, signal };
  const merged = (secret: KubernetesObject): KubernetesObject => {
    const earlier = textAt(secret, "metadata", "annotations", seededAnnotation).split(",");
    const keys = [...new Set([...earlier, ...chosenKeys])].filter(Boolean).join(",");
    const annotations = { ...secret.metadata.annotations, ...(keys !== "" && { [seededAnnotation]: keys }) };
    const data = { ...textMapAt(secret, "data"), ...textMapAt(seeded, "data") };
    return { ...secret, metadata: { ...secret.metadata, annotations }, data };
  };
  await client.create(merged(seeded), how).catch((error: unknown) => {
    if (!hasReason(error, "AlreadyExists")) throw error;
    return changeObject(refOf(seeded), options, (live) => client.update(merged(live), how));
  });
}

/** Writes the members of `metadata` that differ. It fails with a conflict if the object has changed. */
export async function writeMetadata(
  live: KubernetesObject,
  wanted: KubernetesObject,
  fieldManager: string,
  { client, signal }: Writing,
): Promise<KubernetesObject> {
  const changed = (["labels", "annotations", "finalizers", "ownerReferences", "managedFields"] as const).flatMap(
    (member) => {
      const value = wanted.metadata[member] ?? [];
      const present = live.metadata[member];
      const isSame = present === undefined ? Object.keys(value).length === 0 : jsonEquals(value, present);
      return isSame ? [] : [[member, value] as const];
    },
  );
  if (changed.length === 0) return live;
  return client.patch(refOf(live), metadataPatch(live, Object.fromEntries(changed)), { fieldManager, signal });
}
