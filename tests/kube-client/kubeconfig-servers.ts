import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import http, { type IncomingMessage, type RequestListener } from "node:http";
import https from "node:https";
import net, { type AddressInfo, type Server, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { createAuthority } from "../../testbed/src/certificates.ts";

/** What a server saw of a request. It is the body of its response. */
export interface Seen {
  readonly authorization: string;
  /** `""` without a proxy; otherwise its type, the user it was given, and the host it was asked for. */
  readonly proxy: string;
  readonly gzip: boolean;
}

export const idToken = (exp: number): string => `e30.${Buffer.from(JSON.stringify({ exp })).toString("base64url")}.x`;
export const freshToken = idToken(4_000_000_000);

/** Proxies from the environment are skipped for `localhost` and 127.0.0.1, but not for this name of loopback. */
export const proxiedHost = "api.localhost";

/** Starts API servers, proxies and an OIDC issuer on loopback. The proxies connect to these servers only. */
export async function startServers() {
  const authority = createAuthority("root-ca");
  const names = { usage: "server", commonName: "api", ipAddresses: ["127.0.0.1"], dnsNames: [proxiedHost] } as const;
  const { certificate: cert, key } = authority.issue(names);
  const open = new Set<Server | Socket>();
  const listen = async (server: Server): Promise<number> => {
    open.add(server.on("connection", (socket) => open.add(socket.on("error", () => {}))));
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  };

  const proxied = new Map<number | undefined, string>();
  const api: RequestListener = (request, response) => {
    const { url = "", headers, socket } = request;
    if (url.includes(".well-known"))
      return void response.end(JSON.stringify({ token_endpoint: `https://${headers.host}/token` }));
    if (url === "/token")
      return void grant(request).then(([status, body]) => response.writeHead(status, json).end(JSON.stringify(body)));
    const gzip = headers["accept-encoding"] === "gzip";
    const seen: Seen = {
      authorization: headers.authorization ?? "",
      proxy: proxied.get(socket.remotePort) ?? "",
      gzip,
    };
    response.writeHead(200, { ...json, ...(gzip && { "content-encoding": "gzip" }) });
    response.end(gzip ? gzipSync(JSON.stringify(seen)) : JSON.stringify(seen));
  };
  const secure = await listen(https.createServer({ cert, key }, api));
  const plain = await listen(http.createServer(api));

  function tunnel(client: Socket, port: number, description: string, success: string | Uint8Array): void {
    if (port !== secure && port !== plain) return void client.destroy();
    const server = net.connect(port, "127.0.0.1", () => {
      proxied.set(server.localPort, description);
      client.write(success);
      client.pipe(server).pipe(client);
    });
    open.add(server.on("error", () => {}));
  }
  const connectProxy = (type: string) => (request: IncomingMessage, client: Socket) => {
    const [host, port] = (request.url ?? "").split(":");
    const user = atob(request.headers["proxy-authorization"]?.slice("Basic ".length) ?? "");
    if (user.endsWith(":wrong")) client.end("HTTP/1.1 407 No\r\n\r\n");
    else tunnel(client, Number(port), `${type} ${user}@${host}`, "HTTP/1.1 200 OK\r\n\r\n");
  };
  async function socksProxy(client: Socket): Promise<void> {
    const answer = async (...bytes: number[]): Promise<Buffer> => {
      client.write(Uint8Array.from(bytes));
      return (await once(client, "data"))[0];
    };
    let user = "";
    if ((await answer()).subarray(2).includes(2)) {
      const login = await answer(5, 2);
      const end = 2 + login.readUint8(1);
      user = `${login.subarray(2, end)}:${login.subarray(end + 1)}`;
    }
    if (user.endsWith(":wrong")) return void client.end(Uint8Array.of(1, 1));
    const asked = await answer(user === "" ? 5 : 1, 0);
    const host = asked[3] === 1 ? asked.subarray(4, 8).join(".") : asked.subarray(5, -2);
    const success = Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0);
    tunnel(client, asked.readUint16BE(asked.length - 2), `socks ${user}@${host}`, success);
  }

  const intermediate = createAuthority("middle-ca");
  const below = intermediate.issue(names);
  const redirect: RequestListener = ({ url }, response) =>
    void response.writeHead(307, { location: `https://127.0.0.1:${secure}${url}` }).end();
  return {
    ca: authority.certificate,
    leaf: cert,
    intermediate: withOtherIssuer(intermediate.certificate),
    secure,
    plain,
    belowIntermediate: await listen(https.createServer({ cert: below.certificate, key: below.key }, api)),
    redirecting: await listen(https.createServer({ cert, key }, redirect)),
    httpProxy: await listen(http.createServer().on("connect", connectProxy("http"))),
    httpsProxy: await listen(https.createServer({ cert, key }).on("connect", connectProxy("https"))),
    socksProxy: await listen(net.createServer((client) => void socksProxy(client).catch(() => client.destroy()))),
    close(): void {
      for (const each of open) each instanceof net.Socket ? each.destroy() : each.close();
    },
  };
}

const json = { "content-type": "application/json" };

/** The client `shop` has a secret, and `public` must name itself in the form. */
async function grant(request: IncomingMessage): Promise<[status: number, body: object]> {
  const form = new URLSearchParams(await text(request));
  const isKnown =
    request.headers.authorization === `Basic ${btoa("shop:secret")}` || form.get("client_id") === "public";
  if (!isKnown || form.get("refresh_token") !== "first") return [400, { error: "invalid_grant" }];
  return [200, { access_token: "a", id_token: freshToken, refresh_token: "second" }];
}

/** Turns a root into an intermediate. Nobody checks the signature of a certificate that is itself trusted. */
function withOtherIssuer(pem: string): string {
  const bytes = Buffer.from(new X509Certificate(pem).raw);
  bytes.write("higher-ca", bytes.indexOf("middle-ca"));
  return new X509Certificate(bytes).toString();
}
