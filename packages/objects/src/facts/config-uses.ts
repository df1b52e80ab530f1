import type { ObjectRef } from "../cluster/kube-client.ts";
import { findNameUses } from "../manifests/uses.ts";
import type { KubernetesObject } from "../meta/object.ts";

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
