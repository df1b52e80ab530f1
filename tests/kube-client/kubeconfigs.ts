import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { selectConnection } from "@slipway/deploy/client";
import { createTransport, readKubeconfig, readKubeconfigFile } from "@slipway/deploy/node";
import { afterAll, describe, expect, test } from "vitest";
import { freshToken, idToken, proxiedHost, type Seen, startServers } from "./kubeconfig-servers.ts";

/** Sends `GET /seen` with a kubeconfig, and resolves to the body of the response. */
export type Client = (kubeconfig: string, env: Readonly<Record<string, string>>) => Promise<string>;

export const slipway: Client = async (kubeconfig, env) => {
  const settings = await selectConnection(await readKubeconfig({ kubeconfig, env }), { readFile: readKubeconfigFile });
  await using transport = createTransport(settings, { env });
  const chunks: Uint8Array[] = [];
  for await (const chunk of (await transport.send({ method: "GET", path: "/seen", headers: {} })).body)
    chunks.push(chunk);
  return Buffer.concat(chunks).toString();
};

interface Row {
  readonly cluster?: object;
  readonly user?: object;
  readonly env?: Readonly<Record<string, string>>;
  readonly encode?: (text: string) => Uint8Array;
  /** How it differs from a direct request with the token. */
  readonly seen?: Partial<Seen>;
  /** The request must fail, in Slipway with this message. */
  readonly fails?: RegExp;
  /** What the kubeconfig contains afterwards. */
  readonly saved?: readonly string[];
}

