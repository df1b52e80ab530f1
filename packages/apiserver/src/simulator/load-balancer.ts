import type { Controller } from "@slipway/controller";
import { services } from "@slipway/controller/kinds";
import { type KubernetesObject, objectAt, objectsAt, textAt } from "@slipway/objects";

/** RFC 5737 reserves these networks for documentation, so no real host has an address in them. */
const addresses = ["203.0.113", "198.51.100", "192.0.2"].flatMap((network) =>
  Array.from({ length: 254 }, (_, index) => `${network}.${index + 1}`),
);

const component = "simulated-load-balancer";
const retryMs = 30_000;

/** Gives each LoadBalancer an address. As in a cloud, one with a `loadBalancerClass` is left to that class's controller. */
export const simulatedLoadBalancer: Controller = {
  name: component,
  watches: [{ kind: services }],
  async reconcile({ namespace, name }, cluster) {
    const service = cluster.objects(services).get(namespace, name);
    if (service === undefined || !needsAddress(service)) return undefined;
    const taken = new Set(cluster.objects(services).all().flatMap(addressesOf));
    const ip = addresses.find((address) => !taken.has(address));
    if (ip === undefined) {
      const message = `All ${addresses.length} simulated addresses are in use`;
      await cluster.recordEvent(service, { type: "Warning", reason: "SyncLoadBalancerFailed", message, component });
      return retryMs;
    }
    const loadBalancer = { ingress: [{ ip, ipMode: "VIP" }] };
    await cluster.writeStatus(service, { ...objectAt(service, "status"), loadBalancer });
    const message = `The load balancer is simulated: nothing answers at ${ip}`;
    await cluster.recordEvent(service, { reason: "EnsuredLoadBalancer", message, component });
    return undefined;
  },
};

function needsAddress(service: KubernetesObject): boolean {
  return (
    textAt(service, "spec", "type") === "LoadBalancer" &&
    textAt(service, "spec", "loadBalancerClass") === "" &&
    service.metadata.deletionTimestamp === undefined &&
    addressesOf(service).length === 0
  );
}

function addressesOf(service: KubernetesObject): string[] {
  return objectsAt(service, "status", "loadBalancer", "ingress").map((ingress) => textAt(ingress, "ip"));
}
