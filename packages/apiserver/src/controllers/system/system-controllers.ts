import type { ControllerHost } from "@slipway/controller";
import { CachedClient, type Controller, runController } from "@slipway/controller";
import type { KubeClient } from "@slipway/objects";
import { systemPriorities } from "../../kubernetes/validation/scheduling.ts";
import { apiServiceControllers } from "./api-services.ts";
import { flowControlControllers } from "./flow-control.ts";
import { keepObjects } from "./keep-objects.ts";
import { clientAuthority, identityLease, type ServerIdentity } from "./server-identity.ts";
import { kubernetesService, serviceNetworkControllers } from "./service-network.ts";

export interface SystemControllersOptions {
  readonly client: KubeClient;
  readonly host: ControllerHost;
  /** The cluster's certificate authority, as PEM. */
  readonly certificate: string;
  /** Where the server listens. If omitted, only the `kubernetes` Service is maintained. */
  readonly server?: ServerIdentity | undefined;
}

/** Maintains the objects that kube-apiserver creates for itself, until disposed. */
export function startSystemControllers({
  client,
  host,
  certificate,
  server,
}: SystemControllersOptions): AsyncDisposable {
  const stop = new AbortController();
  const cluster = new CachedClient({ client, host, signal: stop.signal, fieldManager: "kube-apiserver" });
  const controllers = [
    kubernetesService(server?.port ?? 6443),
    ...(server ? serverControllers(server, certificate, host.now()) : []),
  ];
  const running = controllers.map((controller) => runController(controller, cluster));
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await Promise.all(running.map((each) => each.stop()));
      await cluster.ended();
    },
  };
}

function serverControllers(server: ServerIdentity, certificate: string, now: Date): Controller[] {
  const namespaces = ["kube-system", "kube-public", "kube-node-lease"];
  const priorityClass = { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass" };
  return [
    keepObjects(namespaces.map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } }))),
    keepObjects([...systemPriorities].map(([name, fields]) => ({ ...priorityClass, metadata: { name }, ...fields }))),
    // kube-controller-manager logs an error if this ConfigMap is missing.
    keepObjects([
      {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "kube-apiserver-legacy-service-account-token-tracking", namespace: "kube-system" },
        data: { since: now.toISOString().slice(0, 10) },
      },
    ]),
    identityLease(server),
    clientAuthority(certificate),
    ...serviceNetworkControllers,
    ...apiServiceControllers,
    ...flowControlControllers,
  ];
}
