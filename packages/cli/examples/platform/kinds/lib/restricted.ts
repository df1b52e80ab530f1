import type { SecurityContext } from "../imports/core-v1.ts";

/** What Pod Security's level `restricted` demands of a container. Without `runAsUser`, the image must name a numeric user. */
export function restricted(runAsUser?: number): SecurityContext {
  return {
    runAsNonRoot: true,
    runAsUser,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
  };
}
