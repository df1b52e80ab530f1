import type { ServerHost } from "@slipway/apiserver/generic";
import type { KubeClient, KubernetesObject, ObjectChange } from "@slipway/objects";
import { type FollowedSelection, type FollowedTogether, followTogether } from "@slipway/objects/cluster";

export interface KindCacheOptions {
  readonly client: KubeClient;
  readonly host: Pick<ServerHost, "logError" | "now">;
}

/** How long a remote cluster is left alone after a failed list. The usual cause is a kind that is not installed. */
export const retryMs = 10_000;

/** The objects of one kind, indexed by namespace. The first read lists them, and a watch keeps them up to date. */
export class KindCache implements Disposable {
  readonly #selection: FollowedSelection;
  readonly #options: KindCacheOptions;
  readonly #onChange: (namespace?: string) => void;
  readonly #namespaces = new Map<string, Map<string, KubernetesObject>>();
  #following: Promise<FollowedTogether> | undefined;
  #retryAt = Number.POSITIVE_INFINITY;

  /** @param onChange called with the namespace of each change, or without one if changes were missed */
  constructor(selection: FollowedSelection, options: KindCacheOptions, onChange: (namespace?: string) => void) {
    this.#selection = selection;
    this.#options = options;
    this.#onChange = onChange;
  }

  /** @param namespace `""` for a cluster-scoped kind */
  async list(namespace: string): Promise<readonly KubernetesObject[]> {
    const { client, host } = this.#options;
    if (this.#following === undefined || host.now().getTime() >= this.#retryAt) {
      this.#retryAt = Number.POSITIVE_INFINITY;
      this.#following = this.#follow().catch((error: unknown) => {
        this.#retryAt = client.follow === undefined ? host.now().getTime() + retryMs : 0;
        throw error;
      });
    }
    await this.#following;
    return [...(this.#namespaces.get(namespace)?.values() ?? [])];
  }

  [Symbol.dispose](): void {
    void this.#following?.then((following) => following.end()).catch(() => {}); // it never started
  }

  async #follow(): Promise<FollowedTogether> {
    const { client, host } = this.#options;
    const following = await followTogether(
      client,
      [this.#selection],
      (_, change) => this.#onChange(this.#apply(change)),
      {
        onError: (error) => host.logError(`watch of ${this.#selection.kind.kind}`, error),
      },
    );
    if (following.lost.aborted) {
      following.end();
      return this.#follow();
    }
    this.#namespaces.clear();
    for (const object of following.selections.flatMap((objects) => ("refused" in objects ? [] : objects))) {
      this.#apply({ object, before: undefined });
    }
    following.lost.addEventListener("abort", () => {
      following.end();
      this.#following = undefined;
      this.#onChange();
    });
    return following;
  }

  /** Returns the namespace that changed. */
  #apply({ object, before }: ObjectChange): string {
    const { namespace = "", name = "" } = (object ?? before)?.metadata ?? {};
    const objects = this.#namespaces.get(namespace) ?? new Map<string, KubernetesObject>();
    if (object === undefined) objects.delete(name);
    else objects.set(name, object);
    if (objects.size === 0) this.#namespaces.delete(namespace);
    else this.#namespaces.set(namespace, objects);
    return namespace;
  }
}
