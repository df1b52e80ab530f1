import * as z from "zod";

/** Where the verification `traffic` finds a WebApp's real requests. The defaults suit Ingresses that Traefik serves. */
export const prometheusConfig = z.strictObject({
  url: z
    .string()
    .regex(/^https?:\/\/[^\s@?#]+$/, "must be an HTTP address without a password or a query, because tenants see it"),
  /** Selects the counters of one WebApp. */
  requests: z
    .string()
    .regex(/\{namespace\}/, "must contain {namespace}, or it would count the requests of other tenants")
    .default('traefik_service_requests_total{service="{namespace}-{service}-{port}@kubernetes"}'),
  /** The label of those counters that has the HTTP status. */
  statusLabel: z.string().regex(/^\w+$/).default("code"),
  /** The share of failed requests that is tolerated at most. A tenant that usually loses few is held to less. */
  toleratedShare: z.number().min(0).lt(1).default(0.25),
});

export type Prometheus = z.output<typeof prometheusConfig>;
export type Backend = { readonly namespace: string; readonly service: string; readonly port: string };

/** Only these names get into a query. Kubernetes limits them to letters, digits and hyphens, so they cannot end a string. */
export function selectorOf({ requests }: Prometheus, { namespace, service, port }: Backend): string {
  // Traefik joins the three into one name, in which it makes one hyphen of several.
  const inTraefik = `${namespace}-${service}-${port}@kubernetes`.replaceAll(/-+/g, "-");
  return requests
    .replaceAll("{namespace}-{service}-{port}@kubernetes", inTraefik)
    .replaceAll("{namespace}", namespace)
    .replaceAll("{service}", service)
    .replaceAll("{port}", port);
}
