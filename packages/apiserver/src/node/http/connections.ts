import type { IncomingMessage, ServerResponse } from "node:http";
import type {
  Http2SecureServer,
  Http2ServerRequest,
  Http2ServerResponse,
  Http2Session,
  IncomingHttpHeaders,
  ServerHttp2Session,
  ServerHttp2Stream,
} from "node:http2";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { RequestHandler } from "../../generic/request/request.ts";
import { type ClientMemory, type ConnectionMemory, requestBytes } from "./client-memory.ts";
import { Exchange, type ExchangeOptions } from "./exchange.ts";
import { beginFarewell, type Farewell } from "./goaway.ts";
import {
  type ClientAuthorities,
  certificateAt,
  type PeerCertificate,
  readPeerCertificate,
} from "./peer-certificate.ts";
import { Pipeline } from "./pipeline.ts";
import { http1Wire, http2Wire, type Wire } from "./wire.ts";

type AnyRequest = IncomingMessage | Http2ServerRequest;
type AnyResponse = ServerResponse | Http2ServerResponse;

export interface ConnectionsOptions extends ExchangeOptions {
  readonly memory: ClientMemory;
  readonly now: () => Date;
  /** Asked at the beginning of each connection. */
  readonly authorities: () => ClientAuthorities;
  /** An HTTP/2 session without requests is ended after this long. */
  readonly idleTimeoutMs: number;
}

/** Time allowed for flushing after the last response. */
const GOODBYE_MS = 1_000;

/** What is known of a connection. */
interface Connection {
  readonly address: string;
  readonly peer: PeerCertificate | undefined;
  readonly memory: ConnectionMemory;
}

/** The connections of a server and the exchanges on them, until they are drained. */
export class Connections {
  readonly #server: Http2SecureServer;
  readonly #options: ConnectionsOptions;
  /** Everything accepted, before and after the TLS handshake. */
  readonly #sockets = new Set<Socket>();
  readonly #http1 = new Set<TLSSocket>();
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #exchanges = new Set<Exchange>();
  /** Keyed by peer address, because TLS sockets do not expose their underlying socket. */
  readonly #memories = new Map<string, ConnectionMemory>();
  /** By TLS socket for HTTP/1.1, by session for HTTP/2. */
  readonly #connections = new WeakMap<object, Connection>();
  readonly #pipelines = new WeakMap<Socket, Pipeline>();
  readonly #streamCounts = new WeakMap<object, number>();
  /** The HTTP/2 sessions that are being closed gracefully. */
  readonly #farewells = new WeakMap<Http2Session, Farewell>();
  /** HTTP/1.1 connections that are closed after their next response. */
  readonly #untrusted = new WeakSet<Socket>();
  #isLeaving = false;
  #isStopping = false;

