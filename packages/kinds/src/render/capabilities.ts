import { byCodeUnit, formatApiVersion, type GroupVersionKind } from "@slipway/objects";
import { kubernetesVersion } from "@slipway/objects/internal";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import type { Capabilities } from "../definition/kind-definition.ts";

/** What a chart sees of a cluster with these kinds. The default is the Kubernetes version that objects are checked against. */
export function capabilitiesOf(
  kinds: readonly GroupVersionKind[] = kubernetesKinds().filter(({ isOfNextRelease }) => !isOfNextRelease),
  kubeVersion: string = kubernetesVersion,
): Capabilities {
  const names = kinds.flatMap(({ group, version, kind }) => {
    const apiVersion = formatApiVersion(group, version);
    return [apiVersion, `${apiVersion}/${kind}`];
  });
  // The controller inside `slipway dev` sees no suffix, and a plan must see the same.
  return { kubeVersion: kubeVersion.replace(/-slipway.*/, ""), apiVersions: [...new Set(names)].sort(byCodeUnit) };
}
