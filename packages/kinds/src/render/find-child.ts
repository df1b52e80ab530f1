import type { KubernetesObject } from "@slipway/objects";

/** Finds the child that `observed` asks for, in any version. The sandbox's thread uses this too, so it imports no code. */
export function findChild(
  children: readonly KubernetesObject[],
  { group, kind, namespace, name }: Readonly<Record<"group" | "kind" | "namespace" | "name", string>>,
): KubernetesObject | undefined {
  return children.find(
    (live) =>
      live.kind === kind &&
      live.metadata.name === name &&
      (live.metadata.namespace || namespace) === namespace &&
      (live.apiVersion.split("/").at(-2) ?? "") === group,
  );
}
