import type { KubeClient, KubernetesObject } from "@slipway/objects";

/** Reads priority, runtime, storage and ingress classes. */
export type ClassReader = Pick<KubeClient, "get" | "list">;

const kinds = {
  PriorityClass: { group: "scheduling.k8s.io", version: "v1", kind: "PriorityClass" },
  RuntimeClass: { group: "node.k8s.io", version: "v1", kind: "RuntimeClass" },
  StorageClass: { group: "storage.k8s.io", version: "v1", kind: "StorageClass" },
  IngressClass: { group: "networking.k8s.io", version: "v1", kind: "IngressClass" },
} as const;

type ClassKind = keyof typeof kinds;

export const findClass = (classes: ClassReader, kind: ClassKind, name: string): Promise<KubernetesObject | undefined> =>
  classes.get({ ...kinds[kind], namespace: "", name });

/** The newest class that is marked as default, or the first by name if several are equally old. */
export async function defaultClass(
  classes: ClassReader,
  kind: ClassKind,
  isMarked: (object: KubernetesObject) => boolean,
): Promise<KubernetesObject | undefined> {
  const { items } = await classes.list(kinds[kind]);
  const age = ({ metadata }: KubernetesObject): string => metadata.creationTimestamp ?? "";
  const byAge = (a: KubernetesObject, b: KubernetesObject): number => (age(a) > age(b) ? -1 : age(a) < age(b) ? 1 : 0);
  return items.filter(isMarked).toSorted(byAge)[0];
}

export const isMarkedBy =
  (...marks: readonly string[]) =>
  ({ metadata: { annotations = {} } }: KubernetesObject): boolean =>
    marks.some((mark) => annotations[mark] === "true");
