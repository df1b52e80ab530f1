/**
 * A Service's selector is one field for the server, so whoever adds a key takes all of it. Controllers for canary and
 * blue-green deployments do that, and without their key the Service would send requests to pods that are not approved.
 */
import type { Target } from "@slipway/deploy";
import { type JsonObject, type KubernetesObject, objectAt } from "@slipway/objects";
import { appliedBy, treeAt } from "@slipway/objects/facts";

/** On a Service: the keys of its selector that others have added. Once both hold the selector, nothing else shows whose they are. */
const othersAnnotation = "slipway/selector-keys-of-others";

/**
 * Adds to a Service's selector the keys that others have added beside ours. Those of a selector that was replaced would
 * select no pod together with ours.
 * @param changing the live children, if the render may have dropped a key since it was applied. A label of their pods
 *   is then ours.
 */
export function withKeysOfOthers(
  { ref, body }: Target,
  live: KubernetesObject | undefined,
  manager: string,
  changing: () => Iterable<KubernetesObject>,
): KubernetesObject {
  const wanted = ref.kind === "Service" && ref.group === "" ? objectAt(body, "spec", "selector") : {};
  const applied = live && Object.keys(wanted).length > 0 ? appliedBy(live, manager) : undefined;
  if (live === undefined || applied === undefined) return body;
  const listed = live.metadata.annotations?.[othersAnnotation]?.split(",") ?? [];
  const isTaken = treeAt(applied.fieldsV1, ["f:spec", "f:selector"]) === undefined;
  const isOurs = (key: string): boolean => [...changing()].some((each) => Object.hasOwn(labelsOfPods(each), key));
  const present = objectAt(live, "spec", "selector");
  // The keys that an earlier render had are not stored. They are intact if they still select the pods of a child.
  const selectsOurPods = (): boolean => {
    const own = Object.entries(present).filter(([key]) => Object.hasOwn(wanted, key) || isOurs(key));
    return own.length > 0 && [...changing()].some((each) => hasAll(labelsOfPods(each), own));
  };
  const isExtended = isTaken && (hasAll(present, Object.entries(wanted)) || selectsOurPods());
  const added = Object.entries(present).filter(
    ([key]) => !Object.hasOwn(wanted, key) && (listed.includes(key) || (isExtended && !isOurs(key))),
  );
  if (added.length === 0) return body;
  const annotations = { ...body.metadata.annotations, [othersAnnotation]: added.map(([key]) => key).join(",") };
  const spec = { ...objectAt(body, "spec"), selector: { ...wanted, ...Object.fromEntries(added) } };
  return { ...body, metadata: { ...body.metadata, annotations }, spec };
}

function hasAll(labels: JsonObject, entries: readonly (readonly [string, unknown])[]): boolean {
  return entries.every(([key, value]) => labels[key] === value);
}

function labelsOfPods(workload: KubernetesObject): JsonObject {
  return objectAt(workload, "spec", "template", "metadata", "labels");
}
