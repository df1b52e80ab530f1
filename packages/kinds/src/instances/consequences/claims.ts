/** Reads claims, and the consent to leave their data behind. */
import type { ListIn } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import { dataPathAnnotation, matchName, unmountAnnotation } from "../../record/name-patterns.ts";
import { claimKind } from "../cache/resources.ts";
import { listWithEitherClient } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";

/** Whether one of the objects has the annotation that allows unmounting this claim. */
export function allowsUnmounting(
  claim: ObjectRef,
  objects: readonly KubernetesObject[],
  { parent }: PassContext,
): boolean {
  return objects.some((each) =>
    each.metadata.annotations?.[unmountAnnotation]
      ?.split(",")
      .some((pattern) =>
        pattern === "true"
          ? keyOf(each) === formatObjectKey(claim)
          : matchName(pattern.trim(), claim.name, parent.object.metadata.name ?? "") !== undefined,
      ),
  );
}

/**
 * Whether one of the objects allows pointing a data variable at this path. A `*` would consent to every later move too,
 * so it is no pattern here.
 */
export function allowsDataPath(path: string, objects: readonly KubernetesObject[], { parent }: PassContext): boolean {
  const named = objects
    .flatMap(({ metadata }) => metadata.annotations?.[dataPathAnnotation]?.split(",") ?? [])
    .map((each) => each.trim().replaceAll("{name}", parent.object.metadata.name ?? ""));
  // A variable such as KAFKA_LOG_DIRS is a list itself.
  return path.split(",").every((each) => named.includes(each) || named.includes(`${each}/`));
}

/** Lists pods and claims for a comparison. Claims bypass the pass's reader, which may answer from before one was bound. */
export function podAndClaimListerOf({ kind, client, reader, signal }: PassContext): ListIn {
  return async (listed, namespace) => {
    const list = listWithEitherClient(listed.kind === claimKind.kind ? kind.options.client : reader, client);
    return (await list(listed, { namespace, signal })).items;
  };
}
