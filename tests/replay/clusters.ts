import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Cluster,
  certificateAuthenticator,
  createMemoryStorage,
  createSigningKey,
  type HttpsClient,
  readSigningKey,
  type ServerHost,
  type SigningKey,
  startCluster,
} from "@slipway/apiserver";
import { type ControllerSet, hostWithTimers, startControllers } from "@slipway/apiserver/controllers";
import { formatKubeconfig, listen, openCertificates } from "@slipway/apiserver/node";
import { applicationKind, Releases, tenantKinds } from "@slipway/applications";
import type { UserInfo } from "@slipway/objects";
import { readObjects, shippedDefinitions } from "../cozystack/platform.ts";
import { anonymousHeader, inProcessSender } from "./in-process-sender.ts";
import type { ListeningServer } from "./kubectl-sequence.ts";
import type { Sender } from "./sender.ts";

/** A cluster in process that a sequence is replayed against. */
export interface ReplayCluster extends AsyncDisposable {
  readonly sender: Sender;
  readonly cluster: Cluster;
  /** What the server logged as failures of its own, oldest first. */
  readonly failures: string[];
  /** Stops the clock of the server at `time`. Until then it runs. */
  readonly setTime: (time: Date) => void;
  readonly now: () => Date;
}

/** Revisions up to this one are compacted: recordings use 1 and 10 as versions that are too old. */
const COMPACTED_REVISION = 20;

/**
 * What the recorded answers of kube-apiserver need: an administrator, and the kinds that they are about.
 *
 * @param crdFolder absent when those are Kubernetes' own
 */
export async function startKubeCluster(
  crdFolder?: string,
  https?: HttpsClient,
  hasFinalizers = false,
): Promise<ReplayCluster> {
  const definitions = crdFolder === undefined ? [] : readObjects(crdFolder);
  // Custom kinds were recorded with controllers at work, which leave no finalizer behind.
  const garbageCollection = hasFinalizers || crdFolder === undefined;
  return start({ definitions, namespaces: ["default"], garbageCollection, https });
}

/** What the recorded answers of cozystack-api need: the platform of 31 kinds. */
export async function startCozystackCluster(hasCilium = false, https?: HttpsClient): Promise<ReplayCluster> {
  const folders = ["packages/applications/crds", ...(hasCilium ? ["packages/applications/crds/embedded"] : [])];
  const namespaces = ["default", "cozy-system", "tenant-root"];
  const definitions = folders.flatMap((folder) => readObjects(folder));
  // Managers are in the order of the seconds in which they wrote, and some answers quote them.
  const started = await start({ definitions, namespaces, https, stoppedAt: new Date("2026-11-30T12:50:00Z") });
  const { server, client } = started.cluster;
  for (const definition of readObjects("packages/cli/examples/platform/definitions")) await client.create(definition);
  const ownHost = host(started.now, (message, error) => started.failures.push(`${message}: ${String(error)}`));
  const releases = new Releases({ client, host: ownHost });
  const kinds = shippedDefinitions().map((definition) => applicationKind(definition, releases, { host: ownHost }));
  server.catalog.offer("applications", kinds);
  server.catalog.offer("tenants", tenantKinds({ client, host: ownHost }).kinds);
  return started;
}

/** A cluster in process that also listens, as `slipway dev` does. */
export type ListeningCluster = ReplayCluster & ListeningServer;

