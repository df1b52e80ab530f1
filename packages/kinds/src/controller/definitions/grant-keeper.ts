/** Looks after the unique values where no pass does: those of instances that are gone, and of children that come without one. */
import { type CachedClient, isLostRace, WorkQueue } from "@slipway/controller";
import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { kindDefinitionKind, kindUser } from "../../definition/kind-definition.ts";
import { formatKey, instanceLabel, parseInstanceKey } from "../../definition/names.ts";
import { GrantStore } from "../../instances/cache/grant-store.ts";
import { ifForbidden } from "../../instances/cluster/faults.ts";
import type { InstanceController } from "../../instances/instance-controller.ts";
import { deleteRestoredDuplicate } from "../../instances/unique/delete-copy.ts";
import { mayCreateResourceOf, readGrantedChild } from "../../instances/unique/settle-values.ts";
import { belongsToNoGrantee, mayStillHaveValue } from "../../instances/unique/who-may-use.ts";
import { type Grantee, instanceLabelOf, justGranted, type UniqueValueGrant } from "../../record/grant.ts";
import { showsUniqueValue, uniqueValuesOf } from "../../record/unique-values.ts";

/** How long to wait before a grant is reviewed again, in milliseconds. `restore` is how long a restored grant waits for its instance. */
const waits = { listing: 2_000, child: 60_000, restore: 3_600_000 } as const;

export class GrantKeeper implements AsyncDisposable {
  readonly store: GrantStore;
  readonly #cluster: CachedClient;
  readonly #controllerOf: (definition: string) => InstanceController | undefined;
  readonly #values: WorkQueue;
  readonly #copies: WorkQueue;

  constructor(cluster: CachedClient, controllerOf: (definition: string) => InstanceController | undefined) {
    const { host, signal } = cluster;
    const onError = (_: string, error: unknown): void => {
      if (!isLostRace(error) && !signal.aborted) host.logError("unique values", error);
    };
    this.#cluster = cluster;
    this.#controllerOf = controllerOf;
    this.#values = new WorkQueue({ host, onError, work: (value) => this.#review(value) });
    this.#copies = new WorkQueue({ host, onError, work: (key) => this.#examineCopy(JSON.parse(key)) });
    this.store = new GrantStore(cluster, {
      wake: (instance) => controllerOf(instance.definition)?.wake(formatKey(instance)),
      changed: (value) => this.#values.add(value),
    });
  }

  start(): void {
    this.#values.start();
    this.#copies.start();
  }

  /** Queues the grants of an instance for review, because it or one of its children may be gone. */
  noteInstance(id: string): void {
    for (const value of this.store.valuesOf(id)) this.#values.add(value);
  }

  /** Queues the grants of a stopped kind for review, because its last deletions may have had no pass. */
  noteKind(definition: string): void {
    for (const { value, grantees } of this.store.all())
      if (grantees.some((each) => each.definition === definition)) this.#values.add(value);
  }

  noteChild(definition: string, child: KubernetesObject): void {
    if (this.#takenValueOf(child) !== undefined) this.#copies.add(JSON.stringify([definition, refOf(child)]));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#values.stop(), this.#copies.stop()]);
  }

  /**
   * A unique value that a child has although it is granted to others. Its annotation is not enough, because a copy may
   * have been edited.
   */
  #takenValueOf(child: KubernetesObject): string | undefined {
    return uniqueValuesOf(child).find((value) => {
      const grant = this.store.get(value);
      return grant !== undefined && belongsToNoGrantee(child, grant) && showsUniqueValue(child, value);
    });
  }

  async #examineCopy([definition, ref]: readonly [string, ObjectRef]): Promise<number | undefined> {
    const kind = this.#controllerOf(definition)?.kind;
    // Only its instance tells whether the child is a copy, and whether its backup knew of data.
    if (kind?.instances.isComplete === false) return waits.listing;
    const live = await kind?.options.childClient.get(ref, { signal: this.#cluster.signal });
    const value = live && this.#takenValueOf(live);
    if (kind === undefined || live === undefined || value === undefined) return undefined;
    const owner = kind.instances
      .summaries()
      .filter(({ namespace }) => !namespace || !ref.namespace || namespace === ref.namespace)
      .find(
        ({ key }) =>
          instanceLabelOf({ ...parseInstanceKey(key), definition }) === live.metadata.labels?.[instanceLabel],
      );
    await deleteRestoredDuplicate(live, value, owner && kind.instances.get(owner.key), kind);
    return undefined;
  }

  /** Removes the grantees that are gone. Returns the delay until the next review, which any write of the grant also causes. */
  async #review(value: string): Promise<number | undefined> {
    const grant = this.store.get(value);
    if (grant === undefined) return undefined;
    const delays: number[] = [];
    for (const grantee of grant.grantees) delays.push(...[(await this.#reviewGrantee(grantee, grant)) ?? []].flat());
    return delays.length === 0 ? undefined : Math.min(...delays);
  }

  async #reviewGrantee(grantee: Grantee, grant: UniqueValueGrant): Promise<number | undefined> {
    const [{ client, host, signal }, { definition, namespace, name }] = [this.#cluster, grantee];
    const kind = this.#controllerOf(definition)?.kind;
    const isDefined = this.#cluster.objects(kindDefinitionKind).get("", definition) !== undefined;
    if (isDefined && !kind?.instances.isComplete) return waits.listing;
    const isCached = (): boolean => this.#controllerOf(definition)?.knows(formatKey(grantee)) === true;
    if (isCached()) return void (await this.store.update(grant.value, () => undefined, grantee));
    const leftMs = Date.parse(grant.metadata.creationTimestamp ?? "") + waits.restore - host.now().getTime();
    const isRestored = grantee.seenIn !== grant.metadata.uid && grantee.seenIn !== justGranted;
    if (isRestored && leftMs > 0) return leftMs;

    const reader = client.as({ name: kindUser(definition), groups: ["system:authenticated"] });
    for (const ref of grantee.children) {
      const live = await readGrantedChild(ref, reader, signal).catch(ifForbidden(() => "forbidden" as const));
      const isMade = isDefined && kind && mayCreateResourceOf(kind, ref);
      if (live === "forbidden" ? isMade : live && mayStillHaveValue(grantee, live, grant)) return waits.child;
    }
    if (isDefined && kind && (await client.get({ ...kind.served.kind, namespace, name }, { signal })))
      return waits.child;
    if (!isCached()) await this.store.revoke(grant, grantee);
    return undefined;
  }
}
