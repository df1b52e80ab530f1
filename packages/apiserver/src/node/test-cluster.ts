import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";
import { type Disturbance, withDisturbances } from "../testing/disturbances.ts";
import { disturbedClient } from "../testing/disturbed-client.ts";
import { restoreState, saveState } from "../testing/saved-state.ts";
import type { Stoppable } from "../testing/test-clock.ts";
import {
  type TestCluster as InProcessCluster,
  type TestClusterOptions as InProcessOptions,
  startTestCluster as startInProcess,
} from "../testing/testing.ts";
import { createHttpsClient } from "./http/https-client.ts";
import { listen } from "./http/listener.ts";
import { issueAuthority, issueLeaf } from "./pki/issue-certificate.ts";
import { formatKubeconfig } from "./pki/kubeconfig.ts";
import { readObjects } from "./read-objects.ts";

export type { Disturbance } from "../testing/disturbances.ts";
export type { Stall, StorageFaults, StorageVerb } from "../testing/faulty-storage.ts";
export type { TestClock } from "../testing/test-clock.ts";
export type { TestRequest, TestResponse, WatchCut } from "../testing/testing.ts";

export interface TestClusterOptions extends Omit<InProcessOptions, "definitions"> {
  /** CustomResourceDefinitions to serve: objects, or YAML files and folders of them. @default none */
  readonly definitions?: readonly (KubernetesObject | string)[] | undefined;
}

/** An in-process cluster that any client can connect to. The test controls its clock and can inject faults. */
export interface TestCluster extends InProcessCluster {
  /** `https://127.0.0.1:40123`, a port of its own. */
  readonly url: string;
  /** A self-contained administrator kubeconfig. Pass it to `loadFromString` or write it to a file for `KUBECONFIG`. */
  readonly kubeconfig: string;
  /** The `clientConfig` of a webhook that takes each call and never answers. */
  readonly hangingWebhook: { readonly url: string; readonly caBundle: string };
  /**
   * Makes network requests and the calls of `client` fail or slow down, until the result is stopped. `request`, `stream`
   * and `reach` are not affected, so the test can still look at the cluster.
   */
  disturb(disturbance: Disturbance): Stoppable;
  /** Saves all objects for `reset`. */
  snapshot(): Promise<void>;
  /** Restores all objects to the last `snapshot`, or to their initial state. Watches receive the changes. */
  reset(): Promise<void>;
  /** Stops the cluster and frees its port, as the end of an `await using` scope does. Calling it again is harmless. */
  stop(): Promise<void>;
}

const hangingPath = "/testing/hang";
const dayMs = 86_400_000;

/**
 * Starts a cluster on a free port of 127.0.0.1. Any number run side by side. It needs no Docker, no files and no other
 * program, and is gone after `stop()`.
 */
export async function startTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  if (options.controllers !== undefined)
    assertOneOf("controllers", options.controllers, ["basic", "workloads", "simulated"]);
  const definitions = await Promise.all(
    (options.definitions ?? []).map(async (given) => (typeof given === "string" ? readObjects(given) : [given])),
  );
  const cluster = await startInProcess({ https: createHttpsClient(), ...options, definitions: definitions.flat() });
  const disturbances = withDisturbances(cluster.server.handle);
  const now = Date.now();
  const validity = { notBefore: new Date(now - dayMs), notAfter: new Date(now + 365 * dayMs) };
  const authority = issueAuthority("slipway-test", validity);
  const server = issueLeaf(authority, {
    ...validity,
    subject: { commonName: "slipway" },
    usage: "server",
    dnsNames: ["localhost"],
    ipAddresses: ["127.0.0.1"],
  });
  const subject = { commonName: "admin", organizations: ["system:masters"] };
  const admin = issueLeaf(authority, { ...validity, subject, usage: "client" });
  const listener = await listen(
    async (request) => {
      if (!request.url.startsWith(hangingPath)) return disturbances.handle(request);
      await new Promise((resolve) => request.signal.addEventListener("abort", resolve, { once: true }));
      return { status: 503, headers: {} };
    },
    {
      port: 0,
      certificate: server.certificate,
      key: server.key,
      clientCa: authority.certificate,
      drainTimeoutMs: 100,
      onError: (error) => {
        if (!disturbances.isInjected(error)) throw error;
      },
    },
  );
  let saved = await saveState(cluster.storage);
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= listener.close().then(() => cluster[Symbol.asyncDispose]());
    return stopped;
  };
  const pluralOf = ({ group, kind }: GroupVersionKind): string =>
    cluster.server.catalog.kinds.find((served) => served.group === group && served.names.kind === kind)?.names.plural ??
    kind;
  return {
    ...cluster,
    client: disturbedClient(cluster.client, disturbances, pluralOf),
    url: listener.url,
    kubeconfig: formatKubeconfig({
      server: listener.url,
      ca: authority.certificate,
      clientCertificate: admin.certificate,
      clientKey: admin.key,
    }),
    hangingWebhook: { url: `${listener.url}${hangingPath}`, caBundle: btoa(authority.certificate) },
    disturb(disturbance) {
      assertOneOf("fault", disturbance.fault, ["too many requests", "unavailable", "reset", "slow"]);
      return disturbances.disturb(disturbance);
    },
    async snapshot() {
      saved = await saveState(cluster.storage);
    },
    reset: () => restoreState(cluster.storage, saved),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** Tests in JavaScript have no compiler to catch a typo, and would pass without testing anything. */
function assertOneOf<Value>(option: string, value: Value, choices: readonly Value[]): void {
  if (!choices.includes(value))
    throw new TypeError(`${option} must be one of ${JSON.stringify(choices)}, not ${JSON.stringify(value)}`);
}
