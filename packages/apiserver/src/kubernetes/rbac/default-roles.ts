import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { packedRoles } from "./default-roles-data.ts";

/** Keeps an object reconciled with its defaults unless set to `false`. */
export const autoUpdateAnnotation = "rbac.authorization.kubernetes.io/autoupdate";

/** Returns Kubernetes' default roles and bindings. Roles come before the bindings that reference them. */
export function defaultRoles(): readonly KubernetesObject[] {
  // The generator writes the shape that is read here.
  const packed = JSON.parse(packedRoles) as Record<string, JsonObject & { readonly labels?: JsonObject }>;
  return Object.entries(packed).map(([key, { labels, ...object }]) => {
    const [kind = "", namespace = "", ...name] = key.split("/");
    return {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind,
      metadata: {
        name: name.join("/"),
        ...(namespace === "" ? {} : { namespace }),
        labels: { "kubernetes.io/bootstrapping": "rbac-defaults", ...labels },
        annotations: { [autoUpdateAnnotation]: "true" },
      },
      ...object,
    } as KubernetesObject;
  });
}
