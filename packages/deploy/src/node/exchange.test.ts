import { getEventListeners, once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer, text } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { exchange } from "./exchange.ts";
import { Pool } from "./undici-parts.ts";

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  const pool = new Pool(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, { connections: 1 });
  onTestFinished(() => pool.destroy().then(() => server.close().closeAllConnections()));
  return (signal?: AbortSignal, path = "/") => exchange(pool, { method: "GET", path }, signal);
}

test.each([
  [0, "keep-alive"],
  [65_536, "keep-alive"],
  [65_536, "close"],
  [3_000_000, "keep-alive"],
  [3_000_000, "close"],
])("a slow reader gets all %i bytes with %s, and so does the next request", async (size, connection) => {
  const sent = Buffer.alloc(size, "0123456");
  const send = await serve((_, response) => response.setHeader("connection", connection).end(sent));
  const chunks: Uint8Array[] = [];
  for await (const chunk of (await send()).body) chunks.push(await setImmediate(chunk));
  expect([Buffer.concat(chunks).equals(sent), (await buffer((await send()).body)).equals(sent)]).toEqual([true, true]);
});

test.each([
  ["a length", "content-length: 65536"],
  ["a length and a notice", "content-length: 65536\r\nconnection: close"],
  ["no length", "connection: close"],
])("an answer with %s is whole if the server closes before it is read", async (_, headers) => {
  let closed: Promise<unknown> | undefined;
  const send = await serve(({ socket }) => {
    closed = once(socket.end(`HTTP/1.1 200 OK\r\n${headers}\r\n\r\n${"a".repeat(65_536)}`), "close");
  });
  const { body } = await send();
  await closed;
  expect(await text(body)).toHaveLength(65_536);
});

test("repeated headers are joined, but only the first location counts", async () => {
  const send = await serve((_, response) =>
    response.setHeader("location", ["/a", "/b"]).setHeader("warning", ["a", "b"]).end(),
  );
  expect((await send()).headers).toMatchObject({ location: "/a", warning: "a, b" });
});

test("a request that is aborted while it waits for a connection is never sent", async () => {
  const paths: unknown[] = [];
  const send = await serve(({ url }, response) => void (paths.push(url) && response.end()));
  const controller = new AbortController();
  const aborted = send(controller.signal, "/aborted");
  controller.abort("stopped");
  await expect(aborted).rejects.toBe("stopped");
  await send();
  expect(paths).toEqual(["/"]);
});

test("requests share one listener on their signal, and leave none", async () => {
  const send = await serve((_, response) => response.end("a"));
  const { signal } = new AbortController();
  const answers = Array.from({ length: 12 }, async () => text((await send(signal)).body));
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  await Promise.all(answers);
  expect(getEventListeners(signal, "abort")).toEqual([]);
});
