import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { findNameUses } from "@slipway/objects/internal";

const readByContainers = /\.(?:env|envFrom)\[|\.volumes\[\d+\]\.(?:configMap|secret|projected)\./;

/** The references to ConfigMaps and Secrets that containers read. Only the node reads the credentials of a registry or a volume. */
export function configUsesOf(workload: KubernetesObject): ReturnType<typeof findNameUses> {
  return findNameUses(workload).filter(({ field }) => readByContainers.test(field));
}

export function isPullSecretOf(workload: KubernetesObject, { kind, name }: ObjectRef): boolean {
  return (
    kind === "Secret" &&
    findNameUses(workload).some((use) => use.name === name && use.field.includes("imagePullSecrets"))
  );
}
