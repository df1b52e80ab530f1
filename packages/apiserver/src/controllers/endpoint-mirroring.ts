import type { Controller } from "@slipway/controller";
import { controllerRef } from "@slipway/controller";
import { endpoints, services } from "@slipway/controller/kinds";
import { type JsonObject, jsonEquals, type KubernetesObject, objectsAt, textAt, valueAt } from "@slipway/objects";
import { slicesOf, slicesOfServices } from "./endpoint-slices.ts";

/** Mirrors the Endpoints of a Service without a selector into EndpointSlices. @see Kubernetes, pkg/controller/endpointslicemirroring */
export const endpointMirroringController: Controller = {
  name: "endpoint-slice-mirroring-controller",
  watches: [{ kind: endpoints }, { kind: services }, slicesOfServices],
  async reconcile({ namespace, name }, cluster) {
    const source = cluster.objects(endpoints).get(namespace, name);
    if (source === undefined || source.metadata.deletionTimestamp !== undefined) return undefined;
    const service = cluster.objects(services).get(namespace, name);
    const isSkipped = source.metadata.labels?.["endpointslice.kubernetes.io/skip-mirror"] === "true";
    const isMirrored = service !== undefined && valueAt(service, "spec", "selector") === undefined && !isSkipped;
    const left = new Set(slicesOf(cluster, source));
    for (const wanted of isMirrored ? objectsAt(source, "subsets").flatMap((subset) => mirror(source, subset)) : []) {
      const slice = [...left].find(
        (each) => each.addressType === wanted.addressType && jsonEquals(each.ports ?? [], wanted.ports ?? []),
      );
      if (slice === undefined) {
        await cluster.create(wanted);
        continue;
      }
      left.delete(slice);
      const value = objectsAt(wanted, "endpoints");
      if (!jsonEquals(slice.endpoints ?? [], value))
        await cluster.patch(slice, [{ op: "add", path: "/endpoints", value }]);
    }
    for (const slice of left) await cluster.delete(slice);
    return undefined;
  },
};

/** One slice for each address family in the subset. */
function mirror(source: KubernetesObject, subset: JsonObject): KubernetesObject[] {
  const { name = "", namespace } = source.metadata;
  const labels = {
    ...source.metadata.labels,
    "endpointslice.kubernetes.io/managed-by": "endpointslicemirroring-controller.k8s.io",
    "kubernetes.io/service-name": name,
  };
  const endpointsOf = (addressType: string, ready: boolean): JsonObject[] =>
    objectsAt(subset, ready ? "addresses" : "notReadyAddresses")
      .filter((address) => textAt(address, "ip").includes(":") === (addressType === "IPv6"))
      .map(({ ip = "", ...rest }) => ({ addresses: [ip], conditions: { ready }, ...rest }));
  return ["IPv4", "IPv6"]
    .map((addressType) => ({
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: { generateName: `${name}-`, namespace, labels, ownerReferences: [controllerRef(source)] },
      addressType,
      endpoints: [...endpointsOf(addressType, true), ...endpointsOf(addressType, false)],
      ports: objectsAt(subset, "ports").map((port) => ({ name: "", ...port })),
    }))
    .filter((slice) => slice.endpoints.length > 0);
}
