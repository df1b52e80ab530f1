import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { type HttpsClient, HttpsError } from "../../generic/admission/webhooks/https-client.ts";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";

type Note = KubernetesObject & { readonly spec: { readonly text?: string; readonly words?: readonly string[] } };

/** v1 has a text, v2 has its words. */
function converted({ spec, ...note }: Note, apiVersion: string): JsonObject {
  if (Object.keys(spec ?? {}).length === 0) return { ...note, apiVersion, spec: {} };
  const { text = "", words = text.split(" ") } = spec;
  return { ...note, apiVersion, spec: apiVersion.endsWith("v1") ? { text: words.join(" ") } : { words } };
}

/** A webhook that converts notes, and what it was asked. */
class Converter implements HttpsClient {
  readonly reviews: { readonly desiredAPIVersion: string; readonly objects: readonly Note[] }[] = [];
  answer: ((objects: readonly JsonObject[]) => JsonObject) | undefined = (convertedObjects) => ({
    convertedObjects,
    result: { status: "Success" },
  });

  async post({ body }: { readonly body: string }) {
    const { request, ...review } = JSON.parse(body);
    if (this.answer === undefined) throw new HttpsError("gone");
    this.reviews.push(request);
    const objects = request.objects.map((note: Note) => converted(note, request.desiredAPIVersion));
    const response = { uid: request.uid, ...this.answer(objects) };
    return { status: 200, type: "application/json", body: JSON.stringify({ ...review, response }) };
  }
}

const version = (name: string, storage: boolean, properties: JsonObject): JsonObject => ({
  name,
  served: true,
  storage,
  schema: { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } },
  selectableFields: name === "v1" ? [{ jsonPath: ".spec.text" }] : [],
});

const definition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "notes.example.dev" },
  spec: {
    group: "example.dev",
    names: { kind: "Note", listKind: "NoteList", plural: "notes", singular: "note" },
    scope: "Namespaced",
    versions: [
      version("v1", true, { text: { type: "string" } }),
      version("v2", false, { words: { type: "array", items: { type: "string" } } }),
    ],
    conversion: {
      strategy: "Webhook",
      webhook: { conversionReviewVersions: ["v1"], clientConfig: { url: "https://notes.example.dev/convert" } },
    },
  },
};

const pathOf = (of: string, name = ""): string =>
  `/apis/example.dev/${of}/namespaces/default/notes/${name}`.replace(/\/$/, "");
const noteOf = (name: string, spec: Note["spec"]): JsonObject => ({
  apiVersion: `example.dev/${spec.words === undefined ? "v1" : "v2"}`,
  kind: "Note",
  metadata: { name },
  spec,
});

async function start(webhook: HttpsClient): Promise<TestCluster> {
  const cluster = await startTestCluster({ https: webhook });
  const { status, text } = await cluster.request("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    body: definition,
  });
  expect(status, text).toBe(201);
  return cluster;
}

async function read(
  cluster: TestCluster,
  method: string,
  path: string,
  body?: JsonObject,
  type?: string,
): Promise<Note> {
  const headers = type === undefined ? {} : { "content-type": type };
  const { json } = await cluster.request(method, path, { body, headers });
  // What comes back is compared with what is expected, whatever it is.
  return json() as unknown as Note;
}

test("a webhook converts what one version writes and another reads", async () => {
  await using cluster = await start(new Converter());
  await read(cluster, "POST", pathOf("v1"), noteOf("a", { text: "one two" }));
  expect((await read(cluster, "GET", pathOf("v2", "a"))).spec).toEqual({ words: ["one", "two"] });
  const created = await read(cluster, "POST", pathOf("v2"), noteOf("b", { words: ["three"] }));
  expect(created).toMatchObject({ apiVersion: "example.dev/v2", spec: { words: ["three"] } });
  expect((await read(cluster, "GET", pathOf("v1", "b"))).spec).toEqual({ text: "three" });

  const patch = { spec: { words: ["four", "five"] } };
  await read(cluster, "PATCH", pathOf("v2", "b"), patch, "application/merge-patch+json");
  expect((await read(cluster, "GET", pathOf("v1", "b"))).spec).toEqual({ text: "four five" });
  const applied = noteOf("b", { words: ["six"] });
  await read(
    cluster,
    "PATCH",
    `${pathOf("v2", "b")}?fieldManager=me&force=true`,
    applied,
    "application/apply-patch+yaml",
  );
  expect((await read(cluster, "GET", pathOf("v1", "b"))).spec).toEqual({ text: "six" });
  await read(cluster, "DELETE", pathOf("v2", "b"));
  expect((await cluster.request("GET", pathOf("v1", "b"))).status).toBe(404);
});

test("a list is converted in one review, and each object once", async () => {
  const webhook = new Converter();
  await using cluster = await start(webhook);
  for (const name of ["a", "b", "c"]) await read(cluster, "POST", pathOf("v1"), noteOf(name, { text: name }));
  expect(webhook.reviews).toEqual([]);
  const list = await cluster.request("GET", pathOf("v2"));
  expect(list.json()).toMatchObject({ items: [{ spec: { words: ["a"] } }, {}, {}] });
  await cluster.request("GET", pathOf("v2", "a"));
  expect(webhook.reviews.map(({ objects }) => objects.length)).toEqual([3]);
  expect(webhook.reviews[0]).toMatchObject({
    desiredAPIVersion: "example.dev/v2",
    objects: [{ kind: "Note" }, {}, {}],
  });
});

