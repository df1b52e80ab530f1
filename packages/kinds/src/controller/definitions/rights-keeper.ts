/**
 * A GitOps tool deletes a kind's account and roles along with its definition, although the remaining instances need them for
 * their children and their delete hooks. A finalizer keeps them for as long as the definition stays.
 */
import { CachedClient, hasReason, isLostRace, WorkQueue } from "@slipway/controller";
import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { definitionOfRight } from "../../author/rbac.ts";
import { kindDefinitionKind, kindsNamespace } from "../../definition/kind-definition.ts";
import { controllerFieldManager } from "../../definition/names.ts";
import { finalizersOfRight, hasRightsFinalizer, serviceAccountKind } from "../../definition/rights-finalizer.ts";

/** How long a deleted right waits for the deletion of its definition, which a tool may send later. After that, it is revoked. */
const graceMs = 10_000;

const rightKinds: readonly GroupVersionKind[] = [
  serviceAccountKind,
  ...["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"].map((kind) => ({
    group: "rbac.authorization.k8s.io",
    version: "v1",
    kind,
  })),
];

/** Puts the finalizer on each kind's account and roles. With an outdated role of its own it sees none, which `slipway doctor` reports. */
export class RightsKeeper implements AsyncDisposable {
  readonly #cluster: CachedClient;
  readonly #rights: CachedClient;
  readonly #queue: WorkQueue;
  /** When each cached right was first seen to be deleted without its definition. */
  readonly #revokedMs = new WeakMap<KubernetesObject, number>();

  constructor(cluster: CachedClient) {
    const { client, host, signal } = cluster;
    const report = (subject: string, error: unknown): void => {
      if (!isLostRace(error) && !signal.aborted) host.logError(subject, error);
    };
    this.#cluster = cluster;
    this.#rights = new CachedClient({
      client,
      host: { ...host, logError: (subject, error) => hasReason(error, "Forbidden") || report(subject, error) },
      signal,
      fieldManager: controllerFieldManager,
      selectionOf: (kind) => (kind === serviceAccountKind ? { namespace: kindsNamespace } : undefined),
      transform: withoutContent,
    });
    this.#queue = new WorkQueue({
      host,
      workers: 4,
      work: (name) => this.#reconcile(name),
      onError: (name, error) => report(`the account and roles of KindDefinition ${name}`, error),
    });
    cluster.objects(kindDefinitionKind).onChange(({ metadata }) => this.#queue.add(metadata.name ?? ""));
    for (const kind of rightKinds) {
      this.#rights.objects(kind).onChange((right) => {
        const name = definitionOfRight(right);
        if (name !== undefined) this.#queue.add(name);
      });
    }
  }

  /** Starts the work, which must wait until the definitions have been read. */
  start(): void {
    this.#queue.start();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#queue.stop();
    await this.#rights.ended();
  }

  async #reconcile(name: string): Promise<number | undefined> {
    const definition = this.#cluster.objects(kindDefinitionKind).get("", name);
    const rights = rightKinds.flatMap((kind) =>
      this.#rights
        .objects(kind)
        .all()
        .filter((right) => definitionOfRight(right) === name),
    );
    const delays: (number | undefined)[] = [];
    for (const right of rights) {
      if (definition === undefined) await this.#keep(right, false);
      else if (!isDeleted(right)) await this.#keep(right, true);
      else if (!isDeleted(definition) && hasRightsFinalizer(right)) delays.push(await this.#revoke(right, name));
    }
    return delays.find((each) => each !== undefined);
  }

  /** Lets go of a right that was deleted alone. Returns the time that it still has to wait. */
  async #revoke(right: KubernetesObject, name: string): Promise<number | undefined> {
    const { client, host, signal } = this.#cluster;
    const nowMs = host.now().getTime();
    const sinceMs = this.#revokedMs.get(right) ?? nowMs;
    this.#revokedMs.set(right, sinceMs);
    if (nowMs < sinceMs + graceMs) return sinceMs + graceMs - nowMs;
    // The watch of definitions may be behind.
    const definition = await client.get({ ...kindDefinitionKind, namespace: "", name }, { signal });
    if (definition === undefined || !isDeleted(definition)) await this.#keep(right, false);
    return undefined;
  }

  /** Adds or removes the finalizer. Kubernetes allows that even on a role whose rights the controller lacks, unlike a change of labels. */
  async #keep(right: KubernetesObject, keeps: boolean): Promise<void> {
    if (hasRightsFinalizer(right) === keeps) return;
    try {
      await this.#rights.patch(right, [
        { op: "add", path: "/metadata/finalizers", value: finalizersOfRight(right, keeps) },
      ]);
    } catch (error) {
      // For an outdated resourceVersion, Kubernetes reports an escalation instead of a conflict. The watch brings the next try.
      if (!hasReason(error, "Forbidden") || (await this.#isCurrent(right))) throw error;
    }
  }

  /** Whether a cached right is still as the server has it. This takes a list, because the controller may not get every kind of right. */
  async #isCurrent(right: KubernetesObject): Promise<boolean> {
    const { client, signal } = this.#cluster;
    const { name, namespace, ...kind } = refOf(right);
    const { items } = await client.listMetadata(kind, { namespace, fieldSelector: `metadata.name=${name}`, signal });
    return items[0]?.metadata.resourceVersion === right.metadata.resourceVersion;
  }
}

function isDeleted({ metadata }: KubernetesObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/** Reduces a role to what the cache needs. No label selects the rights of kinds, so the cache has all roles of the cluster. */
function withoutContent({ apiVersion, kind, metadata }: KubernetesObject): KubernetesObject {
  const { managedFields: _fields, annotations: _annotations, labels: _labels, ...rest } = metadata;
  return { apiVersion, kind, metadata: rest };
}
