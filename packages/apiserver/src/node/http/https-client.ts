import type { IncomingMessage } from "node:http";
import { Agent, request as send } from "node:https";
import type { TLSSocket } from "node:tls";
import { goQuote } from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import {
  type HttpsAnswer,
  type HttpsClient,
  HttpsError,
  type HttpsRequest,
} from "../../generic/admission/webhooks/https-client.ts";

/** How long a connection is kept for the next request. */
const idleMs = 90_000;
const maxRedirects = 10;

/**
 * Calls webhooks as kube-apiserver does: with keep-alive, and over HTTP/1.1 so that a Service balances the calls across
 * its pods.
 */
export function createHttpsClient(): HttpsClient & AsyncDisposable {
  const agent = new Agent({ keepAlive: true, timeout: idleMs });
  return {
    post: (request) => postWithin(request, agent),
    [Symbol.asyncDispose]: async () => agent.destroy(),
  };
}

interface Hop {
  readonly method: "GET" | "POST";
  readonly url: URL;
}

async function postWithin(request: HttpsRequest, agent: Agent): Promise<HttpsAnswer> {
  const { signal, end } = abortScope(request.signal, request.timeoutMs);
  let hop: Hop = { method: "POST", url: new URL(request.url) };
  try {
    for (let count = 0; ; count += 1) {
      const answer = await answerOf(request, hop, agent, signal);
      const next = redirectOf(answer, hop);
      if (next === undefined)
        return { status: answer.statusCode ?? 0, type: typeOf(answer), body: await read(answer, request) };
      answer.destroy();
      if (count === maxRedirects) throw new HttpsError(`stopped after ${maxRedirects} redirects`);
      hop = next;
    }
  } catch (error) {
    const ended = request.signal.aborted ? "context canceled" : "context deadline exceeded";
    const why = signal.aborted ? ended : explain(error, hop);
    const verb = hop.method === "GET" ? "Get" : "Post";
    throw new HttpsError(`${verb} ${goQuote(hop.url.href)}: ${why}`, { cause: error });
  } finally {
    end();
  }
}

function answerOf(request: HttpsRequest, hop: Hop, agent: Agent, signal: AbortSignal): Promise<IncomingMessage> {
  const { method, url } = hop;
  const { body, ca, address } = request;
  const hostname = url.hostname.replace(/^\[|\]$/g, "");
  const isFirst = url.origin === new URL(request.url).origin;
  const place = isFirst && address !== undefined ? address : { host: hostname, port: Number(url.port || 443) };
  const { authorization, clientCertificate: cert, clientKey: key } = (isFirst && request.credentials) || {};
  return new Promise((resolve, reject) => {
    const outgoing = send(
      {
        ...place,
        method,
        path: url.pathname + url.search,
        agent,
        signal,
        ca,
        cert,
        key,
        // The TLS server name cannot be an IP address; addresses are verified separately.
        servername: /^[\d.]+$|:/.test(hostname) ? "" : hostname,
        headers: {
          host: url.host,
          accept: "application/json, */*",
          "user-agent": "kube-apiserver-admission",
          ...(authorization === undefined ? {} : { authorization }),
          ...(method === "POST"
            ? { "content-type": "application/json", "content-length": Buffer.byteLength(body) }
            : {}),
        },
      },
      resolve,
    );
    outgoing.on("error", (error: NodeJS.ErrnoException) => {
      // The server closed the keep-alive connection before it saw this request, so retry.
      if (outgoing.reusedSocket && error.code === "ECONNRESET") resolve(answerOf(request, hop, agent, signal));
      else reject(error);
    });
    outgoing.end(method === "POST" ? body : undefined);
  });
}

/** As browsers and Go do it: only 307 and 308 keep the method. */
function redirectOf({ statusCode = 0, headers }: IncomingMessage, { method, url }: Hop): Hop | undefined {
  if (![301, 302, 303, 307, 308].includes(statusCode) || headers.location === undefined) return undefined;
  const next = new URL(headers.location, url);
  if (next.protocol !== "https:") throw new HttpsError(`redirected to ${next.protocol}//, which is not secure`);
  return { method: statusCode < 307 ? "GET" : method, url: next };
}

function typeOf({ headers }: IncomingMessage): string {
  return headers["content-type"] ?? "";
}

async function read(answer: IncomingMessage, { maxAnswerBytes }: HttpsRequest): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > maxAnswerBytes) {
      throw new HttpsError(`the answer is longer than ${maxAnswerBytes} bytes, and was not read to its end`);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

interface ConnectionError extends NodeJS.ErrnoException {
  readonly address?: string;
  readonly port?: number;
  readonly hostname?: string;
  readonly host?: string;
  readonly cert?: ReturnType<TLSSocket["getPeerCertificate"]>;
  /** One error per address, for a host with several addresses. */
  readonly errors?: readonly ConnectionError[];
}

const unknownAuthority = "x509: certificate signed by unknown authority";
const outOfDate = "x509: certificate has expired or is not yet valid";
const certificateProblems: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: outOfDate,
  CERT_NOT_YET_VALID: outOfDate,
  DEPTH_ZERO_SELF_SIGNED_CERT: unknownAuthority,
  SELF_SIGNED_CERT_IN_CHAIN: unknownAuthority,
  UNABLE_TO_GET_ISSUER_CERT: unknownAuthority,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownAuthority,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownAuthority,
};
const dialProblems: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "network is unreachable",
  ETIMEDOUT: "connection timed out",
};

/** Translates a Node error code to Go's error message. */
function explain(error: unknown, { url }: Hop): string {
  if (!(error instanceof Error)) return String(error);
  const { code = "", address, port, hostname, cert, errors } = error as ConnectionError;
  const first = errors?.[0];
  if (first !== undefined) return explain(first, { method: "POST", url });
  const dial = dialProblems[code];
  if (dial !== undefined) {
    const place = address?.includes(":") ? `[${address}]` : address;
    return `dial tcp ${place}:${port}: connect: ${dial}`;
  }
  const certificate = certificateProblems[code];
  if (certificate !== undefined) return `tls: failed to verify certificate: ${certificate}`;
  switch (code) {
    case "ECONNRESET":
    case "EPIPE":
      return "EOF";
    case "ENOTFOUND":
    case "EAI_AGAIN":
      return `dial tcp: lookup ${hostname}: no such host`;
    case "ERR_TLS_CERT_ALTNAME_INVALID":
      return `tls: failed to verify certificate: ${wrongName(url.hostname, cert?.subjectaltname)}`;
    case "EPROTO":
    case "ERR_SSL_WRONG_VERSION_NUMBER":
      return "http: server gave HTTP response to HTTPS client";
    default:
      return error.message;
  }
}

/** @param names `DNS:a, IP Address:127.0.0.1` */
function wrongName(host: string, names = ""): string {
  const isAddress = /^[\d.]+$|:/.test(host);
  const kind = isAddress ? "IP Address:" : "DNS:";
  const valid = names.split(", ").flatMap((name) => (name.startsWith(kind) ? [name.slice(kind.length)] : []));
  if (valid.length > 0) return `x509: certificate is valid for ${valid.join(", ")}, not ${host}`;
  return isAddress
    ? `x509: cannot validate certificate for ${host} because it doesn't contain any IP SANs`
    : `x509: certificate is not valid for any names, but wanted to match ${host}`;
}
