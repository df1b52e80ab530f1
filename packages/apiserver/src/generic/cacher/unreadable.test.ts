import { Budget, type KubernetesObject, parseLabelSelector } from "@slipway/objects";
import { beforeEach, describe, expect, test } from "vitest";
import { customKinds } from "../../kubernetes/crd/custom-kinds.ts";
import type { Caller, ObjectReader } from "../kinds/objects.ts";
import { deleteObject, deleteObjects, type Target, writeObject } from "../registry/write-object.ts";
import { createMemoryStorage } from "../storage/memory-storage.ts";
import type { ObjectStorage } from "../storage/storage.ts";

const write = { dryRun: false, fieldManager: "test" };
const everything = { namespace: "", labels: parseLabelSelector(""), fields: [] };
const broken = { namespace: "default", name: "broken" };
const key = "/test.example/widgets/default/broken";

/** One byte of a stored object, changed in different places. */
const damages: readonly (readonly [what: string, from: string, to: string])[] = [
  ["its syntax", "{", "["],
  ["a text that is no UTF-8 any more", "some text", "some\u00fftext"],
  ["the name of a member", '"metadata"', '"metadbta"'],
  ["the name", '"broken"', '"brojen"'],
  ["the namespace", '"default"', '"defaulu"'],
];

let storage: ObjectStorage;
let logged: string[];
let warnings: string[];
let caller: Caller;

beforeEach(() => {
  storage = createMemoryStorage();
  logged = [];
  warnings = [];
  caller = {
    user: { name: "admin", groups: [] },
    signal: new AbortController().signal,
    warn: (text) => warnings.push(text),
    budget: new Budget(),
    authorize: async () => {},
  };
});

const widgets: KubernetesObject = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "widgets.test.example" },
  spec: {
    group: "test.example",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
};

/** The kind as a server that has just started has it. */
function start(): Target & { readonly reader: ObjectReader } {
  const [kind] = customKinds(widgets, {
    storage,
    host: {
      now: () => new Date("2026-01-02T03:04:05Z"),
      uuid: () => crypto.randomUUID(),
      random: () => 0,
      nameSuffix: () => "aaaaa",
      logError: (message) => logged.push(message),
    },
    garbageCollection: false,
  });
  if (kind?.reader === undefined) throw new Error("no kind");
  return { kind, admission: [], reader: kind.reader };
}

async function create(target: Target, name: string): Promise<void> {
  const object = { apiVersion: "test.example/v1", kind: "Widget", metadata: { name }, data: "some text" };
  const key = { namespace: "default", name: "" };
  await writeObject(caller, target, { key, creates: "always", wanted: () => object, how: write });
}

/** Three widgets, the one in the middle damaged on the disk, and a server that starts with them. */
async function startWithDamage([, from, to]: (typeof damages)[number]): Promise<ReturnType<typeof start>> {
  const before = start();
  for (const name of ["a", "broken", "z"]) await create(before, name);
  const stored = await storage.get(key);
  const text = Buffer.from(stored?.value ?? []).toString("latin1");
  expect(text).toContain(from);
  await storage.update(key, Buffer.from(text.replace(from, to), "latin1"), stored?.revision ?? 0);
  return start();
}

describe.for(damages)("an object with a damaged byte in %s", (damage) => {
  test("is left out of lists, and named in a warning and in the log", async () => {
    const target = await startWithDamage(damage);
    const { items } = await target.reader.list(caller, everything);
    expect(items.map(({ metadata }) => metadata.name)).toEqual(["a", "z"]);
    const named = 'widgets.test.example "broken" in namespace "default"';
    expect(warnings).toEqual([expect.stringContaining(`${named} is left out: its stored data is damaged. Delete it`)]);
    expect(logged).toEqual([expect.stringContaining(`${named} cannot be read`)]);
  });

  test("is no object that does not exist: reads and writes say what is wrong", async () => {
    const target = await startWithDamage(damage);
    const refusal = { status: { code: 500, reason: "StorageReadError", details: { name: "broken", kind: "widgets" } } };
    await expect(target.reader.get(caller, broken)).rejects.toMatchObject(refusal);
    const wanted = (object: KubernetesObject | undefined): KubernetesObject => object as KubernetesObject;
    const update = writeObject(caller, target, { key: broken, creates: "never", wanted, how: write });
    await expect(update).rejects.toMatchObject(refusal);
  });

  test("can be deleted, and made again", async () => {
    const target = await startWithDamage(damage);
    expect(await deleteObject(caller, target, broken, write)).toMatchObject({ done: true });
    expect(warnings).toEqual([expect.stringContaining("deleted without regard to its finalizers")]);
    expect(await target.reader.get(caller, broken)).toBeUndefined();
    await create(target, "broken");
    expect((await target.reader.list(caller, everything)).items).toHaveLength(3);
  });

  test("goes with a deletion of all", async () => {
    const target = await startWithDamage(damage);
    await deleteObjects(caller, target, everything, write);
    expect((await storage.list("")).items).toEqual([]);
  });
});

test("a deletion that names a uid does not meet an object whose uid cannot be read", async () => {
  const target = await startWithDamage(["", "{", "["]);
  const options = { preconditions: { uid: "1" } };
  await expect(deleteObject(caller, target, broken, { ...write, ...options })).rejects.toMatchObject({
    status: { reason: "StorageReadError" },
  });
});
