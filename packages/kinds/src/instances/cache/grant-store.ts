import type { CachedClient, InformerStore } from "@slipway/controller";
import { controllerRevisions } from "@slipway/controller/kinds";
import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { kindsNamespace } from "../../definition/kind-definition.ts";
import {
  formatGrant,
  type Grantee,
  grantNameOf,
  type InstanceName,
  instanceLabelOf,
  isGrant,
  isSameInstance,
  justGranted,
  parseGrant,
  type UniqueValueGrant,
} from "../../record/grant.ts";

interface GrantListener {
  /** The instance needs a pass, because a value that it has or awaits has other grantees. */
  wake(instance: InstanceName): void;
  changed(value: string): void;
}

/** Returns the next grantees, or `undefined` to leave them. */
type Decision = (grant: UniqueValueGrant | undefined) => readonly Grantee[] | undefined;

const rememberedVacancies = 10_000;

/** The grants of all kinds. The API server decides races, because each write names the state that it has seen. */
export class GrantStore {
  readonly #cluster: CachedClient;
  readonly #objects: InformerStore;
  readonly #listener: GrantListener;
  /** The grants by their values, which are also the keys of the waiters and updates below. */
  readonly #grants = new Map<string, UniqueValueGrant>();
  readonly #waiters = new Map<string, Map<string, InstanceName>>();
  readonly #updates = new Map<string, Promise<unknown>>();
  /** The values whose last write has failed, and may have been stored all the same. */
  readonly #doubtful = new Set<string>();
  readonly #vacantSinceMs = new Map<string, number>();
  readonly #valuesById = new Map<string, Set<string>>();

  constructor(cluster: CachedClient, listener: GrantListener) {
    this.#cluster = cluster;
    this.#listener = listener;
    this.#objects = cluster.objects(controllerRevisions);
    this.#objects.onChange((object) => isGrant(object) && this.#index(parseGrant(object).value));
  }

  get(value: string): UniqueValueGrant | undefined {
    return this.#grants.get(value);
  }

  all(): Iterable<UniqueValueGrant> {
    return this.#grants.values();
  }

