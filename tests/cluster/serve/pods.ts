import { mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { objectsAt, textAt, textMapAt, textsAt, valueAt } from "@slipway/apiserver";
import type { JsonObject, KubeClient, KubernetesObject } from "@slipway/objects";
import { followObjects } from "@slipway/objects/cluster";
import { vi } from "vitest";
import type { RealCluster } from "../../../testbed/src/index.ts";
import type { Balancer } from "../../support/balancer.ts";
import { type Replica, startReplica } from "./replica.ts";

const namespace = "cozy-system";
const core = (kind: string) => ({ group: "", version: "v1", kind });
const apiServiceKind = { group: "apiregistration.k8s.io", version: "v1", kind: "APIService" };

interface Surroundings {
  readonly cluster: RealCluster;
  readonly client: KubeClient;
  readonly balancer: Balancer;
  readonly folder: string;
}

/**
 * Stands in for the kubelet and kube-proxy of `cozy-system`. A pod with a Slipway image runs as a local process, with the pod's
 * arguments, mounted Secrets and service account. Other pods become ready without running. The Service leads to a balancer.
 */
export class Pods implements AsyncDisposable {
  /** By pod name. */
  readonly running = new Map<string, Replica>();
  readonly #starts = new Map<string, Promise<Replica | undefined>>();
  readonly #stop = new AbortController();
  readonly #around: Surroundings;

  constructor(surroundings: Surroundings) {
    this.#around = surroundings;
    const { client } = surroundings;
    // Tests take the API server away on purpose.
    const options = { signal: this.#stop.signal, onError: () => {}, retryMs: 100, selection: { namespace } };
    void followObjects(
      client,
      core("Pod"),
      { changed: (pod) => this.#add(pod), deleted: (pod) => void this.#remove(pod) },
      options,
    );
    for (const kind of [core("Service"), apiServiceKind]) {
      void followObjects(client, kind, { changed: (object) => void this.#route(object), deleted: () => {} }, options);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.killAll();
  }

  /** Kills every process, including those of deleted pods that are still draining. */
  async killAll(): Promise<void> {
    for (const start of this.#starts.values()) await (await start)?.stop("SIGKILL");
  }

  /** Endpoints on loopback are refused, but the aggregator can call an external name. */
  async #route(object: KubernetesObject): Promise<void> {
    const { client, balancer } = this.#around;
    const { name = "" } = object.metadata;
    if (textAt(object, "spec", "type") === "ClusterIP") {
      await client.patch({ ...core("Service"), namespace, name }, [
        { op: "add", path: "/spec/type", value: "ExternalName" },
        { op: "add", path: "/spec/externalName", value: "localhost" },
      ]);
    } else if (valueAt(object, "spec", "service", "port") === 443) {
      await client.patch({ ...apiServiceKind, namespace: "", name }, [
        { op: "add", path: "/spec/service/port", value: balancer.port },
      ]);
    }
  }

  #add(pod: KubernetesObject): void {
    const { name = "" } = pod.metadata;
    if (!this.#starts.has(name)) this.#starts.set(name, this.#start(name, pod));
  }

  async #remove({ metadata: { name = "" } }: KubernetesObject): Promise<void> {
    const replica = await this.#starts.get(name);
    this.running.delete(name);
    await replica?.stop("SIGTERM");
    this.#around.balancer.ports.delete(replica?.port ?? 0);
  }

  async #start(name: string, pod: KubernetesObject): Promise<Replica | undefined> {
    const [container = {}] = objectsAt(pod, "spec", "containers");
    const replica = textAt(container, "image").includes("slipway") ? await this.#run(pod, container) : undefined;
    if (replica !== undefined) {
      this.running.set(name, replica);
      this.#around.balancer.ports.add(replica.port);
      await this.#around.balancer.probe();
      await refreshApiServices(this.#around.client);
    }
    await this.#around.client.patch({ ...core("Pod"), namespace, name, subresource: "status" }, [
      { op: "add", path: "/status/phase", value: "Running" },
      { op: "add", path: "/status/conditions", value: [{ type: "Ready", status: "True" }] },
    ]);
    return replica;
  }

  async #run(pod: KubernetesObject, container: JsonObject): Promise<Replica> {
    const folder = await mkdtemp(join(this.#around.folder, "pod-"));
    let args = textsAt(container, "args");
    for (const mount of objectsAt(container, "volumeMounts")) {
      const name = textAt(
        objectsAt(pod, "spec", "volumes").find((volume) => volume.name === mount.name),
        "secret",
        "secretName",
      );
      if (name === "") continue;
      const read = () => this.#around.client.get({ ...core("Secret"), namespace, name });
      const secret = await vi.waitUntil(read, { timeout: 150_000, interval: 250 });
      for (const [file, data] of Object.entries(textMapAt(secret, "data")))
        await writeFile(join(folder, file), atob(data));
      args = args.map((arg) => arg.replace(textAt(mount, "mountPath"), folder));
    }
    const kubeconfig = join(folder, "kubeconfig");
    await writeAccountKubeconfig(this.#around.cluster, textAt(pod, "spec", "serviceAccountName"), kubeconfig);
    return startReplica(kubeconfig, args);
  }
}

export async function writeAccountKubeconfig(cluster: RealCluster, account: string, path: string): Promise<void> {
  const token = (await cluster.run(["create", "token", account, "-n", namespace])).trim();
  const config = {
    clusters: [{ name: "pod", cluster: { server: cluster.url, "certificate-authority-data": btoa(cluster.ca) } }],
    users: [{ name: "pod", user: { token } }],
    contexts: [{ name: "pod", context: { cluster: "pod", user: "pod" } }],
    "current-context": "pod",
  };
  await writeFile(path, JSON.stringify(config));
}

/** Makes the aggregator probe the server now, as a change of the Service's endpoints would. */
async function refreshApiServices(client: KubeClient): Promise<void> {
  const { items } = await client.listMetadata(apiServiceKind);
  for (const { apiVersion, kind, metadata } of items) {
    if (!/\.(apps|core|sdn)\.cozystack\.io$/.test(metadata.name ?? "")) continue;
    const annotations = { "test/refreshed": crypto.randomUUID() };
    await client.apply({ apiVersion, kind, metadata: { name: metadata.name, annotations } }, { fieldManager: "test" });
  }
}
