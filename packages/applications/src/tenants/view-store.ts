import type { Caller, DeleteHow, DeleteResult, LiveObject, ObjectStore, WriteHow } from "@slipway/apiserver/generic";
import type { KubeClient, KubernetesObject, NamespacedName } from "@slipway/objects";
import { isRefusal } from "../releases/backend-errors.ts";
import type { ViewedObjects, Views } from "./views.ts";

/** Views that can be written. */
export interface WritableViews extends ViewedObjects {
  /**
   * Converts a submitted view to the object to store.
   *
   * @param live the existing object; absent on create
   */
  store(sent: KubernetesObject, live?: KubernetesObject): KubernetesObject;
}

/** Writes views to their backing objects. The cluster's errors pass through unchanged. */
export class ViewStore implements ObjectStore {
  readonly maxAttempts = 32;
  readonly #views: WritableViews;
  readonly #client: KubeClient;
  readonly #reader: Views;

  constructor(views: WritableViews, client: KubeClient, reader: Views) {
    this.#views = views;
    this.#client = client;
    this.#reader = reader;
  }

  backendOf(key: NamespacedName): NamespacedName & { readonly kind: string } {
    return { ...key, kind: this.#views.viewed.kind.kind };
  }

  async create({ signal }: Caller, sent: KubernetesObject, how: WriteHow): Promise<KubernetesObject> {
    await this.#reader.ready();
    const { dryRun, fieldManager } = how;
    const created = await this.#client.create(this.#views.store(sent), { dryRun, fieldManager, signal });
    return this.#shown(created, dryRun);
  }

  async read(caller: Caller, key: NamespacedName): Promise<LiveObject | undefined> {
    const live = await this.#reader.read(key, caller.signal);
    const object = live && this.#views.show(live);
    if (live === undefined || object === undefined) return undefined;
    const { signal } = caller;
    return {
      object,
      replace: (next, { dryRun, fieldManager }) =>
        ifUnchanged(async () => {
          const updated = await this.#client.update(this.#views.store(next, live), { dryRun, fieldManager, signal });
          return this.#shown(updated, dryRun);
        }),
      remove: (how) => ifUnchanged(() => this.#remove(caller, { live, object }, how)),
    };
  }

  async #remove(
    { signal }: Caller,
    { live, object }: { readonly live: KubernetesObject; readonly object: KubernetesObject },
    { patch: _, ...how }: DeleteHow,
  ): Promise<DeleteResult> {
    const { namespace = "", name = "", uid } = live.metadata;
    const preconditions = { ...how.preconditions, uid };
    const ref = { ...this.#views.viewed.kind, namespace, name };
    const left = await this.#client.delete(ref, { ...how, preconditions, signal });
    if (left !== undefined) return { done: false, object: this.#shown(left, how.dryRun) };
    this.#reader.expect();
    return { done: true, object };
  }

  #shown(stored: KubernetesObject, dryRun: boolean): KubernetesObject {
    if (!dryRun) this.#reader.expect(stored);
    return this.#views.show(stored) ?? stored;
  }
}

/** Returns `undefined` if a concurrent write won. */
async function ifUnchanged<T>(write: () => Promise<T>): Promise<T | undefined> {
  try {
    return await write();
  } catch (error) {
    if (isRefusal(error, "Conflict")) return undefined;
    throw error;
  }
}
