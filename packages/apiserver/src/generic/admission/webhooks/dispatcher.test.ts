import type { JsonObject, JsonValue } from "@slipway/objects";
import { isJsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../../testing/testing.ts";
import { type HttpsClient, HttpsError } from "./https-client.ts";

/** What a webhook says to a request: a response without its uid; `undefined`: nobody is there. */
type Hook = (request: JsonObject) => JsonObject | undefined;

/** Webhooks by the path of their URL, in process. */
function serve(hooks: Readonly<Record<string, Hook>>): HttpsClient {
  return {
    async post({ url, body }) {
      const { request, ...review } = JSON.parse(body);
      const response = hooks[new URL(url).pathname]?.(request);
      if (response === undefined) throw new HttpsError("gone");
      const answer = { ...review, response: { uid: request.uid, ...response } };
      return { status: 200, type: "application/json", body: JSON.stringify(answer) };
    },
  };
}

const patch = (...operations: readonly JsonObject[]): JsonObject => ({
  allowed: true,
  patchType: "JSONPatch",
  patch: btoa(JSON.stringify(operations)),
});
const allowed = { allowed: true };

async function configure(
  cluster: TestCluster,
  kind: "Mutating" | "Validating",
  hooks: readonly (JsonObject & { readonly path: string })[],
): Promise<void> {
  const { status, text } = await cluster.request(
    "POST",
    `/apis/admissionregistration.k8s.io/v1/${kind.toLowerCase()}webhookconfigurations`,
    {
      body: {
        apiVersion: "admissionregistration.k8s.io/v1",
        kind: `${kind}WebhookConfiguration`,
        metadata: { name: "test" },
        webhooks: hooks.map(({ path, ...hook }) => ({
          name: `${path.slice(1)}.example.dev`,
          clientConfig: { url: `https://hooks.example.dev${path}` },
          admissionReviewVersions: ["v1"],
          sideEffects: "None",
          rules: [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"] }],
          ...hook,
        })),
      },
    },
  );
  expect(status, text).toBe(201);
}

const configMaps = "/api/v1/namespaces/default/configmaps";
const configMap = (name: string, data: JsonObject = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data,
});

function dataOf(value: JsonValue): JsonValue | undefined {
  return isJsonObject(value) ? value.data : undefined;
}

test("mutating webhooks change an object one after the other, and look again when they ask for it", async () => {
  const trace = (letter: string) => (request: JsonObject) => {
    const { data } = request.object as { readonly data: { readonly trace?: string } };
    return patch({ op: "add", path: "/data/trace", value: `${data.trace ?? ""}${letter}` });
  };
  await using cluster = await startTestCluster({ https: serve({ "/a": trace("a"), "/b": trace("b") }) });
  await configure(cluster, "Mutating", [{ path: "/a", reinvocationPolicy: "IfNeeded" }, { path: "/b" }]);
  const created = await cluster.request("POST", configMaps, { body: configMap("a", { x: "1" }) });
  expect(dataOf(created.json())).toEqual({ x: "1", trace: "aba" });
});

test("a validating webhook sees every write, and the first refusal is told", async () => {
  const seen: string[] = [];
  const https = serve({
    "/watch": ({ operation, resource, subResource = "", name = "-" }) => {
      seen.push(`${operation} ${(resource as JsonObject).resource}/${subResource} ${name}`);
      return allowed;
    },
    "/refuse": ({ name }) => ({ allowed: name !== "bad", status: { code: 418, message: "not today" } }),
  });
  await using cluster = await startTestCluster({ https });
  await configure(cluster, "Validating", [{ path: "/watch" }, { path: "/refuse" }]);
  await cluster.request("POST", configMaps, { body: configMap("a") });
  await cluster.request("PATCH", `${configMaps}/b?fieldManager=me`, {
    headers: { "content-type": "application/apply-patch+yaml" },
    body: configMap("b"),
  });
  await cluster.request("DELETE", configMaps);
  await cluster.request("PATCH", "/api/v1/namespaces/default/status", {
    headers: { "content-type": "application/merge-patch+json" },
    body: {},
  });
  const refused = await cluster.request("POST", configMaps, { body: configMap("bad") });
  expect(refused.json()).toMatchObject({
    code: 418,
    message: 'admission webhook "refuse.example.dev" denied the request: not today',
  });
  expect(seen).toEqual([
    "CREATE configmaps/ a",
    "CREATE configmaps/ b",
    "DELETE configmaps/ -",
    "DELETE configmaps/ -",
    "UPDATE namespaces/status default",
    "CREATE configmaps/ bad",
  ]);
});

test("a webhook that is gone stops writes or not, as its failure policy says, and never those of configurations", async () => {
  await using cluster = await startTestCluster({ https: serve({}) });
  await configure(cluster, "Validating", [{ path: "/gone" }]);
  const body = configMap("a");
  const refused = await cluster.request("POST", configMaps, { body });
  expect(refused.json()).toMatchObject({
    code: 500,
    message: 'Internal error occurred: failed calling webhook "gone.example.dev": failed to call webhook: gone',
  });
  const ignored = await cluster.request(
    "PATCH",
    "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/test",
    {
      headers: { "content-type": "application/json-patch+json" },
      body: [{ op: "replace", path: "/webhooks/0/failurePolicy", value: "Ignore" }],
    },
  );
  expect(ignored.status).toBe(200);
  expect((await cluster.request("POST", configMaps, { body })).status).toBe(201);
});

test("a malformed response follows the failure policy, and a huge one is cut short", async () => {
  const warnings = Array.from({ length: 5_000 }, (_, index) => String(index));
  const https = serve({
    "/odd": () => ({ ...allowed, uid: { toString: 1 } }),
    "/loud": () => ({ allowed: false, warnings, status: { message: "x".repeat(1_000_000) } }),
  });
  await using cluster = await startTestCluster({ https });
  await configure(cluster, "Mutating", [{ path: "/odd", failurePolicy: "Ignore" }, { path: "/loud" }]);
  const { status, text, headers } = await cluster.request("POST", configMaps, { body: configMap("a") });
  expect(status).toBe(400);
  expect(text.length).toBeLessThan(40_000);
  expect(headers.warning).toHaveLength(256);
});
