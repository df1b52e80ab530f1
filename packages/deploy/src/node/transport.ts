import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createSecureContext, type SecureContext } from "node:tls";
import { SlipwayError } from "@slipway/objects";
import { type Dispatcher, Pool, ProxyAgent } from "undici";
import type { ConnectionSettings, TlsSettings } from "../client/kubeconfig.ts";
import type { Transport, TransportRequest, TransportResponse } from "../client/transport.ts";
import { type Credentials, ExecCredentials } from "./exec-plugin.ts";
import { type Environment, proxyFromEnvironment, readProxyUrl } from "./proxy.ts";

export interface TransportOptions {
  /**
   * How long the server may take to accept a connection, in milliseconds.
   * @default 10_000
   */
  readonly connectTimeoutMs?: number | undefined;
  /**
   * Timeout in milliseconds for a response to start, and for pauses within it. Watches may pause indefinitely; TCP
   * keep-alive detects dead connections. The default exceeds the API server's own 60 s timeout. @default 75_000
   */
  readonly answerTimeoutMs?: number | undefined;
  /** The environment for proxy settings and credential plugins. @default process.env */
  readonly env?: Environment | undefined;
  /** Takes precedence over the proxy of the kubeconfig and of the environment. */
  readonly tunnel?: Tunnel | undefined;
}

/** An HTTP CONNECT proxy. */
export interface Tunnel {
  readonly url: string;
  /** A Unix socket to connect to instead of the host of `url`. */
  readonly socketPath?: string | undefined;
  readonly tls?: TlsSettings | undefined;
}

const transportDefaults = { connectTimeoutMs: 10_000, answerTimeoutMs: 75_000 } as const satisfies TransportOptions;

/** Close idle connections before load balancers (60 s) or API servers (90 s) do. */
const KEEP_ALIVE_MS = 30_000;
const KEEP_ALIVE_PROBE_MS = 30_000;

/**
 * Creates an HTTP/1.1 transport over TLS, with one keep-alive connection per concurrent request. Disposing closes all
 * connections, including active ones.
 *
 * @throws {SlipwayError} `USAGE` if the certificates, keys or proxy in `settings` are invalid.
 */
export function createTransport(
  settings: ConnectionSettings,
  options: TransportOptions = {},
): Transport & AsyncDisposable {
  const url = new URL(settings.server);
  const env = options.env ?? process.env;
  const proxy =
    options.tunnel?.url ??
    (settings.proxy === undefined
      ? proxyFromEnvironment(url, env)
      : readProxyUrl(settings.proxy, `${settings.server}: proxy-url`));
  const route: Route = { server: settings.server, proxy };
  const answerTimeoutMs = options.answerTimeoutMs ?? transportDefaults.answerTimeoutMs;
  const { tls } = settings;
  const plugin = pluginOf(settings, env);
  const prefix = url.pathname.replace(/\/+$/, "");

  let connections = { certificate: tls.clientCertificate, dispatcher: connectTo(url, tls, proxy, options) };
  /** A connection is tied to its client certificate, so a new certificate needs new connections. */
  function dispatcherFor({ clientCertificate, clientKey }: Credentials): Dispatcher {
    if (clientCertificate !== undefined && clientCertificate !== connections.certificate) {
      void connections.dispatcher.close(); // once its requests are over
      const dispatcher = connectTo(url, { ...tls, clientCertificate, clientKey }, proxy, options);
      connections = { certificate: clientCertificate, dispatcher };
    }
    return connections.dispatcher;
  }

  async function send(request: TransportRequest, credentials: Credentials): Promise<Dispatcher.ResponseData> {
    const { method, path, body, isOpenEnded, signal } = request;
    signal?.throwIfAborted();
    try {
      return await dispatcherFor(credentials).request({
        origin: url.origin,
        method,
        path: `${prefix}${path}`,
        headers: { ...request.headers, ...authorization(credentials, settings) },
        body: body ?? null,
        signal: signal ?? null,
        bodyTimeout: isOpenEnded === true ? 0 : answerTimeoutMs,
      });
    } catch (cause) {
      throw failureOf(cause, request, route);
    }
  }

  return {
    async send(request) {
      const credentials = (await plugin?.get()) ?? { token: await readToken(settings) };
      let answer = await send(request, credentials);
      if (answer.statusCode === 401 && plugin !== undefined) {
        plugin.refuse(credentials); // nothing has been done, so it may be asked again
        await answer.body.dump();
        answer = await send(request, await plugin.get());
      }
      return {
        status: answer.statusCode,
        headers: joinHeaders(answer.headers),
        body: bytes(answer, request, route),
      };
    },
    async [Symbol.asyncDispose]() {
      await connections.dispatcher.destroy();
    },
  };
}

