/** Reads a published file, on the same ways as a cluster is reached. It is internal. */
import type { Socket } from "node:net";
import { unescape as unescapeUrl } from "node:querystring";
import { setTimeout as sleep } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { SlipwayError } from "@slipway/objects";
import { retryAfter } from "../client/answers.ts";
import type { TransportResponse } from "../client/transport.ts";
import { connectTo } from "./connections.ts";
import { exchange } from "./exchange.ts";
import { describeFailure, isConnectionLost } from "./failures.ts";
import { type Environment, isOnThisMachine, proxyFromEnvironment } from "./proxy.ts";

export interface DownloadOptions {
  /** Names the URL in errors. */
  readonly source: string;
  readonly env: Environment;
  readonly signal: AbortSignal;
  /** For the whole download, redirects included. @default 120_000 */
  readonly timeoutMs?: number;
  /** @default 64 */
  readonly maxMiB?: number;
  /** The least pause before a request that has failed is repeated. @default 1000 */
  readonly retryMs?: number;
}

const MAX_REDIRECTS = 10;
/** As many as kubectl makes. */
const MAX_ATTEMPTS = 3;
const CONNECT_TIMEOUT_MS = 10_000;

const settings = { proxy: "HTTPS_PROXY", authority: "SSL_CERT_FILE" } as const;

/** @throws {SlipwayError} `USAGE` for plain HTTP to another machine, `READ_FAILED`, or the signal's reason. */
export async function download(first: URL, options: DownloadOptions): Promise<Uint8Array> {
  const { source, env, timeoutMs = 120_000, maxMiB = 64, retryMs = 1000 } = options;
  const failure = (fact: string, cause?: unknown): SlipwayError =>
    new SlipwayError(`${source}: ${fact}`, { code: "READ_FAILED", cause });
  if (first.protocol !== "https:" && !isOnThisMachine(first)) {
    const fact = "plain HTTP can be changed on its way. Use https://, or download the file and pass its path.";
    throw new SlipwayError(`${source}: ${fact}`, { code: "USAGE" });
  }
  const timeout = AbortSignal.timeout(timeoutMs);
  const endMs = Date.now() + timeoutMs;
  const signal = AbortSignal.any([options.signal, timeout]);

  const tooLarge = (): SlipwayError =>
    failure(`it is larger than the limit of ${maxMiB} MiB. Download it, and pass its path.`);

  /** An object store sends a file as it was uploaded, whatever encodings the request accepts. */
  function decode(bytes: Uint8Array, encoding = "identity"): Uint8Array {
    if (!/^(?:x-)?gzip$/i.test(encoding)) return bytes;
    try {
      return gunzipSync(bytes, { maxOutputLength: maxMiB * 2 ** 20 });
    } catch (cause) {
      throw cause instanceof RangeError ? tooLarge() : failure("its gzip encoding is damaged. Try again.", cause);
    }
  }

  async function read({ status, headers, body }: TransportResponse, socket: Socket | undefined): Promise<Uint8Array> {
    if (status === 429)
      throw failure("the server limits requests (status 429). Try again later, or download it and pass its path.");
    if (status >= 500) throw failure(`the server answers with status ${status}. Try again later.`);
    if (status !== 200)
      throw failure(`the server answers with status ${status}. Check the URL, and that it needs no sign-in.`);
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of body) {
      size += chunk.length;
      if (size > maxMiB * 2 ** 20) throw tooLarge();
      chunks.push(chunk);
    }
    // undici takes a reset for the end of a body that has no length. An apply would prune what the cut file lacks.
    const hasOwnEnd = "content-length" in headers || "transfer-encoding" in headers;
    if (!hasOwnEnd && isConnectionLost(socket?.errored)) throw socket?.errored;
    return decode(Buffer.concat(chunks), headers["content-encoding"]);
  }

  for (let url = first, redirects = 0, attempts = 1, pauseMs = 0; ; ) {
    const proxy = proxyFromEnvironment(url, env);
    const times = { connectTimeoutMs: CONNECT_TIMEOUT_MS, answerTimeoutMs: 0 };
    const sockets: Socket[] = [];
    const pool = connectTo(url, {
      tls: { insecureSkipVerify: false },
      proxy: proxy === undefined ? undefined : { url: proxy },
      env,
      onSocket: (socket) => sockets.push(socket),
      ...times,
    });
    try {
      if (pauseMs > 0) await sleep(pauseMs, undefined, { signal });
      const headers = { "user-agent": "slipway", ...(url.origin === first.origin && authorizationOf(first)) };
      const answer = await exchange(pool, { method: "GET", path: url.pathname + url.search, headers }, signal);
      const isBusy = answer.status === 429 || answer.status >= 500;
      pauseMs = isBusy ? Math.max(retryMs, wantedPauseMs(answer)) : 0;
      if (isBusy && Date.now() + pauseMs < endMs && attempts++ < MAX_ATTEMPTS) continue;
      const { location } = answer.headers;
      if (![301, 302, 303, 307, 308].includes(answer.status) || location === undefined)
        return await read(answer, sockets.at(-1));
      if (redirects++ === MAX_REDIRECTS) throw failure("the server redirects too often. Check the URL.");
      const next = new URL(location, url);
      if (!mayFollow(url, next))
        throw failure(`the server redirects to ${next.protocol}//${next.host}, which is not a public HTTPS address.`);
      url = next;
    } catch (cause) {
      options.signal.throwIfAborted();
      if (SlipwayError.isSlipwayError(cause)) throw cause;
      if (timeout.aborted)
        throw failure(`it has not arrived within ${timeoutMs / 1000} seconds. Download it, and pass its path.`);
      pauseMs = retryMs;
      if (isConnectionLost(cause) && attempts++ < MAX_ATTEMPTS) continue;
      const way = proxy === undefined ? "" : `through the proxy ${new URL(proxy).host}: `;
      throw failure(way + describeFailure(cause, settings), cause);
    } finally {
      await pool.destroy();
    }
  }
}

/** `Retry-After` has seconds or a date. */
function wantedPauseMs({ headers }: TransportResponse): number {
  const seconds = retryAfter(headers);
  return seconds === undefined ? Date.parse(headers["retry-after"] ?? "") - Date.now() || 0 : seconds * 1000;
}

/** Another machine may not send us to the services of this one. */
export function mayFollow(from: URL, to: URL): boolean {
  return isOnThisMachine(to) ? isOnThisMachine(from) && /^https?:$/.test(to.protocol) : to.protocol === "https:";
}

function authorizationOf({ username, password }: URL): { readonly authorization?: string } {
  if (username === "" && password === "") return {};
  return { authorization: `Basic ${Buffer.from(unescapeUrl(`${username}:${password}`)).toString("base64")}` };
}
