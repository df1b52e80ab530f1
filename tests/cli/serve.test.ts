import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer as createHttpServer, type IncomingMessage } from "node:http";
import { createServer, request } from "node:https";
import { type AddressInfo, createConnection, type ListenOptions, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Duplex, pipeline } from "node:stream";
import { text } from "node:stream/consumers";
import { type ConnectionOptions, connect } from "node:tls";
import { main } from "@slipway/cli";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { createAuthority } from "../../testbed/src/certificates.ts";
import { type DevRun, startDev, startServing, streams } from "../support/dev-run.ts";

const authority = createAuthority("test");
let folder: string;
let cluster: DevRun;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-serve-"));
  cluster = await startDev(folder, ["--data", "data"]);
  await writeFile(join(folder, "ca.crt"), authority.certificate);
  await writePair("client", "client", "client");
  await writeJson("audit.yaml", { apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [{ level: "Metadata" }] });
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function serve(flags: string) {
  const common = ["--bind-address=127.0.0.1", "--secure-port=0", "--authentication-skip-lookup"];
  const run = await startServing(
    folder,
    ["serve", ...common, "--kubeconfig", join(folder, "data/kubeconfig"), ...flags.split(/\s+/)],
    "Serving",
  );
  const address = { host: "127.0.0.1", port: Number(/:(\d+)$/m.exec(run.stdout())?.[1]), rejectUnauthorized: false };
  return {
    ...run,
    async handshake(options: ConnectionOptions = {}) {
      const socket = connect({ ...address, ALPNProtocols: ["h2", "http/1.1"], ...options });
      await once(socket, "secureConnect");
      const seen = {
        name: socket.getPeerCertificate().subject.CN,
        protocol: socket.alpnProtocol,
        cipher: socket.getCipher().standardName,
      };
      socket.destroy();
      return seen;
    },
    async status(path: string, commonName?: string, headers: Record<string, string> = {}, body?: object) {
      const pair = commonName === undefined ? undefined : authority.issue({ usage: "client", commonName });
      const method = body === undefined ? "GET" : "POST";
      const sent = request({
        ...address,
        method,
        path,
        headers,
        agent: false,
        cert: pair?.certificate,
        key: pair?.key,
      });
      const [response] = await once(sent.end(JSON.stringify(body)), "response");
      return response.resume().statusCode;
    },
  };
}

async function writePair(file: string, commonName: string, usage: "server" | "client" = "server"): Promise<void> {
  const { certificate, key } = authority.issue({ usage, commonName, dnsNames: [commonName] });
  await writeFile(join(folder, `${file}.crt`), certificate);
  await writeFile(join(folder, `${file}.key`), key);
}

test.for([
  ["--tls-cert-file=a", "must be used together"],
  ["--certificate-secret=a", "expected NAMESPACE/NAME"],
  ["--tls-sni-cert-key=a", "expected CERT,KEY"],
  ["--tls-min-version=1.3", "unknown version"],
  ["--tls-cipher-suites=TLS_RSA_WITH_RC4_128_SHA", "is not supported"],
  ["--disable-admission-plugins=PodSecurity", '"PodSecurity" is unknown'],
  ["--disable-http2-serving=maybe", "Expected true or false"],
  ["--shutdown-delay-duration=-1s", "must be >= 0"],
  ["--audit-policy-file=a --audit-webhook-config-file=a --audit-webhook-mode=blocking-strict", "is not supported"],
])("%s is refused before the cluster is contacted", async ([flag = "", message]) => {
  const { host, stderr } = streams(folder);
  expect(await main(["serve", "--kubeconfig=missing", ...flag.split(" ")], host)).toBe(2);
  expect(stderr()).toContain(message);
});

