import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type ClientHttp2Session, connect as connectHttp2 } from "node:http2";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { type Cluster, startCluster } from "../../cluster.ts";
import { tokenAuthenticator } from "../../generic/auth/authentication.ts";
import { systemHost } from "../../generic/host.ts";
import type { RequestHandler } from "../../generic/request/request.ts";
import { createMemoryStorage } from "../../generic/storage/memory-storage.ts";
import { type Certificates, openCertificates } from "../pki/certificates.ts";
import { type Listener, type ListenOptions, listen } from "./listener.ts";

let folder: string;
let certificates: Certificates;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-hostile-clients-"));
  certificates = await openCertificates(folder, { now: () => new Date() });
});
afterAll(() => rm(folder, { recursive: true }));

const toClose: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

async function start(handler: RequestHandler, options: Partial<ListenOptions> = {}): Promise<Listener> {
  const { ca: clientCa, certificate, key } = certificates;
  const listener = await listen(handler, { port: 0, certificate, key, clientCa, drainTimeoutMs: 100, ...options });
  toClose.push(() => listener.close());
  return listener;
}

function startServer(): Cluster {
  const cluster = startCluster({
    storage: createMemoryStorage(),
    host: systemHost(() => {}),
    definitions: [],
    authenticate: tokenAuthenticator(new Map([["secret", { name: "jane", groups: [] }]])),
    authorize: async () => true,
    version: {},
  });
  toClose.push(() => cluster[Symbol.asyncDispose]());
  return cluster;
}

/** A connection that reads nothing. */
async function silentClient({ port }: Listener): Promise<TLSSocket> {
  const socket = connectTls({ port, host: "127.0.0.1", ca: certificates.ca, ALPNProtocols: ["http/1.1"] });
  toClose.push(() => socket.destroy());
  socket.on("error", () => {});
  await new Promise<void>((resolve) => socket.once("secureConnect", resolve));
  return socket;
}

function http2Client({ url }: Listener, settings = {}): ClientHttp2Session {
  const session = connectHttp2(url, { ca: certificates.ca, settings, maxSendHeaderBlockLength: 1024 * 1024 });
  toClose.push(() => session.destroy());
  session.on("error", () => {});
  return session;
}

/** Rejects when the connection ends first. */
function get(session: ClientHttp2Session, path: string, headers = {}): Promise<number> {
  return new Promise((resolve, reject) => {
    const stream = session.request({ ":path": path, ...headers });
    stream.once("response", ({ ":status": status = 0 }) => resolve(status));
    stream.on("error", reject);
    stream.once("close", () => reject(new Error("closed")));
    stream.resume();
  });
}

const closeOf = (connection: TLSSocket | ClientHttp2Session): Promise<void> =>
  new Promise((resolve) => connection.once("close", () => resolve()));

/** How many requests the server takes from `socket`, of `count`, before it takes no more. */
async function takenOf(socket: TLSSocket, request: string, count: number): Promise<number> {
  let taken = 0;
  const send = (): void => {
    if (taken === count) return;
    socket.write(request, () => {
      taken++;
      send();
    });
  };
  send();
  let before = -1;
  for (let still = 0; still < 200; still++) {
    if (taken !== before) still = 0;
    before = taken;
    await nextTurn();
  }
  return taken;
}

test("requests sent at once are not read without end while the first of them is answered", async () => {
  const listener = await start(() => new Promise(() => {}), { maxAnonymousBytes: 2 ** 40 });
  const request = `GET / HTTP/1.1\r\nHost: x\r\nX-Long: ${"x".repeat(100_000)}\r\n\r\n`;
  // The network holds some of them.
  expect(await takenOf(await silentClient(listener), request, 300)).toBeLessThan(200);
});

test("requests that waited are all served, in their order, and with their bodies", async () => {
  const bodies: string[] = [];
  const listener = await start(async ({ body }) => {
    let text = "";
    for await (const part of body) text += Buffer.from(part).toString();
    bodies.push(text);
    return { status: 200, headers: {}, body: "x".repeat(10_000) };
  });
  const socket = await silentClient(listener);
  const count = 100;
  const sent = Array.from({ length: count }, (_, index) => `${index}:${"x".repeat(20_000)}`);
  for (const text of sent) socket.write(`POST / HTTP/1.1\r\nHost: x\r\nContent-Length: ${text.length}\r\n\r\n${text}`);
  let received = 0;
  for await (const chunk of socket) {
    received += String(chunk).split("HTTP/1.1 200 OK").length - 1;
    if (bodies.length === count && received >= count - 1) break;
  }
  expect(bodies).toEqual(sent);
});

