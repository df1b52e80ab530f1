import { request as requestHttps } from "node:https";
import { temporaryCertificate } from "@slipway/apiserver/generic/node";
import { type CertificateSubject, issueAuthority, issueLeaf, type KeyPair } from "@slipway/apiserver/node";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import { isJsonObject, type KubernetesObject } from "@slipway/objects";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { defaultReleaseFlags } from "../release-flags.ts";
import { type AggregatedServer, startAggregatedServer } from "./aggregated-server.ts";
import { readCustomResourceDefinitions } from "./custom-resource-definitions.ts";

const hour = 3_600_000;
const validity = { notBefore: new Date(Date.now() - hour), notAfter: new Date(Date.now() + hour) };
const [users, proxies, nextProxies] = [
  issueAuthority("users", validity),
  issueAuthority("proxies", validity),
  issueAuthority("proxies", validity),
];
const identify = (authority: KeyPair, subject: CertificateSubject): KeyPair =>
  issueLeaf(authority, { ...validity, subject, usage: "client" });

let cluster: TestCluster;
let server: AggregatedServer;
const told: string[] = [];

const trust = (frontProxyCa: string): KubernetesObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "extension-apiserver-authentication", namespace: "kube-system" },
  data: {
    "client-ca-file": users.certificate,
    "requestheader-client-ca-file": frontProxyCa,
    "requestheader-allowed-names": '["front-proxy-client"]',
    "requestheader-username-headers": '["X-Remote-User"]',
    "requestheader-group-headers": '["X-Remote-Group"]',
    "requestheader-extra-headers-prefix": '["X-Remote-Extra-"]',
  },
});

beforeAll(async () => {
  cluster = await startTestCluster({
    definitions: await readCustomResourceDefinitions(),
    roles: true,
  });
  await cluster.ready;
  await cluster.client.create(trust(proxies.certificate));
  await cluster.client.create({
    apiVersion: "cozystack.io/v1alpha1",
    kind: "ApplicationDefinition",
    metadata: { name: "gadget" },
    spec: {
      application: { kind: "Gadget", plural: "gadgets", singular: "gadget", openAPISchema: '{"type":"object"}' },
      release: { prefix: "gadget-", chartRef: { kind: "ExternalArtifact", name: "gadget", namespace: "default" } },
    },
  });
  await cluster.client.create({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRoleBinding",
    metadata: { name: "makers" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
    subjects: [
      { apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: "makers" },
      { kind: "ServiceAccount", name: "default", namespace: "default" },
    ],
  });
  server = await startAggregatedServer({
    client: cluster.client,
    version: { major: "1", minor: "36", gitVersion: "v1.36.0" },
    address: "127.0.0.1",
    port: 0,
    certificate: temporaryCertificate,
    flags: defaultReleaseFlags,
    host: {
      now: () => new Date(),
      uuid: () => crypto.randomUUID(),
      random: () => 0,
      nameSuffix: () => "bcdfg",
      logError: (message, error) => told.push(`${message}: ${error}`),
    },
    tell: (line) => told.push(line),
    signal: new AbortController().signal,
  });
});
afterAll(async () => {
  await server?.[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

const gadgets = "/apis/apps.cozystack.io/v1alpha1/namespaces/default/gadgets";

/** The status of the answer, and its body. */
function ask(
  identity: KeyPair | undefined,
  headers: Record<string, string>,
  { path = gadgets, body }: { readonly path?: string; readonly body?: object } = {},
): Promise<readonly [number, string]> {
  const tls = { rejectUnauthorized: false, cert: identity?.certificate, key: identity?.key, agent: false as const };
  return new Promise((resolve, reject) => {
    const request = requestHttps(
      server.url + path,
      { headers, method: body === undefined ? "GET" : "POST", ...tls },
      (response) => {
        let text = "";
        response.on("data", (chunk) => (text += chunk)).on("end", () => resolve([response.statusCode ?? 0, text]));
      },
    );
    request.on("error", reject).end(body === undefined ? undefined : JSON.stringify(body));
  });
}

const asMaker = { "X-Remote-User": "jane", "X-Remote-Group": "makers" };

test("the aggregator asks for its users, and the roles of the cluster decide", async () => {
  const proxy = identify(proxies, { commonName: "front-proxy-client" });
  expect(await ask(proxy, asMaker)).toEqual([200, expect.stringContaining('"GadgetList"')]);
  expect(await ask(proxy, { "X-Remote-User": "jane" })).toEqual([403, expect.stringContaining("cannot list resource")]);
  expect((await ask(undefined, asMaker))[0]).toBe(403); // anonymous, whatever the headers say
});

test("users may come themselves, with a certificate or a token of the cluster", async () => {
  expect((await ask(identify(users, { commonName: "jane", organizations: ["makers"] }), {}))[0]).toBe(200);
  const account = "/api/v1/namespaces/default/serviceaccounts";
  await cluster.request("POST", account, { body: { metadata: { name: "default" } } });
  const issued = await cluster.request("POST", `${account}/default/token`, { body: { spec: {} } });
  const { status } = issued.json() as KubernetesObject;
  const token = isJsonObject(status) ? status.token : undefined;
  expect((await ask(undefined, { authorization: `Bearer ${token}` }))[0]).toBe(200);
  expect((await ask(undefined, { authorization: "Bearer forged" }))[0]).toBe(401);
});

test("a new authority of the aggregator is believed as soon as the cluster says so", async () => {
  const next = identify(nextProxies, { commonName: "front-proxy-client" });
  expect((await ask(next, asMaker))[0]).toBe(403);
  await cluster.client.update(trust(nextProxies.certificate));
  await vi.waitFor(async () => expect((await ask(next, asMaker))[0]).toBe(200));
  expect(told).toEqual([]);
});

test("the policies of the cluster hold for its declared kinds", async () => {
  const about = { apiGroups: ["apps.cozystack.io"], apiVersions: ["*"], operations: ["CREATE"], resources: ["*"] };
  const registration = "admissionregistration.k8s.io/v1";
  await cluster.client.create({
    apiVersion: registration,
    kind: "ValidatingAdmissionPolicy",
    metadata: { name: "small" },
    spec: {
      matchConstraints: { resourceRules: [about] },
      validations: [{ expression: "object.spec.size < 5", message: "too large" }],
    },
  });
  await cluster.client.create({
    apiVersion: registration,
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { name: "small" },
    spec: { policyName: "small", validationActions: ["Deny"] },
  });
  const maker = identify(users, { commonName: "jane", organizations: ["makers"] });
  const order = (name: string, size: number): Promise<readonly [number, string]> => {
    const body = { apiVersion: "apps.cozystack.io/v1alpha1", kind: "Gadget", metadata: { name }, spec: { size } };
    return ask(maker, { "content-type": "application/json" }, { body });
  };
  expect((await order("small", 4))[0]).toBe(201);
  expect(await order("large", 5)).toEqual([422, expect.stringContaining("too large")]);
});

test("/readyz fails once the server is about to end", async () => {
  expect(await ask(undefined, {}, { path: "/readyz" })).toEqual([200, "ok"]);
  server.startShutdown();
  expect((await ask(undefined, {}, { path: "/readyz" }))[0]).toBe(500);
});