  constructor(server: Http2SecureServer, options: ConnectionsOptions) {
    this.#server = server;
    this.#options = options;
    server.on("connection", (socket: Socket) => this.#accept(socket));
    server.on("secureConnection", (socket: TLSSocket) => this.#openSocket(socket));
    server.on("session", (session) => this.#openSession(session));
    server.on(
      "stream",
      (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, _flags: number, rawHeaders: readonly string[]) =>
        this.#countStream(stream, requestBytes(rawHeaders, headers[":path"])),
    );
    server.on("request", (request: AnyRequest, response: AnyResponse) =>
      this.#receive(request, response, this.#options.handler),
    );
    server.on("checkExpectation", (request: AnyRequest, response: AnyResponse) =>
      this.#receive(request, response, expectationFailed),
    );
  }

  /** Keeps serving requests, but tells each client to use a new connection for its next one. */
  leave(): void {
    this.#isLeaving = true;
  }

  /**
   * Checks the client certificates of open connections against the current CAs. A connection whose certificate is not trusted
   * loses its identity and is closed gracefully: only a new handshake can verify it against a CA that was just added.
   */
  reverify(): void {
    for (const session of this.#sessions) {
      if (!session.destroyed && !this.#reverify(session, session.socket as TLSSocket)) session.close();
    }
    for (const socket of this.#http1) if (!this.#reverify(socket, socket)) this.#untrusted.add(socket);
  }

  /** Returns whether the connection can stay open. */
  #reverify(connection: object, socket: TLSSocket): boolean {
    if (socket.getPeerCertificate()?.raw === undefined) return true;
    this.#identify(connection, socket);
    return this.#connections.get(connection)?.peer !== undefined;
  }

  /**
   * Stops accepting connections, sends GOAWAY, asks streams to end and waits for in-flight requests. Closes everything
   * after `timeoutMs`.
   */
  async drain(timeoutMs: number): Promise<void> {
    this.#isStopping = true;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const session of this.#sessions) {
      session.close();
      this.#farewells.get(session)?.say();
    }
    for (const exchange of this.#exchanges) exchange.stop();
    await within(timeoutMs, this.#allAnswered());
    for (const exchange of this.#exchanges) exchange.cut();
    for (const socket of this.#http1) socket.end();
    await within(GOODBYE_MS, closed);
    for (const session of this.#sessions) session.destroy();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  /** Requests that were on their way when the draining began are waited for as well. */
  async #allAnswered(): Promise<void> {
    while (this.#exchanges.size > 0) await Promise.all([...this.#exchanges].map((exchange) => exchange.closed));
  }

  #accept(socket: Socket): void {
    keepUntilClose(this.#sockets, socket);
    const address = formatAddress(socket);
    const memory = this.#options.memory.connect(() => socket.destroy());
    this.#memories.set(address, memory);
    socket.once("close", () => {
      memory.end();
      // The next connection may have come from the same port already.
      if (this.#memories.get(address) === memory) this.#memories.delete(address);
    });
  }

  #openSocket(socket: TLSSocket): void {
    socket.on("error", () => {}); // an error ends the socket, and `close` tells
    if (socket.alpnProtocol === "h2") return;
    keepUntilClose(this.#http1, socket);
    neverFull(socket);
    this.#identify(socket, socket);
    this.#pipelines.set(socket, new Pipeline(socket));
  }

  #openSession(session: ServerHttp2Session): void {
    keepUntilClose(this.#sessions, session);
    this.#identify(session, session.socket as TLSSocket);
    session.setTimeout(this.#options.idleTimeoutMs, () => {
      if (this.#streamsOf(session) === 0) session.close();
    });
    if (this.#isStopping) session.close();
  }

  /** A connection whose peer has gone already has no address, and is not served. */
  #identify(connection: object, socket: TLSSocket): void {
    const address = formatAddress(socket);
    const memory = this.#memories.get(address);
    if (memory === undefined) return;
    const peer = readPeerCertificate(socket, this.#options.authorities());
    if (certificateAt(peer, this.#options.now()) !== undefined) memory.authenticate();
    this.#connections.set(connection, { address, peer, memory });
  }

  /** Every stream counts, also one that never becomes a request. */
  #countStream(stream: ServerHttp2Stream, bytes: number): void {
    const memory = stream.session && this.#connections.get(stream.session)?.memory;
    memory?.hold(bytes);
    stream.once("close", () => memory?.release(bytes));
  }

  #receive(request: AnyRequest, response: AnyResponse, handler: RequestHandler): void {
    request.on("error", () => {}); // who reads the body is told
    if ("stream" in request) this.#receiveHttp2(request, handler);
    else this.#receiveHttp1(request, response as ServerResponse, handler);
  }

  #receiveHttp2(request: Http2ServerRequest, handler: RequestHandler): void {
    const { session } = request.stream;
    if (session === undefined) return; // ended meanwhile
    const connection = this.#connections.get(session);
    if (connection === undefined || connection.memory.isOver) return;
    this.#streamCounts.set(session, this.#streamsOf(session) + 1);
    const answer = this.#isLeaving ? answerAfter(this.#farewell(session).said, handler) : handler;
    const exchange = this.#serve(http2Wire(request, request.stream), connection, answer);
    void exchange.closed.then(() => this.#streamCounts.set(session, this.#streamsOf(session) - 1));
  }

  #farewell(session: Http2Session): Farewell {
    const known = this.#farewells.get(session);
    known?.receive();
    const farewell = known ?? beginFarewell(session, () => this.#streamsOf(session));
    this.#farewells.set(session, farewell);
    return farewell;
  }

  #receiveHttp1(request: IncomingMessage, response: ServerResponse, handler: RequestHandler): void {
    const { socket } = request;
    const connection = this.#connections.get(socket);
    if (connection === undefined || connection.memory.isOver) return; // ended meanwhile
    const bytes = requestBytes(request.rawHeaders, request.url);
    connection.memory.hold(bytes);
    this.#pipelines.get(socket)?.add(bytes, async () => {
      // The previous response closed the connection.
      if (socket.destroyed || response.socket === null) return;
      const wire = http1Wire(request, response);
      if (this.#isLeaving || this.#untrusted.has(socket)) wire.makeLast();
      await this.#serve(wire, connection, handler).closed;
      connection.memory.release(bytes);
    });
  }

  #serve(wire: Wire, { peer, address, memory }: Connection, handler: RequestHandler): Exchange {
    const certificate = certificateAt(peer, this.#options.now());
    const exchange = new Exchange(wire, { certificate, address, memory }, { ...this.#options, handler });
    this.#exchanges.add(exchange);
    void exchange.closed.then(() => this.#exchanges.delete(exchange));
    if (this.#isStopping) exchange.stop();
    void exchange.run();
    return exchange;
  }

  #streamsOf(session: object): number {
    return this.#streamCounts.get(session) ?? 0;
  }
}

/** Handles the request immediately, but delays its response until `moment`. */
function answerAfter(moment: Promise<void>, handler: RequestHandler): RequestHandler {
  return async (request) => {
    const [answer] = await Promise.all([handler(request), moment]);
    return answer;
  };
}

/** Rejects unsupported `Expect` headers. @see RFC 9110, section 10.1.1 */
const expectationFailed: RequestHandler = async () => ({ status: 417, headers: {} });

/**
 * Node 20 stops its HTTP/1.1 parser when a request comes while an answer is not sent yet, and loses the body of that request
 * (`HPE_PAUSED`). It does so only when the socket counts as full; exchanges limit what is unsent themselves.
 */
function neverFull(socket: TLSSocket): void {
  const state: unknown = Reflect.get(socket, "_writableState");
  if (typeof state === "object" && state !== null) Reflect.set(state, "highWaterMark", Number.MAX_SAFE_INTEGER);
}

function formatAddress({ remoteAddress = "", remotePort }: Socket): string {
  if (remotePort === undefined) return "";
  const host = remoteAddress.replace(/^::ffff:(?=.*\.)/, ""); // IPv4 on a dual-stack socket
  return `${host.includes(":") ? `[${host}]` : host}:${remotePort}`;
}

function keepUntilClose<T extends { once(event: "close", listener: () => void): unknown }>(set: Set<T>, item: T): void {
  set.add(item);
  item.once("close", () => set.delete(item));
}

async function within(timeoutMs: number, work: Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<void>((resolve) => {
    timer = setTimeout(resolve, timeoutMs);
  });
  await Promise.race([work, timeout]);
  clearTimeout(timer);
}
