import type * as z from "zod";
import type { Container } from "../imports/core-v1.ts";
import type { webAppSpec } from "../specs/web-app.ts";
import { restricted } from "./restricted.ts";

/** The tenant's image with its settings, for the web server and for Jobs. */
export function containerOf(name: string, spec: z.output<typeof webAppSpec>): Container {
  return {
    name,
    image: spec.image,
    env: spec.env,
    envFrom: spec.envFrom === undefined ? undefined : [{ secretRef: { name: spec.envFrom } }],
    resources: spec.resources ?? { requests: { cpu: "50m", memory: "64Mi" } },
    securityContext: spec.restricted ? restricted(spec.runAsUser) : undefined,
  };
}
