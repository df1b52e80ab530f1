import { constants } from "node:crypto";
import { setMaxIdleHTTPParsers } from "node:http";
import { createSecureServer, type Http2SecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { createSecureContext, type SecureContextOptions } from "node:tls";
import { SlipwayError } from "@slipway/objects";
import type { RequestHandler } from "../../generic/request/request.ts";
import type { KeyPair } from "../pki/issue-certificate.ts";
import { ClientMemory } from "./client-memory.ts";
import { Connections } from "./connections.ts";
import { createGzip } from "./gzip.ts";
import type { ClientAuthorities } from "./peer-certificate.ts";

/** TLS and HTTP/2 settings. */
export interface ProtocolOptions {
  /** @default "TLSv1.2" */
  readonly minVersion?: "TLSv1.2" | "TLSv1.3" | undefined;
  /** An OpenSSL cipher list. @default Node's list */
  readonly ciphers?: string | undefined;
  /** Picks a certificate by the requested server name (SNI); `undefined` picks the default one. */
  readonly certificateFor?: ((serverName: string) => KeyPair | undefined) | undefined;
  /** Whether HTTP/2 is offered. @default true */
  readonly http2?: boolean | undefined;
  /** Per HTTP/2 connection. @default 1_000 */
  readonly maxConcurrentStreams?: number | undefined;
}

export interface ListenOptions extends ProtocolOptions {
  /** As in Go, `0.0.0.0` includes IPv6. @default "127.0.0.1" */
  readonly host?: string | undefined;
  /** 0 takes any free port. */
  readonly port: number;
  /** PEM: the server's certificate, with its chain if it has one. */
  readonly certificate: string;
  /** PEM. */
  readonly key: string;
  /** PEM: certificates of users are checked against it, and against nothing else. */
  readonly clientCa: string;
  /**
   * PEM: certificates of front proxies are checked against it. `frontProxyAuthenticator` reads what they say.
   * @default there are no front proxies
   */
  readonly frontProxyCa?: string | undefined;
  /**
   * Called for internal errors: a rejected handler, a failing body, or clients disconnected for using too much memory.
   * Clients never see the details.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
  /**
   * How long `close()` waits for requests that are being answered, in milliseconds.
   * @default 5_000
   */
  readonly drainTimeoutMs?: number | undefined;
  /**
   * How long a connection may take to send the headers of a request.
   * @default 30_000
   */
  readonly headersTimeoutMs?: number | undefined;
  /**
   * Time limit for receiving a whole request, after which the connection is closed. Exceeds the server's own
   * `requestTimeoutMs`, so that the client gets an error response first. @default 75_000
   */
  readonly requestTimeoutMs?: number | undefined;
  /** Time limit for a client to read a non-streaming response. Watches are exempt. @default 60_000 */
  readonly answerTimeoutMs?: number | undefined;
  /** How long a client may leave pending data unread. @default 120_000 */
  readonly stallTimeoutMs?: number | undefined;
  /**
   * Total memory limit for unauthenticated clients, in bytes. Counts open connections (64 KiB each), in-flight requests
   * and unread responses. Above it, the heaviest users are disconnected. @default 134_217_728
   */
  readonly maxAnonymousBytes?: number | undefined;
  /**
   * The same limit for authenticated clients. It must fit the largest lists that are read concurrently. @default
   * 1_073_741_824
   */
  readonly maxAuthenticatedBytes?: number | undefined;
  /** The clock used to detect certificates that expire during a connection. @default () => new Date() */
  readonly now?: (() => Date) | undefined;
}

const listenDefaults = {
  host: "127.0.0.1",
  onError: () => {},
  drainTimeoutMs: 5_000,
  headersTimeoutMs: 30_000,
  requestTimeoutMs: 75_000,
  answerTimeoutMs: 60_000,
  stallTimeoutMs: 120_000,
  maxAnonymousBytes: 128 * 1024 * 1024,
  maxAuthenticatedBytes: 1024 * 1024 * 1024,
  now: () => new Date(),
} as const satisfies Partial<ListenOptions>;

export interface Listener {
  readonly port: number;
  /** `https://127.0.0.1:6443`. */
  readonly url: string;
  /** Replaces the client CAs, as after a rotation. This also applies to open connections. */
  trust(authorities: ClientAuthorities): void;
  /**
   * Replaces the serving certificate for new connections, for example after a renewal.
   *
   * @throws {Error} if the certificate and key do not match; the previous pair stays in use
   */
  identify(pair: KeyPair): void;
  /**
   * Keeps serving requests, but makes each client reconnect elsewhere afterwards. An HTTP/2 client's first response is
   * delayed by up to two seconds, so that none of its requests is lost. Call this once new clients are no longer routed
   * here, and `close()` a few seconds later.
   */
  leave(): void;
  /**
   * Takes no new connection, tells HTTP/2 clients to go away and streams to end, gives plain requests `drainTimeoutMs` to
   * be answered, and then ends everything. A second call waits for the first.
   */
  close(): Promise<void>;
}

/** Go's clients keep idle connections for 90 s: a server that ends them earlier races with their next request. */
const KEEP_ALIVE_MS = 125_000;
const KEEP_ALIVE_PROBE_MS = 30_000;
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Users may be in many groups, and tokens are long. */
const MAX_HEADER_BYTES = 256 * 1024;
const MAX_HEADER_PAIRS = 4_096;
/** The same limit as in kube-apiserver, so that informers for every kind can share one connection. */
const MAX_CONCURRENT_STREAMS = 1_000;
/** In megabytes. Node refuses new streams of a session whose unsent answers exceed it. */
const MAX_SESSION_MEMORY = 256;
/** Node pools 1,000 HTTP/1.1 parsers per process by default, and each keeps the headers of the last request that it read. */
const MAX_IDLE_PARSERS = 16;

/**
 * Serves `handler` over TLS, HTTP/1.1 and HTTP/2 on one port. A client may present a certificate and need not.
 *
 * @throws {SlipwayError} `PORT_IN_USE` when another process listens there; `USAGE` when the address cannot be used.
 */
export async function listen(handler: RequestHandler, options: ListenOptions): Promise<Listener> {
  setMaxIdleHTTPParsers(MAX_IDLE_PARSERS);
  const settings = withDefaults(options);
  const { host, onError, requestTimeoutMs, answerTimeoutMs, stallTimeoutMs, now } = settings;
  let authorities: ClientAuthorities = settings;
  let identity: KeyPair = settings;
  const contextOf = (pair: KeyPair): SecureContextOptions => secureContext(pair, authorities, settings);
  const server = createServer(settings, contextOf);
  const renew = (): void => server.setSecureContext(contextOf(identity));
  const connections = new Connections(server, {
    handler,
    onError,
    compress: createGzip(),
    memory: new ClientMemory({
      anonymousBytes: settings.maxAnonymousBytes,
      authenticatedBytes: settings.maxAuthenticatedBytes,
      onError,
    }),
    requestTimeoutMs,
    answerTimeoutMs,
    stallTimeoutMs,
    now,
    authorities: () => authorities,
    idleTimeoutMs: KEEP_ALIVE_MS,
  });
  const port = await bind(server, host, settings.port);
  server.on("error", onError); // a connection that could not be accepted
  let closing: Promise<void> | undefined;
  return {
    port,
    trust(changed) {
      authorities = changed;
      renew();
      connections.reverify();
    },
    identify(pair) {
      createSecureContext({ cert: pair.certificate, key: pair.key });
      identity = pair;
      renew();
    },
    leave: () => connections.leave(),
    url: `https://${host.includes(":") ? `[${host}]` : host}:${port}`,
    close: () => {
      closing ??= connections.drain(settings.drainTimeoutMs);
      return closing;
    },
  };
}

type Settings = {
  readonly [Name in keyof typeof listenDefaults]: Exclude<ListenOptions[Name], undefined>;
} & ListenOptions;

function withDefaults(options: ListenOptions): Settings {
  return {
    ...options,
    host: options.host ?? listenDefaults.host,
    onError: options.onError ?? listenDefaults.onError,
    drainTimeoutMs: options.drainTimeoutMs ?? listenDefaults.drainTimeoutMs,
    headersTimeoutMs: options.headersTimeoutMs ?? listenDefaults.headersTimeoutMs,
    requestTimeoutMs: options.requestTimeoutMs ?? listenDefaults.requestTimeoutMs,
    answerTimeoutMs: options.answerTimeoutMs ?? listenDefaults.answerTimeoutMs,
    stallTimeoutMs: options.stallTimeoutMs ?? listenDefaults.stallTimeoutMs,
    maxAnonymousBytes: options.maxAnonymousBytes ?? listenDefaults.maxAnonymousBytes,
    maxAuthenticatedBytes: options.maxAuthenticatedBytes ?? listenDefaults.maxAuthenticatedBytes,
    now: options.now ?? listenDefaults.now,
  };
}

/** HTTP/1.1 settings that `Http2SecureServer` honours like `https.Server`, but that are missing from its types. */
interface Http1Settings {
  keepAliveTimeout: number;
  maxHeaderSize: number;
  maxHeadersCount: number;
  headersTimeout: number;
  requestTimeout: number;
  connectionsCheckingInterval: number;
}

function createServer(settings: Settings, contextOf: (pair: KeyPair) => SecureContextOptions): Http2SecureServer {
  const { certificateFor, http2 = true, maxConcurrentStreams = MAX_CONCURRENT_STREAMS } = settings;
  const server = createSecureServer({
    ...contextOf(settings),
    SNICallback(name, done) {
      const pair = certificateFor?.(name);
      done(null, pair && createSecureContext(contextOf(pair)));
    },
    ...(http2
      ? {}
      : { ALPNCallback: ({ protocols }: { protocols: string[] }) => protocols.find((name) => name === "http/1.1") }),
    allowHTTP1: true,
    requestCert: true,
    rejectUnauthorized: false,
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: KEEP_ALIVE_PROBE_MS,
    maxSessionMemory: MAX_SESSION_MEMORY,
    maxHeaderListPairs: MAX_HEADER_PAIRS,
    settings: { maxConcurrentStreams, maxHeaderListSize: MAX_HEADER_BYTES },
  });
  Object.assign(server, {
    keepAliveTimeout: KEEP_ALIVE_MS,
    maxHeaderSize: MAX_HEADER_BYTES,
    maxHeadersCount: 0, // Node drops what is beyond it without a word; the size is the limit
    headersTimeout: settings.headersTimeoutMs,
    requestTimeout: settings.requestTimeoutMs,
    connectionsCheckingInterval: Math.min(5_000, settings.headersTimeoutMs, settings.requestTimeoutMs),
  } satisfies Http1Settings);
  return server;
}

function secureContext(
  { certificate, key }: KeyPair,
  { clientCa, frontProxyCa }: ClientAuthorities,
  { minVersion = "TLSv1.2", ciphers }: ProtocolOptions,
): SecureContextOptions {
  return {
    cert: certificate,
    key,
    ca: frontProxyCa === undefined ? clientCa : [clientCa, frontProxyCa],
    minVersion,
    ciphers,
    // No resumed sessions: every connection proves its certificate in full.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}

function bind(server: Http2SecureServer, host: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const onError = (cause: NodeJS.ErrnoException): void => reject(cannotListen(host, port, cause));
    server.once("error", onError);
    server.listen({ host: host === "0.0.0.0" ? undefined : host, port }, () => {
      server.off("error", onError);
      resolve((server.address() as AddressInfo).port);
    });
  });
}

function cannotListen(host: string, port: number, cause: NodeJS.ErrnoException): SlipwayError {
  if (cause.code === "EADDRINUSE") {
    return new SlipwayError(
      `port ${port} on ${host} is in use. Stop the process that listens there, or choose another port; 0 takes any free one.`,
      { code: "PORT_IN_USE", cause },
    );
  }
  return new SlipwayError(
    `port ${port} on ${host} cannot be listened on (${cause.code ?? cause.message}). Choose another port or address.`,
    { code: "USAGE", cause },
  );
}
