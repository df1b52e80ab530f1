/** What the claims of a dropped workload mean for its deletion. */
import { findUnmounted, type Mount, mountsOf, readClaims } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject, type ObjectKey, objectsAt, textAt, textsAt } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import type { PassContext } from "../context.ts";
import { allowsUnmounting, podAndClaimListerOf } from "./claims.ts";

export interface PassedClaims {
  /** Whether each claim that the dropped workload mounts goes to a wanted workload, or is one that the author leaves behind. */
  readonly hasPassedClaims?: boolean | undefined;
  /** The server that is not created yet, and needs a claim of this one that only one node can mount. */
  readonly heir?: ObjectKey | undefined;
}

export async function findPassedClaims(
  live: KubernetesObject,
  wanted: readonly KubernetesObject[],
  context: PassContext,
): Promise<PassedClaims> {
  const mounts = mountsOf(live);
  if (mounts.length === 0) return {};
  const templates = objectsAt(live, "spec", "volumeClaimTemplates").map((each) => textAt(each, "metadata", "name"));
  const mountsAll = templates.every((name) => mounts.some(({ volume }) => volume === name));
  const present = new Map(context.cached.map((each) => [keyOf(each), each]));
  const isExclusive = (key: ObjectKey): boolean =>
    /^ReadWriteOnce(?:Pod)?$/.test(textsAt(present.get(key), "spec", "accessModes").join());
  const exclusive = mounts
    .flatMap(({ claim, isServed }) => (isServed ? formatObjectKey(claim) : []))
    .filter(isExclusive);
  const heir = wanted.find(
    (each) =>
      !present.has(keyOf(each)) &&
      mountsOf(each).some(({ claim, isServed }) => isServed && exclusive.includes(formatObjectKey(claim))),
  );
  const unmounted = findUnmounted([live], wanted, context.parent.fieldManager);
  const ofTemplates = unmounted.flatMap(({ claim, isFromTemplate }) => (isFromTemplate ? claim : []));
  const claims = await readClaims(ofTemplates, podAndClaimListerOf(context));
  const mayBeLeft = ({ claim }: Mount): boolean =>
    allowsUnmounting(claim, wanted.concat(claims.get(formatObjectKey(claim)) ?? []), context);
  return { hasPassedClaims: mountsAll && unmounted.every(mayBeLeft), heir: heir && keyOf(heir) };
}