export interface PresentedCredentials extends Omit<Credentials, "token"> {
  /** The value of the `Authorization` header. */
  readonly authorization?: string | undefined;
}

/** Returns a function that yields the user's current credentials, for callers that have their own HTTP client. */
export function credentialsOf(settings: ConnectionSettings, env: Environment): () => Promise<PresentedCredentials> {
  const plugin = pluginOf(settings, env);
  return async () => {
    const credentials = (await plugin?.get()) ?? { ...settings.tls, token: await readToken(settings) };
    const { clientCertificate, clientKey } = credentials;
    return { clientCertificate, clientKey, ...authorization(credentials, settings) };
  };
}

/** Credentials in the kubeconfig take precedence over its plugin. */
function pluginOf(settings: ConnectionSettings, env: Environment): ExecCredentials | undefined {
  const { token, tokenFile, basicAuth, tls, exec } = settings;
  const isKnown = (token ?? tokenFile ?? basicAuth ?? tls.clientCertificate) !== undefined;
  return exec === undefined || isKnown ? undefined : new ExecCredentials(exec, env);
}

/** The way to a server. */
interface Route {
  readonly server: string;
  readonly proxy: string | undefined;
}

function connectTo(url: URL, tls: TlsSettings, proxy: string | undefined, options: TransportOptions): Dispatcher {
  const answerTimeoutMs = options.answerTimeoutMs ?? transportDefaults.answerTimeoutMs;
  const connect = {
    ...(url.protocol === "https:" ? tlsOptions(tls, url.origin) : {}),
    timeout: options.connectTimeoutMs ?? transportDefaults.connectTimeoutMs,
    keepAliveInitialDelay: KEEP_ALIVE_PROBE_MS,
  };
  const limits = {
    keepAliveTimeout: KEEP_ALIVE_MS,
    keepAliveMaxTimeout: KEEP_ALIVE_MS,
    headersTimeout: answerTimeoutMs,
    bodyTimeout: answerTimeoutMs,
  };
  if (proxy === undefined) return new Pool(url.origin, { connect, ...limits });
  const { tunnel } = options;
  const proxyTls = {
    ...(tunnel?.tls && tlsOptions(tunnel.tls, new URL(proxy).origin)),
    socketPath: tunnel?.socketPath ?? null,
    timeout: connect.timeout,
  };
  return new ProxyAgent({ uri: proxy, requestTls: connect, proxyTls, ...limits });
}

async function* bytes(
  { body }: Dispatcher.ResponseData,
  request: TransportRequest,
  route: Route,
): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of body) yield chunk;
  } catch (cause) {
    throw failureOf(cause, request, route);
  }
}

function joinHeaders(headers: Dispatcher.ResponseData["headers"]): TransportResponse["headers"] {
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, Array.isArray(value) ? value.join(", ") : value]],
    ),
  );
}

function authorization({ token = "" }: Credentials, { basicAuth }: ConnectionSettings): { authorization?: string } {
  if (token !== "") return { authorization: `Bearer ${token}` };
  return basicAuth === undefined ? {} : { authorization: `Basic ${Buffer.from(basicAuth).toString("base64")}` };
}

/** The token file is read for each request, because it can be rotated at any time. */
async function readToken({ token, tokenFile }: ConnectionSettings): Promise<string | undefined> {
  return tokenFile === undefined ? token : (await readTokenFile(tokenFile)).trim();
}

async function readTokenFile(path: string): Promise<string> {
  try {
    return await readFile(path, "utf8");
  } catch (cause) {
    throw new SlipwayError(`${path}: the token cannot be read${codeIn(cause)}. Check the path and its permissions.`, {
      code: "READ_FAILED",
      cause,
    });
  }
}

