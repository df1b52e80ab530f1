import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type RequestListener, type Server } from "node:http";
import { type AddressInfo, createConnection } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import type { ConnectionSettings } from "../client/kubeconfig.ts";
import type { Transport, TransportRequest, TransportResponse } from "../client/transport.ts";
import { inTurn } from "./login-turns.ts";
import { createTransport, type TransportOptions } from "./transport.ts";

const toClose: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of toClose.splice(0).reverse()) await close();
});

type Listener = (...args: Parameters<RequestListener>) => unknown;

async function listen(listener: Listener): Promise<{ readonly url: string; readonly server: Server }> {
  const server = createServer((request, response) => {
    Promise.resolve(listener(request, response)).catch((error) => response.destroy(error));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  toClose.push(() => {
    server.closeAllConnections();
    server.close();
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, server };
}

function open(
  settings: Partial<ConnectionSettings> & { readonly server: string },
  options?: TransportOptions,
): Transport & AsyncDisposable {
  const transport = createTransport({ namespace: "default", tls: { insecureSkipVerify: false }, ...settings }, options);
  toClose.push(() => transport[Symbol.asyncDispose]());
  return transport;
}

const get: TransportRequest = { method: "GET", path: "/a", headers: {} };

async function readText({ body }: TransportResponse): Promise<string> {
  let text = "";
  for await (const chunk of body) text += Buffer.from(chunk).toString();
  return text;
}

async function readBody(request: IncomingMessage): Promise<string> {
  let text = "";
  for await (const chunk of request) text += chunk;
  return text;
}

test("method, path, headers and body go out as they are, below the path of the server", async () => {
  const { url } = await listen(async (request, response) => {
    const { method, url: path, headers } = request;
    response.setHeader("Warning", ['299 - "a"', '299 - "b"']);
    response.statusCode = 418;
    response.end(JSON.stringify({ method, path, accept: headers.accept, body: await readBody(request) }));
  });
  const transport = open({ server: `${url}/k8s/c-1` });
  const response = await transport.send({
    method: "PUT",
    path: "/api/v1/x/%2e?a=b+c",
    headers: { accept: "x/y" },
    body: "ä€",
  });
  expect(response.status).toBe(418);
  expect(response.headers.warning).toBe('299 - "a", 299 - "b"');
  expect(JSON.parse(await readText(response))).toEqual({
    method: "PUT",
    path: "/k8s/c-1/api/v1/x/%2e?a=b+c",
    accept: "x/y",
    body: "ä€",
  });
});

test("connections are kept and shared", async () => {
  const ports = new Set<number | undefined>();
  const { url } = await listen((request, response) => {
    ports.add(request.socket.remotePort);
    response.end();
  });
  const transport = open({ server: url });
  for (let count = 0; count < 20; count += 1) await readText(await transport.send(get));
  expect(ports.size).toBeLessThan(3); // the next request may come before the connection is seen to be free
});

test("a redirect is followed with the method and the body, but not forever, and not to a stranger", async () => {
  const { url } = await listen(async (request, response) => {
    const [, status, location] = /^\/(\d+)\?(.*)/.exec(request.url ?? "") ?? [];
    if (status === undefined) response.end(`${request.method} ${await readBody(request)}`);
    else response.writeHead(Number(status), { location: location === "again" ? request.url : location }).end();
  });
  const put = (path: string) => open({ server: url }).send({ method: "PUT", path, headers: {}, body: "x" });
  expect(await readText(await put("/307?/there"))).toBe("PUT x");
  expect(await put("/302?/there")).toMatchObject({ status: 302, headers: { location: "/there" } });
  await expect(put("/308?again")).rejects.toThrow("the server redirects too often");
  await expect(put(`/307?${url.replace("127.0.0.1", "localhost")}`)).rejects.toThrow("no reason to trust");
});

describe("who asks:", () => {
  async function authorizations(
    settings: Partial<ConnectionSettings>,
    between: () => Promise<void> = async () => {},
  ): Promise<unknown[]> {
    const seen: unknown[] = [];
    const { url } = await listen((request, response) => {
      seen.push(request.headers.authorization);
      response.end();
    });
    const transport = open({ server: url, ...settings });
    await readText(await transport.send(get));
    await between();
    await readText(await transport.send(get));
    return seen;
  }

  test("nobody", async () => {
    expect(await authorizations({})).toEqual([undefined, undefined]);
  });

  test("a token", async () => {
    expect(await authorizations({ token: "abc" })).toEqual(["Bearer abc", "Bearer abc"]);
  });

  test("a token file is read again, and counts before the token", async () => {
    const folder = await mkdtemp(join(tmpdir(), "slipway-token-"));
    toClose.push(() => rm(folder, { recursive: true }));
    const tokenFile = join(folder, "token");
    await writeFile(tokenFile, "first\n");
    const renew = (): Promise<void> => writeFile(tokenFile, "second\n");
    expect(await authorizations({ token: "abc", tokenFile }, renew)).toEqual(["Bearer first", "Bearer second"]);
  });

  test("a token file that is not there is named", async () => {
    await expect(authorizations({ tokenFile: "/no/such/token" })).rejects.toMatchObject({
      code: "READ_FAILED",
      message: expect.stringMatching(/^\/no\/such\/token: .*ENOENT/),
    });
  });
});

describe("time:", () => {
  test("an answer that does not begin", async () => {
    const { url } = await listen(() => {});
    await expect(open({ server: url }, { answerTimeoutMs: 100 }).send(get)).rejects.toMatchObject({
      code: "READ_FAILED",
      message: `GET ${url}/a: the server did not respond in time. Check its load and try again. (UND_ERR_HEADERS_TIMEOUT)`,
    });
  });

  test("a pause in an answer is limited, unless the answer is open-ended", async () => {
    const { url } = await listen((_, response) => {
      response.write("a");
      const later = setTimeout(() => response.end("b"), 2_500);
      response.once("close", () => clearTimeout(later));
    });
    const transport = open({ server: url }, { answerTimeoutMs: 100 }); // undici counts pauses in seconds
    await expect(readText(await transport.send(get))).rejects.toMatchObject({
      code: "READ_FAILED",
      message: expect.stringContaining("timed out while reading"),
    });
    expect(await readText(await transport.send({ ...get, isOpenEnded: true }))).toBe("ab");
  });
});

describe("the end:", () => {
  /** A server that begins every answer and never ends it; it counts those whose client is still there. */
  async function endless(): Promise<{ readonly url: string; readonly server: Server; readonly open: () => number }> {
    let count = 0;
    const served = await listen((_, response) => {
      count += 1;
      response.once("close", () => {
        count -= 1;
      });
      response.write("a");
    });
    return { ...served, open: () => count };
  }

  test("leaving the body closes the connection", async () => {
    const { url, open: count } = await endless();
    const { body } = await open({ server: url }).send({ ...get, isOpenEnded: true });
    for await (const _ of body) {
      expect(count()).toBe(1);
      break;
    }
    await expect.poll(count).toBe(0);
  });

  test("an abort rejects with the signal's reason: before, while it waits, and in the body", async () => {
    const { url, open: count } = await endless();
    const transport = open({ server: url });
    const reason = new Error("enough");
    await expect(transport.send({ ...get, signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
    expect(count()).toBe(0);

    const silent = await listen(() => {});
    const waiting = new AbortController();
    const answer = open({ server: silent.url }).send({ ...get, signal: waiting.signal });
    const asked = once(silent.server, "request");
    await asked;
    waiting.abort(reason);
    await expect(answer).rejects.toBe(reason);

    const reading = new AbortController();
    const response = await transport.send({ ...get, isOpenEnded: true, signal: reading.signal });
    const text = readText(response);
    expect(count()).toBe(1);
    reading.abort(reason);
    await expect(text).rejects.toBe(reason);
    await expect.poll(count).toBe(0);
  });

  test.each([
    ["content-length: 9\r\n\r\nabc", "the connection was lost. Try again."],
    ["content-encoding: gzip\r\n\r\n", "the response is incomplete. Try again"],
    ["content-encoding: gzip\r\n\r\nplain text", "the response is not valid gzip. Check"],
  ])("an answer that ends with %j fails with a remedy", async (rest, message) => {
    const { url } = await listen(({ socket }) => socket.end(`HTTP/1.1 200 OK\r\nconnection: close\r\n${rest}`));
    await expect(open({ server: url }).send(get).then(readText)).rejects.toThrow(message);
  });

  test("a connection that is cut is told, before the answer and in it", async () => {
    const { url } = await listen((request) => request.socket.destroy());
    await expect(open({ server: url }).send(get)).rejects.toMatchObject({
      code: "READ_FAILED",
      message: expect.stringMatching(/^GET http:.*\/a: the connection was lost\. Try again\. \(.*\)$/),
    });
    const { url: other, server } = await endless();
    const response = await open({ server: other }).send({ ...get, isOpenEnded: true });
    const text = readText(response);
    server.closeAllConnections();
    await expect(text).rejects.toMatchObject({ code: "READ_FAILED", message: expect.stringContaining("was lost") });
  });

  test("disposing ends what is open, and refuses what comes", async () => {
    const { url, open: count } = await endless();
    const transport = open({ server: url });
    const text = readText(await transport.send({ ...get, isOpenEnded: true }));
    const outcome = expect(text).rejects.toMatchObject({
      code: "READ_FAILED",
      message: expect.stringContaining("closed"),
    });
    await transport[Symbol.asyncDispose]();
    await outcome;
    await expect.poll(count).toBe(0);
    await expect(transport.send(get)).rejects.toMatchObject({
      code: "READ_FAILED",
      message: expect.stringContaining("closed"),
    });
  });
});

describe("a credential plugin", () => {
  const plugin = (script: string): ConnectionSettings["exec"] => ({
    apiVersion: "client.authentication.k8s.io/v1",
    command: process.execPath,
    args: ["-e", script],
    env: { TOKEN: "token" },
    interactiveMode: "Never",
    installHint: "Ask the platform team.",
  });
  const answering = `const { apiVersion, kind } = JSON.parse(process.env.KUBERNETES_EXEC_INFO);
    console.log(JSON.stringify({ apiVersion, kind, status: { token: process.env.TOKEN + process.hrtime.bigint() } }));`;

  test("gives a token that is kept until the server refuses it", async () => {
    const seen: (string | undefined)[] = [];
    const { url } = await listen(({ headers }, response) => {
      seen.push(headers.authorization);
      response.statusCode = seen.length === 3 ? 401 : 200;
      response.end();
    });
    const transport = open({ server: url, exec: plugin(answering) });
    const statuses = [];
    for (let count = 0; count < 3; count += 1) statuses.push((await transport.send(get)).status);
    expect(statuses).toEqual([200, 200, 200]);
    const [first, second, refused, renewed] = seen;
    expect(first).toMatch(/^Bearer token\d+$/);
    expect([second, refused]).toEqual([first, first]);
    expect(renewed).not.toBe(first);
  });

  test("is shared only by connections that it cannot tell apart, and other logins take turns", {
    tags: "shell",
  }, async () => {
    const folder = await mkdtemp(join(tmpdir(), "slipway-logins-"));
    toClose.push(() => rm(folder, { recursive: true }));
    const { url } = await listen(({ headers }, response) => response.end(headers.authorization));
    // It fails while another copy runs.
    const script = `mkdir "$0" && sleep 0.05 && rmdir "$0" &&
      echo '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"'$$'"}}'`;
    const args = ["-c", script, join(folder, "lock")];
    const login = async (more: object, env: object = {}) => {
      const exec = { ...plugin(""), command: "sh", args, ...more } as ConnectionSettings["exec"];
      return readText(await open({ server: url, exec }, { env: { PATH: process.env.PATH, ...env } }).send(get));
    };
    const [first, same, ...others] = await Promise.all([
      login({}),
      login({ installHint: "Ask again." }),
      login({ command: "/bin/sh" }),
      login({ args: [...args, "--role=admin"] }),
      login({ env: { TOKEN: "other" } }),
      login({}, { AWS_PROFILE: "production" }),
      login({ cluster: { server: "https://a.example" } }),
      login({ cluster: { server: "https://b.example" } }),
    ]);
    expect([same, await login({})]).toEqual([first, first]);
    expect(new Set([first, ...others]).size).toBe(7);
  });

  test("is given up at once, while another login has its turn", async () => {
    const stop = new AbortController();
    const otherEnds = new AbortController();
    const other = inTurn(() => new Promise((resolve) => otherEnds.signal.addEventListener("abort", resolve)));
    const transport = open({ server: "http://127.0.0.1:1", exec: plugin("process.exit(5)") });
    const sent = transport.send({ ...get, signal: stop.signal });
    stop.abort(new Error("given up"));
    await expect(sent).rejects.toThrow("given up");
    otherEnds.abort();
    await other;
  });

  test("does not start for a request that was given up while it waited for its turn", async () => {
    const stop = new AbortController();
    const transport = open({ server: "http://127.0.0.1:1", exec: plugin("process.exit(4)") });
    const answer = transport.send({ ...get, signal: stop.signal });
    stop.abort(new Error("interrupted"));
    await expect(answer).rejects.toThrow("interrupted");
  });

  test.for([
    ["that fails", "process.exit(3)", /it ended with exit code 3\.\nAsk the platform team\./],
    ["that prints something else", "console.log('secret')", /it printed no ExecCredential of client/],
  ] as const)("%s is named, and what it printed is not", async ([, script, message]) => {
    const failure = open({ server: "http://127.0.0.1:1", exec: plugin(script) }).send(get);
    await expect(failure).rejects.toMatchObject({ code: "READ_FAILED", message: expect.stringMatching(message) });
    await expect(failure).rejects.not.toThrow(/secret/);
  });
});

test("a proxy is asked for a connection to the server", async () => {
  const { url } = await listen((_request, response) => response.end("through"));
  const proxy = await listen(() => {});
  const asked: (string | undefined)[] = [];
  proxy.server.on("connect", ({ url: target = "", headers }, client) => {
    asked.push(target, headers["proxy-authorization"]);
    const [host, port] = target.split(":");
    const upstream = createConnection(Number(port), host, () => {
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      client.pipe(upstream).pipe(client);
    });
  });
  const transport = open({ server: url, proxy: proxy.url.replace("//", "//me:secret@") });
  expect(await readText(await transport.send(get))).toBe("through");
  expect(asked).toEqual([new URL(url).host, `Basic ${btoa("me:secret")}`]);
});

describe("no server:", () => {
  test("nothing listens", async () => {
    const { url, server } = await listen(() => {});
    await new Promise((resolve) => server.close(resolve));
    await expect(open({ server: url }).send(get)).rejects.toMatchObject({
      code: "READ_FAILED",
      message: `GET ${url}/a: connection refused. Check that the server is running and that the address is correct. (ECONNREFUSED)`,
    });
  });

  test("no such host", async () => {
    const transport = open({ server: "http://no-such-host.invalid" });
    await expect(transport.send(get)).rejects.toMatchObject({
      code: "READ_FAILED",
      message: expect.stringMatching(/ENOTFOUND|EAI_AGAIN/),
    });
  });

  test.for([
    ["a CA", { ca: "nonsense" }, /certificate authority is no PEM/],
    [
      "a client certificate",
      { clientCertificate: "nonsense", clientKey: "nonsense" },
      /client certificate and its key/,
    ],
  ] as const)("%s that is none is refused before anything is sent", ([, tls, message]) => {
    const make = (): unknown => open({ server: "https://host", tls: { insecureSkipVerify: false, ...tls } });
    expect(make).toThrow(expect.objectContaining({ code: "USAGE", message: expect.stringMatching(message) }));
  });
});