test("the TLS flags shape the handshake, and a renewed certificate is picked up", async () => {
  for (const name of ["main", "a", "b"]) await writePair(name, `${name}.test`);
  const cipher = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256";
  await using server = await serve(`--tls-cert-file=main.crt --tls-private-key-file=main.key --disable-http2-serving
    --tls-sni-cert-key=a.crt,a.key --tls-sni-cert-key=b.crt,b.key:*.example.com
    --tls-cipher-suites=${cipher},TLS_RSA_WITH_AES_256_CBC_SHA`);
  expect(await server.handshake({ maxVersion: "TLSv1.2" })).toEqual({
    name: "main.test",
    protocol: "http/1.1",
    cipher,
  });
  expect(await server.handshake({ servername: "a.test" })).toMatchObject({ name: "a.test", protocol: "http/1.1" });
  expect(await server.handshake({ servername: "x.example.com" })).toMatchObject({ name: "b.test" });
  await writePair("main", "renewed.test");
  await expect.poll(server.handshake, { interval: 250 }).toMatchObject({ name: "renewed.test" });
});

test("--cert-dir keeps a self-signed certificate, and flags without effect are logged", async () => {
  await using server = await serve(
    "--cert-dir=certs --tls-min-version=VersionTLS13 --profiling=false --v=1 --audit-log-path=-",
  );
  expect(await readFile(join(folder, "certs/apiserver.crt"), "utf8")).toContain("BEGIN CERTIFICATE");
  expect(await server.handshake()).toMatchObject({ name: "localhost", protocol: "h2" });
  await expect(server.handshake({ maxVersion: "TLSv1.2" })).rejects.toThrow("protocol version");
  expect(server.stderr()).toMatch(/^I.*"--profiling has no effect/);
  expect(server.stderr()).toContain("--audit-log-path has no effect: it needs --audit-policy-file");
});

test("the access flags replace what the cluster publishes, and requests are audited", async () => {
  await using server = await serve(`--requestheader-client-ca-file=ca.crt --requestheader-allowed-names=proxy
    --requestheader-username-headers=X-Who --authorization-always-allow-paths=/open*
    --authorization-webhook-cache-unauthorized-ttl=0s --audit-policy-file=audit.yaml --audit-log-path=-`);
  // The group is published although there are no definitions: otherwise its APIService would be unavailable.
  const group = "/apis/apps.cozystack.io/v1alpha1";
  expect(await server.status(group, "proxy", { "x-who": "jane" })).toBe(200);
  expect(await server.status(group, "proxy", { "x-remote-user": "jane" })).toBe(403);
  expect(await server.status(group, "other", { "x-who": "jane" })).toBe(401);
  expect(await server.status("/openapi/v2")).toBe(200);
  expect(await server.status("/metrics", "proxy", { "x-who": "jane" })).toBe(403);
  await cluster.client.send("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
    metadata: { name: "jane" },
    roleRef: { kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ kind: "User", name: "jane" }],
  });
  expect(await server.status("/metrics", "proxy", { "x-who": "jane" })).toBe(200);
  expect(server.stdout()).toContain('"username":"jane"');
});

async function writeJson(name: string, value: object): Promise<string> {
  await writeFile(join(folder, name), JSON.stringify(value));
  return join(folder, name);
}

/** TLS options of a server on loopback that requires a client certificate. */
function mutualTls() {
  const { certificate: cert, key } = authority.issue({ usage: "server", commonName: "peer", dnsNames: ["localhost"] });
  return { cert, key, ca: authority.certificate, requestCert: true };
}

async function listenOn(server: Server, where: ListenOptions = { host: "127.0.0.1", port: 0 }): Promise<string> {
  await once(server.listen(where), "listening");
  onTestFinished(() => void server.close());
  return `https://localhost:${(server.address() as AddressInfo).port}`;
}

/** Records its calls, and allows every AdmissionReview. */
async function startWebhook() {
  const calls: object[] = [];
  const server = createServer(mutualTls(), async (incoming, response) => {
    const body = JSON.parse(await text(incoming));
    calls.push({ path: incoming.url, authorization: incoming.headers.authorization, body });
    response.end(JSON.stringify({ ...body, response: { uid: body.request?.uid, allowed: true } }));
  });
  return { calls, url: await listenOn(server) };
}

const clientFiles = { "client-certificate": "client.crt", "client-key": "client.key" };