  /**
   * The values that are granted to an instance.
   * @param id the label of an instance's children
   */
  valuesOf(id: string): readonly string[] {
    return [...(this.#valuesById.get(id) ?? [])];
  }

  /** Wakes the instance once the grantees change, or now if there are none. */
  wakeOnChange(value: string, instance: InstanceName): void {
    if (!this.#grants.has(value)) this.#listener.wake(instance);
    else this.#waiters.set(value, (this.#waiters.get(value) ?? new Map()).set(instanceLabelOf(instance), instance));
  }

  /** When a value's grant was first missed; `undefined` if this controller has deleted it. */
  missedSinceMs(value: string): number | undefined {
    if (!this.#vacantSinceMs.has(value)) this.#noteVacant(value, this.#cluster.host.now().getTime());
    return this.#vacantSinceMs.get(value) || undefined;
  }

  /**
   * Changes the grantees of a value, one caller at a time, and returns the grant as it is then.
   *
   * @param seen an instance that exists
   */
  update(value: string, decide: Decision, seen?: InstanceName): Promise<UniqueValueGrant | undefined> {
    const work = async (): Promise<UniqueValueGrant | undefined> => {
      if (this.#doubtful.has(value)) await this.#refresh(value);
      const grant = this.get(value);
      const seenIn = grant?.metadata.uid ?? justGranted;
      const stamp = (each: Grantee): Grantee => (seen && isSameInstance(each, seen) ? { ...each, seenIn } : each);
      await this.#write(value, decide(grant)?.map(stamp));
      if (seen !== undefined) await this.#write(value, withSeen(this.get(value), seen));
      return this.get(value);
    };
    const queued = (this.#updates.get(value) ?? Promise.resolve()).then(work, work);
    this.#updates.set(value, queued);
    return queued.finally(() => this.#updates.get(value) === queued && this.#updates.delete(value));
  }

  /** Leaves a grantee only these children, or takes it out. Does nothing if the grant has changed since it was read. */
  async revoke({ value }: UniqueValueGrant, grantee: Grantee, children: readonly ObjectRef[] = []): Promise<void> {
    const rest = children.length === 0 ? [] : [{ ...grantee, children }];
    await this.update(value, (grant) =>
      grant?.grantees.includes(grantee)
        ? grant.grantees.flatMap((each) => (each === grantee ? rest : each))
        : undefined,
    );
  }

  async #write(value: string, grantees: readonly Grantee[] | undefined): Promise<void> {
    if (grantees === undefined) return;
    const [present, next] = [this.#objectOf(value), formatGrant(value, grantees)];
    this.#doubtful.add(value);
    if (present === undefined) await this.#cluster.create(next);
    else if (grantees.length > 0) {
      const annotations = { ...present.metadata.annotations, ...next.metadata.annotations };
      await this.#cluster.patch(present, [{ op: "add", path: "/metadata/annotations", value: annotations }]);
    } else {
      const { uid, resourceVersion } = present.metadata;
      this.#noteVacant(value, 0);
      await this.#cluster.delete(present, { preconditions: { uid, resourceVersion } });
    }
    this.#doubtful.delete(value);
    this.#index(value);
  }

  /** Reads a grant from the cluster again. It lists, because the controller has no right to get. */
  async #refresh(value: string): Promise<void> {
    const [{ client, signal }, cached] = [this.#cluster, this.#objectOf(value)];
    const fieldSelector = `metadata.name=${grantNameOf(value)}`;
    const [live] = (await client.list(controllerRevisions, { namespace: kindsNamespace, fieldSelector, signal })).items;
    if (live !== undefined) this.#objects.wrote(live);
    else if (cached !== undefined) this.#objects.removed(cached);
    this.#doubtful.delete(value);
    this.#index(value);
  }

  #objectOf(value: string): KubernetesObject | undefined {
    return this.#objects.get(kindsNamespace, grantNameOf(value));
  }

  #noteVacant(value: string, sinceMs: number): void {
    const [oldest = ""] = this.#vacantSinceMs.set(value, sinceMs).keys();
    if (this.#vacantSinceMs.size > rememberedVacancies) this.#vacantSinceMs.delete(oldest);
  }

  #index(value: string): void {
    const [before, object] = [this.get(value), this.#objectOf(value)];
    if (before?.metadata.resourceVersion === object?.metadata.resourceVersion) return;
    const after = object && parseGrant(object);
    const [former, present] = [before?.grantees ?? [], after?.grantees ?? []];
    for (const id of former.map(instanceLabelOf)) {
      const values = this.#valuesById.get(id);
      if (values?.delete(value) && values.size === 0) this.#valuesById.delete(id);
    }
    for (const id of present.map(instanceLabelOf))
      this.#valuesById.set(id, (this.#valuesById.get(id) ?? new Set()).add(value));
    if (after === undefined) this.#grants.delete(value);
    else this.#grants.set(value, after);
    if (after !== undefined) this.#vacantSinceMs.delete(value);
    this.#listener.changed(value);
    // The pass of an only grantee has made the change itself.
    const isKnown = this.#updates.has(value) && former.length <= 1 && present.length <= 1;
    const woken = [...(isKnown ? [] : [...former, ...present]), ...(this.#waiters.get(value)?.values() ?? [])];
    this.#waiters.delete(value);
    for (const instance of woken) this.#listener.wake(instance);
  }
}

function withSeen(grant: UniqueValueGrant | undefined, instance: InstanceName): readonly Grantee[] | undefined {
  const seenIn = grant?.metadata.uid;
  const unseen = grant?.grantees.find((each) => isSameInstance(each, instance) && each.seenIn !== seenIn);
  return unseen && grant?.grantees.map((each) => (each === unseen ? { ...each, seenIn } : each));
}
