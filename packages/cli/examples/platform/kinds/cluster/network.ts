import type { Chart } from "slipway/core";
import { labelsOf } from "../lib/labels.ts";
import { allowTraffic, openPort, toPortOf } from "../lib/network.ts";

const operator = {
  namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "cnpg-system" } },
  podSelector: { matchLabels: { "app.kubernetes.io/name": "cloudnative-pg" } },
};
const statusPort = 8000;
/** Amazon's S3 is on the first of these ports, and Kubernetes' API on either. */
const toApis = { ports: [{ port: 443 }, { port: 6443 }] };

/** The policy for the servers of a Cluster and for the operator's Jobs, which get these labels from the operator. */
export function allowServerTraffic(chart: Chart, name: string, storeEndpoint: string | undefined): void {
  allowTraffic(chart, labelsOf("postgresql", name), {
    ingress: [openPort(5432, [operator]), openPort(statusPort, [operator])],
    egress: storeEndpoint === undefined ? [toApis] : [toApis, toPortOf(storeEndpoint)],
  });
}
