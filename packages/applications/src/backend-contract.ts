import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import {
  formatJson,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  objectsAt,
  textAt,
  valueAt,
} from "@slipway/objects";
// biome-ignore lint/correctness/noUndeclaredDependencies: the test that runs the contract provides it
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ApplicationBackend } from "./backend.ts";
import { readDefinition } from "./definition.ts";
import { applicationKind } from "./kind.ts";
import { defaultReleaseFlags } from "./release-flags.ts";

/**
 * Registers the tests that every back end must pass. They go through the API, because clients must not be able to tell
 * back ends apart.
 *
 * @param definitions the CustomResourceDefinitions that the back end needs in the cluster
 */
export function backendContract(
  name: string,
  open: (cluster: TestCluster) => ApplicationBackend & Partial<Disposable>,
  definitions: readonly KubernetesObject[] = [],
): void {
  describe(`back end contract: ${name}`, () => {
    let cluster: TestCluster;
    let backend: ReturnType<typeof open>;
    const cases = Object.entries(promises).map(([title, run], index) => ({ title, run, namespace: `n${index}` }));
    beforeAll(async () => {
      cluster = await startTestCluster({ definitions, namespaces: cases.map(({ namespace }) => namespace) });
      backend = open(cluster);
    });
    afterAll(async () => {
      backend[Symbol.dispose]?.();
      await cluster[Symbol.asyncDispose]();
    });
    for (const { title, run, namespace } of cases) test(title, () => run(connect(cluster, backend, namespace)));
  });
}

const mediaTypes = { PATCH: "application/merge-patch+json", APPLY: "application/apply-patch+yaml" } as const;

/** A client for the kind Cache in one namespace. Paths are relative to its collection. */
function connect(cluster: TestCluster, backend: ApplicationBackend, namespace: string) {
  const apiVersion = "apps.cozystack.io/v1alpha1";
  const collection = (plural = "caches") => `/apis/${apiVersion}/namespaces/${namespace}/${plural}`;
  const send = async (verb: string, path: string, body?: JsonObject): Promise<JsonValue> => {
    const isPatch = verb === "PATCH" || verb === "APPLY";
    const headers = isPatch ? { "content-type": mediaTypes[verb] } : {};
    return (
      await cluster.request(isPatch ? "PATCH" : verb, collection() + path, { headers, body: body && formatJson(body) })
    ).json();
  };
  const define = (kind: string, defaultSize: number): void => {
    const { definition, problems } = readDefinition(sampleDefinition(kind, defaultSize), defaultReleaseFlags);
    if (definition === undefined) throw new TypeError(problems.join("; "));
    const host = { now: cluster.clock.now, nameSuffix: () => "abcde" };
    cluster.server.catalog.offer(kind, [applicationKind(definition, backend, { host })]);
  };
  define("Cache", 1);
  return {
    send,
    define,
    create: (name: string, spec: JsonObject = {}, metadata: JsonObject = {}) =>
      send("POST", "", { metadata: { name, ...metadata }, spec }),
    apply: (manager: string, spec: JsonObject) =>
      send("APPLY", `/a?fieldManager=${manager}`, { apiVersion, kind: "Cache", metadata: { name: "a" }, spec }),
    names: async (query = "", plural?: string) =>
      objectsAt((await cluster.request("GET", collection(plural) + query)).json(), "items").map(nameOf),
    watch: (from: JsonValue) => cluster.stream(`${collection()}?watch=true&resourceVersion=${versionOf(from)}`),
  };
}

function sampleDefinition(kind: string, defaultSize: number): KubernetesObject {
  const name = kind.toLowerCase();
  const zone = { type: "string", "x-kubernetes-validations": [{ rule: "self == oldSelf" }] };
  const properties = { size: { type: "integer", default: defaultSize }, id: { type: "integer" }, zone };
  const openAPISchema = JSON.stringify({ type: "object", properties });
  return {
    apiVersion: "cozystack.io/v1alpha1",
    kind: "ApplicationDefinition",
    metadata: { name },
    spec: {
      application: { kind, singular: name, plural: `${name}s`, openAPISchema },
      release: { prefix: `${name}-`, chartRef: { kind: "HelmChart", name } },
    },
  };
}

const nameOf = (object: JsonValue | undefined): string => textAt(object, "metadata", "name");
const versionOf = (object: JsonValue | undefined): string => textAt(object, "metadata", "resourceVersion");

