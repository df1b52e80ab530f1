import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { issueAuthority, issueLeaf, type KeyPair } from "../pki/issue-certificate.ts";
import { createHttpsClient } from "./https-client.ts";

const validity = { notBefore: new Date(Date.now() - 60_000), notAfter: new Date(Date.now() + 3_600_000) };
let ca: KeyPair;
let server: Server;
let origin: string;

beforeAll(async () => {
  ca = issueAuthority("hooks", validity);
  const leaf = issueLeaf(ca, {
    subject: { commonName: "hook" },
    usage: "server",
    dnsNames: ["localhost"],
    ipAddresses: ["127.0.0.1"],
    ...validity,
  });
  server = createServer({ cert: leaf.certificate, key: leaf.key }, (request, response) => {
    const { pathname: path, searchParams } = new URL(request.url ?? "", origin);
    if (path === "/closes") request.socket.destroy();
    else if (path === "/moved") response.writeHead(302, { location: searchParams.get("to") ?? "/echo" }).end();
    else if (path === "/authorization") response.end(request.headers.authorization ?? "none");
    else if (path === "/long") response.end("x".repeat(2_000));
    else if (path === "/endless") response.write("x");
    else if (path !== "/silent") {
      const chunks: Buffer[] = [];
      request.on("data", (chunk) => chunks.push(chunk));
      request.on("end", () => {
        response.setHeader("content-type", "text/plain");
        response.end(`${request.method} ${request.headers["user-agent"]} ${Buffer.concat(chunks)}`);
      });
    }
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

interface Options {
  readonly credentials?: { readonly authorization: string };
  readonly url?: string;
  readonly ca?: string | undefined;
  readonly timeoutMs?: number;
}

async function post(path: string, options: Options = {}): Promise<string> {
  await using client = createHttpsClient();
  const { signal } = new AbortController();
  try {
    const answer = await client.post({
      url: `${origin}${path}`,
      body: "{}",
      ca: ca.certificate,
      timeoutMs: 10_000,
      maxAnswerBytes: 1_000,
      signal,
      ...options,
    });
    return `${answer.status} ${answer.type} ${answer.body}`;
  } catch (error) {
    return (error as Error).message.replaceAll(origin, "https://HOOK");
  }
}

test.for<[name: string, path: string, answer: string, options?: Options]>([
  ["an answer", "/echo", "200 text/plain POST kube-apiserver-admission {}"],
  ["a redirect, followed by a GET", "/moved", "200 text/plain GET kube-apiserver-admission "],
  ["a connection that is closed", "/closes", 'Post "https://HOOK/closes": EOF'],
  ["silence", "/silent", 'Post "https://HOOK/silent": context deadline exceeded', { timeoutMs: 50 }],
  ["an answer without end", "/endless", 'Post "https://HOOK/endless": context deadline exceeded', { timeoutMs: 50 }],
  [
    "too long an answer",
    "/long",
    'Post "https://HOOK/long": the answer is longer than 1000 bytes, and was not read to its end',
  ],
  [
    "somebody else's authority",
    "/echo",
    'Post "https://HOOK/echo": tls: failed to verify certificate: x509: certificate signed by unknown authority',
    { ca: undefined },
  ],
  [
    "nobody there",
    "",
    'Post "https://127.0.0.1:1/x": dial tcp 127.0.0.1:1: connect: connection refused',
    { url: "https://127.0.0.1:1/x" },
  ],
])("%s", async ([, path, answer, options]) => {
  expect(await post(path, options)).toBe(answer);
});

test("credentials follow a redirect within their origin only", async () => {
  const options = { credentials: { authorization: "secret" } };
  const elsewhere = origin.replace("127.0.0.1", "localhost");
  expect(await post(`/moved?to=${origin}/authorization`, options)).toBe("200  secret");
  expect(await post(`/moved?to=${elsewhere}/authorization`, options)).toBe("200  none");
});
