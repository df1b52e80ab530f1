import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ConnectionOptions, connect } from "node:tls";
import { main } from "@slipway/cli";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createAuthority } from "../../testbed/src/certificates.ts";
import { type DevRun, startDev, startServing, streams } from "../support/dev-run.ts";

const authority = createAuthority("test");
let folder: string;
let cluster: DevRun;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-serve-"));
  cluster = await startDev(folder, ["--data", "data"]);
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
    async status(path: string, commonName?: string, headers: Record<string, string> = {}) {
      const pair = commonName === undefined ? undefined : authority.issue({ usage: "client", commonName });
      const sent = request({ ...address, path, headers, agent: false, cert: pair?.certificate, key: pair?.key });
      const [response] = await once(sent.end(), "response");
      return response.resume().statusCode;
    },
  };
}

async function writePair(file: string, commonName: string): Promise<void> {
  const { certificate, key } = authority.issue({ usage: "server", commonName, dnsNames: [commonName] });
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
  ["--audit-webhook-config-file=a", "is not supported"],
])("%s is refused before the cluster is contacted", async ([flag = "", message]) => {
  const { host, stderr } = streams(folder);
  expect(await main(["serve", "--kubeconfig=missing", flag], host)).toBe(2);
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
  await using server = await serve("--cert-dir=certs --tls-min-version=VersionTLS13 --profiling=false --v=1");
  expect(await readFile(join(folder, "certs/apiserver.crt"), "utf8")).toContain("BEGIN CERTIFICATE");
  expect(await server.handshake()).toMatchObject({ name: "localhost", protocol: "h2" });
  await expect(server.handshake({ maxVersion: "TLSv1.2" })).rejects.toThrow("protocol version");
  expect(server.stderr()).toMatch(/^I.*"--profiling has no effect/);
});

test("the access flags replace what the cluster publishes, and requests are audited", async () => {
  await writeFile(join(folder, "ca.crt"), authority.certificate);
  await writeFile(
    join(folder, "audit.yaml"),
    "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]}",
  );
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
