import { formatJson, type JsonObject, type JsonValue } from "@slipway/objects";
import { type Random, seededRandom } from "../replay/mutations.ts";
import type { OutgoingRequest } from "../replay/sender.ts";

// Random sequences in which several managers write one object of the kind Mosaic, whose schema has every type of list
// and map (tests/recordings/apply/mosaics.yaml).

type Choice = (pick: Picker) => JsonValue;

class Picker {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  chance(probability: number): boolean {
    return this.#random() < probability;
  }

  one<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random() * items.length)] as T;
  }

  /** Some of the items in random order. */
  some<T>(items: readonly T[], probability = 0.5): T[] {
    return items
      .filter(() => this.chance(probability))
      .map((item) => ({ item, at: this.#random() }))
      .sort((a, b) => a.at - b.at)
      .map(({ item }) => item);
  }

  /** Some of the members, each with a value of its own. */
  members(choices: Readonly<Record<string, Choice>>, probability: number): JsonObject {
    return Object.fromEntries(
      this.some(Object.keys(choices), probability).map((name) => [name, choices[name]?.(this) ?? null]),
    );
  }
}

const text: Choice = (pick) => pick.one(["x", "y"]);
const texts: Choice = (pick) => pick.some(["a", "b", "c", "d"]);

const item: Readonly<Record<string, Choice>> = {
  value: text,
  protocol: (pick) => pick.one(["TCP", "UDP"]),
  set: texts,
  inner: (pick) => pick.some([1, 2, 10]).map((id) => ({ id, ...pick.members({ value: text }, 0.6) })),
};

const specMembers: Readonly<Record<string, Choice>> = {
  text,
  count: (pick) => pick.one([1, 3]),
  nothing: (pick) => pick.one([null, "x"]),
  port: (pick) => pick.one<JsonValue>([80, "http"]),
  set: texts,
  numbers: (pick) => pick.some([1, 2, 10]),
  atomicList: texts,
  plainList: (pick) => pick.some(["x", "y"]).map((a) => ({ a })),
  byName: (pick) => pick.some(["a", "b", "c", "d"]).map((name) => ({ name, ...pick.members(item, 0.3) })),
  byPair: (pick) =>
    pick
      .some([
        { port: 80 },
        { port: 443, protocol: "TCP" },
        { port: 443, protocol: "UDP" },
        { port: 80, protocol: "UDP" },
      ])
      .map((keys) => ({ ...keys, ...pick.members({ value: text }, 0.5) })),
  map: (pick) => pick.members({ a: text, b: text, c: text }, 0.5),
  atomicMap: (pick) => pick.members({ a: text, b: text }, 0.5),
  structs: (pick) => pick.members({ k: struct, l: struct }, 0.6),
  struct: (pick) =>
    pick.members({ a: text, deep: (inner) => inner.members({ b: text, c: () => pick.one([1, 2]) }, 0.5) }, 0.6),
  atomicStruct: (pick) => pick.members({ a: text, b: text }, 0.5),
  any: (pick) => pick.members({ a: text, list: texts, map: struct, nothing: () => null }, 0.5),
};

function struct(pick: Picker): JsonValue {
  return pick.members({ a: text, b: text }, 0.5);
}

/** None is empty: kube-apiserver writes an object anew for that, although nothing of it can be seen. */
const metadataMembers: Readonly<Record<string, Choice>> = {
  labels: (pick) => ({ a: text(pick), ...pick.members({ b: text }, 0.5) }),
  annotations: (pick) => ({ a: text(pick), ...pick.members({ b: text }, 0.5) }),
  finalizers: (pick) => ["example.dev/a", ...pick.some(["example.dev/b"])],
};

const statusMembers: Readonly<Record<string, Choice>> = {
  phase: text,
  conditions: (pick) => pick.some(["A", "B", "C"]).map((type) => ({ type, ...pick.members({ status: text }, 0.7) })),
};

/** How likely a member is in an object: low, so that managers meet in some and not in all. */
const density = 0.2;

function randomWrite(pick: Picker, path: string, name: string, earlier: readonly OutgoingRequest[]): OutgoingRequest {
  // The same again, while others may have written meanwhile.
  if (earlier.length > 0 && pick.chance(0.2)) return pick.one(earlier);
  const isStatus = earlier.length > 0 && pick.chance(0.15);
  const address = `${path}${isStatus ? "/status" : ""}`;
  const status = { status: pick.members(statusMembers, 0.6) };
  const metadata = isStatus ? {} : pick.members(metadataMembers, density);
  if (earlier.length === 0 || pick.chance(0.65)) {
    const spec = pick.chance(0.95) ? { spec: pick.members(specMembers, density) } : {};
    const parts = isStatus ? status : spec;
    const query = `fieldManager=${pick.one(["one", "two", "three"])}${pick.chance(0.4) ? "&force=true" : ""}`;
    const applied = { apiVersion: "record.example.dev/v1", kind: "Mosaic", metadata: { name, ...metadata }, ...parts };
    return patch(`${address}?${query}`, "apply-patch+yaml", applied);
  }
  const updated = `${address}?fieldManager=${pick.one(["one", "four"])}`;
  if (pick.chance(0.05)) return patch(updated, "merge-patch+json", { metadata: { managedFields: [{}] } });
  if (pick.chance(0.25)) {
    const parts = { spec: pick.members(specMembers, density), ...status };
    const object = {
      apiVersion: "record.example.dev/v1",
      kind: "Mosaic",
      metadata: { name, resourceVersion: "VERSION", ...metadata },
      ...parts,
    };
    return { ...patch(updated, "json", object), method: "PUT" };
  }
  if (isStatus) return patch(updated, "merge-patch+json", status);
  if (pick.chance(0.3)) {
    const value = pick.members(specMembers, density);
    return patch(updated, "json-patch+json", [{ op: "add", path: "/spec", value }]);
  }
  const removed = pick.some(Object.keys(specMembers), 0.1).map((key) => [key, null]);
  const spec = { ...pick.members(specMembers, density), ...Object.fromEntries(removed) };
  return patch(updated, "merge-patch+json", { metadata, spec });
}

function patch(path: string, type: string, body: JsonValue): OutgoingRequest {
  const headers = { "User-Agent": "random/1", "Content-Type": `application/${type}` };
  return { method: "PATCH", path, headers, body: formatJson(body) };
}

/** `length` writes to an object of the name `seed`, of several managers. The same seed gives the same writes. */
export function randomApplies(namespace: string, seed: string, length: number): OutgoingRequest[] {
  const path = `/apis/record.example.dev/v1/namespaces/${namespace}/mosaics/${seed}`;
  const pick = new Picker(seededRandom(seed));
  const writes: OutgoingRequest[] = [];
  while (writes.length < length) writes.push(randomWrite(pick, path, seed, writes));
  return writes;
}