interface TlsOptions {
  /** Shared by all connections, which would otherwise each parse the certificates and the key. */
  readonly secureContext: SecureContext;
  readonly servername?: string;
  readonly rejectUnauthorized: boolean;
}

function tlsOptions(
  { ca, clientCertificate, clientKey, serverName, insecureSkipVerify }: TlsSettings,
  server: string,
): TlsOptions {
  if (ca !== undefined) {
    usable(server, "the certificate authority is no PEM certificate. Correct certificate-authority.", () => {
      new X509Certificate(ca);
    });
  }
  const identity =
    clientCertificate === undefined || clientKey === undefined ? {} : { cert: clientCertificate, key: clientKey };
  const secureContext = usable(
    server,
    "the client certificate and its key do not fit, or are no PEM. Correct the user.",
    () => createSecureContext({ ...identity, ca }),
  );
  return {
    secureContext,
    ...(serverName === undefined ? {} : { servername: serverName }),
    rejectUnauthorized: !insecureSkipVerify,
  };
}

function usable<T>(server: string, problem: string, check: () => T): T {
  try {
    return check();
  } catch (cause) {
    throw new SlipwayError(`${server}: ${problem}`, { code: "USAGE", cause });
  }
}

/** Passes aborts through, and wraps other errors with the request, the cause and a remedy. */
function failureOf(cause: unknown, { method, path, signal }: TransportRequest, { server, proxy }: Route): unknown {
  if (signal?.aborted === true) return signal.reason;
  const way = proxy === undefined ? "" : ` through the proxy ${new URL(proxy).host}`;
  return new SlipwayError(`${method} ${server}${path}${way}: ${describe(cause)}`, { code: "READ_FAILED", cause });
}

const remedies: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused. Check that the server is running and that the address is correct.",
  ENOTFOUND: "host not found. Check the server's address.",
  EAI_AGAIN: "the DNS lookup failed. Check the network.",
  ECONNRESET: "the connection was lost. Try again.",
  EPIPE: "the connection was lost. Try again.",
  UND_ERR_SOCKET: "the connection was lost. Try again.",
  UND_ERR_CONNECT_TIMEOUT: "the connection timed out. Check the address and the network.",
  UND_ERR_HEADERS_TIMEOUT: "the server did not respond in time. Check its load and try again.",
  UND_ERR_BODY_TIMEOUT: "timed out while reading the response. Try again.",
  UND_ERR_ABORTED: "the proxy refused the connection. Check HTTPS_PROXY, or proxy-url in the kubeconfig.",
  UND_ERR_DESTROYED: "the client was closed during the request.",
  UND_ERR_CLOSED: "the client was closed before the request was sent.",
  ERR_TLS_CERT_ALTNAME_INVALID:
    "the server's certificate does not match its host name. Check the address, or set tls-server-name.",
  CERT_HAS_EXPIRED: "the server's certificate has expired. Ask the cluster administrator to renew it.",
};

/** OpenSSL's error codes for an untrusted certificate. */
const untrusted: ReadonlySet<string> = new Set([
  "DEPTH_ZERO_SELF_SIGNED_CERT",
  "SELF_SIGNED_CERT_IN_CHAIN",
  "UNABLE_TO_GET_ISSUER_CERT",
  "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
  "CERT_SIGNATURE_FAILURE",
]);

function describe(cause: unknown): string {
  const code = codeOf(cause);
  const remedy =
    code !== undefined && untrusted.has(code)
      ? "the server's certificate is signed by an unknown authority. Check certificate-authority in the kubeconfig."
      : remedies[code ?? ""];
  const reason = code ?? (cause instanceof Error ? cause.message : String(cause));
  return remedy === undefined ? `the request failed (${reason}).` : `${remedy} (${reason})`;
}

/** Returns the error's code, or the first attempt's if several addresses were tried. */
function codeOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  if ("code" in error && typeof error.code === "string") return error.code;
  return error instanceof AggregateError ? codeOf(error.errors[0]) : undefined;
}

function codeIn(error: unknown): string {
  const code = codeOf(error);
  return code === undefined ? "" : ` (${code})`;
}
