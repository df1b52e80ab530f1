import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { type HttpMethod, selectConnection } from "@slipway/deploy/client";
import { createTransport, readKubeconfig, readKubeconfigFile } from "@slipway/deploy/node";

interface ProxiedRequest {
  readonly method: string;
  readonly path: string;
  /** Whether it changes something when it gets through. */
  readonly isWrite: boolean;
}

/**
 * What goes wrong with a request.
 * - `reset`: the connection is cut, and the server never hears of it;
 * - `lost answer`: the server does what it says, and nobody hears of it;
 * - `cut`: the answer ends in its middle;
 * - `slow`: the answer arrives in small pieces;
 * - `hang`: the request is neither forwarded nor answered;
 * - a number: the status that comes instead of an answer.
 */
export type Fault = "reset" | "lost answer" | "cut" | "slow" | "hang" | 410 | 429 | 500 | 503;

export interface FaultyProxy extends AsyncDisposable {
  /** Path. Its user is that of the kubeconfig behind the proxy. */
  readonly kubeconfig: string;
  /** Writes that the server has heard of: `PATCH /api/v1/…`. */
  readonly writes: string[];
  /** The open watches. `destroy` cuts one; `cork` makes it half-open. */
  readonly watches: Set<ServerResponse>;
  /** Asked about each request. @default nothing goes wrong */
  faultOf: (request: ProxiedRequest) => Fault | undefined;
  /** Told when the server has answered, before anybody else hears of it. */
  onAnswered: (request: ProxiedRequest) => void;
}

/** Stands on loopback between clients and the server of a kubeconfig. @param path where its own kubeconfig is written */
export async function startFaultyProxy(upstream: string, path: string): Promise<FaultyProxy> {
  const settings = await selectConnection(await readKubeconfig({ kubeconfig: upstream }), {
    readFile: readKubeconfigFile,
  });
  const transport = createTransport(settings, { env: {} });
  const server = createServer((request, response) => {
    forward(request, response).catch(() => request.socket.destroy());
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const config = {
    clusters: [{ name: "c", cluster: { server: `http://127.0.0.1:${port}` } }],
    contexts: [{ name: "c", context: { cluster: "c" } }],
    "current-context": "c",
  };
  await writeFile(path, JSON.stringify(config));

  async function forward(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = "GET", url = "/", headers } = request;
    const asked = { method, path: url, isWrite: method !== "GET" && !url.includes("dryRun=All") };
    const body = await text(request);
    const fault = proxy.faultOf(asked);
    if (fault === "hang") return;
    if (fault === "reset") throw new Error("reset");
    if (typeof fault === "number") {
      response.writeHead(fault, fault === 429 ? { "retry-after": "0" } : {});
      response.end("a fault of the test");
      return;
    }
    const gone = new AbortController();
    response.once("close", () => gone.abort());
    if (url.includes("watch=true") && !response.destroyed) proxy.watches.add(response);
    response.once("close", () => proxy.watches.delete(response));
    const { accept = "*/*", "content-type": type } = headers;
    const answer = await transport.send({
      method: method as HttpMethod,
      path: url,
      headers: { accept, ...(type === undefined ? {} : { "content-type": type }) },
      ...(body === "" ? {} : { body }),
      isOpenEnded: url.includes("watch=true"),
      signal: gone.signal,
    });
    if (asked.isWrite) proxy.writes.push(`${method} ${url}`);
    proxy.onAnswered(asked);
    if (fault === "lost answer") throw new Error("lost answer");
    const { "content-type": answered = "application/json", warning } = answer.headers;
    response.writeHead(answer.status, { "content-type": answered, ...(warning === undefined ? {} : { warning }) });
    for await (const chunk of answer.body) {
      if (fault === "cut") {
        response.write(chunk.subarray(0, chunk.length >> 1));
        throw new Error("cut");
      }
      const size = fault === "slow" ? Math.ceil(chunk.length / 7) : chunk.length;
      for (let at = 0; at < chunk.length; at += size) {
        response.write(chunk.subarray(at, at + size));
        if (fault === "slow") await sleep(5);
      }
    }
    response.end();
  }

  const proxy: FaultyProxy = {
    kubeconfig: path,
    writes: [],
    watches: new Set(),
    faultOf: () => undefined,
    onAnswered: () => {},
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await transport[Symbol.asyncDispose]();
    },
  };
  return proxy;
}
