/** Finds restored claims. One may be all that a restore has brought back before its instance, and need not have the instance's labels. */

import { type Compiled, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { claimKind } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { ifForbidden } from "../cluster/faults.ts";

/** Whether a claim exists that a rendered workload would mount. If claims may not be listed, it assumes so. */
export async function hasClaims(
  instance: KubernetesObject,
  rendered: readonly Compiled[],
  { options: { client, signal } }: RunningKind,
): Promise<boolean> {
  for (const body of rendered.map(({ value }) => value.toJSON())) {
    const named = objectsAt(body, "spec", "template", "spec", "volumes").flatMap(
      (volume) => textAt(volume, "persistentVolumeClaim", "claimName") || [],
    );
    const stems = objectsAt(body, "spec", "volumeClaimTemplates").map(
      (template) => `${textAt(template, "metadata", "name")}-${textAt(body, "metadata", "name")}`,
    );
    if (named.length + stems.length === 0) continue;
    const namespace = instance.metadata.namespace ?? textAt(body, "metadata", "namespace");
    const list = await client.listMetadata(claimKind, { namespace, signal }).catch(ifForbidden(() => undefined));
    if (list === undefined) return true;
    const names = list.items.flatMap(({ metadata }) => (metadata.deletionTimestamp ? [] : (metadata.name ?? [])));
    if (names.some((name) => named.includes(name) || stems.includes(name.replace(/-\d+$/, "")))) return true;
  }
  return false;
}
