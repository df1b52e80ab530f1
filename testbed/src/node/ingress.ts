import { join } from "node:path";
import { flags } from "../command-lines.ts";
import { ensureCondaPackages } from "../downloads.ts";
import { network } from "./network.ts";

/** The domains that are reserved for tests and examples. On a node with an ingress controller, all their names lead to it. */
export const ingressDomains: readonly string[] = ["example", "example.com", "test"];

export const ingressClass: object = {
  apiVersion: "networking.k8s.io/v1",
  kind: "IngressClass",
  metadata: { name: "traefik", annotations: { "ingressclass.kubernetes.io/is-default-class": "true" } },
  spec: { controller: "traefik.io/ingress-controller" },
};

export const traefikMetricsAddress: string = "127.0.0.1:9100";

/** Traefik reads `KUBECONFIG`. By default it would ask its makers for new versions. */
export const traefikArguments: readonly string[] = flags({
  "global.checkNewVersion": "false",
  "global.sendAnonymousUsage": "false",
  "entryPoints.web.address": `${network.node}:80`,
  "entryPoints.metrics.address": traefikMetricsAddress,
  "entryPoints.web.asDefault": "true",
  "metrics.prometheus.entryPoint": "metrics",
  "providers.kubernetesIngress.ingressEndpoint.ip": network.node,
  "providers.providersThrottleDuration": "100ms",
});

/** Resolves to the path of Traefik. */
export async function ensureTraefik(signal?: AbortSignal): Promise<string> {
  return join(await ensureCondaPackages(["traefik==3.7.1"], signal), "traefik");
}
