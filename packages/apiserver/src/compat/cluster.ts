import * as current from "../cluster.ts";
import { type AdmissionStep, callable } from "./admission.ts";
import { type Deciders, givingRequests } from "./authorizer.ts";
import { type ApiServer, withResources } from "./server.ts";

export interface ClusterOptions extends Omit<current.ClusterOptions, "admission" | "authorize"> {
  /** Admission steps to run on every write, in addition to the namespace rules. @default none */
  readonly admission?: readonly AdmissionStep[] | undefined;
  /**
   * @default RBAC using the roles stored in the cluster, including the default roles; requests without credentials run
   * as `system:anonymous`
   */
  readonly authorize?: Deciders["request"] | undefined;
}

/** A cluster without nodes: an API server with namespaces, configuration and custom kinds over one storage. */
export interface Cluster extends current.Cluster {
  readonly server: ApiServer;
}

/** Starts the cluster and its controllers. Disposing stops the controllers; the caller must close the storage. */
export function startCluster(options: ClusterOptions): Cluster {
  const authorize = options.authorize && givingRequests(options.authorize);
  const cluster = current.startCluster({ ...options, authorize, admission: options.admission?.map(callable) });
  return { ...cluster, server: withResources(cluster.server) };
}
