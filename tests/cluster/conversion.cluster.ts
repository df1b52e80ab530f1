import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { createHttpsClient, issueAuthority, issueLeaf } from "@slipway/apiserver/node";
import { startTestCluster } from "@slipway/apiserver/testing";
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue, parseJson } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { httpsSender, readKubeconfig } from "../replay/https-sender.ts";
import { readBytes, type Sender } from "../replay/sender.ts";

let cluster: RealCluster;
let sender: Sender & { close(): void };
beforeAll(async () => {
  cluster = await startRealCluster();
  sender = httpsSender(readKubeconfig(cluster.kubeconfig));
});
afterAll(async () => {
  sender?.close();
  await cluster?.[Symbol.asyncDispose]();
});

interface Note extends JsonObject {
  readonly apiVersion: string;
  readonly metadata: JsonObject;
  readonly spec: { readonly text?: string; readonly words?: readonly string[] };
}

/** v1 has a text, v2 has its words. The text says what is wrong with the answer. */
function convert({ spec, ...note }: Note, apiVersion: string): JsonObject {
  const { text = "", words = text.split(" ") } = spec;
  const converted = { ...note, apiVersion, spec: apiVersion.endsWith("v1") ? { text: words.join(" ") } : { words } };
  const lies: Readonly<Record<string, JsonObject>> = {
    name: { ...converted, metadata: { ...note.metadata, name: "other" } },
    uid: { ...converted, metadata: { ...note.metadata, uid: "other" } },
    version: { ...converted, apiVersion: "example.dev/v3" },
    kind: { ...converted, kind: "Other" },
    metadata: { apiVersion, kind: "Note" },
    labels: { ...converted, metadata: { ...note.metadata, labels: { "a b": "c" } } },
    numbers: { ...converted, metadata: { ...note.metadata, labels: { a: 1 } } },
    finalizers: { ...converted, metadata: { ...note.metadata, finalizers: ["a.example.dev/b"], labels: { a: "b" } } },
    unknown: { ...converted, more: true },
  };
  return lies[text] ?? converted;
}

function answer({
  request,
  ...review
}: {
  readonly request: { uid: string; desiredAPIVersion: string; objects: Note[] };
}): JsonObject {
  const { uid, desiredAPIVersion, objects } = request;
  const [first] = objects;
  const convertedObjects = objects.map((object) => convert(object, desiredAPIVersion));
  const response = { uid, convertedObjects, result: { status: "Success" } };
  const lies: Readonly<Record<string, JsonObject>> = {
    refuses: { uid, result: { status: "Failure", message: "not today" } },
    silent: { uid, result: {} },
    few: { ...response, convertedObjects: [] },
    stranger: { ...response, uid: "other" },
  };
  return { ...review, response: lies[first?.spec.text ?? ""] ?? response };
}