/** @param hasControllers whether workloads get their pods, which wait for somebody to be their node */
export async function startListeningKubeCluster(crdFolder?: string, hasControllers = false): Promise<ListeningCluster> {
  const started = await startKubeCluster(crdFolder);
  const folder = await mkdtemp(join(tmpdir(), "slipway-replay-"));
  const now = (): Date => new Date();
  const certificates = await openCertificates(folder, { now });
  const listener = await listen((request) => started.cluster.server.handle(request), {
    port: 0,
    certificate: certificates.certificate,
    key: certificates.key,
    clientCa: certificates.ca,
    drainTimeoutMs: 100,
  });
  const controllers = hasControllers ? workOn(started, "workloads", certificates.ca) : undefined;
  const admin = await certificates.issueClientCertificate({ commonName: "admin", organizations: ["system:masters"] });
  const kubeconfig = formatKubeconfig({
    server: listener.url,
    ca: certificates.ca,
    clientCertificate: admin.certificate,
    clientKey: admin.key,
  });
  return {
    ...started,
    url: listener.url,
    kubeconfig,
    async [Symbol.asyncDispose]() {
      await controllers?.[Symbol.asyncDispose]();
      await listener.close();
      await started[Symbol.asyncDispose]();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Runs controllers on a cluster until they are disposed. */
export function workOn(
  { cluster, failures }: ReplayCluster,
  set: ControllerSet,
  certificate = "the certificate\n",
): AsyncDisposable {
  const logError = (message: string, error: unknown) => void failures.push(`${message}: ${String(error)}`);
  return startControllers({
    client: cluster.client,
    host: hostWithTimers({ now: () => new Date(), logError }),
    set,
    issueSecretToken: cluster.issueSecretToken,
    certificate,
    catalog: cluster.server.catalog,
  });
}

/** Whoever sends a recorded request without saying who. */
const admin: UserInfo = {
  name: "admin",
  groups: ["system:masters", "system:authenticated"],
  extra: { "authentication.kubernetes.io/credential-id": [`X509SHA256=${"0".repeat(64)}`] },
};

let tokenKey: Promise<SigningKey> | undefined;

/** One for all clusters: to make a key takes longer than most replays. */
function openTokenKey(): Promise<SigningKey> {
  tokenKey ??= createSigningKey().then(readSigningKey);
  return tokenKey;
}

interface StartOptions {
  readonly definitions: ReturnType<typeof readObjects>;
  readonly namespaces: readonly string[];
  /** The time that the clock shows from the start. @default it runs */
  readonly stoppedAt?: Date;
  /** Where webhooks are called. @default nowhere */
  readonly https?: HttpsClient | undefined;
  /** See `ClusterOptions.garbageCollection`. */
  readonly garbageCollection?: boolean;
}

async function start({
  definitions,
  namespaces,
  garbageCollection = false,
  https,
  stoppedAt,
}: StartOptions): Promise<ReplayCluster> {
  const storage = createMemoryStorage();
  const failures: string[] = [];
  const byCertificate = certificateAuthenticator();
  const now = (): Date => stoppedAt ?? new Date();
  for (let revision = 0; revision <= COMPACTED_REVISION; revision++) {
    await storage.create(`/replay/fillers//f${revision}`, Buffer.from("{}"));
  }
  await storage.compact(COMPACTED_REVISION);
  const cluster = startCluster({
    storage,
    definitions,
    https,
    host: host(now, (message, error) => failures.push(`${message}: ${String(error)}`)),
    authenticate: async (request) => {
      if (request.certificate !== undefined) return byCertificate(request);
      const { authorization, [anonymousHeader]: anonymous } = request.headers;
      return authorization === undefined && anonymous === undefined ? admin : undefined;
    },
    tokenKey: openTokenKey,
    garbageCollection,
    version: { major: "1", minor: "36", gitVersion: "v1.36.0-slipway" },
  });
  await cluster.ready;
  for (const name of namespaces) {
    await cluster.client.create(
      { apiVersion: "v1", kind: "Namespace", metadata: { name } },
      { fieldManager: "kube-apiserver" },
    );
  }
  return {
    sender: inProcessSender(cluster.server.handle),
    cluster,
    failures,
    now,
    setTime: (time) => {
      stoppedAt = time;
    },
    async [Symbol.asyncDispose]() {
      await cluster[Symbol.asyncDispose]();
      await storage[Symbol.asyncDispose]();
    },
  };
}

function host(now: ServerHost["now"], logError: ServerHost["logError"]): ServerHost {
  return {
    now,
    uuid: () => crypto.randomUUID(),
    random: evenly(),
    nameSuffix: nameSuffixes(),
    logError,
  };
}

/** Different numbers, the same in each run. */
function evenly(): () => number {
  let last = 0;
  return () => {
    last = (last + 0.618) % 1;
    return last;
  };
}

function nameSuffixes(): () => string {
  let count = 0;
  return () => String(++count).padStart(5, "b").replaceAll("0", "z").replaceAll("1", "x").replaceAll("3", "w");
}
