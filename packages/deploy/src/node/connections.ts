import type { Socket } from "node:net";
import type { buildConnector, Dispatcher } from "undici";
import type { TlsSettings } from "../client/kubeconfig.ts";
import type { Environment } from "./proxy.ts";
import { proxyTlsOptions, tlsOptions } from "./tls.ts";
import { openTunnel, ProxyRefusal } from "./tunnels.ts";
import { createConnector, Pool } from "./undici-parts.ts";

/** An HTTP CONNECT proxy. */
export interface Tunnel {
  readonly url: string;
  /** A Unix socket to connect to instead of the host of `url`. */
  readonly socketPath?: string | undefined;
  readonly tls?: TlsSettings | undefined;
}

/** How to reach a server. */
export interface Route {
  readonly tls: TlsSettings;
  readonly proxy: Tunnel | undefined;
  readonly env: Environment;
  readonly connectTimeoutMs: number;
  readonly answerTimeoutMs: number;
  /** Hears of each new connection. */
  readonly onSocket?: ((socket: Socket) => void) | undefined;
}

/** Close idle connections before load balancers (60 s) or API servers (90 s) do. */
const KEEP_ALIVE_MS = 30_000;
const KEEP_ALIVE_PROBE_MS = 30_000;

/** Creates a pool of connections to the origin of `url`. @throws {SlipwayError} `USAGE` for invalid TLS settings. */
export function connectTo({ origin, protocol }: URL, route: Route): Dispatcher {
  const { tls, proxy, env, connectTimeoutMs, answerTimeoutMs } = route;
  const direct = createConnector({
    ...(protocol === "https:" ? tlsOptions(tls, origin, env) : {}),
    timeout: connectTimeoutMs,
    keepAliveInitialDelay: KEEP_ALIVE_PROBE_MS,
  });
  const connect = proxy === undefined ? direct : throughProxy(proxy, direct, route);
  return new Pool(origin, {
    connect: (options, callback) =>
      connect(options, (...result) => {
        if (result[1]) route.onSocket?.(result[1]);
        callback(...result);
      }),
    keepAliveTimeout: KEEP_ALIVE_MS,
    keepAliveMaxTimeout: KEEP_ALIVE_MS,
    headersTimeout: answerTimeoutMs,
    bodyTimeout: answerTimeoutMs,
  });
}

function throughProxy(proxy: Tunnel, direct: buildConnector.connector, route: Route): buildConnector.connector {
  const { env, connectTimeoutMs } = route;
  const url = new URL(proxy.url);
  const isSecure = url.protocol === "https:";
  const security = () =>
    proxy.tls === undefined ? proxyTlsOptions(route.tls, url.origin, env) : tlsOptions(proxy.tls, url.origin, env);
  const toProxy = createConnector({
    ...(isSecure ? security() : {}),
    socketPath: proxy.socketPath ?? null,
    timeout: connectTimeoutMs,
    keepAliveInitialDelay: KEEP_ALIVE_PROBE_MS,
  });
  const address = {
    host: url.host,
    hostname: url.hostname.replace(/^\[|\]$/g, ""),
    protocol: isSecure ? "https:" : "http:",
    port: url.port || (url.protocol.startsWith("socks") ? "1080" : ""),
  };
  return (options, callback) => {
    const isTls = options.protocol === "https:";
    const destination = { hostname: options.hostname, port: Number(options.port || (isTls ? 443 : 80)) };
    const goOn = async (socket: Socket): Promise<void> => {
      const timer = setTimeout(() => socket.destroy(new ProxyRefusal("it did not answer in time")), connectTimeoutMs);
      try {
        await openTunnel(socket, url, destination);
      } catch (error) {
        socket.destroy();
        return callback(error as Error, null);
      } finally {
        clearTimeout(timer);
      }
      if (isTls) direct({ ...options, httpSocket: socket }, callback);
      else callback(null, socket);
    };
    toProxy(address, (error, socket) => (error === null ? void goOn(socket) : callback(error, null)));
  };
}