test("a body that comes while an earlier answer is not sent yet arrives whole", async () => {
  const received: number[] = [];
  const listener = await start(async ({ method, body }) => {
    let length = 0;
    for await (const part of body) length += part.byteLength;
    received.push(length);
    return { status: 200, headers: {}, body: method === "GET" ? "x".repeat(20_000_000) : "last" };
  });
  const socket = await silentClient(listener);
  const answer = new Promise<string>((resolve) => {
    socket.once("readable", () => resolve(String(socket.read())));
  });
  socket.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
  expect(await answer).toMatch(/^HTTP\/1.1 200/);
  // More than one TLS record: the parser is called again after it has seen the head.
  socket.write(`POST / HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 60000\r\n\r\n${"x".repeat(60_000)}`);
  let end = "";
  for await (const chunk of socket) end = String(chunk).slice(-4);
  expect([end, received]).toEqual(["last", [0, 60_000]]);
});

const limit = 4 * 1024 * 1024;
const longHeader = { "x-long": "x".repeat(60_000) };

test("unread events of a stream count against the limit", async () => {
  async function* events() {
    yield new Uint8Array(limit / 4);
  }
  const errors: unknown[] = [];
  const listener = await start(async () => ({ status: 200, headers: {}, body: events() }), {
    maxAnonymousBytes: limit,
    onError: (error) => errors.push(error),
  });
  const session = http2Client(listener, { initialWindowSize: 0 });
  for (let count = 0; count < 5; count++) get(session, "/").catch(() => {});
  await expect.poll(() => String(errors[0])).toContain("anonymous clients held more than");
});

test("requests that are answered before their body arrives leave nothing on the connection", async () => {
  const listener = await start(async () => ({ status: 403, headers: {} }));
  const listeners: number[] = [];
  const count = (message: unknown): void => {
    const { socket } = message as { socket: TLSSocket };
    if (socket.localPort === listener.port) listeners.push(socket.listenerCount("close"));
  };
  subscribe("http.server.request.start", count);
  toClose.push(() => unsubscribe("http.server.request.start", count));
  const socket = await silentClient(listener);
  for (let request = 0; request < 20; request++) {
    socket.write("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n");
    await once(socket, "data");
    socket.write("x");
  }
  expect(listeners).toHaveLength(20);
  expect(Math.max(...listeners) - Math.min(...listeners)).toBeLessThan(5);
});

/** Each attacks until its connection is closed. */
const attacks: Readonly<Record<string, (listener: Listener) => Promise<void>>> = {
  "HTTP/2 streams whose answers find no window": async (listener) => {
    const session = http2Client(listener, { initialWindowSize: 0 });
    const closed = closeOf(session);
    for (let count = 0; count < 100; count++) get(session, "/", longHeader).catch(() => {});
    await closed;
  },
  "HTTP/2 streams that are no requests": async (listener) => {
    const session = http2Client(listener);
    const closed = closeOf(session);
    for (let count = 0; count < 100; count++) {
      const headers = { ":method": "CONNECT", ":authority": "x", ...longHeader };
      session.request(headers, { endStream: false }).on("error", () => {});
    }
    await closed;
  },
  "HTTP/1.1 requests that wait on several connections": async (listener) => {
    const request = `GET /never HTTP/1.1\r\nHost: x\r\nX-Long: ${longHeader["x-long"]}\r\n\r\n`;
    const sockets = await Promise.all(Array.from({ length: 8 }, () => silentClient(listener)));
    for (const socket of sockets) socket.write(request.repeat(30));
    await Promise.race(sockets.map(closeOf));
  },
  "HTTP/1.1 connections that say nothing": async (listener) => {
    const closings = Array.from({ length: 70 }, async () => closeOf((await silentClient(listener)).resume()));
    await Promise.race(closings);
  },
};

test.for(Object.keys(attacks))("%s cost nobody else anything", async (name) => {
  const { server } = startServer();
  const errors: unknown[] = [];
  const listener = await start(
    (request) => (request.url === "/never" ? new Promise(() => {}) : server.handle(request)),
    { maxAnonymousBytes: limit, onError: (error) => errors.push(error) },
  );
  const user = http2Client(listener);
  const authorization = "Bearer secret";
  expect(await get(user, "/api/v1/namespaces", { authorization })).toBe(200);
  let isOver = false;
  const attack = attacks[name]?.(listener).then(() => {
    isOver = true;
  });
  const statuses = new Set<number>();
  while (!isOver) {
    statuses.add(await get(user, "/api/v1/namespaces", { authorization }));
    const probe = http2Client(listener);
    statuses.add(await get(probe, "/version"));
    probe.close();
  }
  await attack;
  expect([...statuses]).toEqual([200]);
  expect(String(errors[0])).toMatch(/^Error: anonymous clients held more than 4194304 bytes/);
  await vi.waitFor(() => expect(server.openRequests()).toEqual({ readOnly: 0, mutating: 0, longRunning: 0 }));
});
