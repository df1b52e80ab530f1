import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { isIPv4, type Socket } from "node:net";
import { unescape as unescapeUrl } from "node:querystring";

/**
 * The handshakes that turn a connection to a proxy into one to a server. undici has its own, but its SOCKS agent prints a
 * warning on every run, and its HTTP agent drops a user without a password.
 */

/** The proxy was reached, and did not connect us. The message says why. */
export class ProxyRefusal extends Error {}

export interface Destination {
  /** Without brackets. */
  readonly hostname: string;
  readonly port: number;
}

/** Resolves once `socket`, which is connected to `proxy`, leads to the destination. */
export function openTunnel(socket: Socket, proxy: URL, destination: Destination): Promise<void> {
  const user = proxy.username === "" && proxy.password === "" ? undefined : [proxy.username, proxy.password];
  const handshake = proxy.protocol.startsWith("socks") ? socks5 : httpConnect;
  return handshake(
    socket,
    destination,
    user?.map((text) => unescapeUrl(text)),
  );
}

async function httpConnect(socket: Socket, { hostname, port }: Destination, user?: readonly string[]): Promise<void> {
  const host = `${hostname.includes(":") ? `[${hostname}]` : hostname}:${port}`;
  const authorization = user && { "proxy-authorization": `Basic ${Buffer.from(user.join(":")).toString("base64")}` };
  const headers = { host, connection: "keep-alive", ...authorization };
  const asked = request({ method: "CONNECT", path: host, headers, createConnection: () => socket }).end();
  const [{ statusCode }] = (await once(asked, "connect")) as [IncomingMessage];
  if (statusCode !== 200) throw new ProxyRefusal(`HTTP ${statusCode}`);
}

const socksReplies = [
  "",
  "general failure",
  "not allowed",
  "network unreachable",
  "host unreachable",
  "the server refused the connection",
  "timed out",
];

/** The proxy resolves the host name, as it does for kubectl under both `socks5` and `socks5h`. @see RFC 1928, RFC 1929 */
async function socks5(socket: Socket, { hostname, port }: Destination, user?: readonly string[]): Promise<void> {
  const [anonymous, withPassword] = [0, 2];
  socket.write(Buffer.from(user === undefined ? [5, 1, anonymous] : [5, 2, anonymous, withPassword]));
  const [version, method] = await take(socket, 2);
  if (version !== 5) throw new ProxyRefusal("it does not speak SOCKS5");
  if (method === withPassword && user !== undefined) {
    socket.write(Buffer.from([1, ...user.flatMap(withLength)]));
    if ((await take(socket, 2))[1] !== 0) throw new ProxyRefusal("wrong user or password");
  } else if (method !== anonymous) {
    throw new ProxyRefusal("it requires authentication");
  }
  const address = isIPv4(hostname) ? [1, ...hostname.split(".").map(Number)] : [3, ...withLength(hostname)];
  socket.write(Buffer.from([5, 1, 0, ...address, port >> 8, port & 255]));
  const [, reply = 1, , addressType, first = 0] = await take(socket, 5);
  if (reply !== 0) throw new ProxyRefusal(socksReplies[reply] ?? `SOCKS5 reply ${reply}`);
  const addressLeft = addressType === 1 ? 3 : addressType === 4 ? 15 : first;
  await take(socket, addressLeft + 2);
}

function withLength(text: string): number[] {
  const bytes = Buffer.from(text);
  if (bytes.length > 255) throw new ProxyRefusal("a name or password is longer than SOCKS5 allows");
  return [bytes.length, ...bytes];
}

/** Reads exactly `count` bytes and leaves the rest in the socket. */
function take(socket: Socket, count: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const read = (): void => {
      const bytes: Buffer | null = socket.read(count);
      if (bytes === null && !socket.destroyed) return;
      socket.off("readable", read).off("close", read);
      if (bytes?.length === count) resolve(bytes);
      else reject(socket.errored ?? new ProxyRefusal("it closed the connection"));
    };
    socket.on("readable", read).on("close", read);
    read();
  });
}
