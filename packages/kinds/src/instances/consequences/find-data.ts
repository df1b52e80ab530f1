/** Finds out whether deleting a child would delete data. It reads the cluster anew each time, and never a cache. */
import { hasReason } from "@slipway/controller";
import {
  type ChildRecord,
  deletesClaims,
  describeOwnData,
  hasPruneConsent,
  isKept,
  refOfChild,
} from "@slipway/deploy/engine";
import {
  builtInScope,
  conditionOf,
  formatReference,
  type GroupVersionKind,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  type ObjectSelection,
  objectAt,
  objectsAt,
  parseApiVersion,
  textsAt,
} from "@slipway/objects";
import { isKindAbsent, refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import { kindUser } from "../../definition/kind-definition.ts";
import { type FoundData, recordedChildren } from "../../record/children.ts";
import { retainsData } from "../../record/retains-data.ts";
import { ordinaryOwnersOf } from "../../record/second-owner.ts";
import { claimKind, resourceNameOf, resourceOf } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { definitionOf } from "../cluster/definition-of.ts";
import type { PassContext } from "../context.ts";

const LISTED = "its resource is in holdsData";

/** Finds the data that keeps a child from being deleted. What is marked `slipway/prune` does not count. */
export async function findDataToKeep(child: KubernetesObject, context: PassContext): Promise<FoundData | undefined> {
  if (hasPruneConsent(child)) return undefined;
  return new DataSearch(context.kind, hasPruneConsent).find(child, context.recorded.get(keyOf(child)));
}

/** Finds a child's data, whatever its marks say. */
export function findAnyData(child: KubernetesObject, kind: RunningKind): Promise<FoundData | undefined> {
  return new DataSearch(kind, () => false).find(child, undefined);
}

/** A StatefulSet as it counts while its claims are looked after: it holds data only if it takes them with it. */
export function withoutClaimTemplates(child: KubernetesObject): KubernetesObject {
  if (child.kind !== "StatefulSet" || deletesClaims(child)) return child;
  return { ...child, spec: { ...objectAt(child, "spec"), volumeClaimTemplates: [] } };
}

/** Finds the data that goes with a child, and not that which its deletion only leaves behind. */
export function findLostData(
  child: KubernetesObject,
  recorded: ChildRecord | undefined,
  kind: RunningKind,
): Promise<FoundData | undefined> {
  return new DataSearch(kind, (each) => retainsData(each) || (each !== child && isKept(each))).find(child, recorded);
}

/** Notes in the records which children the author has listed, so that code which drops both a child and its entry deletes nothing. */
export function withListedData(children: readonly ChildRecord[], context: PassContext): readonly ChildRecord[] {
  const { definition, kinds } = context.kind.state;
  const listed = [...(context.revision.code.holdsData ?? []), ...(definition.spec.holdsData ?? [])];
  if (listed.length === 0) return children;
  const isListed = (child: ChildRecord): boolean =>
    child.prune === undefined && listed.includes(resourceNameOf(refOfChild(child), kinds));
  return children.map((child) => (isListed(child) ? { ...child, holdsData: LISTED } : child));
}

function mostCertain(found: readonly (FoundData | undefined)[]): FoundData | undefined {
  return found.find((each) => each?.isCertain) ?? found.find((each) => each !== undefined);
}

class DataSearch {
  readonly #kind: RunningKind;
  readonly #isExempt: (object: KubernetesObject) => boolean;
  /** The clients whose rights may serve to read an object. The search adds those of the nested kinds that it meets. */
  readonly #clients: KubeClient[];
  /** The uids of the objects whose children or owners have been followed. References can form circles. */
  readonly #seen = { instances: new Set<unknown>(), owners: new Set<unknown>() };

  /** Begins a search that ignores the data of exempt objects. The claims that the child owns always count. */
  constructor(kind: RunningKind, isExempt: (object: KubernetesObject) => boolean) {
    this.#kind = kind;
    this.#isExempt = isExempt;
    this.#clients = [...new Set([kind.options.childClient, kind.options.client])];
  }

  async find(child: KubernetesObject, recorded: ChildRecord | undefined): Promise<FoundData | undefined> {
    const shown = await this.#within(child, recorded, this.#kind.state.definition.spec.holdsData ?? []);
    return shown?.isCertain ? shown : mostCertain([shown, await this.#claimOf(child)]);
  }

  /** The data that an object shows itself or, if it is a nested instance, that its children show. */
  async #within(
    object: KubernetesObject,
    recorded: ChildRecord | undefined,
    listed: readonly string[],
  ): Promise<FoundData | undefined> {
    const [{ client, childClient }, { kinds }] = [this.#kind.options, this.#kind.state];
    if (this.#isExempt(object) || this.#seen.instances.has(object.metadata.uid)) return undefined;
    this.#seen.instances.add(object.metadata.uid);
    const isListed = listed.includes(resourceNameOf(refOf(object), kinds));
    const own =
      object.apiVersion === "v1" && object.kind === claimKind.kind ? "it is a claim" : describeOwnData(object);
    const fact = recorded?.holdsData ?? (isListed ? LISTED : own);
    if (fact !== undefined) return { fact, isCertain: true };
    // A Namespace, a volume or a CRD is deleted only with the mark.
    if (hasPruneConsent(object) && isKept({ ...object, metadata: {} }))
      return { fact: `it is a ${object.kind}`, isCertain: false };

    const definition = await definitionOf(object, kinds, this.#kind.options);
    if (definition === undefined) return undefined;
    if (textsAt(definition, "spec", "creates").length > 0 && conditionOf(object, "Ready") === undefined) {
      return { fact: "its status does not list its children yet", isCertain: false };
    }
    // A preview has only the user's own rights.
    if (client !== childClient)
      this.#clients.push(
        client.as({ name: kindUser(definition.metadata.name ?? ""), groups: ["system:authenticated"] }),
      );
    const found: (FoundData | undefined)[] = [];
    for (const child of recordedChildren(object)) {
      found.push(await this.#withinChild(child, textsAt(definition, "spec", "holdsData")));
    }
    return mostCertain(found);
  }

  async #withinChild(child: ChildRecord, listed: readonly string[]): Promise<FoundData | undefined> {
    const name = formatReference({ ...refOfChild(child), namespace: "" });
    const live = await this.#read(refOfChild(child));
    if (live === "absent") return undefined;
    if (live === "forbidden") return { fact: `its child ${name} cannot be read`, isCertain: false };
    const data = await this.#within(live, child, listed);
    return data?.isCertain ? { ...data, fact: `its child ${name} holds data` } : data;
  }

  /** Finds a claim that the object owns, directly or not. Only a custom object stays in case of doubt. */
  async #claimOf(object: KubernetesObject): Promise<FoundData | undefined> {
    const { namespace } = object.metadata;
    const all = await this.#list(claimKind, { namespace });
    const found: (FoundData | undefined)[] = [];
    if (all === undefined)
      found.push({ fact: "the controller may not list claims, so upgrade its role", isCertain: false });
    for (const claim of all ?? []) found.push(await this.#follow(claim, claim, object));
    const data = mostCertain(found);
    return data?.isCertain || builtInScope(refOf(object)) === undefined ? data : undefined;
  }

  async #follow(
    from: KubernetesObject,
    claim: KubernetesObject,
    sought: KubernetesObject,
  ): Promise<FoundData | undefined> {
    const { name: claimName } = claim.metadata;
    const found: (FoundData | undefined)[] = [];
    for (const { apiVersion, kind, name, uid } of ordinaryOwnersOf(from)) {
      if (uid === sought.metadata.uid) return { fact: `it owns the claim ${claimName}`, isCertain: true };
      if (this.#seen.owners.has(uid)) continue;
      const ref = { ...parseApiVersion(apiVersion), kind, name, namespace: from.metadata.namespace ?? "" };
      const owner = await this.#read(ref);
      if (typeof owner !== "string" && isScratchOf(owner, claim)) continue;
      this.#seen.owners.add(uid);
      if (owner === "forbidden") {
        found.push({
          fact: `the owners of the claim ${claimName} cannot be read beyond ${kind}/${name}`,
          isCertain: false,
        });
      } else if (owner !== "absent") found.push(await this.#follow(owner, claim, sought));
    }
    return mostCertain(found);
  }

  /** Reads one object by a list, because that is the only right that the controller has on pods. */
  async #read(ref: ObjectRef): Promise<KubernetesObject | "absent" | "forbidden"> {
    const resource = resourceOf(ref, this.#kind.state.kinds);
    const namespace = resource?.namespaced === false ? undefined : ref.namespace || undefined;
    const { group, version, kind } = resource ?? ref;
    const fieldSelector = `metadata.name=${ref.name.replace(/[\\,=]/g, "\\$&")}`;
    const items = await this.#list({ group, version, kind }, { namespace, fieldSelector });
    return items === undefined ? "forbidden" : (items[0] ?? "absent");
  }

  /** Lists with the first client that has the right. Returns `undefined` if none can. */
  async #list(kind: GroupVersionKind, selection: ObjectSelection): Promise<readonly KubernetesObject[] | undefined> {
    for (const client of this.#clients) {
      try {
        return (await client.list(kind, { ...selection, signal: this.#kind.options.signal })).items;
      } catch (error) {
        if (!hasReason(error, "Forbidden") && !isKindAbsent(error)) throw error;
      }
    }
    return undefined;
  }
}

/** Whether the claim is an ephemeral volume of a pod, which any restart empties. */
function isScratchOf(pod: KubernetesObject, claim: KubernetesObject): boolean {
  return (
    pod.kind === "Pod" &&
    objectsAt(pod, "spec", "volumes").some(
      ({ name, ephemeral }) => ephemeral !== undefined && claim.metadata.name === `${pod.metadata.name}-${name}`,
    )
  );
}
