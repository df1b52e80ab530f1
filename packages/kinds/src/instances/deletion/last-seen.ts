/**
 * The `post-delete` hooks are rendered after the children are gone, and may be made from what `observed` has returned. The
 * status keeps those objects, because a tenant could forge an annotation. An observed Secret stays in the cluster instead.
 */

import { type ChildRecord, type Parent, refOfChild } from "@slipway/deploy/engine";
import { formatObjectKey, isJsonObject, isSecret, type KubernetesObject, objectAt } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import { asAdopted } from "../../record/adoption-marks.ts";
import { recordedChildren } from "../../record/children.ts";
import type { ReadRecord } from "../../render/read-record.ts";
import { withoutManagedFields } from "../../render/resolver.ts";
import { isObjectTooLarge, writeStatus } from "../conditions.ts";
import type { PassContext } from "../context.ts";
import { withSecretsMasked } from "../render/mask-object.ts";

export function observedChildrenAmong(
  objects: readonly KubernetesObject[],
  reads: ReadRecord,
): readonly KubernetesObject[] {
  return objects.filter(({ kind, metadata }) =>
    reads.some(
      ({ question }) => question.sort === "observed" && question.kind === kind && question.name === metadata.name,
    ),
  );
}

/** Adds the observed children to their records. Returns whether that took a write, which causes another pass. */
export async function saveLastSeenChildren({ parent, cached, secrets, rendered, kind }: PassContext): Promise<boolean> {
  const { object: instance } = parent;
  const observed = observedChildrenAmong(cached, rendered.reads).filter((each) => !isSecret(each));
  const children = recordedChildren(instance).map((child): ChildRecord => {
    const live = observed.find((each) => keyOf(each) === formatObjectKey(refOfChild(child)));
    return live === undefined ? child : { lastSeen: withSecretsMasked(withoutManagedFields(live), secrets), ...child };
  });
  if (children.length === 0) return false;
  const { client, signal } = kind.options;
  const status = { ...objectAt(instance, "status"), children };
  const written = await writeStatus(instance, status, client, { signal, guard: "uid" }).catch((error: unknown) =>
    isObjectTooLarge(error) ? instance : Promise.reject(error),
  );
  if (written !== undefined && written !== instance) kind.instances.wrote(written);
  return written !== instance;
}

/** The instance's objects, with the observed children as they were before their deletion began. */
export function withLastSeenChildren(
  objects: readonly KubernetesObject[],
  parent: Parent,
): readonly KubernetesObject[] {
  const saved = recordedChildren(parent.object).flatMap(({ lastSeen }) =>
    isJsonObject(lastSeen) ? asAdopted(lastSeen as KubernetesObject, parent) : [],
  );
  return [...new Map([...objects, ...saved].map((each) => [keyOf(each), each])).values()];
}
