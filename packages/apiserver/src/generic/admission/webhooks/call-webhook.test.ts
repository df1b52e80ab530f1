import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../../testing/testing.ts";
import { createWebhooks, type WebhookAddress } from "./call-webhook.ts";
import type { HttpsRequest } from "./https-client.ts";

const cluster = await startTestCluster();
const { client } = cluster;
const object = (apiVersion: string, kind: string, name: string, more: JsonObject) =>
  client.create({ apiVersion, kind, metadata: { name, namespace: "default" }, ...more });
await object("v1", "Service", "outside", { spec: { type: "ExternalName", externalName: "hooks.example.dev" } });
for (const [name, nodeName] of [
  ["pods", "real"],
  ["dreams", "dream"],
  ["empty", ""],
] as const) {
  await object("v1", "Service", name, { spec: { ports: [{ name: "https", port: 443, targetPort: 8443 }] } });
  await client.create({
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: { name, namespace: "default", labels: { "kubernetes.io/service-name": name } },
    addressType: "IPv4",
    ports: [{ name: "https", port: 8443 }],
    endpoints: nodeName === "" ? [] : [{ addresses: ["192.0.2.1"], nodeName }],
  });
}
const dream = await client.create({ apiVersion: "v1", kind: "Node", metadata: { name: "dream" } });
const info = { containerRuntimeVersion: "simulated://0" };
await client.patch(
  { group: "", version: "v1", kind: "Node", namespace: "", name: dream.metadata.name ?? "", subresource: "status" },
  [{ op: "add", path: "/status", value: { nodeInfo: info } }],
);

/** Where the call went, or why it did not. */
async function call(address: WebhookAddress, answer = '{"apiVersion":"v1","kind":"Review"}'): Promise<unknown> {
  let sent: HttpsRequest | undefined;
  const https = {
    post: async (request: HttpsRequest) => {
      sent = request;
      return { status: 200, type: "application/json", body: answer };
    },
  };
  const webhook = createWebhooks({ https, client, random: () => 0 });
  const review = { apiVersion: "v1", kind: "Review" };
  try {
    await webhook(address, { review, timeoutMs: 5_000, signal: new AbortController().signal });
    const { host, port } = sent?.address ?? {};
    return `${sent?.url} at ${host}:${port}`;
  } catch (error) {
    return (error as Error).message;
  }
}

const service = (name: string, more: JsonObject = {}): WebhookAddress => ({
  service: { namespace: "default", name, path: "/hook", ...more },
});

test.for<[name: string, address: WebhookAddress, result: string]>([
  ["a URL", { url: "https://a.example.dev/b" }, "https://a.example.dev/b?timeout=5s at undefined:undefined"],
  ["pods", service("pods"), "https://pods.default.svc:443/hook?timeout=5s at 192.0.2.1:8443"],
  [
    "a name outside",
    service("outside", { port: 9443 }),
    "https://outside.default.svc:9443/hook?timeout=5s at hooks.example.dev:9443",
  ],
  ["no such service", service("nope"), 'Post "https://nope.default.svc:443/hook?timeout=5s": service "nope" not found'],
  [
    "no pods",
    service("empty"),
    'Post "https://empty.default.svc:443/hook?timeout=5s": no endpoints available for service "empty"',
  ],
  [
    "another port",
    service("pods", { port: 1 }),
    'Post "https://pods.default.svc:1/hook?timeout=5s": no service port 1 found for service "pods"',
  ],
  [
    "simulated pods",
    service("dreams"),
    'service "dreams" leads to simulated pods, which run no containers: a Service of type ExternalName can lead to a webhook that runs elsewhere',
  ],
  [
    "a bundle that is none",
    { url: "https://a", caBundle: "aGVsbG8=" },
    "unable to load root certificates: unable to parse bytes as PEM block",
  ],
])("%s", async ([, address, result]) => {
  expect(await call(address)).toBe(result);
});
