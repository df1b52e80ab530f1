/** The NetworkPolicies for namespaces that deny all traffic by default. They take a namespace to be one tenant. */
import type { Chart } from "slipway/core";
import { kubernetesType } from "slipway/kinds";
import * as z from "zod";
import { NetworkPolicy, type NetworkPolicyPeer, type NetworkPolicySpec } from "../imports/networking-v1.ts";
import type { Labels } from "./labels.ts";

/** A key of the config. `proxies` are the pods or addresses that pass on the requests for public hosts. */
export const networkPolicies = z
  .strictObject({ proxies: z.array(kubernetesType<NetworkPolicyPeer>("networking.v1.NetworkPolicyPeer")).min(1) })
  .optional();

const ownNamespace: NetworkPolicyPeer = { podSelector: {} };

/** The resolver may be a pod, the node or a cloud's address. That of OpenShift listens on 5353. */
const dns = { ports: [53, 5353].flatMap((port) => [{ port, protocol: "UDP" } as const, { port }]) };

/** Lets the pods with these labels call DNS and their own namespace, where the receiver's policy decides. All else takes a rule. */
export function allowTraffic(
  chart: Chart,
  labels: Labels,
  { ingress, egress = [] }: Pick<NetworkPolicySpec, "ingress" | "egress"> = {},
): NetworkPolicy {
  const { "app.kubernetes.io/name": pods, "app.kubernetes.io/instance": instance } = labels;
  return new NetworkPolicy(chart, `${pods}-traffic`, {
    metadata: { name: `${instance}-${pods}` },
    spec: {
      podSelector: { matchLabels: labels },
      policyTypes: ["Ingress", "Egress"],
      ingress,
      egress: [dns, { to: [ownNamespace] }, ...egress],
    },
  });
}

/** For an HTTP-01 challenge, cert-manager starts a pod in the tenant's namespace, which has to answer through the proxies. */
export function allowChallenges(chart: Chart, instance: string, proxies: NetworkPolicyPeer[]): NetworkPolicy {
  return new NetworkPolicy(chart, "solver-traffic", {
    metadata: { name: `${instance}-solver` },
    spec: {
      podSelector: { matchLabels: { "acme.cert-manager.io/http01-solver": "true" } },
      policyTypes: ["Ingress"],
      ingress: [{ ports: [{ port: 8089 }], from: proxies }],
    },
  });
}

/** A rule that opens a port to the pods' own namespace, and to `others`. */
export function openPort(port: number | string, others: readonly NetworkPolicyPeer[] = []) {
  return { ports: [{ port }], from: [ownNamespace, ...others] };
}

/** A policy cannot name a host, so this rule allows the port of a URL at every address. */
export function toPortOf(url: string) {
  const port = /^\w+:\/\/[^/]*:(\d+)(\/|$)/.exec(url)?.[1] ?? (url.startsWith("https:") ? 443 : 80);
  return { ports: [{ port: Number(port) }] };
}
