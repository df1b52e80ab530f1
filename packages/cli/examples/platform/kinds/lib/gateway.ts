import type { Chart } from "slipway/core";
import { readyWhen } from "slipway/kinds";
import * as z from "zod";
import { HTTPRoute } from "../imports/gateway-networking-k8s-io-v1.ts";

/** The Gateway has the certificates, and must allow routes from the tenants' namespaces. `sectionName` picks one of its listeners. */
export const gatewayConfig = z.object({
  name: z.string(),
  namespace: z.string(),
  sectionName: z.string().optional(),
  scheme: z.enum(["http", "https"]).default("https"),
});

/** Leads a host from the Gateway to the Service of the route's own name. */
export function httpRoute(
  chart: Chart,
  metadata: { name: string; labels: Record<string, string> },
  host: string,
  { name, namespace, sectionName }: z.infer<typeof gatewayConfig>,
): HTTPRoute {
  const route = new HTTPRoute(chart, "route", {
    metadata,
    spec: {
      parentRefs: [{ name, namespace, sectionName }],
      hostnames: [host],
      rules: [{ backendRefs: [{ name: metadata.name, port: 80 }] }],
    },
  });
  // A route to a Gateway that does not exist gets no status, and silence would pass for readiness.
  readyWhen(route, (live) => {
    const parents = live.status?.parents ?? [];
    const { generation } = live.metadata;
    const verdicts = parents
      .filter(
        ({ parentRef }) => parentRef.name === name && (parentRef.namespace ?? live.metadata.namespace) === namespace,
      )
      .flatMap(({ conditions = [] }) => conditions)
      .filter(({ type }) => type === "Accepted" || type === "ResolvedRefs")
      .filter(({ observedGeneration = generation }) => observedGeneration === generation);
    const refusal = verdicts.find(({ status }) => status !== "True");
    if (refusal === undefined && verdicts.some(({ type }) => type === "Accepted")) return true;
    const cause = refusal ? refusal.message || refusal.reason : "check that it exists, and that its controller runs";
    return `the Gateway ${namespace}/${name} does not serve it: ${cause}`;
  });
  return route;
}
