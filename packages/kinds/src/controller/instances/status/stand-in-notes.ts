/** What an instance's message says about stand-ins, in a cluster where no operators run. */
import { builtInScope, formatGroupKind, formatReference, type KubernetesObject, objectsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { listSome, simulatedAnnotation } from "../../../definition/names.ts";

function hasStandIn({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[simulatedAnnotation] !== undefined;
}

/** Names the children whose status is not real. */
export function noteSimulated(children: readonly KubernetesObject[]): string {
  const names = children.filter(hasStandIn).map((child) => formatReference({ ...refOf(child), namespace: "" }));
  return names.length === 0 ? "" : `. A stand-in has simulated ${listSome(names)}`;
}

/** Names the remedy if one of the awaited children is a custom object on which nothing has reported. */
export function suggestStandIn(awaited: readonly KubernetesObject[]): string {
  const isReported = (child: KubernetesObject): boolean =>
    hasStandIn(child) ||
    objectsAt(child, "metadata", "managedFields").some(({ subresource }) => subresource === "status");
  const silent = awaited.find((child) => builtInScope(refOf(child)) === undefined && !isReported(child));
  if (silent === undefined) return "";
  const kind = formatGroupKind(refOf(silent));
  return `. No operator runs here for ${kind}: add a stand-in (defineStandIn of slipway/testing) to the folder of definitions`;
}