test("a watch gets changes of other versions in its own", async () => {
  await using cluster = await start(new Converter());
  const { metadata } = await read(cluster, "GET", pathOf("v2"));
  const events = cluster.stream(`${pathOf("v2")}?watch=true&resourceVersion=${metadata.resourceVersion}`);
  const iterator = events[Symbol.asyncIterator]();
  const first = iterator.next();
  await read(cluster, "POST", pathOf("v1"), noteOf("a", { text: "one two" }));
  expect((await first).value).toMatchObject({ type: "ADDED", object: { spec: { words: ["one", "two"] } } });
  await iterator.return?.();
});

test("when the webhook is gone, the version that is stored goes on, and the others come back with it", async () => {
  const webhook = new Converter();
  await using cluster = await start(webhook);
  const { answer } = webhook;
  webhook.answer = undefined;
  await read(cluster, "POST", pathOf("v1"), noteOf("a", { text: "one" }));
  const failed = await cluster.request("GET", pathOf("v2", "a"));
  expect(failed.json()).toMatchObject({
    code: 500,
    message: "conversion webhook for example.dev/v1, Kind=Note failed: gone",
  });
  expect((await read(cluster, "GET", pathOf("v1", "a"))).spec).toEqual({ text: "one" });
  webhook.answer = answer;
  expect((await read(cluster, "GET", pathOf("v2", "a"))).spec).toEqual({ words: ["one"] });
});

test("an object that cannot be converted fails lists as long as it is there, and concerns no other object", async () => {
  const webhook = new Converter();
  await using cluster = await start(webhook);
  const { answer } = webhook;
  webhook.answer = (objects) =>
    JSON.stringify(objects).includes('"bad"') ? { result: { message: "no" } } : (answer?.(objects) ?? {});
  await read(cluster, "GET", pathOf("v2"));
  for (const name of ["a", "bad", "b"]) await read(cluster, "POST", pathOf("v1"), noteOf(name, { text: name }));
  expect((await read(cluster, "GET", pathOf("v2", "b"))).spec).toEqual({ words: ["b"] });
  expect((await cluster.request("GET", pathOf("v2"))).status).toBe(500);
  await read(cluster, "DELETE", pathOf("v1", "bad"));
  expect((await cluster.request("GET", pathOf("v2"))).json()).toMatchObject({ items: [{}, {}] });
});

test.for<[name: string, answer: (objects: readonly JsonObject[]) => JsonObject, message: string]>([
  [
    "a refusal",
    () => ({ result: { status: "Failure", message: "not today" } }),
    "conversion webhook for example.dev/v1, Kind=Note failed: not today",
  ],
  [
    "too few objects",
    () => ({ convertedObjects: [], result: { status: "Success" } }),
    "conversion webhook for example.dev/v1, Kind=Note returned 0 objects, expected 1",
  ],
  [
    "another object",
    ([note]) => ({ convertedObjects: [{ ...note, metadata: { name: "b" } }], result: { status: "Success" } }),
    "conversion webhook for example.dev/v1, Kind=Note returned invalid object: must have the same name: a != b",
  ],
  [
    "another version",
    ([note]) => ({ convertedObjects: [{ ...note, apiVersion: "example.dev/v3" }], result: { status: "Success" } }),
    "conversion webhook for example.dev/v1, Kind=Note returned invalid object at index 0: invalid groupVersion (expected example.dev/v2, received example.dev/v3)",
  ],
])("a webhook that lies is told on: %s", async ([, answer, message]) => {
  const webhook = new Converter();
  await using cluster = await start(webhook);
  await read(cluster, "POST", pathOf("v1"), noteOf("a", { text: "one" }));
  webhook.answer = answer;
  expect((await cluster.request("GET", pathOf("v2", "a"))).json()).toMatchObject({ code: 500, message });
});

test("a field applied in one version is given up in another, unless somebody else owns it", async () => {
  await using cluster = await start(new Converter());
  const headers = { "content-type": "application/apply-patch+yaml" };
  const apply = async (manager: string, of: string, spec: Note["spec"]) => {
    const metadata = { name: "a", labels: { a: "b" } };
    const body = { apiVersion: `example.dev/${of}`, kind: "Note", metadata, spec };
    return (await cluster.request("PATCH", `${pathOf(of, "a")}?fieldManager=${manager}`, { headers, body })).json();
  };
  await apply("one", "v1", { text: "a b" });
  await apply("two", "v2", { words: ["a", "b"] });
  expect(await apply("one", "v2", {})).toMatchObject({ spec: { words: ["a", "b"] } });
  const emptied = await apply("two", "v1", {});
  expect(emptied).toMatchObject({ kind: "Note" });
  expect(emptied).not.toMatchObject({ spec: { text: "a b" } });
});
