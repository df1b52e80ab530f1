/** Flux uninstalls a chart with its HelmRelease. Helm sets no owner references, so annotations and labels show what goes. */
import { groupOf, type KubernetesObject, textAt } from "@slipway/objects";

/** The release that Helm makes for an object, if that is a HelmRelease. */
export function releaseOf(object: KubernetesObject): { readonly name: string; readonly namespace: string } | undefined {
  if (object.kind !== "HelmRelease" || groupOf(object.apiVersion) !== "helm.toolkit.fluxcd.io") return undefined;
  const { name = "", namespace = "" } = object.metadata;
  const target = textAt(object, "spec", "targetNamespace");
  return {
    name: textAt(object, "spec", "releaseName") || (target === "" ? name : `${target}-${name}`),
    namespace: target || namespace,
  };
}

/** @param object in the namespace of the release */
export function isInstalledBy(helmRelease: KubernetesObject, object: KubernetesObject): boolean {
  const release = releaseOf(helmRelease);
  const { annotations = {}, labels = {} } = object.metadata;
  return (
    release !== undefined &&
    (annotations["meta.helm.sh/release-name"] === release.name ||
      labels["helm.toolkit.fluxcd.io/name"] === helmRelease.metadata.name)
  );
}
