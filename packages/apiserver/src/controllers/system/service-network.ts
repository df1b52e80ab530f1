import type { Controller } from "@slipway/controller";
import { services } from "@slipway/controller/kinds";
import { type GroupVersionKind, jsonEquals, type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import { serverAddress, serviceNetwork } from "../../kubernetes/admission/service-allocator.ts";
import { applyCondition } from "./apply-condition.ts";
import { keepObjects } from "./keep-objects.ts";

const apiVersion = "networking.k8s.io/v1";
const serviceCidrs: GroupVersionKind = { group: "networking.k8s.io", version: "v1", kind: "ServiceCIDR" };
const ipAddresses: GroupVersionKind = { ...serviceCidrs, kind: "IPAddress" };

/** Maintains the `kubernetes` Service in the `default` namespace. */
export function kubernetesService(targetPort: number): Controller {
  const labels = { component: "apiserver", provider: "kubernetes" };
  const ports = [{ name: "https", protocol: "TCP", port: 443, targetPort }];
  const spec = { clusterIP: serverAddress, ipFamilyPolicy: "SingleStack", ports };
  return keepObjects([
    { apiVersion: "v1", kind: "Service", metadata: { name: "kubernetes", namespace: "default", labels }, spec },
  ]);
}

const defaultRangeStatus: Controller = {
  name: "kubernetes-service-cidr-controller",
  watches: [{ kind: serviceCidrs }],
  async reconcile(_key, cluster) {
    const range = cluster.objects(serviceCidrs).get("", "kubernetes");
    const ready = { type: "Ready", status: "True", message: "Kubernetes default Service CIDR is ready" } as const;
    return range && applyCondition(cluster, range, ready, this.name);
  },
};

const managedBy = "ipaddress.kubernetes.io/managed-by";
const allocator = "ipallocator.k8s.io";

function clusterIpOf(service: KubernetesObject | undefined): string {
  return textAt(service, "spec", "clusterIP").replace("None", "");
}

/** Mirrors the cluster IP of each Service as an IPAddress. */
const addressMirror: Controller = {
  name: "ip-allocator",
  watches: [
    { kind: services },
    {
      kind: ipAddresses,
      mapToKeys: ({ spec }) => [
        { namespace: textAt(spec, "parentRef", "namespace"), name: textAt(spec, "parentRef", "name") },
      ],
    },
  ],
  async reconcile({ namespace, name }, cluster) {
    const addresses = cluster.objects(ipAddresses);
    const parentRef = { resource: "services", namespace, name };
    const isOwn = (address: KubernetesObject | undefined): boolean =>
      address?.metadata.labels?.[managedBy] === allocator &&
      jsonEquals(objectAt(address, "spec", "parentRef"), parentRef);
    const ip = clusterIpOf(cluster.objects(services).get(namespace, name));
    if (isOwn(addresses.get("", ip))) return undefined;
    for (const stale of addresses.all().filter(isOwn)) await cluster.delete(stale);
    if (ip === "") return undefined;
    const labels = { "ipaddress.kubernetes.io/ip-family": "IPv4", [managedBy]: allocator };
    await cluster.create({ apiVersion, kind: "IPAddress", metadata: { name: ip, labels }, spec: { parentRef } });
    return undefined;
  },
};

/** The default ServiceCIDR, and the IPAddresses that are in use. */
export const serviceNetworkControllers: readonly Controller[] = [
  keepObjects([
    { apiVersion, kind: "ServiceCIDR", metadata: { name: "kubernetes" }, spec: { cidrs: [serviceNetwork] } },
  ]),
  defaultRangeStatus,
  addressMirror,
];
