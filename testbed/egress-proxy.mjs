// @ts-check
/**
 * An HTTP CONNECT proxy on the Unix socket that its argument names. kube-apiserver makes every outgoing connection
 * through it, and it connects to loopback only. It never looks up a name. Refusals are written to standard error.
 *
 * A process of its own, so that a test that blocks or is busy does not hold up the cluster. Plain JavaScript, because it
 * runs from sources as well as from a build.
 */
import { createServer } from "node:http";
import { connect, isIPv4 } from "node:net";

/**
 * @param {string} host
 * @returns {string[]} the loopback addresses that `host` stands for, in the order to try them
 */
function loopbackAddresses(host) {
  if (/^localhost\.?$/i.test(host)) return ["127.0.0.1", "::1"];
  if (host === "[::1]") return ["::1"];
  return isIPv4(host) && host.startsWith("127.") ? [host] : [];
}

/**
 * @param {import("node:stream").Duplex} client
 * @param {readonly string[]} addresses
 * @param {number} port
 * @param {Buffer} head what the client has already sent for the other side
 */
function tunnel(client, [host, ...others], port, head) {
  const server = connect({ host, port, noDelay: true, allowHalfOpen: true });
  let isConnected = false;
  client.once("close", () => server.destroy());
  server.once("connect", () => {
    isConnected = true;
    client.write("HTTP/1.1 200 OK\r\n\r\n");
    server.write(head);
    client.pipe(server).pipe(client);
  });
  server.on("error", () => {
    if (isConnected) client.destroy();
    else if (others.length > 0) tunnel(client, others, port, head);
    else refuse(client, "502 connection refused");
  });
}

/**
 * @param {import("node:stream").Duplex} client
 * @param {string} status kube-apiserver quotes it in its own error
 */
function refuse(client, status) {
  client.end(`HTTP/1.1 ${status}\r\ncontent-length: 0\r\n\r\n`);
  client.resume();
}

createServer((_request, response) => response.end()) // tells that it is ready
  .on("connect", ({ url = "" }, client, head) => {
    client.on("error", () => client.destroy());
    const [, host = "", port = ""] = /^(.*):(\d+)$/.exec(url) ?? [];
    const addresses = loopbackAddresses(host);
    if (addresses.length > 0 && Number(port) < 65_536) return tunnel(client, addresses, Number(port), head);
    process.stderr.write(`refused ${url}\n`);
    refuse(client, "403 the testbed connects to loopback only");
  })
  .listen(process.argv[2]);
