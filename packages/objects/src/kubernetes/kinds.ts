import { packedKinds } from "./kinds-data.ts";

/** A kind of Kubernetes in one version, and how a real server treats its objects. */
export interface KubernetesKind {
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly plural: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  /** The name of its type: see {@link findType}. */
  readonly type: string;
  /** Empty for kinds whose objects are not stored. */
  readonly storageVersionHash: string;
  /** Whether `metadata.generation` counts changes. `kept`: it is 1 for ever. */
  readonly generation: "counted" | "kept" | "none";
  /** Whether a deletion answers with the object, not with a Status. */
  readonly returnsDeleted: boolean;
  /** Whether PUT creates an object that does not exist. */
  readonly createOnUpdate: boolean;
  /** Whether PUT without a resourceVersion is accepted. */
  readonly unconditionalUpdate: boolean;
  /** Fields usable in field selectors, in addition to `metadata.name` and `metadata.namespace`. */
  readonly selectableFields: readonly string[];
  /** Paths that a write to the kind itself leaves as they are: `status`. */
  readonly resetFields: readonly string[];
  /** What `kubectl get` shows. Absent: the name and the time of creation. */
  readonly columns?: readonly KubernetesColumn[] | undefined;
  readonly subresources: readonly KubernetesSubresource[];
  /** Whether Kubernetes serves it only from the release after `kubernetesRelease` on. @default false */
  readonly isOfNextRelease?: boolean | undefined;
}

export interface KubernetesSubresource {
  readonly name: string;
  readonly verbs: readonly string[];
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  /** Paths that a write to the subresource leaves as they are: `spec`, `metadata.labels`. */
  readonly resetFields: readonly string[];
}

export interface KubernetesColumn {
  readonly name: string;
  readonly type: string;
  readonly format: string;
  /** Shown with `-o wide` only when above 0. */
  readonly priority: number;
  readonly description: string;
}

const verbs: readonly string[] = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];

type PackedColumn = readonly [name: string, type: string, format: string, priority: number, text: string | number];

interface PackedSubresource extends Partial<Omit<KubernetesSubresource, "name" | "verbs">> {
  readonly verbs: readonly string[];
}

interface PackedKind extends Partial<Omit<KubernetesKind, "columns" | "subresources" | "kind">> {
  readonly kind: string;
  readonly conditionalUpdate?: boolean;
  readonly columns?: readonly PackedColumn[];
  readonly subresources?: Readonly<Record<string, PackedSubresource>>;
}

let kinds: readonly KubernetesKind[] | undefined;

/** The kinds that a Kubernetes server offers by default, in the order of its discovery documents. */
export function kubernetesKinds(): readonly KubernetesKind[] {
  kinds ??= unpack();
  return kinds;
}

/** @param name the kind or its plural: `Deployment`, `deployments` */
export function findKind(group: string, version: string, name: string): KubernetesKind | undefined {
  return kubernetesKinds().find(
    (each) => (each.kind === name || each.plural === name) && each.group === group && each.version === version,
  );
}

function unpack(): KubernetesKind[] {
  // The generator writes the shape that these types describe.
  const { "": texts, ...packed } = JSON.parse(packedKinds) as Record<string, PackedKind> & { "": readonly string[] };
  return Object.entries(packed).map(([name, kind]) => unpackKind(name, kind, texts));
}

function unpackKind(name: string, packed: PackedKind, texts: readonly string[]): KubernetesKind {
  const [group = "", version = "", plural = ""] = name.split("/");
  const { conditionalUpdate = false, columns, subresources = {}, ...kind } = packed;
  return {
    group,
    version,
    plural,
    singular: kind.kind.toLowerCase(),
    shortNames: [],
    categories: [],
    namespaced: false,
    verbs,
    type: `${group.split(".", 1)[0] || "core"}.${version}.${kind.kind}`,
    storageVersionHash: "",
    generation: "none",
    returnsDeleted: false,
    createOnUpdate: false,
    unconditionalUpdate: !conditionalUpdate,
    selectableFields: [],
    resetFields: [],
    ...kind,
    columns: columns?.map(([columnName, type, format, priority, text]) => {
      const description = typeof text === "number" ? (texts[text] ?? "") : text;
      return { name: columnName, type, format, priority, description };
    }),
    subresources: Object.entries(subresources).map(([subresource, of]) => {
      return { name: subresource, group, version, kind: kind.kind, resetFields: [], ...of };
    }),
  };
}
