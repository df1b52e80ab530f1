import { once } from "node:events";
import { Agent, request } from "node:https";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** Spreads connections over the servers that say they are ready, as a Service does. */
export interface Balancer extends Disposable {
  readonly port: number;
  /** Where new connections go, once the server is ready. */
  readonly ports: Set<number>;
  /** Checks now which servers are ready. */
  probe(): Promise<void>;
}

const lookEveryMs = 250;

export async function startBalancer(): Promise<Balancer> {
  const ports = new Set<number>();
  let ready: readonly number[] = [];
  let count = 0;
  const sockets = new Set<Socket>();
  const track = (socket: Socket): Socket => {
    sockets.add(socket);
    return socket.on("close", () => sockets.delete(socket)).on("error", () => {});
  };
  /** A server that has died since the last probe refuses the connection, and the next one gets it. */
  const forward = (client: Socket): void => {
    const port = ready[count++ % Math.max(ready.length, 1)];
    if (port === undefined) {
      client.destroy();
      return;
    }
    const behind = track(connect({ port, host: "127.0.0.1", noDelay: true }));
    const tryNext = (): void => {
      ready = ready.filter((other) => other !== port);
      forward(client);
    };
    behind.once("error", tryNext).once("connect", () => {
      behind.off("error", tryNext).on("error", () => client.end());
      client.on("close", () => behind.destroy());
      client.pipe(behind).pipe(client);
    });
  };
  const server = createServer({ noDelay: true }, (client) => forward(track(client)));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
  const probe = async (): Promise<void> => {
    const all = [...ports];
    const answers = await Promise.all(all.map((port) => isReady(port, agent)));
    // A slow probe must not drop a server that was added after it began.
    ready = [...ports].filter((port) => answers[all.indexOf(port)] ?? ready.includes(port));
  };
  const looking = setInterval(probe, lookEveryMs);
  return {
    port: (server.address() as AddressInfo).port,
    ports,
    probe,
    [Symbol.dispose]() {
      clearInterval(looking);
      agent.destroy();
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function isReady(port: number, agent: Agent): Promise<boolean> {
  return new Promise((resolve) => {
    const options = { host: "127.0.0.1", port, path: "/readyz", agent };
    request(options, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    })
      .on("error", () => resolve(false))
      .end();
  });
}