test.for(["direct", "tcp", "uds"] as const)("audit events reach the webhook: %s", async (route) => {
  const { calls, url } = await startWebhook();
  const tunnels: string[] = [];
  const proxy = route === "tcp" ? createServer(mutualTls()) : createHttpServer();
  proxy.on("connect", (incoming: IncomingMessage, socket: Duplex) => {
    tunnels.push(`https://${incoming.url}`);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, createConnection(Number(new URL(url).port), "127.0.0.1"), socket, () => {});
  });
  const [caBundle, clientCert, clientKey, udsName] = ["ca.crt", "client.crt", "client.key", "proxy"].map((name) =>
    join(folder, name),
  );
  const proxyUrl = await listenOn(proxy, route === "uds" ? { path: udsName } : undefined);
  const connection = {
    direct: { proxyProtocol: "Direct" },
    tcp: {
      proxyProtocol: "HTTPConnect",
      transport: { tcp: { url: proxyUrl, tlsConfig: { caBundle, clientCert, clientKey } } },
    },
    uds: { proxyProtocol: "HTTPConnect", transport: { uds: { udsName } } },
  }[route];
  await writeJson("egress", {
    apiVersion: "apiserver.k8s.io/v1beta1",
    kind: "EgressSelectorConfiguration",
    egressSelections: [
      { name: "cluster", connection: { proxyProtocol: "GRPC" } },
      { name: "controlplane", connection },
    ],
  });
  await writeJson("receiver", {
    clusters: [{ name: "a", cluster: { server: `${url}/events`, "certificate-authority": "ca.crt" } }],
    users: [{ name: "a", user: { ...clientFiles, username: "jane", password: "secret" } }],
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    "current-context": "a",
  });
  {
    await using server = await serve(
      "--audit-policy-file=audit.yaml --audit-webhook-config-file=receiver --egress-selector-config-file=egress",
    );
    expect(await server.status("/metrics")).toBe(403);
  }
  const body = { kind: "EventList", items: [{ requestURI: "/metrics", responseStatus: { code: 403 } }] };
  expect(calls).toMatchObject([{ path: "/events", authorization: `Basic ${btoa("jane:secret")}`, body }]);
  expect(tunnels).toEqual(route === "direct" ? [] : [url]);
});

test("admission webhooks get the credentials of --admission-control-config-file", async () => {
  const { calls, url } = await startWebhook();
  const plugins: object[] = [];
  for (const type of ["Mutating", "Validating"]) {
    const users = [{ name: new URL(url).host, user: { ...clientFiles, token: type } }];
    const configuration = { kind: "WebhookAdmissionConfiguration", kubeConfigFile: await writeJson(type, { users }) };
    plugins.push({ name: `${type}AdmissionWebhook`, configuration });
    const webhook = {
      name: "hook.example.com",
      clientConfig: { url, caBundle: btoa(authority.certificate) },
      rules: [{ apiGroups: ["core.cozystack.io"], apiVersions: ["*"], operations: ["CREATE"], resources: ["*"] }],
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
    };
    await cluster.client.send(
      "POST",
      `/apis/admissionregistration.k8s.io/v1/${type.toLowerCase()}webhookconfigurations`,
      { metadata: { name: "hook" }, webhooks: [webhook] },
    );
  }
  await writeJson("admission", { kind: "AdmissionConfiguration", plugins });
  await using server = await serve("--admission-control-config-file=admission --requestheader-client-ca-file=ca.crt");
  const headers = { "x-remote-user": "jane", "x-remote-group": "system:masters", "content-type": "application/json" };
  const secret = { apiVersion: "core.cozystack.io/v1alpha1", kind: "TenantSecret", metadata: { name: "a" } };
  expect(
    await server.status(`/apis/${secret.apiVersion}/namespaces/default/tenantsecrets`, "proxy", headers, secret),
  ).toBe(201);
  expect(calls).toMatchObject([{ authorization: "Bearer Mutating" }, { authorization: "Bearer Validating" }]);
});
