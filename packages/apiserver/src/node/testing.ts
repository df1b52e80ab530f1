import { callable } from "../compat/admission.ts";
import { type Deciders, withRequest } from "../compat/authorizer.ts";
import type { ClusterOptions } from "../compat/cluster.ts";
import { type ApiServer, withResources } from "../compat/server.ts";
import * as current from "./test-cluster.ts";

export type {
  Disturbance,
  Stall,
  StorageFaults,
  StorageVerb,
  TestClock,
  TestRequest,
  TestResponse,
  WatchCut,
} from "./test-cluster.ts";

export interface TestClusterOptions extends Omit<current.TestClusterOptions, "admission" | "allows"> {
  /** See `ClusterOptions.admission`. @default nothing */
  readonly admission?: ClusterOptions["admission"];
  /** Which requests the administrator may make when `roles` is off. @default all */
  readonly allows?: Deciders["allows"] | undefined;
}

/** An in-process cluster that any client can connect to. The test controls its clock and can inject faults. */
export interface TestCluster extends current.TestCluster {
  readonly server: ApiServer;
}

/**
 * Starts a cluster on a free port of 127.0.0.1. Any number run side by side. It needs no Docker, no files and no other
 * program, and is gone after `stop()`.
 */
export async function startTestCluster({
  admission,
  allows,
  ...options
}: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = await current.startTestCluster({
    ...options,
    admission: admission?.map(callable),
    allows: allows && ((access) => allows(withRequest(access))),
  });
  return { ...cluster, server: withResources(cluster.server) };
}
