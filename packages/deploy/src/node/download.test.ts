import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { type DownloadOptions, download, mayFollow } from "./download.ts";

async function listen(answer: RequestListener): Promise<{ readonly server: Server; readonly host: string }> {
  const server = createServer(answer).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return { server, host: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function get(address: string, more: Partial<DownloadOptions> = {}): Promise<string> {
  const options = { source: "url", env: {}, signal: new AbortController().signal, ...more };
  return Buffer.from(await download(new URL(address), options)).toString();
}

/** A proxy that refuses every tunnel, and notes where each was to lead. */
async function refusingProxy(): Promise<{ readonly env: DownloadOptions["env"]; readonly asked: unknown[] }> {
  const { server, host } = await listen(() => {});
  const asked: unknown[] = [];
  server.on("connect", ({ url }, socket) => {
    asked.push(url);
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  return { env: { HTTPS_PROXY: host, HTTP_PROXY: host }, asked };
}

test("a password goes to its own server, and not to one that a redirect names", async () => {
  const echo: RequestListener = ({ headers }, response) => void response.end(headers.authorization ?? "none");
  const other = await listen(echo);
  const { host } = await listen((request, response) =>
    request.url === "/away"
      ? response.writeHead(302, { location: `http://${other.host}/` }).end()
      : echo(request, response),
  );
  expect(await get(`http://me:a%40b@${host}/`)).toBe(`Basic ${btoa("me:a@b")}`);
  expect(await get(`http://me:a%40b@${host}/away`)).toBe("none");
});

const encoded =
  (bytes: Uint8Array): RequestListener =>
  (_, response) =>
    void response.writeHead(200, { "content-encoding": "gzip" }).end(bytes);

test("a file that is stored with gzip arrives as its text", async () => {
  expect(await get(`http://${(await listen(encoded(gzipSync("kind: é")))).host}/`)).toBe("kind: é");
});

test("a body without a length ends with its connection", async () => {
  const { host } = await listen(({ socket }) => socket.end("HTTP/1.0 200 OK\r\n\r\ntext"));
  expect(await get(`http://${host}/`)).toBe("text");
});

test("a server that fails is asked three times", async () => {
  const statuses = [502, 503, 200, 500, 500, 504, 200];
  const { host } = await listen((_, response) => response.writeHead(statuses.shift() ?? 404).end("text"));
  expect(await get(`http://${host}/`, { retryMs: 0 })).toBe("text");
  await expect(get(`http://${host}/`, { retryMs: 0 })).rejects.toThrow("status 504. Try again later.");
});

test.for<[string, RequestListener]>([
  ["a connection that is lost before the answer", ({ socket }) => socket.resetAndDestroy()],
  ["a connection that is lost within the body", (_, response) => response.write("part", () => response.destroy())],
  [
    "a reset of a body that has no length",
    // The client reads the first part in the turn between.
    ({ socket }) =>
      socket.write("HTTP/1.0 200 OK\r\n\r\npart", () => setImmediate(setImmediate, () => socket.resetAndDestroy())),
  ],
  [
    "a last chunk that is missing",
    ({ socket }, response) => response.writeHead(200, { connection: "close" }).write("part", () => socket.end()),
  ],
  ["a 429", (_, response) => response.writeHead(429).end()],
])("%s is followed by another attempt", async ([, fail]) => {
  let count = 0;
  const { host } = await listen((request, response) => (++count < 3 ? fail(request, response) : response.end("text")));
  expect(await get(`http://${host}/`, { retryMs: 0 })).toBe("text");
});

test.for(["600", new Date(Date.now() + 600_000).toUTCString()])(
  "a server that asks for a pause beyond the time limit is not asked again",
  async (pause) => {
    let count = 0;
    const { host } = await listen((_, response) => response.writeHead(429, { "retry-after": pause }).end(`${++count}`));
    await expect(get(`http://${host}/`, { retryMs: 0 })).rejects.toThrow("status 429");
    expect(count).toBe(1);
  },
);

test.for<[string, RequestListener, Partial<DownloadOptions>]>([
  ["status 404", (_, response) => response.writeHead(404).end(), {}],
  ["redirects too often", (_, response) => response.writeHead(302, { location: "/" }).end(), {}],
  ["limit of 1 MiB", (_, response) => response.end(Buffer.alloc(2 ** 20 + 1)), { maxMiB: 1 }],
  ["limit of 2 MiB", encoded(gzipSync(Buffer.alloc(2 ** 21 + 1))), { maxMiB: 2 }],
  ["gzip encoding is damaged", encoded(gzipSync("kind: a").subarray(0, -4)), {}],
  ["within 0.2 seconds", (_, response) => response.write("a"), { timeoutMs: 200 }],
  ["connection was lost", (_, response) => response.write("a", () => response.destroy()), { retryMs: 0 }],
  ["limits requests (status 429)", (_, response) => response.writeHead(429).end(), { retryMs: 0 }],
])("it fails with: %s", async ([message, answer, options]) => {
  await expect(get(`http://${(await listen(answer)).host}/`, options)).rejects.toThrow(message);
});

test("HTTPS goes through the proxy, and plain HTTP to another machine goes nowhere", async () => {
  const { env, asked } = await refusingProxy();
  await expect(get("http://files.example/a", { env })).rejects.toThrow("Use https://");
  await expect(get("https://files.example/a", { env })).rejects.toThrow("Check HTTPS_PROXY. (HTTP 403)");
  expect(asked).toEqual(["files.example:443"]);
});

test.for([
  ["https://a.example", "https://b.example", true],
  ["https://a.example", "http://a.example", false],
  ["https://a.example", "https://localhost", false],
  ["http://localhost", "http://127.0.0.1", true],
  ["http://localhost", "ftp://localhost", false],
] as const)("whether %s may redirect to %s", ([from, to, expected]) => {
  expect(mayFollow(new URL(from), new URL(to))).toBe(expected);
});
