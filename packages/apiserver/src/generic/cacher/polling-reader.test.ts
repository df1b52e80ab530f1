import { Budget, type KubernetesObject, parseFieldSelector, parseLabelSelector } from "@slipway/objects";
import { expect, test } from "vitest";
import type { Caller, ListRequest, RestEvent } from "../kinds/objects.ts";
import { type NumberedChange, type NumberedObjects, pollingReader } from "./polling-reader.ts";

/** Somebody else's objects, with a log of what has happened to them. */
class Shelf implements NumberedObjects {
  readonly #changes: NumberedChange[] = [];
  failure: Error | undefined;

  put(name: string): void {
    const version = this.#changes.length + 1;
    const metadata = { name, resourceVersion: String(version) };
    const object: KubernetesObject = { apiVersion: "test.example/v1", kind: "Book", metadata };
    this.#changes.push({ version, key: { namespace: "", name }, object });
  }

  remove(name: string): void {
    this.#changes.push({ version: this.#changes.length + 1, key: { namespace: "", name }, object: undefined });
  }

  async list() {
    const last = new Map(this.#changes.map((change) => [change.key.name, change]));
    return { items: [...last.values()].flatMap(({ object }) => object ?? []), version: this.#changes.length };
  }

  async changesAfter(version: number): Promise<readonly NumberedChange[]> {
    if (this.failure !== undefined) throw this.failure;
    return this.#changes.slice(version, version + 2);
  }
}

function callerWith(signal = new AbortController().signal): Caller {
  return { user: { name: "u", groups: [] }, signal, warn: () => {}, budget: new Budget(), authorize: async () => {} };
}

const all: ListRequest = { namespace: "", labels: parseLabelSelector(""), fields: [] };
const readerOf = (shelf: Shelf) =>
  pollingReader(shelf, { resource: { group: "test.example", resource: "books" }, namespaced: false, pollMs: 1 });
const namesOf = (items: readonly KubernetesObject[]) => items.map(({ metadata }) => metadata.name);

test("every answer is up to date, in pages and by selectors too", async () => {
  const shelf = new Shelf();
  for (const name of ["b", "a", "c"]) shelf.put(name);
  const reader = readerOf(shelf);
  expect(namesOf((await reader.list(callerWith(), all)).items)).toEqual(["a", "b", "c"]);
  shelf.remove("a");
  shelf.put("d");
  expect(await reader.get(callerWith(), { namespace: "", name: "a" })).toBeUndefined();
  const first = await reader.list(callerWith(), { ...all, limit: 2 });
  expect([namesOf(first.items), first.resourceVersion, first.remainingItemCount]).toEqual([["b", "c"], "5", 1]);
  const rest = await reader.list(callerWith(), { ...all, limit: 2, continue: first.continue });
  expect(namesOf(rest.items)).toEqual(["d"]);
  const fields = parseFieldSelector("metadata.name!=c");
  expect(namesOf((await reader.list(callerWith(), { ...all, fields })).items)).toEqual(["b", "d"]);
});

test("a watch hears of what others do, and ends when they cannot be asked", async () => {
  const shelf = new Shelf();
  shelf.put("a");
  const reader = readerOf(shelf);
  const { resourceVersion } = await reader.list(callerWith(), all);
  const events: string[] = [];
  const watching = (async () => {
    const stream: AsyncIterable<RestEvent> = reader.watch(callerWith(), { ...all, resourceVersion });
    for await (const event of stream) {
      if (event.type === "BOOKMARK") continue;
      events.push(`${event.type} ${event.object.metadata.name} ${event.object.metadata.resourceVersion}`);
      if (event.type === "DELETED") shelf.failure = new Error("away");
    }
  })();
  shelf.put("b");
  shelf.put("a");
  shelf.remove("b");
  await expect(watching).rejects.toThrow("away");
  expect(events).toEqual(["ADDED b 2", "MODIFIED a 3", "DELETED b 4"]);
});
