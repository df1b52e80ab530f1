import { type ChildRecord, refOfChild } from "@slipway/deploy/engine";
import {
  type ApiResource,
  ApiStatusError,
  byCodeUnit,
  formatObjectKey,
  type GroupVersionKind,
  type KubeClient,
  type KubernetesObject,
  type ObjectMeta,
  type ObjectRef,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { applicationGroup, applicationLabels } from "../derived-names.ts";
import { releaseKind } from "../releases/release.ts";

interface Listed {
  readonly ref: ObjectRef;
  readonly metadata: ObjectMeta;
}

/** These groups only present objects that other groups store. */
const viewGroups = [applicationGroup, "core.cozystack.io", "sdn.cozystack.io", "metrics.k8s.io"];
const listsAtOnce = 16;

export function isRelease({ group, kind }: GroupVersionKind): boolean {
  return group === releaseKind.group && kind === releaseKind.kind;
}

/** The controller of kinds keeps an anchor for its own use, and it tells nothing about its instance. */
function isAnchor({ kind, name }: ObjectRef): boolean {
  return kind === "ControllerRevision" && name.startsWith("slipway-anchor-");
}

/** Finds the children of objects. Each namespace is listed once, metadata only, so Secret values are never read. */
export class Relatives {
  /** The resources that could not be listed, usually for lack of permission. */
  readonly unlisted: Set<string> = new Set();
  readonly #client: KubeClient;
  readonly #kinds: readonly ApiResource[];
  readonly #signal: AbortSignal;
  readonly #namespaces = new Map<string, readonly Listed[]>();

  constructor(client: KubeClient, kinds: readonly ApiResource[], signal: AbortSignal) {
    const searched = kinds.filter(
      ({ group, kind, namespaced, verbs }) =>
        namespaced && verbs.includes("list") && kind !== "Event" && !viewGroups.includes(group),
    );
    this.#client = client;
    // Discovery lists the preferred version first.
    this.#kinds = [...new Map(searched.toReversed().map((kind) => [`${kind.group}/${kind.kind}`, kind])).values()];
    this.#signal = signal;
  }

  /** The release of an application comes first; other children are sorted by kind and name. */
  async childrenOf(object: KubernetesObject): Promise<readonly ObjectRef[]> {
    const ref = refOf(object);
    const neighbours = await this.#list(ref.namespace);
    if (ref.group === applicationGroup) {
      const release = neighbours.filter((each) => isRelease(each.ref) && each.metadata.uid === object.metadata.uid);
      // Workloads carry these labels too, and a tenant who may not read the release can still see them.
      const labels = { [applicationLabels.kind]: ref.kind, [applicationLabels.name]: ref.name };
      const workloads = await this.#list(textAt(object, "status", "namespace") || ref.namespace);
      return [...release.map((each) => each.ref), ...sorted(topmost(workloads, labels))];
    }
    const owned = neighbours.filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid }) => uid === object.metadata.uid),
    );
    const recorded = isRelease(ref) ? await this.#installedBy(object) : recordedChildren(object).map(refOfChild);
    return sorted([...recorded, ...owned.map((each) => each.ref).filter((each) => !isAnchor(each))]);
  }

  /** The metadata of a namespaced object; `undefined` if it is missing or its kind cannot be listed. */
  async metadataOf(ref: ObjectRef): Promise<ObjectMeta | undefined> {
    const key = formatObjectKey(ref);
    return (await this.#list(ref.namespace)).find((each) => formatObjectKey(each.ref) === key)?.metadata;
  }

  /** Flux records an inventory only after a successful install. Until then, its labels identify the objects. */
  async #installedBy(release: KubernetesObject): Promise<ObjectRef[]> {
    const { namespace, name } = refOf(release);
    const labels = { [`${releaseKind.group}/name`]: name, [`${releaseKind.group}/namespace`]: namespace };
    const target = await this.#list(textAt(release, "spec", "targetNamespace") || namespace);
    const recorded = objectsAt(release, "status", "inventory", "entries").map((entry) =>
      parseInventoryEntry(textAt(entry, "id"), textAt(entry, "v")),
    );
    return [...recorded, ...topmost(target, labels)];
  }

  async #list(namespace: string): Promise<readonly Listed[]> {
    const known = namespace === "" ? [] : this.#namespaces.get(namespace);
    if (known !== undefined) return known;
    const lists: Listed[][] = [];
    for (let start = 0; start < this.#kinds.length; start += listsAtOnce) {
      const batch = this.#kinds.slice(start, start + listsAtOnce);
      lists.push(...(await Promise.all(batch.map((kind) => this.#listKind(kind, namespace)))));
    }
    const listed = lists.flat();
    this.#namespaces.set(namespace, listed);
    return listed;
  }

  async #listKind({ group, version, kind, resource }: ApiResource, namespace: string): Promise<Listed[]> {
    try {
      const { items } = await this.#client.listMetadata({ group, version, kind }, { namespace, signal: this.#signal });
      return items.map(({ metadata }) => ({
        ref: { group, version, kind, namespace, name: metadata.name ?? "" },
        metadata,
      }));
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error)) throw error;
      this.unlisted.add(resource);
      return [];
    }
  }
}

/** An instance of a kind records all its children, also those that are missing, kept or in other namespaces. */
export function recordedChildren(instance: KubernetesObject): ChildRecord[] {
  return objectsAt(instance, "status", "children")
    .filter((child) => ["apiVersion", "kind", "name"].every((field) => textAt(child, field) !== ""))
    .map((child) => child as ChildRecord);
}

/** The objects with these labels, except those that will appear below an owner that has them too. */
function topmost(objects: readonly Listed[], labels: Readonly<Record<string, string>>): ObjectRef[] {
  // Endpoints only copy the labels of their Service.
  const labelled = objects.filter(
    ({ ref, metadata }) =>
      ref.kind !== "Endpoints" && Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value),
  );
  const uids = new Set(labelled.map(({ metadata }) => metadata.uid));
  return labelled
    .filter(({ metadata }) => !metadata.ownerReferences?.some(({ uid }) => uids.has(uid)))
    .map(({ ref }) => ref);
}

/** Flux writes `namespace_name_group_kind`, with `__` for each colon in a name. */
function parseInventoryEntry(id: string, version: string): ObjectRef {
  const [namespace = "", ...rest] = id.split("_");
  const [group = "", kind = ""] = rest.slice(-2);
  return { group, version, kind, namespace, name: rest.slice(0, -2).join("_").replaceAll("__", ":") };
}

function sorted(refs: readonly ObjectRef[]): ObjectRef[] {
  return refs.toSorted((a, b) => byCodeUnit(a.kind, b.kind) || byCodeUnit(a.name, b.name));
}