const promises: Readonly<Record<string, (api: ReturnType<typeof connect>) => Promise<void>>> = {
  async "list and get return what create returned, immediately (L21)"({ create, send }) {
    const metadata = { labels: { team: "blue" }, annotations: { note: "é" } };
    const created = await create("a", { id: 9_007_199_254_740_993n }, metadata);
    expect(created).toMatchObject({ metadata, spec: { id: 9_007_199_254_740_993n, size: 1 } });
    expect(objectsAt(await send("GET", ""), "items")).toEqual([created]);
    expect(await send("GET", "/a")).toEqual(created);
  },
  async "one of several concurrent creates wins"({ create }) {
    const answers = await Promise.all([create("a"), create("a"), create("a")]);
    expect(answers.map((answer) => textAt(answer, "reason")).sort()).toEqual(["", "AlreadyExists", "AlreadyExists"]);
  },
  async "concurrent patches all take effect"({ create, send }) {
    await create("a");
    await Promise.all([..."xyz"].map((key) => send("PATCH", "/a", { metadata: { labels: { [key]: "1" } } })));
    expect(await send("GET", "/a")).toHaveProperty("metadata.labels", { x: "1", y: "1", z: "1" });
  },
  async "a stale update is a conflict, and an empty patch writes nothing"({ create, send }) {
    const resourceVersion = versionOf(await create("a"));
    const changed = await send("PATCH", "/a", { spec: { size: 2 } });
    expect(await send("PUT", "/a", { metadata: { name: "a", resourceVersion } })).toHaveProperty("reason", "Conflict");
    expect(await send("PATCH", "/a", {})).toEqual(changed);
  },
  async "a dry run stores nothing"({ create, send }) {
    const created = await create("a");
    expect(await send("POST", "?dryRun=All", { metadata: { name: "b" } })).toHaveProperty("spec.size", 1);
    expect(await send("PATCH", "/a?dryRun=All", { spec: { size: 2 } })).toHaveProperty("spec.size", 2);
    expect(await send("DELETE", "/a?dryRun=All")).toHaveProperty("status", "Success");
    expect(objectsAt(await send("GET", ""), "items")).toEqual([created]);
  },
  async "a new default reaches only the applications that never set the field"({ create, send, define }) {
    await create("a");
    await create("b", { size: 1 });
    await send("PATCH", "/a", { spec: { id: 7 } });
    define("Cache", 5);
    expect(objectsAt(await send("GET", ""), "items").map(({ spec }) => spec)).toEqual([
      { id: 7, size: 5 },
      { size: 1 },
    ]);
  },
  async "an applied value is stored even if it equals the default, until its manager drops it"({
    create,
    apply,
    send,
    define,
  }) {
    await create("a");
    await apply("one", { size: 1 });
    define("Cache", 5);
    expect(await send("GET", "/a")).toHaveProperty("spec.size", 1);
    expect(await apply("one", {})).toHaveProperty("spec.size", 5);
  },
  async "transition rules see the stored values"({ create, send }) {
    await create("a", { zone: "east" });
    expect(await send("PATCH", "/a", { spec: { zone: "west" } })).toHaveProperty("reason", "Invalid");
  },
  async "field ownership survives reopening the kind"({ apply, define }) {
    await apply("one", { size: 2, id: 7 });
    define("Cache", 1);
    expect(textAt(await apply("two", { size: 3 }), "message")).toContain('conflict with "one"');
    expect(await apply("one", { size: 4 })).toHaveProperty("spec", { size: 4 });
  },
  async "a finalizer delays deletion until it is removed"({ create, send, names }) {
    await create("a", {}, { finalizers: ["example.org/hold"] });
    expect(await send("DELETE", "/a")).toHaveProperty("metadata.deletionTimestamp");
    expect(await names()).toEqual(["a"]);
    await send("PATCH", "/a", { metadata: { finalizers: null } });
    expect(await names()).toEqual([]);
  },
  async "a recreated application has a new uid"({ create, send }) {
    const uid = textAt(await create("a"), "metadata", "uid");
    await send("DELETE", "/a");
    await create("a");
    expect(await send("DELETE", "/a", { preconditions: { uid } })).toHaveProperty("reason", "Conflict");
  },
  async "the pages of a list form one snapshot"({ create, send, names }) {
    for (const name of "cab") await create(name);
    const token = textAt(await send("GET", "?limit=1"), "metadata", "continue");
    await send("DELETE", "/b");
    expect(await names(`?continue=${token}`)).toEqual(["b", "c"]);
    expect(await names()).toEqual(["a", "c"]);
  },
  async "a watch resumes from a write and sees every change in order"({ create, send, watch }) {
    const old = await create("old");
    const created = await create("a");
    const changed = await send("PATCH", "/a", { spec: { size: 2 } });
    await send("DELETE", "/old");
    const events: JsonValue[] = [];
    for await (const event of watch(old)) if (events.push(event) === 3) break;
    expect(events).toMatchObject([
      { type: "ADDED", object: created },
      { type: "MODIFIED", object: changed },
      { type: "DELETED", object: { metadata: { name: "old" } } },
    ]);
    const versions = events.map((event) => Number(versionOf(valueAt(event, "object"))));
    expect(versions).toEqual([...new Set(versions)].sort((a, b) => a - b));
  },
  async "kinds do not share applications"({ create, define, names }) {
    await create("a");
    define("Queue", 1);
    expect(await names("", "queues")).toEqual([]);
  },
};
