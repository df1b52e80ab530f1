import type { JsonValue } from "../json/json.ts";
import type { JsonPatchOperation } from "../json/json-patch.ts";
import type { KubernetesObject } from "../meta/object.ts";

/** Sets members of an object's metadata. The patch fails with a conflict if the object has changed since it was read. */
export function metadataPatch(
  { metadata }: KubernetesObject,
  members: Readonly<Record<string, JsonValue>>,
): readonly JsonPatchOperation[] {
  return [
    { op: "replace", path: "/metadata/resourceVersion", value: metadata.resourceVersion ?? "" },
    ...Object.entries(members).map(([name, value]) => ({ op: "add", path: `/metadata/${name}`, value }) as const),
  ];
}