async function serveWebhook() {
  const validity = { notBefore: new Date(Date.now() - 60_000), notAfter: new Date(Date.now() + 3_600_000) };
  const ca = issueAuthority("converter", validity);
  const subject = { commonName: "converter" };
  const leaf = issueLeaf(ca, { subject, usage: "server", ipAddresses: ["127.0.0.1"], ...validity });
  const server = createServer({ cert: leaf.certificate, key: leaf.key }, async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk);
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(answer(JSON.parse(Buffer.concat(chunks).toString()))));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/convert`,
    caBundle: btoa(ca.certificate),
    [Symbol.dispose]: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}

function definition(clientConfig: JsonObject): JsonObject {
  const version = (name: string, storage: boolean, properties: JsonObject): JsonObject => ({
    name,
    served: true,
    storage,
    schema: { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } },
  });
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "notes.example.dev" },
    spec: {
      group: "example.dev",
      names: { kind: "Note", listKind: "NoteList", plural: "notes", singular: "note" },
      scope: "Namespaced",
      versions: [
        version("v1", true, { text: { type: "string" } }),
        version("v2", false, { words: { type: "array", items: { type: "string" }, "x-kubernetes-list-type": "set" } }),
      ],
      conversion: { strategy: "Webhook", webhook: { conversionReviewVersions: ["v1"], clientConfig } },
    },
  };
}

type Send = (method: string, path: string, body?: JsonObject, type?: string) => Promise<JsonValue>;

const notes = (version: string, name = ""): string =>
  `/apis/example.dev/${version}/namespaces/default/notes${name === "" ? "" : `/${name}`}`;
const note = (version: string, name: string, spec: Note["spec"]): JsonObject => ({
  apiVersion: `example.dev/${version}`,
  kind: "Note",
  metadata: { name },
  spec,
});
const applyType = "application/apply-patch+yaml";
const mergeType = "application/merge-patch+json";

/** What a server says to the same requests, without what differs by itself. */
async function tell(send: Send): Promise<readonly JsonValue[]> {
  const told: JsonValue[] = [];
  const step = async (...asked: Parameters<Send>): Promise<void> => {
    told.push([`${asked[0]} ${asked[1]}`, essence(await send(...asked))]);
  };
  await step("POST", notes("v1"), note("v1", "a", { text: "one two" }));
  await step("GET", notes("v2", "a"));
  await step("POST", notes("v2"), note("v2", "b", { words: ["three"] }));
  await step("GET", notes("v1", "b"));
  await step("GET", notes("v2"));
  await step("PATCH", notes("v2", "b"), { spec: { words: ["four", "five"] } }, mergeType);
  await step("PATCH", `${notes("v1", "c")}?fieldManager=one`, note("v1", "c", { text: "one" }), applyType);
  await step("PATCH", `${notes("v2", "c")}?fieldManager=two`, note("v2", "c", { words: ["two"] }), applyType);
  await step(
    "PATCH",
    `${notes("v2", "c")}?fieldManager=two&force=true`,
    note("v2", "c", { words: ["two"] }),
    applyType,
  );
  await step("GET", notes("v1", "c"));
  await step("DELETE", notes("v2", "b"));
  await step("GET", notes("v1", "b"));
  const lies = ["name", "uid", "version", "kind", "metadata", "labels", "numbers", "finalizers", "unknown"];
  for (const text of [...lies, "refuses", "silent", "few", "stranger"]) {
    await step("POST", notes("v1"), note("v1", text, { text }));
    await step("GET", notes("v2", text));
    await step("DELETE", notes("v1", text));
  }
  return told;
}

function essence(value: JsonValue): JsonValue {
  if (!isJsonObject(value)) return value;
  if (isJsonArray(value.items)) return value.items.map(essence);
  const { apiVersion = "", kind = "", message, code, spec = null, metadata, more } = value;
  if (kind === "Status") return { code: code ?? 200, message: hidden(String(message ?? "")) };
  const { labels = null, finalizers = null, managedFields } = isJsonObject(metadata) ? metadata : {};
  const managers = (isJsonArray(managedFields) ? managedFields : [])
    .filter(isJsonObject)
    .map(({ manager, operation, apiVersion: of, fieldsV1 }) => JSON.stringify([manager, operation, of, fieldsV1]))
    .sort();
  return { apiVersion, kind, spec, labels, finalizers, managers, ...(more === undefined ? {} : { more }) };
}

const hidden = (message: string): string => message.replace(/[0-9a-f]{8}-[0-9a-f-]{27}/g, "UID");

test("objects are converted, and failures told, as kube-apiserver does it", async () => {
  using webhook = await serveWebhook();
  const { url, caBundle } = webhook;
  await using https = createHttpsClient();
  await using own = await startTestCluster({ https });
  const sendReal: Send = async (method, path, body, type = "application/json") => {
    const headers = { "content-type": type, "user-agent": "test/1" };
    const response = await sender.send({ method, path, headers, body: body && JSON.stringify(body) });
    return parseJson(Buffer.from(await readBytes(response)).toString());
  };
  const sendOwn: Send = async (method, path, body, type = "application/json") =>
    (await own.request(method, path, { body, headers: { "content-type": type, "user-agent": "test/1" } })).json();
  const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  for (const send of [sendReal, sendOwn]) await send("POST", definitions, definition({ url, caBundle }));
  await expect.poll(() => sendReal("GET", notes("v2")), { timeout: 30_000 }).toMatchObject({ kind: "NoteList" });
  expect(await tell(sendOwn)).toEqual(await tell(sendReal));
});
