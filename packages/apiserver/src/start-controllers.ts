import type { ControllerHost } from "@slipway/controller";
import { CachedClient, type Controller, runController, runWhenServed } from "@slipway/controller";
import { helmReleases } from "@slipway/controller/kinds";
import type { KubeClient } from "@slipway/objects";
import { autoscalerController } from "./controllers/autoscalers.ts";
import { certificateSigner, type SignRequest } from "./controllers/certificate-signer.ts";
import { cronJobController } from "./controllers/cron-jobs.ts";
import { daemonSetController } from "./controllers/daemon-sets.ts";
import { deploymentController } from "./controllers/deployments.ts";
import { disruptionController } from "./controllers/disruption-budgets.ts";
import { endpointMirroringController } from "./controllers/endpoint-mirroring.ts";
import { endpointSliceController, endpointsController } from "./controllers/endpoint-slices.ts";
import { eventExpiryController } from "./controllers/events.ts";
import { GarbageCollector } from "./controllers/garbage-collector.ts";
import { jobController } from "./controllers/jobs.ts";
import { evictionController, nodeLifecycleController } from "./controllers/nodes.ts";
import { policyTypeController } from "./controllers/policy-types.ts";
import { runQuotaController } from "./controllers/quotas.ts";
import { replicaSetController, replicationController } from "./controllers/replica-sets.ts";
import { rootCertificateController, serviceAccountController } from "./controllers/service-accounts.ts";
import { statefulSetController } from "./controllers/stateful-sets.ts";
import { protectionControllers } from "./controllers/storage-protection.ts";
import { type SystemControllersOptions, startSystemControllers } from "./controllers/system/system-controllers.ts";
import { type IssueSecretToken, tokenSecretController } from "./controllers/token-secrets.ts";
import { claimController, ephemeralVolumeController, volumeController } from "./controllers/volumes.ts";
import type { Catalog } from "./generic/catalog.ts";
import type { SimulatedChart } from "./simulator/charts.ts";
import { simulatedReleases } from "./simulator/helm-releases.ts";
import { runSimulatedNode, simulatedNodeName } from "./simulator/node.ts";

/**
 * Each set includes the previous one:
 * - `basic`: controllers that every cluster needs: accounts, certificates, endpoints, budgets, quotas,
 *   storage protection and garbage collection;
 * - `workloads`: creates pods for Deployments, Jobs and other workloads, and binds claims; pods stay pending;
 * - `simulated`: pods and HelmReleases become ready without running containers or installing charts.
 */
export type ControllerSet = "basic" | "workloads" | "simulated";

export interface ControllersOptions extends Pick<SystemControllersOptions, "server"> {
  readonly client: KubeClient;
  readonly host: ControllerHost;
  readonly set: ControllerSet;
  /** `external` leaves HelmReleases to Flux in the set `simulated`. @default "simulated" */
  readonly releases?: "simulated" | "external" | undefined;
  /** The cluster's CA certificate as PEM, published in `kube-root-ca.crt`. */
  readonly certificate: string;
  /** `Cluster.issueSecretToken`. @default token Secrets stay empty */
  readonly issueSecretToken?: IssueSecretToken | undefined;
  /** Issues client certificates. @default approved CertificateSigningRequests stay unsigned */
  readonly signRequest?: SignRequest | undefined;
  /**
   * The kinds of an in-process cluster, used to type-check admission policies.
   *
   * @default policy status is not written
   */
  readonly catalog?: Pick<Catalog, "kinds"> | undefined;
  /**
   * The objects that simulated releases install.
   *
   * @default none
   */
  readonly chart?: SimulatedChart | undefined;
}

const basic: readonly Controller[] = [
  disruptionController,
  endpointMirroringController,
  eventExpiryController,
  ...protectionControllers,
  serviceAccountController,
];

const workloads: readonly Controller[] = [
  autoscalerController,
  claimController,
  cronJobController,
  daemonSetController,
  deploymentController,
  ephemeralVolumeController,
  jobController,
  replicaSetController,
  replicationController,
  statefulSetController,
  volumeController,
];

/**
 * Runs the Kubernetes controllers for a cluster that has none. They only use the client, so the cluster may be remote.
 * Disposing stops them.
 */
export function startControllers({
  client,
  host,
  set,
  releases = "simulated",
  certificate,
  signRequest,
  issueSecretToken,
  catalog,
  chart,
  server,
}: ControllersOptions): AsyncDisposable {
  const stop = new AbortController();
  const cluster = new CachedClient({ client, host, signal: stop.signal, fieldManager: "kube-controller-manager" });
  const system = startSystemControllers({ client, host, certificate, server });
  const isSimulated = set === "simulated";
  const running = [
    ...[
      ...basic,
      endpointSliceController(),
      endpointsController(),
      ...(issueSecretToken === undefined ? [] : [tokenSecretController(issueSecretToken, certificate)]),
      ...(signRequest === undefined ? [] : [certificateSigner(signRequest)]),
      rootCertificateController(certificate),
      ...(catalog === undefined ? [] : [policyTypeController(catalog)]),
      ...(set === "basic"
        ? []
        : [...workloads, evictionController(), nodeLifecycleController(isSimulated ? simulatedNodeName : undefined)]),
    ].map((controller) => runController(controller, cluster)),
    runQuotaController(cluster),
    new GarbageCollector(cluster),
    ...(isSimulated && releases === "simulated"
      ? [runWhenServed(simulatedReleases(chart), helmReleases, cluster)]
      : []),
  ];
  const node = isSimulated ? runSimulatedNode({ client, host }) : undefined;
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await Promise.all([
        system[Symbol.asyncDispose](),
        node?.[Symbol.asyncDispose](),
        ...running.map((each) => each.stop()),
      ]);
      await cluster.ended();
    },
  };
}
