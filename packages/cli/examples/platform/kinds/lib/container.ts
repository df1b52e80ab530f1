import type * as z from "zod";
import type { Container, EnvVar } from "../imports/core-v1.ts";
import type { webAppSpec } from "../specs/web-app.ts";
import { restricted } from "./restricted.ts";

/** The tenant's image with its settings, for the web server and for Jobs. */
export function containerOf(name: string, spec: z.output<typeof webAppSpec>): Container {
  // An autoscaler needs a request for CPU. Kubernetes takes a limit as the request, so only the rest gets defaults.
  const { limits, requests } = spec.resources ?? {};
  const defaults = Object.entries({ cpu: "50m", memory: "64Mi" }).filter(([resource]) => !limits?.[resource]);
  return {
    name,
    image: spec.image,
    env: spec.env,
    envFrom: spec.envFrom === undefined ? undefined : [{ secretRef: { name: spec.envFrom } }],
    resources: { limits, requests: { ...Object.fromEntries(defaults), ...requests } },
    securityContext: spec.restricted ? restricted(spec.runAsUser) : undefined,
  };
}

/** Puts a variable first, so that the others can refer to it. It replaces one of the same name. */
export function withVariable(name: string, value: string, env: readonly EnvVar[] = []): EnvVar[] {
  return [{ name, value }, ...env.filter((each) => each.name !== name)];
}