/** Runs one table of kubeconfigs through each client. */
export async function kubeconfigTable(clients: Readonly<Record<string, Client>>): Promise<void> {
  const servers = await startServers();
  const folder = await mkdtemp(join(tmpdir(), "slipway-kubeconfigs-"));
  afterAll(async () => {
    servers.close();
    await rm(folder, { recursive: true });
  });
  const file = async (name: string, content: string | Uint8Array): Promise<string> => {
    await writeFile(join(folder, name), content);
    return join(folder, name);
  };
  const at = (scheme: string, port: number, user = "") => `${scheme}://${user}127.0.0.1:${port}`;
  const trusting = (pem: string) => ({ "certificate-authority-data": btoa(pem) });
  const noCa = { "certificate-authority-data": undefined };
  const caFile = await file("ca.crt", `# Удостоверяющий центр\n${servers.ca}`);
  const byName = { server: `https://${proxiedHost}:${servers.secure}` };
  const through = (url: string, proxy: string): Row => ({ cluster: { "proxy-url": url }, seen: { proxy } });
  const apiVersion = "client.authentication.k8s.io/v1";
  const plugin = (script: string) => ({
    exec: { apiVersion, command: "/bin/sh", args: ["-c", script], interactiveMode: "Never", provideClusterInfo: true },
  });
  const printsYaml = `printf 'apiVersion: ${apiVersion}\\nkind: ExecCredential\\nstatus:\\n  token: abc\\n'`;
  const oidc = (config: object) => ({
    "auth-provider": {
      name: "oidc",
      config: {
        "idp-issuer-url": at("https", servers.secure),
        "idp-certificate-authority": caFile,
        "client-id": "shop",
        "client-secret": "secret",
        "id-token": idToken(1),
        ...config,
      },
    },
  });
  const withIdToken = { authorization: `Bearer ${freshToken}` };
  const renewed = {
    seen: withIdToken,
    saved: [`id-token: ${freshToken}`, "refresh-token: second", "client-secret: secret"],
  };

  const rows: Readonly<Record<string, Row>> = {
    "a token": {},
    "UTF-16": { encode: (text) => Buffer.from(`\ufeff${text}`, "utf16le") },
    "UTF-16, big-endian": { encode: (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16() },
    "disable-compression": { cluster: { "disable-compression": true }, seen: { gzip: false } },
    "plain HTTP gets no token": {
      cluster: { ...noCa, server: at("http", servers.plain) },
      seen: { authorization: "" },
    },
    "plain HTTP runs no plugin": {
      cluster: { server: at("http", servers.plain) },
      user: plugin("exit 1"),
      seen: { authorization: "" },
    },
    "a server without a scheme": { cluster: { server: `127.0.0.1:${servers.plain}` }, seen: { authorization: "" } },
    "a redirect": { cluster: { server: at("https", servers.redirecting) } },
    "an intermediate CA": {
      cluster: { server: at("https", servers.belowIntermediate), ...trusting(servers.intermediate) },
    },
    "a pinned certificate": { cluster: trusting(servers.leaf) },
    "another CA": { cluster: trusting(servers.intermediate), fails: /unknown authority/ },
    "no CA": { cluster: noCa, fails: /unknown authority/ },
    SSL_CERT_FILE: { cluster: noCa, env: { SSL_CERT_FILE: caFile } },
    "SSL_CERT_FILE beside another CA": {
      cluster: trusting(servers.intermediate),
      env: { SSL_CERT_FILE: caFile },
      fails: /unknown authority/,
    },
    SSL_CERT_DIR: { cluster: noCa, env: { SSL_CERT_DIR: folder } },
    "a plugin that prints YAML": { user: plugin(printsYaml) },
    "a plugin that is given a CA with a Cyrillic comment": {
      cluster: { ...noCa, "certificate-authority": caFile },
      user: plugin(
        `case $KUBERNETES_EXEC_INFO in *${(await readFile(caFile)).toString("base64")}*) ${printsYaml};; esac`,
      ),
    },
    "an HTTP proxy": through(at("http", servers.httpProxy, "me:p%40ss@"), "http me:p@ss@127.0.0.1"),
    "a proxy user without a password": through(at("http", servers.httpProxy, "me@"), "http me:@127.0.0.1"),
    "a wrong proxy password": {
      cluster: { "proxy-url": at("http", servers.httpProxy, "me:wrong@") },
      fails: /proxy refused.*407/,
    },
    "an HTTPS proxy with the cluster's CA": through(at("https", servers.httpsProxy), "https @127.0.0.1"),
    socks5: through(at("socks5", servers.socksProxy), "socks @127.0.0.1"),
    "socks5 with a password": through(at("socks5", servers.socksProxy, "me:p%40ss@"), "socks me:p@ss@127.0.0.1"),
    "socks5 with a wrong password": {
      cluster: { "proxy-url": at("socks5", servers.socksProxy, "me:wrong@") },
      fails: /wrong user or password/,
    },
    "socks5 to plain HTTP": {
      cluster: { server: at("http", servers.plain), "proxy-url": at("socks5", servers.socksProxy) },
      seen: { authorization: "", proxy: "socks @127.0.0.1" },
    },
    "a proxy does not replace the CA": {
      cluster: { ...trusting(servers.intermediate), "proxy-url": at("socks5", servers.socksProxy) },
      fails: /unknown authority/,
    },
    "socks5h in HTTPS_PROXY": {
      cluster: byName,
      env: { HTTPS_PROXY: at("socks5h", servers.socksProxy) },
      seen: { proxy: `socks @${proxiedHost}` },
    },
    "HTTPS_PROXY without a scheme": {
      cluster: byName,
      env: { HTTPS_PROXY: `127.0.0.1:${servers.httpProxy}` },
      seen: { proxy: `http @${proxiedHost}` },
    },
    "OIDC with a valid token": { user: oidc({ "id-token": freshToken }), seen: withIdToken },
    "OIDC with an expired token": { user: oidc({ "refresh-token": "first" }), ...renewed },
    "OIDC with a client that names itself in the form": {
      user: oidc({ "refresh-token": "first", "client-id": "public" }),
      ...renewed,
    },
    "OIDC with a revoked refresh token": {
      user: oidc({ "refresh-token": "old" }),
      fails: /\(invalid_grant\)\. Log in again/,
    },
    "OIDC without a refresh token": { user: oidc({}), fails: /there is no refresh-token/ },
  };

  describe.for(Object.entries(clients))("%s", ([name, client]) => {
    test.for(Object.entries(rows))("%s", async ([, row], { skip }) => {
      skip(process.platform === "win32" && "exec" in (row.user ?? {}), "needs a POSIX shell, which Windows lacks");
      const { user = { token: "abc" }, env = {}, encode = (text: string) => text } = row;
      const cluster = { server: at("https", servers.secure), ...trusting(servers.ca), ...row.cluster };
      const config = {
        apiVersion: "v1",
        kind: "Config",
        clusters: [{ name: "c", cluster }],
        users: [{ name: "u", user }],
        contexts: [{ name: "c", context: { cluster: "c", user: "u" } }],
        "current-context": "c",
      };
      const kubeconfig = await file("config", encode(JSON.stringify(config)));
      const response = client(kubeconfig, env);
      if (row.fails !== undefined) return expect(response).rejects.toThrow(name === "slipway" ? row.fails : undefined);
      expect(JSON.parse(await response)).toEqual({ authorization: "Bearer abc", proxy: "", gzip: true, ...row.seen });
      for (const line of row.saved ?? []) expect(await readFile(kubeconfig, "utf8")).toContain(line);
    });
  });
}
