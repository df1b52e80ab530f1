import {
  type ApiResource,
  type GroupKind,
  type GroupVersionKind,
  isJsonArray,
  type JsonObject,
  type JsonValue,
  type KubeClient,
  type KubernetesObject,
  memberAt,
} from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";

/** One served version of a CustomResourceDefinition. */
export interface DefinedVersion extends GroupVersionKind {
  readonly hasStatusSubresource: boolean;
  readonly schema: JsonValue | undefined;
}

/** Returns the versions that a CustomResourceDefinition serves, and nothing for any other object. */
export function definedVersions({ kind: ownKind, spec }: JsonObject): DefinedVersion[] {
  if (ownKind !== "CustomResourceDefinition") return [];
  const [group, kind] = [memberAt(spec, "group"), memberAt(spec, "names", "kind")];
  const versions = memberAt(spec, "versions");
  if (typeof group !== "string" || typeof kind !== "string" || !isJsonArray(versions)) return [];
  return versions
    .filter((version) => memberAt(version, "served") !== false)
    .map((version) => ({
      group,
      kind,
      version: String(memberAt(version, "name")),
      hasStatusSubresource: memberAt(version, "subresources", "status") !== undefined,
      schema: memberAt(version, "schema", "openAPIV3Schema"),
    }));
}

/** Returns the apiVersion that an APIService adds to the cluster, and `undefined` for any other object. */
export function aggregatedApiVersion({ kind, spec }: JsonObject): string | undefined {
  return kind === "APIService" ? `${memberAt(spec, "group")}/${memberAt(spec, "version")}` : undefined;
}

export function findVersion<Kind extends GroupVersionKind>(
  kinds: readonly Kind[],
  { group, version, kind }: GroupVersionKind,
): Kind | undefined {
  return kinds.find((each) => each.kind === kind && each.group === group && each.version === version);
}

const definitions = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" } as const;

/** Reads the CustomResourceDefinition of a kind. A kind that an aggregated API server provides has `"none"`. */
export async function readDefinition(
  { group, kind }: GroupKind,
  client: KubeClient,
  kinds: readonly ApiResource[],
  signal: AbortSignal | undefined,
): Promise<KubernetesObject | "none" | "unknown"> {
  const served = kinds.find((each) => each.group === group && each.kind === kind);
  if (served === undefined || findVersion(kinds, definitions) === undefined) return "unknown";
  try {
    const ref = { ...definitions, namespace: "", name: `${served.resource}.${group}` };
    return (await client.get(ref, { signal })) ?? "none";
  } catch (error) {
    if (hasStatusCode(error, 403)) return "unknown";
    throw error;
  }
}
