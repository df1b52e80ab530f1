import { ApiObject, type Chart } from "slipway/core";
import * as z from "zod";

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
): ApiObject {
  return new ApiObject(chart, "route", {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "HTTPRoute",
    metadata,
    spec: {
      parentRefs: [{ name, namespace, sectionName }],
      hostnames: [host],
      rules: [{ backendRefs: [{ name: metadata.name, port: 80 }] }],
    },
  });
}
