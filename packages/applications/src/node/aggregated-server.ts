import {
  type AdmissionStep,
  type ApiServer,
  createApiServer,
  createWebhooks,
  declaredAdmission,
  namespaceLifecycle,
  type RequestLog,
  type ServerHost,
  type WebhookCredentials,
} from "@slipway/apiserver/generic";
import {
  type AccessOptions,
  type CertificateSource,
  createHttpsClient,
  createMetrics,
  type DelegatedAccess,
  delegateAccess,
  type FactsOptions,
  type FindNamespace,
  followNamedCertificates,
  followNamespaces,
  type KeyPair,
  type Listener,
  listen,
  type NamedCertificate,
  type ProtocolOptions,
} from "@slipway/apiserver/generic/node";
import type { KubeClient } from "@slipway/objects";
import { CleanUp, giveUpAfterAbort } from "@slipway/objects/cluster";
import { serveDefinitions } from "../live-definitions.ts";
import type { ReleaseFlags } from "../release-flags.ts";
import { awaitDefinitions } from "./await-definitions.ts";
import { awaitPermissions } from "./await-permissions.ts";
import { servedGroups } from "./names.ts";
import { unblockNamespaceDeletion } from "./namespace-deletion.ts";
import { mutatingPolicies } from "./permissions.ts";

export interface AggregatedServerOptions {
  /** The cluster that stores the releases, knows the users and decides what they may do. */
  readonly client: KubeClient;
  readonly address: string;
  /** 0 picks a free port. */
  readonly port: number;
  readonly certificate: CertificateSource;
  /** @default none */
  readonly namedCertificates?: readonly NamedCertificate[] | undefined;
  readonly protocols?: ProtocolOptions | undefined;
  readonly access?: AccessOptions | undefined;
  /** Admission plugins that are off. @default none */
  readonly disabledPlugins?: readonly string[] | undefined;
  /** @default webhooks are called without credentials */
  readonly webhookCredentials?: WebhookCredentials | undefined;
  readonly flags: ReleaseFlags;
  /** Only warns of unknown fields in a spec, and ignores label selectors on TenantNamespaces. @default false */
  readonly cozystackCompatibility?: boolean | undefined;
  /** The response to `/version`. */
  readonly version: Readonly<Record<string, string>>;
  readonly host: ServerHost;
  /** Logs what the start is waiting for, and which features are off. */
  readonly tell: (line: string) => void;
  /** Cancels the start. It has no effect afterwards. */
  readonly signal: AbortSignal;
  /** @default requests are not logged */
  readonly requestLog?: RequestLog | undefined;
}

export interface AggregatedServer extends AsyncDisposable {
  /** `https://0.0.0.0:443` */
  readonly url: string;
  /** The number of application kinds at the start. */
  readonly kinds: number;
  /** Makes `/readyz` fail, so that no new clients are routed here. */
  startShutdown(): void;
  /** Asks connected clients to reconnect. Call it once the failing `/readyz` has been noticed, or they come back. */
  leave(): void;
}

/**
 * Serves the kinds that a cluster declares, behind its aggregation layer. The server is stateless, so any number of replicas can
 * run. Waits for an unreachable cluster, and resolves when requests are being served.
 *
 * @throws {SlipwayError} `PORT_IN_USE`, `USAGE`; `API_STATUS` when the cluster has not answered for half an hour. When `signal`
 * aborts, its reason.
 */
export async function startAggregatedServer(options: AggregatedServerOptions): Promise<AggregatedServer> {
  const started = new CleanUp(options.signal);
  try {
    return await giveUpAfterAbort(start(options, started), options.signal);
  } catch (error) {
    await started[Symbol.asyncDispose]();
    throw error;
  }
}

/** A write that waits for webhooks may take this long. */
const drainTimeoutMs = 35_000;

async function start(options: AggregatedServerOptions, started: CleanUp): Promise<AggregatedServer> {
  const { client, flags, host, cozystackCompatibility } = options;
  await awaitDefinitions(options);
  const denied = await awaitPermissions(options);
  const disabledPlugins = [
    ...(options.disabledPlugins ?? []),
    ...(denied.includes(mutatingPolicies) ? [mutatingPolicies.name] : []),
  ];
  const stop = new AbortController();
  started.use({ [Symbol.asyncDispose]: async () => stop.abort() });
  const facts = { client, host, signal: stop.signal };

  // Certificates and CAs may be rotated at any time, also before the listener exists.
  let listener: Listener | undefined;
  let identity: KeyPair = { certificate: "", key: "" };
  const rotate = (): void => {
    listener?.identify(identity);
    listener?.trust(access.trust());
  };
  const [access, findNamespace] = await Promise.all([
    delegateAccess(options.access ?? {}, facts, rotate),
    followNamespaces(facts),
    options.certificate((pair) => {
      identity = pair;
      rotate();
    }, facts),
  ]);
  const server = await createServer({ ...options, ...facts, disabledPlugins, findNamespace }, access, started);
  const live = started.use(await serveDefinitions({ client, server, flags, host, cozystackCompatibility }));
  listener = await listen(unblockNamespaceDeletion(server.handle, access.authenticate, findNamespace), {
    host: options.address,
    port: options.port,
    certificateFor: await followNamedCertificates(options.namedCertificates ?? [], facts),
    ...options.protocols,
    ...identity,
    ...access.trust(),
    drainTimeoutMs,
    maxAuthenticatedBytes: 384 * 1024 * 1024, // must fit beside the caches into the installed limit of 1 GiB
    onError: (error) => host.logError("connection", error),
  });
  started.use({ [Symbol.asyncDispose]: listener.close });
  rotate();
  return {
    url: listener.url,
    kinds: live.kinds.length,
    startShutdown: () => server.startShutdown(),
    leave: listener.leave,
    [Symbol.asyncDispose]: () => started[Symbol.asyncDispose](),
  };
}

interface ServerParts
  extends FactsOptions,
    Pick<AggregatedServerOptions, "requestLog" | "version" | "webhookCredentials"> {
  readonly disabledPlugins: readonly string[];
  readonly findNamespace: FindNamespace;
}

async function createServer(
  parts: ServerParts,
  { authenticate, authorize }: DelegatedAccess,
  started: CleanUp,
): Promise<ApiServer> {
  const { client, host, findNamespace, disabledPlugins, requestLog, webhookCredentials: credentials } = parts;
  const https = started.use(createHttpsClient());
  // kube-apiserver runs no admission for the requests that it proxies.
  const admission: AdmissionStep[] = [
    ...(disabledPlugins.includes("NamespaceLifecycle") ? [] : [namespaceLifecycle((_, name) => findNamespace(name))]),
    ...declaredAdmission({
      ...parts,
      authorize,
      surroundings: { client, findNamespace, kinds: () => server.catalog.kinds },
      callWebhook: createWebhooks({ https, client, credentials, random: host.random, reachesClusterIps: true }),
    }),
  ];
  const server: ApiServer = createApiServer({
    host,
    authenticate,
    authorize,
    admission,
    groupVersions: servedGroups,
    version: parts.version,
    info: { title: "Cozy", version: "v0.1.0" },
    operation: { metrics: await createMetrics(), requestLog },
  });
  return server;
}
