import type { ObjectTree } from "@slipway/applications/explain";
import { isKept } from "@slipway/deploy/engine";
import { formatApiVersion, formatObjectKey, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { flatten, isClaimOf, type ObjectOf } from "./claims.ts";
import { applicationGroup } from "./served-schemas.ts";

interface MarkedTree extends ObjectTree {
  /** Whether the object survives the deletion of the instance. */
  readonly isKept: boolean;
  readonly children: readonly MarkedTree[];
}

interface Preview {
  readonly tree: MarkedTree;
  readonly deletion: { readonly goes: readonly string[]; readonly stays: readonly string[] };
}

/**
 * Marks and lists what the deletion of an instance deletes and what it keeps.
 *
 * @param members the keys of the instance's own objects. The other nodes are claims and Secrets that it only uses.
 * @param objectOf `undefined` for an object that the user may not read
 */
export function previewDeletion(tree: ObjectTree, members: ReadonlySet<string>, objectOf: ObjectOf): Preview {
  const nodes = flatten(tree);
  const sets = nodes.flatMap((node) => (node.kind === "StatefulSet" ? (objectOf(node) ?? []) : []));
  const read = (node: ObjectTree): KubernetesObject =>
    objectOf(node) ?? { apiVersion: formatApiVersion(node.group, node.version), kind: node.kind, metadata: {} };
  const goneNamespaces = new Set<string>();

  /** Whether the object survives although its parent goes. */
  function outlives(node: ObjectTree, parent: ObjectTree, isInRelease: boolean): boolean {
    const object = read(node);
    const { ownerReferences = [], annotations = {} } = object.metadata;
    // Kubernetes collects what has lost its owner, whatever it holds. The controller of kinds does not own what it keeps.
    if (ownerReferences.some(({ uid }) => uid === read(parent).metadata.uid)) return false;
    const set = sets.find((each) => isClaimOf(each, node));
    if (set !== undefined) return leavesVolumes(set) || (objectOf(node) !== undefined && !isInRelease);
    if (!members.has(formatObjectKey(node))) return true;
    // Helm deletes without owner references, and spares only what is marked.
    if (isInRelease) return annotations["helm.sh/resource-policy"] === "keep";
    return objectOf(node) !== undefined || isKept(object);
  }

  function mark(node: ObjectTree, survives: boolean, isInRelease: boolean): MarkedTree {
    const installs = isInRelease || node.group === applicationGroup || node.kind === "HelmRelease";
    const children = node.children.map((child) => mark(child, survives || outlives(child, node, installs), installs));
    return { ...node, isKept: survives && node.state !== "missing" && !goneNamespaces.has(node.namespace), children };
  }

  // A namespace takes everything in it along, so the first marking only finds the namespaces that go.
  for (const node of flatten(mark(tree, false, false))) {
    if (node.group === "" && node.kind === "Namespace" && !node.isKept) goneNamespaces.add(node.name);
  }
  const marked = mark(tree, false, false);

  const goes: string[] = [];
  const stays: string[] = [];
  for (const node of flatten(marked)) {
    const { kind, name, children, state } = node;
    if (state === "missing") continue;
    if (node.isKept) {
      const isGenerated = kind === "Secret" && nodes.some((each) => generatedSecretOf(objectOf(each)) === name);
      stays.push(`${kind} ${name}${isGenerated ? ", with the generated passwords" : ""}`);
      continue;
    }
    const object = read(node);
    goes.push(`${kind} ${name}${state === "unknown" ? ", unless it is marked to be kept" : ""}`);
    if (goneNamespaces.has(node.namespace)) continue;
    if (leavesVolumes(object) && !nodes.some((each) => isClaimOf(object, each)))
      stays.push(`The volumes of StatefulSet ${name}`);
    // The Secret with generated values is named even to a user who may not list Secrets.
    const generated = generatedSecretOf(object);
    if (generated !== undefined && !children.some((child) => child.name === generated))
      stays.push(`Secret ${generated}, with the generated passwords`);
  }
  return { tree: marked, deletion: { goes, stays } };
}

export function generatedSecretOf(instance: KubernetesObject | undefined): string | undefined {
  return instance?.metadata.annotations?.["slipway/generated-secret"];
}

function leavesVolumes({ kind, spec }: KubernetesObject): boolean {
  const policy = textAt(spec, "persistentVolumeClaimRetentionPolicy", "whenDeleted");
  return kind === "StatefulSet" && objectsAt(spec, "volumeClaimTemplates").length > 0 && policy !== "Delete";
}
